// Writes the records first, and then the header in the room before them.
#include "sim/clients/batch_writer.h"

#include "broker_core/base/crc32c.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

constexpr std::size_t batch_length_end = 12;
constexpr std::size_t batch_crc_at = 17;
constexpr std::size_t batch_max_timestamp_at = 35;
constexpr std::size_t batch_records_at = 61;

/// A few numbers in zigzag coding, with seven bits in each byte.
class Varints {
public:
    template <class... Numbers>
    explicit Varints(Numbers... numbers) {
        (add(numbers), ...);
    }
    [[nodiscard]] broker::ByteSpan bytes() const { return {bytes_.data(), size_}; }

private:
    void add(std::int64_t number) {
        auto rest = static_cast<std::uint64_t>(number < 0 ? ~number : number) << 1U |
                    (number < 0 ? 1U : 0U);
        for (; rest >= 0x80; rest >>= 7U) {
            bytes_[size_++] = static_cast<std::byte>(rest | 0x80U);
        }
        bytes_[size_++] = static_cast<std::byte>(rest);
    }

    std::array<std::byte, 40> bytes_;
    std::size_t size_ = 0;
};

void seal_batch(broker::Bytes& batch) {
    broker::store_be(&batch[batch_crc_at],
                     broker::crc32c(broker::ByteSpan{batch}.subspan(batch_crc_at + 4)));
}

}  // namespace

BatchWriter::BatchWriter(broker::Bytes& target, const Header& header)
    : target_{target}, header_{header} {
    target.clear();
    broker::append_zeros(target, batch_records_at);
}

void BatchWriter::add(const Record& record) {
    using namespace std::string_view_literals;
    first_ms_ = count_ == 0 ? record.timestamp_ms : first_ms_;
    latest_ms_ = std::max(count_ == 0 ? first_ms_ : latest_ms_, record.timestamp_ms);
    broker::ByteSpan const key = record.key.value_or(broker::ByteSpan{});
    Varints const head{0, record.timestamp_ms - first_ms_, count_++,
                       record.key ? std::ssize(key) : -1};
    Varints const value_length{std::ssize(record.value)};
    // Their count, and then the length and bytes of each key and value.
    broker::ByteSpan const headers =
        broker::as_bytes(record.has_headers ? "\4\2k\2v\0\1"sv : "\0"sv);
    std::array const parts{head.bytes(), key, value_length.bytes(), record.value, headers};
    std::size_t size = 0;
    for (broker::ByteSpan const part : parts) {
        size += part.size();
    }
    Varints const length{static_cast<std::int64_t>(size)};
    std::size_t const at = target_.size();
    broker::append_zeros(target_, length.bytes().size() + size);
    broker::ByteWriter writer{&target_[at]};
    writer.bytes(length.bytes());
    for (broker::ByteSpan const part : parts) {
        writer.bytes(part);
    }
}

void BatchWriter::finish() {
    constexpr std::int8_t magic = 2;
    constexpr std::int16_t append_time_bit = 8;
    std::byte* at = target_.data();
    auto const put = [&at](auto... fields) {
        ((broker::store_be(at, fields), at += sizeof fields), ...);
    };
    put(std::int64_t{0}, static_cast<std::int32_t>(target_.size() - batch_length_end),
        header_.leader_epoch, magic, std::uint32_t{0},
        header_.has_append_time ? append_time_bit : std::int16_t{0}, count_ - 1, first_ms_,
        latest_ms_, header_.producer_id, header_.producer_epoch, header_.base_sequence, count_);
    seal_batch(target_);
}

void misstate_max_timestamp(broker::Bytes& batch, std::int64_t timestamp_ms) {
    broker::store_be(&batch[batch_max_timestamp_at], timestamp_ms);
    seal_batch(batch);
}

}  // namespace brokersim
