// Reads the greeting, the lengths and the frames of one connection.
#include "broker_core/posix/frame_reader.h"

#include <algorithm>
#include <utility>

namespace broker::posix {
namespace {

constexpr std::size_t frame_bytes_max = 16 << 20;  // of a request, or a datagram
constexpr std::size_t piece_bytes = 256 << 10;     // of a longer request

}  // namespace

std::size_t FrameReader::receive(Stream& stream, std::span<std::byte> into) {
    std::size_t const got = allowed_bytes_ > 0 && !into.empty() ? stream.receive(into) : 0;
    allowed_bytes_ = got < into.size() ? 0 : allowed_bytes_ - std::min(allowed_bytes_, got);
    return got;
}

FrameReader::Outcome FrameReader::read(Stream& stream) {
    if (part_ == Part::frame) {
        return read_frame(stream);
    }
    number_received_bytes_ += receive(stream, std::span{number_}.subspan(number_received_bytes_));
    if (number_received_bytes_ < number_bytes) {
        return Outcome::waits;
    }
    auto const number = load_be<std::uint32_t>(number_.data());
    if (part_ == Part::first_number && number == greeting) {
        part_ = Part::peer_id;
        number_received_bytes_ = 0;
        return read(stream);
    }
    if (part_ == Part::peer_id) {
        peer_ = BrokerId{number};
        number_received_bytes_ = 0;
    }
    if (std::exchange(part_, Part::length) != Part::length) {
        return Outcome::greeted;
    }
    if (number > (peer_ == BrokerId{} ? protocol::long_request_max_bytes : frame_bytes_max)) {
        return Outcome::malformed;
    }
    size_bytes_ = number;
    return allowed_bytes_ > 0 ? Outcome::needs_room : Outcome::waits;
}

std::size_t FrameReader::room_bytes() const {
    return size_bytes_ > frame_bytes_max ? frame_bytes_max + piece_bytes : size_bytes_;
}

void FrameReader::begin_frame() {
    if (auto request = protocol::LongRequest::begin(number_, frame_bytes_max)) {
        request->take(number_);
        frame_.long_request_ = std::make_unique<protocol::LongRequest>(std::move(*request));
    }
    frame_.bytes_.resize(frame_.long_request_ ? piece_bytes : size_bytes_ + number_bytes);
    part_ = Part::frame;
    number_received_bytes_ = 0;
}

FrameReader::Outcome FrameReader::read_frame(Stream& stream) {
    std::span const bytes{frame_.bytes_};
    if (frame_.long_request_) {
        std::span const piece = bytes.first(std::min(piece_bytes, size_bytes_ - received_bytes_));
        received_bytes_ += frame_.long_request_->take(piece.first(receive(stream, piece)));
    } else {
        // The same call reads the next length, or finds that the socket is empty.
        received_bytes_ += receive(stream, bytes.subspan(received_bytes_));
    }
    return received_bytes_ < size_bytes_ ? Outcome::waits : Outcome::complete;
}

Frame FrameReader::take() {
    number_received_bytes_ = std::exchange(received_bytes_, 0) - size_bytes_;
    if (!frame_.long_request_) {
        std::ranges::copy(std::span{frame_.bytes_}.subspan(size_bytes_), number_.begin());
        frame_.bytes_.resize(size_bytes_);
    }
    part_ = Part::length;
    return std::exchange(frame_, {});
}

}  // namespace broker::posix
