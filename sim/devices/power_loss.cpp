// PowerLoss: decides at random, sector by sector, which unsynced data survives.
#include "sim/devices/power_loss.h"

#include "broker_core/base/hash.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace brokersim {

PowerLoss::PowerLoss(std::uint64_t seed, std::uint32_t node, const DiskSpec& spec,
                     broker::Random& crash_random)
    : spec_{spec},
      random_{crash_random},
      lie_random_{seed, "disk.lies", node},
      garbage_random_{seed, "disk.garbage", node},
      tear_random_{seed, "disk.tear", node},
      block_random_{seed, "disk.blocks", node} {}

std::uint64_t PowerLoss::units_of(const FileChange& change) const {
    return change.resizes ? 1 : units_in(spec_.sector, change.offset, change.data.size());
}

std::map<std::uint64_t, std::uint64_t> PowerLoss::units_by_sequence(
    const FileContents& contents) const {
    std::map<std::uint64_t, std::uint64_t> first;
    for (const DiskFile& file : contents.all()) {
        for (const FileChange& change : file.unsynced) {
            first[change.sequence] = units_of(change);
        }
    }
    std::uint64_t next = 0;
    for (auto& [sequence, unit] : first) {
        next += std::exchange(unit, next);
    }
    return first;
}

PowerLoss::Draws PowerLoss::draw(SurvivalShape shape, std::uint64_t units) {
    Draws draws{.shape = shape, .units = units};
    draws.cut = random_.below(units + 1);
    draws.single = random_.below(units);
    draws.whole_writes = random_.below(2) == 0;
    bool const torn_shape = draws.has_torn_shape();
    bool const draws_tear = random_.below(4) == 0;
    bool const tears = draws_tear || torn_shape;
    std::uint64_t const drawn_unit = random_.below(units);
    draws.torn_unit = shape == SurvivalShape::first_torn  ? 0
                      : shape == SurvivalShape::last_torn ? units - 1
                                                          : drawn_unit;
    draws.torn_at = 1 + random_.below(spec_.sector - 1);
    bool const draws_size = random_.below(2) == 0;
    draws.keeps_size = draws_size || torn_shape || shape == SurvivalShape::keep_all;
    // The rest of a torn sector holds the old bytes (half of the cases) or garbage, or else the old
    // bytes stay up to the end of the page (a shorn write).
    std::uint64_t const behind = tears ? tear_random_.below(4) : 0;
    draws.leaves_garbage = !torn_shape && behind == 2;
    draws.shears = !torn_shape && behind == 3;
    draws.tears = tears && shape != SurvivalShape::drop_all && shape != SurvivalShape::keep_all;
    draws.old_blocks = block_random_.next();
    return draws;
}

bool PowerLoss::survives(const Draws& draws, std::uint64_t unit, bool whole_write) {
    switch (draws.shape) {
        case SurvivalShape::drop_all:
        case SurvivalShape::first_torn:
            return false;
        case SurvivalShape::keep_all:
            return true;
        case SurvivalShape::prefix:
        case SurvivalShape::suffix_only:
            return is_in_shape(draws.shape, draws.cut, unit);
        case SurvivalShape::all_but_one:
        case SurvivalShape::only_one:
            return is_in_shape(draws.shape, draws.single, unit);
        case SurvivalShape::last_torn:
            return unit != draws.units - 1;
        case SurvivalShape::random_subset:
            return draws.whole_writes ? whole_write : random_.below(2) == 0;
    }
    return false;
}

void PowerLoss::keep_changes(FileContents& contents, SurvivalShape shape, LieFate lies,
                             CrashReport& report) {
    std::uint64_t units = 0;
    for (const DiskFile& file : contents.all()) {
        for (const FileChange& change : file.unsynced) {
            units += units_of(change);
            report.uncovered_bytes += change.data.size();
        }
    }
    if (units == 0) {
        return;
    }
    Draws const draws = draw(shape, units);
    auto const in_time =
        draws.is_by_time() ? units_by_sequence(contents) : std::map<std::uint64_t, std::uint64_t>{};
    std::uint64_t unit = 0;
    for (DiskFile& file : contents.all()) {
        std::uint64_t const old_size = file.durable.size;
        if (!draws.has_torn_shape() && shape != SurvivalShape::keep_all) {
            show_old_blocks(contents, file, draws.old_blocks, report);
        }
        SharedBytes const synced =
            spec_.traits.atomic_sectors ? SharedBytes{} : file.durable.written;
        std::uint64_t first_lost = UINT64_MAX;
        for (const FileChange& change : file.unsynced) {
            unit = draws.is_by_time() ? in_time.at(change.sequence) : unit;
            bool const whole_write = random_.below(2) == 0;
            if (!change.resizes) {
                Struck const struck{change, unit, whole_write, synced.span(), lies};
                first_lost = std::min(first_lost, keep_sectors(file, struck, draws, report));
            } else if (survives(draws, unit, whole_write)) {
                file.durable.resize(change.offset);
            }
            unit += units_of(change);
        }
        limit_size(file.durable, old_size, first_lost, draws);
    }
}

std::uint64_t PowerLoss::keep_sectors(DiskFile& file, const Struck& struck, const Draws& draws,
                                      CrashReport& report) {
    std::uint64_t first_lost = UINT64_MAX;
    std::uint64_t shorn_until = 0;  // a shorn write loses everything up to this file offset
    std::uint64_t unit = struck.unit;
    ByteSpan left = struck.change.data;
    for (std::uint64_t offset = struck.change.offset; !left.empty(); ++unit) {
        std::uint64_t const border = spec_.sector - offset % spec_.sector;
        std::uint64_t const length = std::min<std::uint64_t>(border, left.size());
        bool const alive = survives(draws, unit, struck.whole_write);
        std::uint64_t const torn_at = draws.has_torn_shape() ? length / 2 : draws.torn_at;
        if (draws.tears && unit == draws.torn_unit && torn_at < length) {
            // The drive stopped inside the sector.
            file.durable.write(offset, left.first(torn_at));
            report.torn = true;
            report.lost_bytes += length - torn_at;
            first_lost = std::min(first_lost, offset + torn_at);
            if (draws.leaves_garbage) {
                report.garbage = true;
                file.durable.write(offset + torn_at, garbage(length - torn_at));
            } else if (draws.shears) {
                shorn_until = offset / disk_page * disk_page + disk_page;
            }
            if (!spec_.traits.atomic_sectors) {
                spoil_sector(file, struck, offset, length, report);
            }
        } else if (alive && offset >= shorn_until) {
            file.durable.write(offset, left.first(length));
        } else {
            report.lost_bytes += length;
            first_lost = std::min(first_lost, offset);
        }
        left = left.subspan(length);
        offset += length;
    }
    return first_lost;
}

void PowerLoss::limit_size(FileBytes& durable, std::uint64_t old_size, std::uint64_t first_lost,
                           const Draws& draws) const {
    // A file system stores data and size separately: a file that grew may come back with its old
    // size, although sectors past that size were written.
    if (durable.size > old_size && !draws.keeps_size) {
        durable.resize(old_size);
    }
    // This also drops old blocks past the end of the file.
    durable.resize(std::min(durable.size, size_max(spec_, old_size, first_lost)));
}

void PowerLoss::expose_lies(DiskFiles& files, DiskFaults& faults, CrashReport& report) {
    for (const auto& [name, inode] : files.names()) {
        faults.lies.on_exposed_write(files.contents().at(inode).synced_write);
    }
    std::vector<const DiskLies::Lie*> told;
    std::uint64_t units = 0;
    for (const DiskLies::Lie& lie : faults.lies.told()) {
        bool const named = std::any_of(files.names().begin(), files.names().end(),
                                       [&](const auto& file) { return file.second == lie.inode; });
        if (named) {
            told.push_back(&lie);
            units += units_in(spec_.sector, lie.offset, lie.before.size());
        }
    }
    if (units == 0) {
        return;
    }
    // Lose all sectors, the newest ones, or a random subset; always at least one.
    std::uint64_t const way = lie_random_.below(3);
    std::uint64_t const cut = way == 0 ? 0 : lie_random_.below(units);
    std::uint64_t const single = lie_random_.below(units);
    // If the disk's profile also causes lying syncs, a random choice could miss all sectors that a
    // fault lied about. So the last such sector of each fault is always lost.
    std::uint32_t exposed = no_element;
    std::uint64_t unit = units;
    for (auto at = told.rbegin(); at != told.rend(); ++at) {
        const DiskLies::Lie& lie = **at;
        std::uint64_t end = lie.before.size();
        while (end > 0) {
            std::uint64_t const in_sector = (lie.offset + end - 1) % spec_.sector + 1;
            std::uint64_t const begin = end > in_sector ? end - in_sector : 0;
            --unit;
            bool const coin = lie_random_.below(2) == 0;
            bool const is_last_of_fault = spec_.traits.syncs_lie && lie.element != no_element &&
                                          std::exchange(exposed, lie.element) != lie.element;
            bool const lost = is_last_of_fault || (way == 2 ? coin || unit == single : unit >= cut);
            if (lost) {
                files.contents().at(lie.inode).durable.write(
                    lie.offset + begin, ByteSpan{lie.before}.subspan(begin, end - begin));
                faults.damage.reverted(lie.inode, lie.offset + begin, end - begin);
                report.lies_lost = true;
                faults.lies.mark_effective(lie.element);
            }
            end = begin;
        }
    }
}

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
