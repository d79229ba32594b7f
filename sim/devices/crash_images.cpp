// Lists the subsets of a disk's unsynced changes, and builds the image that each one leaves.
#include "sim/devices/crash_images.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <ranges>
#include <set>

namespace brokersim {
namespace {

constexpr std::uint64_t block = smallest_sector;

using Subset = std::vector<bool>;

std::set<Subset> shaped_subsets(std::size_t count, std::initializer_list<SurvivalShape> shapes) {
    std::set<Subset> subsets;
    Subset subset(count);
    for (SurvivalShape const shape : shapes) {
        for (std::size_t at = 0; at <= count; ++at) {
            for (std::size_t i = 0; i < count; ++i) {
                subset[i] = is_in_shape(shape, at, i);
            }
            subsets.insert(subset);
        }
    }
    return subsets;
}

std::set<Subset> all_subsets(std::size_t count) {
    std::set<Subset> subsets;
    Subset subset(count);
    for (std::uint32_t mask = 0; mask < 1U << count; ++mask) {
        for (std::size_t i = 0; i < count; ++i) {
            subset[i] = (mask >> i & 1U) != 0;
        }
        subsets.insert(subset);
    }
    return subsets;
}

std::set<Subset> draw_subsets(std::size_t count, std::uint64_t seed) {
    broker::Random random{seed, "enumerate.subset", count};
    std::set<Subset> subsets;
    Subset subset(count);
    while (subsets.size() < CrashImages::drawn_subsets) {
        std::generate(subset.begin(), subset.end(), [&] { return random.below(2) != 0; });
        subsets.insert(subset);
    }
    return subsets;
}

/// A sum over whole blocks, to which blocks of zeros add nothing. So the hash of a file does not
/// depend on where its tail begins, or on how many of its trailing zeros are stored.
std::uint64_t hash_blocks(ByteSpan bytes, std::uint64_t offset) {
    std::uint64_t sum = 0;
    for (std::uint64_t at = 0; at < bytes.size(); at += block) {
        if (ByteSpan const one = bytes.subspan(at, block); !is_zero(one)) {
            sum += broker::mix64(broker::fold64(broker::hash_bytes(one), offset + at));
        }
    }
    return sum;
}

}  // namespace

CrashImages::CrashImages(VirtualDisk& disk, std::uint64_t seed, std::string_view unread_suffix)
    : disk_{disk.files()},
      last_completed_{disk_.contents().last_sequence()},
      seed_{seed},
      unread_suffix_{unread_suffix} {
    disk.leave_in_flight();
}

bool CrashImages::is_sampled() const {
    return sectors_ > all_sectors_max ||
           (survivors_.names.size() > all_names_max && !disk_.spec().traits.sync_commits_names);
}

void CrashImages::visit(Which which, const Visitor& visitor) {
    using enum SurvivalShape;
    std::size_t const names = disk_.directory().unsynced().size();
    for (const Subset& kept_names :
         disk_.spec().traits.sync_commits_names ? shaped_subsets(names, {prefix})
         : names > all_names_max                ? shaped_subsets(names, {prefix, all_but_one})
                                                : all_subsets(names)) {
        select_names(kept_names);
        std::set<Subset> const shaped =
            shaped_subsets(sectors_, {prefix, suffix_only, all_but_one, only_one});
        std::set<Subset> others;
        if (which == Which::all) {
            others =
                sectors_ > all_sectors_max ? draw_subsets(sectors_, seed_) : all_subsets(sectors_);
            std::erase_if(others, [&](const Subset& one) { return shaped.contains(one); });
        }
        for (bool const is_shaped : {true, false}) {
            for (const Subset& sectors : is_shaped ? shaped : others) {
                for (std::size_t i = 0; i < units_.size(); ++i) {
                    survivors_.units[i] =
                        sectors[units_[i].sector] ? UnitFate::kept : UnitFate::lost;
                }
                visit_sizes(visitor, is_shaped);
                visit_torn(visitor, is_shaped);
            }
        }
    }
}

void CrashImages::visit_sizes(const Visitor& visitor, bool is_shaped) {
    survivors_.grown = true;
    bool const has_grown = build();
    visitor(is_shaped);
    if (has_grown) {
        survivors_.grown = false;
        build();
        visitor(is_shaped);
    }
}

/// Tears each lost unit of a write in flight in turn; only the first one if the sectors are
/// sampled.
void CrashImages::visit_torn(const Visitor& visitor, bool is_shaped) {
    using enum UnitFate;
    for (std::size_t i = 0; i < units_.size(); ++i) {
        const Unit& unit = units_[i];
        if (!unit.in_flight || unit.data.size() < 2 || survivors_.units[i] != lost) {
            continue;
        }
        // A drive writes a sector from its beginning, so the units before the torn one survive.
        auto const first = std::ranges::find(units_, unit.sector, &Unit::sector) - units_.begin();
        std::span<UnitFate> const fates{survivors_.units.data() + first, &survivors_.units[i] + 1};
        std::ranges::fill(fates, kept);
        for (UnitFate const torn : {cut, cut_by_8, zeros, garbage}) {
            fates.back() = torn;
            visit_sizes(visitor, is_shaped);
        }
        std::ranges::fill(fates, lost);
        if (sectors_ > all_sectors_max) {
            return;
        }
    }
}

bool CrashImages::select(const Survivors& survivors) {
    if (survivors.names.size() != disk_.directory().unsynced().size()) {
        return false;
    }
    select_names(survivors.names);
    if (survivors.units.size() != units_.size()) {
        return false;
    }
    survivors_ = survivors;
    build();
    return true;
}

void CrashImages::select_names(const std::vector<bool>& names) {
    survivors_.names = names;
    names_ = disk_.directory().durable_with(names);
    files_.clear();
    units_.clear();
    sectors_ = 0;
    fixed_hash_ = 0;
    std::map<std::uint32_t, std::uint64_t> read;  // by inode: the hash of its names
    for (const auto& [name, inode] : names_) {
        (name.ends_with(unread_suffix_) ? fixed_hash_ : read[inode]) +=
            broker::hash_bytes(broker::as_bytes(name));
    }
    for (const auto& [inode, name_hash] : read) {
        add_file(inode, name_hash);
    }
    survivors_.units.assign(units_.size(), UnitFate::lost);
}

void CrashImages::add_file(std::uint32_t inode, std::uint64_t name_hash) {
    const DiskFile& file = disk_.contents().at(inode);
    std::uint64_t unchanged = file.durable.written.size();
    for (const FileChange& change : file.unsynced) {
        unchanged = std::min(unchanged, change.offset);
        bool const in_flight = change.sequence > last_completed_;
        if (change.resizes) {
            units_.push_back({files_.size(), sectors_++, change.offset, {}, in_flight});
        }
        for (std::uint64_t at = 0; at < change.data.size();) {
            std::uint64_t const offset = change.offset + at;
            std::uint64_t const length = std::min(block - offset % block, change.data.size() - at);
            sectors_ += at == 0 || offset % disk_.spec().sector == 0 ? 1U : 0U;
            units_.push_back({files_.size(), sectors_ - 1, offset,
                              ByteSpan{change.data}.subspan(at, length), in_flight});
            at += length;
        }
    }
    unchanged -= unchanged % block;
    std::uint64_t const head_hash = hash_blocks(file.durable.written.span().first(unchanged), 0);
    files_.push_back(
        {inode, &file.durable, unchanged, head_hash, name_hash, !file.unsynced.empty()});
    if (file.unsynced.empty()) {
        reset(files_.back());
        fixed_hash_ += finish(files_.back());
    }
}

void CrashImages::reset(File& file) {
    ByteSpan const tail = file.durable->written.span().subspan(file.tail_offset);
    file.tail.assign(tail.begin(), tail.end());
    file.size = file.durable->size;
    file.first_lost = UINT64_MAX;
}

std::uint64_t CrashImages::finish(File& file) {
    file.tail.resize(std::min(file.tail.size(), file.size - file.tail_offset));
    file.tail.resize(units_in(block, 0, file.tail.size()) * block);
    return broker::mix64(broker::fold64(broker::fold64(file.name_hash, file.size),
                                        file.head_hash + hash_blocks(file.tail, file.tail_offset)));
}

bool CrashImages::build() {
    auto changed = std::views::filter(files_, &File::has_units);
    std::ranges::for_each(changed, reset);
    for (std::size_t i = 0; i < units_.size(); ++i) {
        apply(units_[i], survivors_.units[i]);
    }
    bool has_grown = false;
    hash_ = fixed_hash_;
    for (File& file : changed) {
        std::uint64_t const old_size = file.durable->size;
        file.size = std::min(file.size, size_max(disk_.spec(), old_size, file.first_lost));
        has_grown = has_grown || file.size > old_size;
        file.size = survivors_.grown ? file.size : std::min(file.size, old_size);
        hash_ += finish(file);
    }
    return has_grown;
}

void CrashImages::apply(const Unit& unit, UnitFate fate) {
    File& file = files_[unit.file];
    auto const write = [&file](std::uint64_t offset, ByteSpan data) {
        std::uint64_t const at = offset - file.tail_offset;
        file.tail.resize(std::max(file.tail.size(), at + data.size()));
        std::memcpy(file.tail.data() + at, data.data(), data.size());
    };
    if (fate != UnitFate::kept && !unit.data.empty()) {
        file.first_lost = std::min(file.first_lost, unit.offset);
    }
    if (fate == UnitFate::lost) {
        return;
    }
    if (unit.data.empty()) {
        file.size = unit.offset;
        file.tail.resize(std::min(file.tail.size(), file.size - file.tail_offset));
        return;
    }
    std::uint64_t length = unit.data.size();
    if (fate == UnitFate::cut || fate == UnitFate::cut_by_8) {
        std::uint64_t const drawn =
            broker::mix64(broker::fold64(broker::fold64(seed_, file.inode), unit.offset));
        length = length == 1 ? 0
                 : fate == UnitFate::cut || length <= 8
                     ? 1 + drawn % (length - 1)
                     : 8 * (1 + (drawn >> 32U) % ((length - 1) / 8));
    }
    if (fate == UnitFate::zeros) {
        write(unit.offset, Bytes(length));
    } else if (fate != UnitFate::garbage) {
        write(unit.offset, unit.data.first(length));
    } else if (disk_.spec().traits.atomic_sectors) {
        write(unit.offset, noise(seed_, unit.offset, unit.offset + length));
    } else {
        std::uint64_t const begin = unit.offset - unit.offset % block;
        write(begin, noise(seed_, begin, begin + block));
    }
    file.size = std::max(file.size, unit.offset + length);
}

DiskImage CrashImages::image() const {
    DiskImage image;
    for (const auto& [name, inode] : names_) {
        FileImage& copy = image.emplace_back(FileImage{name, {}, 0});
        if (!name.ends_with(unread_suffix_)) {
            const File& file = *std::ranges::find(files_, inode, &File::inode);
            copy.written = file.durable->written;
            copy.size = file.size;
            if (file.has_units) {
                copy.written.truncate(file.tail_offset);
                copy.written.write(file.tail_offset, file.tail);
                copy.written.truncate(file.size);
            }
        }
    }
    return image;
}

std::vector<std::string> CrashImages::describe() const {
    constexpr std::array fates = {"lost",
                                  "survived",
                                  "torn: its first bytes survived",
                                  "torn at a multiple of eight bytes",
                                  "torn: zeros in its place",
                                  "torn: garbage in its place"};
    std::vector<std::string> lines;
    for (std::size_t i = 0; i < units_.size(); ++i) {
        const Unit& unit = units_[i];
        auto const named = std::ranges::find(names_, files_[unit.file].inode,
                                             &Directory::Names::value_type::second);
        lines.push_back(fmt::format(
            "{} {} of {}, {}: {}",
            unit.data.empty() ? "the size" : fmt::format("{} bytes at", unit.data.size()),
            unit.offset, named->first, unit.in_flight ? "in flight" : "not synced",
            fates[static_cast<std::size_t>(survivors_.units[i])]));
    }
    for (std::size_t i = 0; i < survivors_.names.size(); ++i) {
        constexpr std::array verbs = {"create", "rename", "remove"};
        const Directory::Op& op = disk_.directory().unsynced()[i];
        lines.push_back(fmt::format("{} {}{}{}: {}", verbs[static_cast<std::size_t>(op.kind)],
                                    op.from, op.to.empty() ? "" : " to ", op.to,
                                    survivors_.names[i] ? "survived" : "lost"));
    }
    if (!survivors_.grown) {
        lines.emplace_back("files that had grown are back at their old size");
    }
    return lines;
}

}  // namespace brokersim
