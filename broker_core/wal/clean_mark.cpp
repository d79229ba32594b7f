// Encoding of the clean-shutdown mark.
#include "broker_core/wal/clean_mark.h"

#include "broker_core/base/check.h"
#include "broker_core/wal/small_mark.h"

#include <fmt/compile.h>

namespace broker::wal {
namespace {

constexpr std::uint32_t magic = 0x4e41454c;  // "LEAN"

}  // namespace

Bytes encode_clean_mark(const CleanMark& mark) {
    Bytes bytes = begin_mark(magic, mark.identity);
    append_le(bytes, mark.last_index.value());
    append_le(bytes, mark.last_term.value());
    finish_mark(bytes);
    CHECK(bytes.size() == clean_mark_bytes);
    return bytes;
}

std::optional<CleanMark> decode_clean_mark(ByteSpan bytes) {
    CleanMark mark;
    std::optional<ByteReader> fields = open_mark(bytes, clean_mark_bytes, magic, mark.identity);
    if (!fields) {
        return std::nullopt;
    }
    mark.last_index = LogIndex{fields->le<std::uint64_t>()};
    mark.last_term = Term{fields->le<std::uint64_t>()};
    return mark;
}

std::string clean_mark_name(PartitionId partition) {
    return fmt::format(FMT_COMPILE("p{}.clean"), partition.value());
}

}  // namespace broker::wal
