// LongRequest: receives a request that is too long to be kept, so that it can still be answered.
//
// The frame of a produce request is read to its end, and of a batch for which there is no room only
// the header is kept, with a mark as its base offset. What remains is a valid produce request,
// whose answer says which batches were too large, and which the client should send again. The
// client keeps its connection, and the other batches are appended.
//
//   frame     header, topics .. [length 2 KB, batch], [length 20 MB, batch               ]
//   payload   header, topics .. [length 2 KB, batch], [length 61, mark, length 20 MB, .. ]
//
// If no batch before it took the room, a batch would never fit, and its length reads 2^31 - 1.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/protocol/frame.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace broker::protocol {

/// Longer frames are no requests of a sound client. As Kafka's socket.request.max.bytes.
inline constexpr std::size_t long_request_max_bytes = 100 << 20;

/// Whether the records stand for a batch of at most batch_max_bytes that other batches of its
/// request left no room for. They are then its header.
[[nodiscard]] bool is_crowded_out(ByteSpan records, std::size_t batch_max_bytes);

class LongRequest {
public:
    /// Begins if the first frame of `stream` is longer than room_bytes, but not too long to be
    /// read; else nullopt. room_bytes: the most that payload() may hold.
    static std::optional<LongRequest> begin(ByteSpan stream, std::size_t room_bytes);

    /// Takes the next bytes of the connection, at first those of the frame's length, and returns
    /// how many of them belong to the request.
    std::size_t take(ByteSpan stream);
    [[nodiscard]] bool complete() const { return left_bytes_ == 0; }
    /// The request without the batches that were left out, as it would arrive in a shorter frame.
    /// Malformed if it is not a produce request. Requires complete().
    [[nodiscard]] ByteSpan payload() const {
        return ByteSpan{kept_}.subspan(frame_length_size_bytes);
    }

private:
    /// The parts of a frame. Each one ends with the number that decides what follows.
    enum class Part : std::uint8_t {
        header,      // up to the length of the client id
        client,      // client id, length of the transactional id; not before version 3
        parameters,  // the rest up to the count of topics
        topic_name_length,
        topic,      // name, count of partitions
        partition,  // index, length of the records
        records,
        stand_in,  // the header of a batch for which there is no room
        left_out,  // its records
        rest,      // bytes that belong to no produce request
    };

    LongRequest(std::size_t frame_bytes, std::size_t room_bytes);
    void begin_part(Part part, std::size_t size_bytes);
    void end_part();
    void begin_topic();
    void begin_partition();
    void begin_records(std::int32_t length);
    void end_stand_in();

    std::size_t left_bytes_;  // of the frame
    std::size_t room_bytes_;
    Bytes kept_;
    Part part_ = Part::header;
    std::size_t part_left_bytes_;
    bool has_batch_ = false;
    std::int16_t version_ = 0;
    std::int32_t left_out_length_ = 0;  // of the whole batch
    std::int32_t topics_left_ = 0;
    std::int32_t partitions_left_ = 0;
};

}  // namespace broker::protocol
