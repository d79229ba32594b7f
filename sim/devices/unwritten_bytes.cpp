// PowerLoss: produces bytes that no write contained. They appear in a torn sector, and where a
// file's new size survived without its data.
#include "broker_core/base/hash.h"
#include "sim/devices/power_loss.h"

#include <algorithm>

namespace brokersim {
namespace {

/// Bytes that depend only on the seed and on their offset in the file.
Bytes noise(std::uint64_t seed, std::uint64_t begin, std::uint64_t end) {
    constexpr std::uint64_t word = sizeof(std::uint64_t);
    Bytes bytes((end / word - begin / word + 1) * word);
    for (std::uint64_t i = 0; i < bytes.size() / word; ++i) {
        broker::store_le(bytes.data() + i * word, broker::mix64(seed ^ (begin / word + i)));
    }
    bytes.erase(bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(begin % word));
    bytes.resize(end - begin);
    return bytes;
}

}  // namespace

Bytes PowerLoss::garbage(std::uint64_t length) {
    Bytes bytes(length);
    for (std::byte& byte : bytes) {
        byte = static_cast<std::byte>(garbage_random_.below(256));
    }
    return bytes;
}

void PowerLoss::spoil_sector(DiskFile& file, const Struck& struck, std::uint64_t offset,
                             std::uint64_t length, CrashReport& report) {
    ByteSpan const synced = struck.synced;
    std::uint64_t const begin = offset / spec_.sector * spec_.sector;
    std::uint64_t const end =
        std::max(offset + length, std::min<std::uint64_t>(begin + spec_.sector, synced.size()));
    auto const writes_begin = [begin](const FileChange& change) {
        return change.offset <= begin && begin < change.offset + change.data.size();
    };
    // Whether the sector holds durable bytes that the write does not replace. Zeros before the
    // write's offset count too, because they may be the end of a payload.
    bool durable = begin < std::min<std::uint64_t>(offset, synced.size()) &&
                   std::ranges::none_of(file.unsynced, writes_begin);
    for (std::uint64_t at = begin; at < end && at < synced.size(); ++at) {
        bool const rewritten = at >= offset && at < offset + length;
        durable = durable || (!rewritten && synced[at] != std::byte{0});
    }
    if (durable && struck.lies == LieFate::come_true) {
        return;
    }
    file.durable.write(begin, garbage(end - begin));
    report.lies_lost = report.lies_lost || durable;
}

void PowerLoss::show_old_blocks(const FileContents& contents, DiskFile& file,
                                std::uint64_t old_blocks, CrashReport& report) const {
    std::uint64_t const way = old_blocks % 4;  // 0, 1: stale blocks appear; 2, 3: zeros
    std::uint64_t end = 0;
    for (const FileChange& change : file.unsynced) {
        // A preallocation may add a GiB; only its first MiB shows old blocks.
        std::uint64_t const limit =
            is_zero(change.data) ? file.durable.size + unwritten_bytes_max : UINT64_MAX;
        end = std::max(end, std::min(limit, change.offset + change.data.size()));
    }
    if (way > 1 || end <= file.durable.size || spec_.traits.data_before_size) {
        return;
    }
    // A reused block may have belonged to another file, at another offset, so it may show that
    // file's bytes.
    ByteSpan other;
    for (const DiskFile& from : contents.all()) {
        bool const longer = from.durable.written.size() > other.size() && &from != &file;
        other = way == 1 && longer ? from.durable.written.span() : other;
    }
    report.old_blocks = true;
    std::uint64_t const begin = file.durable.size;
    Bytes blocks;
    if (way == 1) {
        ByteSpan const shown = other.subspan(std::min(other.size(), begin + spec_.sector));
        broker::append(blocks, shown.first(std::min(shown.size(), end - begin)));
        blocks.resize(end - begin);
    } else {
        blocks = noise(old_blocks, begin, end);
    }
    file.durable.written.write(begin, blocks);
}

}  // namespace brokersim
