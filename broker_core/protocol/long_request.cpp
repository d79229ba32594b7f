// Follows the layout of a produce request while its bytes arrive.
#include "broker_core/protocol/long_request.h"

#include "broker_core/protocol/api_table.h"

#include <algorithm>

namespace broker::protocol {
namespace {

constexpr std::size_t header_bytes = frame_length_size_bytes + 10;  // key, version, id, length
constexpr std::size_t key_at = frame_length_size_bytes;
constexpr std::size_t version_at = key_at + 2;
constexpr std::size_t parameters_bytes = 10;  // acks, timeout, count of topics
constexpr std::size_t partition_bytes = 8;

/// What stands for a batch: its header, which begins with base offset and length.
constexpr std::int32_t stand_in_bytes = 61;
constexpr std::int32_t uncounted_bytes = 12;  // by that length
constexpr std::int64_t stand_in_offset = INT64_MIN;

template <class T>
T last_number(const Bytes& bytes) {
    return load_be<T>(bytes.data() + bytes.size() - sizeof(T));
}

/// The size of a text; its length is -1 if it is null.
std::size_t size_of_text(std::int16_t length) {
    return static_cast<std::size_t>(std::max<std::int16_t>(length, 0));
}

}  // namespace

bool is_crowded_out(ByteSpan records, std::size_t batch_max_bytes) {
    return records.size() == stand_in_bytes &&
           load_be<std::int64_t>(records.data()) == stand_in_offset &&
           std::size_t{load_be<std::uint32_t>(records.data() + sizeof stand_in_offset)} +
                   uncounted_bytes <=
               batch_max_bytes;
}

LongRequest::LongRequest(std::size_t frame_bytes, std::size_t room_bytes)
    : left_bytes_{frame_bytes}, room_bytes_{room_bytes}, part_left_bytes_{header_bytes} {
    kept_.reserve(room_bytes + 1);  // growing would take up to three times as much
}

std::optional<LongRequest> LongRequest::begin(ByteSpan stream, std::size_t room_bytes) {
    if (stream.size() < frame_length_size_bytes) {
        return std::nullopt;
    }
    auto const length = load_be<std::uint32_t>(stream.data());  // a negative one is too long
    if (length <= room_bytes || length < header_bytes || length > long_request_max_bytes) {
        return std::nullopt;
    }
    return LongRequest{frame_length_size_bytes + length, room_bytes};
}

std::size_t LongRequest::take(ByteSpan stream) {
    std::size_t taken = 0;
    while (left_bytes_ > 0 && taken < stream.size()) {
        std::size_t const count = std::min({part_left_bytes_, left_bytes_, stream.size() - taken});
        if (part_ != Part::left_out && part_ != Part::rest) {
            append(kept_, stream.subspan(taken, count));
        }
        taken += count;
        left_bytes_ -= count;
        part_left_bytes_ -= count;
        if (part_left_bytes_ == 0) {
            end_part();
        }
    }
    return taken;
}

void LongRequest::begin_part(Part part, std::size_t size_bytes) {
    bool const has_room = kept_.size() + size_bytes <= room_bytes_;
    part_ = has_room || part == Part::left_out ? part : Part::rest;
    part_left_bytes_ = part_ == Part::rest ? left_bytes_ : size_bytes;
    if (part_ == Part::rest && left_bytes_ > 0) {
        kept_.push_back(std::byte{0});  // whatever follows makes the request malformed
    }
}

void LongRequest::end_part() {
    switch (part_) {
        case Part::header: {
            version_ = load_be<std::int16_t>(kept_.data() + version_at);
            std::size_t const client_bytes = size_of_text(last_number<std::int16_t>(kept_));
            if (load_be<std::int16_t>(kept_.data() + key_at) !=
                static_cast<std::int16_t>(ApiKey::produce)) {
                begin_part(Part::rest, 0);
            } else if (version_ >= 3) {
                begin_part(Part::client, client_bytes + sizeof(std::int16_t));
            } else {
                begin_part(Part::parameters, client_bytes + parameters_bytes);
            }
            break;
        }
        case Part::client:
            begin_part(Part::parameters,
                       size_of_text(last_number<std::int16_t>(kept_)) + parameters_bytes);
            break;
        case Part::parameters:
            topics_left_ = last_number<std::int32_t>(kept_);
            begin_topic();
            break;
        case Part::topic_name_length:
            begin_part(Part::topic,
                       size_of_text(last_number<std::int16_t>(kept_)) + sizeof(std::int32_t));
            break;
        case Part::topic:
            partitions_left_ = last_number<std::int32_t>(kept_);
            begin_partition();
            break;
        case Part::partition:
            begin_records(last_number<std::int32_t>(kept_));
            break;
        case Part::stand_in:
            end_stand_in();
            break;
        case Part::records:
        case Part::left_out:
            begin_partition();
            break;
        case Part::rest:
            break;
    }
}

void LongRequest::begin_topic() {
    if (topics_left_ <= 0) {
        begin_part(Part::rest, 0);
        return;
    }
    --topics_left_;
    begin_part(Part::topic_name_length, sizeof(std::int16_t));
}

void LongRequest::begin_partition() {
    if (partitions_left_ <= 0) {
        begin_topic();
        return;
    }
    --partitions_left_;
    begin_part(Part::partition, partition_bytes);
}

void LongRequest::begin_records(std::int32_t length) {
    if (length <= 0) {
        begin_partition();
        return;
    }
    auto const size_bytes = static_cast<std::size_t>(length);
    // The rest of the room is for names, and for what stands for further batches.
    if (kept_.size() + size_bytes <= room_bytes_ - room_bytes_ / 8 || length <= stand_in_bytes) {
        has_batch_ = true;
        begin_part(Part::records, size_bytes);
        return;
    }
    store_be(kept_.data() + kept_.size() - sizeof length, stand_in_bytes);
    left_out_length_ = length;
    begin_part(Part::stand_in, stand_in_bytes);
}

void LongRequest::end_stand_in() {
    std::byte* const header = kept_.data() + kept_.size() - stand_in_bytes;
    store_be(header, stand_in_offset);
    store_be(header + sizeof stand_in_offset,
             has_batch_ ? left_out_length_ - uncounted_bytes : INT32_MAX);
    begin_part(Part::left_out, static_cast<std::size_t>(left_out_length_ - stand_in_bytes));
}

}  // namespace broker::protocol
