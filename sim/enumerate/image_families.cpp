// Generates the images: subsets of sectors, file sizes, torn sectors, and names.
#include "broker_core/base/random.h"
#include "sim/enumerate/crash_images.h"

#include <algorithm>

namespace brokersim::enumeration {
namespace {

/// Whether the lowest `count` bits of `mask` form a simple pattern: none set, all, a prefix, a
/// suffix, all but one, or only one.
bool is_shaped(std::uint32_t mask, std::size_t count) {
    std::uint32_t const all = (1U << count) - 1;
    std::uint32_t const lost = all & ~mask;
    auto const is_run_from_zero = [](std::uint32_t bits) { return (bits & (bits + 1)) == 0; };
    auto const is_single = [](std::uint32_t bits) { return bits != 0 && (bits & (bits - 1)) == 0; };
    return is_run_from_zero(mask) || is_run_from_zero(lost) || is_single(mask) || is_single(lost);
}

}  // namespace

bool CrashImages::visit_all(ImageVisitor& visitor, Families families) {
    std::size_t const count = name_ops_.size();
    std::vector<std::uint8_t> survive(count, 0);
    auto const go = [&] {
        choose_names(survive);
        return visit_units(visitor, families);
    };
    // A journaling file system persists directory operations in order.
    bool const in_order = spec_.traits.sync_commits_names;
    if (count <= all_names_max && !in_order) {
        for (std::uint32_t mask = 0; mask < (1U << count); ++mask) {
            for (std::size_t i = 0; i < count; ++i) {
                survive[i] = static_cast<std::uint8_t>((mask >> i) & 1U);
            }
            if (!go()) {
                return false;
            }
        }
        return true;
    }
    for (std::size_t prefix = 0; prefix <= count; ++prefix) {
        for (std::size_t i = 0; i < count; ++i) {
            survive[i] = i < prefix ? 1 : 0;
        }
        if (!go()) {
            return false;
        }
    }
    // Lose one directory operation at a time, except the last: the prefixes above cover that case.
    for (std::size_t omitted = 0; !in_order && omitted + 1 < count; ++omitted) {
        for (std::size_t i = 0; i < count; ++i) {
            survive[i] = i == omitted ? 0 : 1;
        }
        if (!go()) {
            return false;
        }
    }
    return true;
}

bool CrashImages::visit_subset(ImageVisitor& visitor, bool shaped) {
    return visit_sizes(visitor, shaped) && visit_torn(visitor, shaped);
}

void CrashImages::set_fate(std::size_t sector, Fate fate) {
    std::fill(choice_.units.begin() + static_cast<std::ptrdiff_t>(sectors_[sector]),
              choice_.units.begin() + static_cast<std::ptrdiff_t>(sectors_[sector + 1]), fate);
}

bool CrashImages::visit_units(ImageVisitor& visitor, Families families) {
    std::size_t const count = unsynced_sectors();
    if (count <= exhaustive_units_max) {
        for (std::uint32_t mask = 0; mask < (1U << count); ++mask) {
            bool const shaped = is_shaped(mask, count);
            if (families == Families::shaped && !shaped) {
                continue;
            }
            for (std::size_t i = 0; i < count; ++i) {
                set_fate(i, ((mask >> i) & 1U) != 0 ? Fate::kept : Fate::lost);
            }
            if (!visit_subset(visitor, shaped)) {
                return false;
            }
        }
        return true;
    }
    for (std::size_t length = 0; length <= count; ++length) {  // prefixes, including none and all
        for (std::size_t i = 0; i < count; ++i) {
            set_fate(i, i < length ? Fate::kept : Fate::lost);
        }
        if (!visit_subset(visitor, true)) {
            return false;
        }
    }
    for (std::size_t begin = 1; begin < count; ++begin) {  // suffixes
        for (std::size_t i = 0; i < count; ++i) {
            set_fate(i, i >= begin ? Fate::kept : Fate::lost);
        }
        if (!visit_subset(visitor, true)) {
            return false;
        }
    }
    for (Fate const single : {Fate::lost, Fate::kept}) {  // all but one, only one
        Fate const others = single == Fate::lost ? Fate::kept : Fate::lost;
        for (std::size_t one = 0; one < count; ++one) {
            std::fill(choice_.units.begin(), choice_.units.end(), others);
            set_fate(one, single);
            if (!visit_subset(visitor, true)) {
                return false;
            }
        }
    }
    if (families == Families::shaped) {
        return true;
    }
    broker::Random random{seed_, "enumerate.subset", count};
    for (std::size_t drawn = 0; drawn < drawn_subsets; ++drawn) {
        for (std::size_t i = 0; i < count; ++i) {
            bool const lost = random.below(2) == 0;
            set_fate(i, lost ? Fate::lost : Fate::kept);
        }
        if (!visit_subset(visitor, false)) {
            return false;
        }
    }
    return true;
}

bool CrashImages::visit_sizes(ImageVisitor& visitor, bool shaped) {
    choice_.grown = true;
    std::uint64_t const hash = hash_now();
    bool const sizes_differ = any_growth_;
    if (!visitor.visit(*this, hash, shaped)) {
        return false;
    }
    if (!sizes_differ) {
        return true;
    }
    // A file system may persist data and file size separately.
    choice_.grown = false;
    return visitor.visit(*this, hash_now(), shaped);
}

/// Visits the images in which one sector was being written when power failed. Each lost part of a
/// write in flight is torn in turn; only the first one if there are too many unsynced sectors to
/// try every subset.
bool CrashImages::visit_torn(ImageVisitor& visitor, bool shaped) {
    bool const every = unsynced_sectors() <= exhaustive_units_max;
    for (std::size_t i = 0; i < units_.size(); ++i) {
        const Unit& unit = units_[i];
        if (!unit.in_flight || unit.length < 2 || choice_.units[i] != Fate::lost) {
            continue;
        }
        // A sector is written from its beginning, so its bytes before the torn part survive.
        std::size_t const first = *std::prev(std::upper_bound(sectors_.begin(), sectors_.end(), i));
        auto const before = choice_.units.begin() + static_cast<std::ptrdiff_t>(first);
        auto const here = choice_.units.begin() + static_cast<std::ptrdiff_t>(i);
        for (Fate const torn : {Fate::cut, Fate::cut_by_8, Fate::zeros, Fate::garbage}) {
            std::fill(before, here, Fate::kept);
            *here = torn;
            bool const go_on = visit_sizes(visitor, shaped);
            std::fill(before, here + 1, Fate::lost);
            if (!go_on) {
                return false;
            }
        }
        if (!every) {
            return true;
        }
    }
    return true;
}

}  // namespace brokersim::enumeration
