// FrameReader: splits what a connection receives into frames, and reads no further than the next
// one's length. Later frames stay in the kernel, so an idle or waiting connection holds no buffer.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/posix/stream.h"
#include "broker_core/protocol/long_request.h"

#include <array>
#include <cstdint>
#include <memory>

namespace broker::posix {

/// The first bytes from a broker, before its id. As the length of a Kafka frame they mean 1.6 GB.
inline constexpr std::uint32_t greeting = 0x62726b31;  // "brk1"

class Frame {
public:
    /// Without its length.
    [[nodiscard]] ByteSpan payload() const {
        return long_request_ ? long_request_->payload() : ByteSpan{bytes_};
    }

private:
    friend class FrameReader;
    Bytes bytes_;  // of a long request: the piece that was read last
    std::unique_ptr<protocol::LongRequest> long_request_;
};

class FrameReader {
public:
    enum class Outcome : std::uint8_t {
        waits,       // for more bytes, or for allow()
        greeted,     // peer() is known now
        needs_room,  // call begin_frame() once there is memory for room_bytes()
        complete,    // call take()
        malformed,   // the other end is neither a broker nor a Kafka client
    };

    /// The socket is readable. Reads may go on until it is empty, or they exceed so many bytes.
    void allow(std::size_t bytes) { allowed_bytes_ = bytes; }
    Outcome read(Stream& stream);
    /// 0: a client, or not known yet.
    [[nodiscard]] BrokerId peer() const { return peer_; }
    [[nodiscard]] std::size_t room_bytes() const;
    void begin_frame();
    Frame take();

    [[nodiscard]] std::size_t held_bytes() const { return part_ == Part::frame ? room_bytes() : 0; }
    /// Of the present frame.
    [[nodiscard]] std::size_t received_bytes() const { return received_bytes_; }

private:
    enum class Part : std::uint8_t { first_number, peer_id, length, frame };
    static constexpr std::size_t number_bytes = protocol::frame_length_size_bytes;

    std::size_t receive(Stream& stream, std::span<std::byte> into);
    Outcome read_frame(Stream& stream);

    Part part_ = Part::first_number;
    std::array<std::byte, number_bytes> number_{};
    std::size_t number_received_bytes_ = 0;
    BrokerId peer_;
    std::size_t allowed_bytes_ = 0;
    std::size_t size_bytes_ = 0;  // of the frame
    std::size_t received_bytes_ = 0;
    Frame frame_;
};

}  // namespace broker::posix
