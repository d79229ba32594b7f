// Encoding and writing of the clean-shutdown mark.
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

void CleanMarkFile::begin(const CleanMark& mark) {
    CHECK(!begun_);
    begun_ = true;
    file_.begin();
    file_.write(0, encode_clean_mark(mark));
    file_.seal();
}

bool CleanMarkFile::on_disk_done(const DiskDone& done) {
    if (directory_sync_ != OpId{} && done.op == directory_sync_) {
        directory_sync_ = OpId{};
        failed_ = done.outcome != DiskOutcome::ok;
        durable_ = !failed_;
        return true;
    }
    if (!file_.on_disk_done(done)) {
        return false;
    }
    if (file_.failed()) {
        return true;
    }
    if (file_.prepared() && !file_.rename_submitted()) {
        file_.rename();
    } else if (file_.renamed() && directory_sync_ == OpId{}) {
        directory_sync_ = ops_.draw();
        disk_.sync_dir(directory_sync_);
    }
    return true;
}

}  // namespace broker::wal
