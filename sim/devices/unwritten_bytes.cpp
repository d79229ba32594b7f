// PowerLoss: bytes that no write contained, in a sector that a power loss tore and where a file
// grew without its data.
#include "broker_core/base/hash.h"
#include "sim/devices/power_loss.h"

#include <algorithm>

namespace brokersim {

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
    bool durable = false;  // the sector holds durable bytes that the write does not replace
    for (std::uint64_t at = begin; at < end && at < synced.size(); ++at) {
        bool const rewritten = at >= offset && at < offset + length;
        durable = durable || (!rewritten && synced[at] != std::byte{0});
    }
    if (durable && (struck.lies == LieFate::come_true || file.spared)) {
        return;
    }
    file.durable.write(begin, garbage(end - begin));
    report.lies_lost = report.lies_lost || durable;
}

void PowerLoss::show_old_blocks(const FileContents& contents, DiskFile& file,
                                std::uint64_t old_blocks, CrashReport& report) const {
    std::uint64_t const way = old_blocks % 4;  // zeros in two of four
    std::uint64_t end = 0;
    for (const FileChange& change : file.unsynced) {
        end = std::max(end, change.offset + change.data.size());
    }
    if (way > 1 || end <= file.durable.size || spec_.traits.data_before_size) {
        return;
    }
    // A block may have been another file's, at another offset.
    ByteSpan other;
    for (const DiskFile& from : contents.all()) {
        bool const longer = from.durable.written.size() > other.size() && &from != &file;
        other = way == 1 && longer ? ByteSpan{from.durable.written} : other;
    }
    report.old_blocks = true;
    std::uint64_t at = file.durable.size;
    file.durable.written.resize(end);  // zeros up to the size that it had
    std::byte* const bytes = file.durable.written.data();
    if (way == 1) {
        ByteSpan const shown = other.subspan(std::min(other.size(), at + spec_.sector));
        std::byte* const rest =
            std::copy_n(shown.begin(), std::min(shown.size(), end - at), bytes + at);
        std::fill(rest, bytes + end, std::byte{0});
        return;
    }
    while (at < end) {
        std::uint64_t const word = broker::mix64(old_blocks ^ (at / 8));
        if (at % 8 == 0 && at + 8 <= end) {
            broker::store_le(bytes + at, word);
            at += 8;
        } else {
            bytes[at] = static_cast<std::byte>(word >> (8 * (at % 8)));
            ++at;
        }
    }
}

}  // namespace brokersim
