// DiskDamage: overlays wrong or unreadable bytes on what a read of a file returns.
#include "sim/devices/disk_damage.h"

#include <algorithm>

namespace brokersim {
namespace {

constexpr std::uint64_t beyond_all_files = 1ULL << 62U;  // bytes

struct Range {
    std::uint64_t begin;
    std::uint64_t end;
};

/// The bytes that two ranges share; empty (begin >= end) if none.
Range common(std::uint64_t offset, std::uint64_t length, std::uint64_t other,
             std::uint64_t other_length) {
    return Range{std::max(offset, other), std::min(offset + length, other + other_length)};
}

}  // namespace

void DiskDamage::show(std::uint32_t element, std::uint32_t inode, std::uint64_t offset,
                      Bytes shown) {
    std::uint64_t const length = shown.size();
    overlays_.push_back(Overlay{element, inode, offset, length, std::move(shown)});
}

void DiskDamage::hide(std::uint32_t element, std::uint32_t inode, std::uint64_t offset,
                      std::uint64_t length) {
    overlays_.push_back(Overlay{element, inode, offset, length, {}});
}

void DiskDamage::mislead(std::uint32_t element, std::uint32_t inode, std::uint64_t offset,
                         Bytes shown) {
    std::uint64_t const length = shown.size();
    overlays_.push_back(Overlay{element, inode, offset, length, std::move(shown), true});
}

void DiskDamage::lose(std::uint32_t element, std::uint32_t inode) {
    hide(element, inode, 0, beyond_all_files);
    overlays_.back().lost = true;
}

bool DiskDamage::is_lost(std::uint32_t inode) const {
    return std::ranges::any_of(overlays_,
                               [=](const Overlay& one) { return one.inode == inode && one.lost; });
}

void DiskDamage::cut(std::uint32_t element, std::uint32_t inode, std::uint64_t offset) {
    hide(element, inode, offset, beyond_all_files);
    overlays_.back().cut = true;
}

bool DiskDamage::list(std::uint32_t inode) {
    if (!is_lost(inode)) {
        return true;
    }
    fail_at(inode, 0);
    return false;
}

void DiskDamage::lift(std::uint32_t element) {
    std::erase_if(overlays_, [=](const Overlay& one) {
        return one.element == element && !one.cached && !one.is_final();
    });
}

void DiskDamage::drop_cached(std::uint32_t inode) {
    std::erase_if(overlays_, [=](const Overlay& one) { return one.inode == inode && one.cached; });
}

void DiskDamage::drop_all_cached() {
    std::erase_if(overlays_, [](const Overlay& one) { return one.cached; });
    for (Overlay& one : overlays_) {
        one.covered = false;
    }
}

void DiskDamage::dirtied(std::uint32_t inode, std::uint64_t offset, std::uint64_t length) {
    std::erase_if(overlays_, [=](const Overlay& one) {
        Range const shared = common(one.offset, one.length, offset, length);
        return one.cached && one.inode == inode && shared.begin < shared.end;
    });
    for (Overlay& one : overlays_) {
        Range const shared = common(one.offset, one.length, offset, length);
        one.covered = one.covered || (!one.once && !one.is_final() && one.inode == inode &&
                                      shared.begin < shared.end);
    }
}

void DiskDamage::overwritten(std::uint32_t inode, std::uint64_t offset, std::uint64_t length) {
    std::erase_if(overlays_, [=](const Overlay& one) {
        Range const shared = common(one.offset, one.length, offset, length);
        return one.inode == inode && !one.is_final() && shared.begin < shared.end;
    });
}

void DiskDamage::reverted(std::uint32_t inode, std::uint64_t offset, std::uint64_t length) {
    for (Overlay& one : overlays_) {
        Range const shared = common(one.offset, one.length, offset, length);
        one.moot = one.moot || (one.inode == inode && shared.begin < shared.end);
    }
    std::erase_if(overlays_, [=](const Overlay& one) {
        return one.once && one.inode == inode && one.offset < offset + length;
    });
}

void DiskDamage::forget(std::uint32_t inode) {
    std::erase_if(overlays_, [=](const Overlay& one) { return one.inode == inode; });
}

void DiskDamage::count(std::uint32_t element) {
    auto const at = std::find_if(readings_.begin(), readings_.end(), [=](const Reading& reading) {
        return reading.element == element;
    });
    if (at == readings_.end()) {
        readings_.push_back(Reading{element, 1});
    } else {
        ++at->count;
    }
}

std::uint64_t DiskDamage::readable(std::uint32_t inode, std::uint64_t offset,
                                   std::uint64_t length) const {
    std::uint64_t end = offset + length;
    for (const Overlay& one : overlays_) {
        Range const shared = common(one.offset, one.length, offset, length);
        if (one.inode == inode && !one.covered && one.shown.empty() && shared.begin < shared.end) {
            end = std::min(end, shared.begin);
        }
    }
    return end - offset;
}

void DiskDamage::fail_at(std::uint32_t inode, std::uint64_t offset) {
    for (const Overlay& one : overlays_) {
        bool const there = one.offset <= offset && offset < one.offset + one.length;
        if (one.inode == inode && !one.covered && one.shown.empty() && there) {
            count(one.element);
            ++bad_reads_;
            ++persistent_bad_reads_;
            effective_.push_back(one.element);
        }
    }
}

bool DiskDamage::read(std::uint32_t inode, std::uint64_t offset, Bytes& content) {
    std::uint64_t const length = readable(inode, offset, content.size());
    if (length == 0 && !content.empty()) {
        fail_at(inode, offset);
        content.clear();
        return std::ranges::any_of(overlays_, [=](const Overlay& one) {
            return one.inode == inode && one.cut && one.offset <= offset;
        });
    }
    content.resize(length);
    // Each overlay is compared with the intact bytes, so that every one of several overlapping
    // faults counts as effective.
    Bytes right;
    for (Overlay& one : overlays_) {
        Range const shared = common(one.offset, one.length, offset, content.size());
        if (one.inode != inode || one.covered || shared.begin >= shared.end) {
            continue;
        }
        if (right.empty()) {
            right = content;
        }
        bool differs = false;
        for (std::uint64_t at = shared.begin; at < shared.end; ++at) {
            std::byte const shown = one.shown[at - one.offset];
            differs = differs || right[at - offset] != shown;
            content[at - offset] = shown;
        }
        // The read counts as a chance for the fault to take effect only if it returned wrong bytes
        // or covered the whole damaged range. A partial read may have missed the flipped bits.
        if (differs || (!one.moot && shared.end - shared.begin == one.length)) {
            count(one.element);
        }
        if (differs) {
            ++bad_reads_;
            persistent_bad_reads_ += one.once ? 0U : 1U;
            effective_.push_back(one.element);
        }
        // A one-time wrong read enters the page cache only if this read reached the wrong bytes.
        one.cached = one.cached || (one.once && differs);
    }
    return true;
}

void DiskDamage::show_all(std::uint32_t inode, Bytes& content) const {
    for (const Overlay& one : overlays_) {
        if (one.inode != inode || one.covered || one.once) {
            continue;
        }
        Range const shared = common(one.offset, one.length, 0, content.size());
        for (std::uint64_t at = shared.begin; at < shared.end; ++at) {
            content[at] = one.shown.empty() ? std::byte{0} : one.shown[at - one.offset];
        }
    }
}

bool DiskDamage::is_damaged(std::uint32_t inode) const {
    return std::any_of(overlays_.begin(), overlays_.end(),
                       [=](const Overlay& one) { return one.inode == inode && !one.once; });
}

bool DiskDamage::is_damaged(std::uint32_t inode, std::uint64_t begin, std::uint64_t end,
                            WrongReads which) const {
    return std::any_of(overlays_.begin(), overlays_.end(), [=](const Overlay& one) {
        bool const touched = one.offset < end && begin < one.offset + one.length;
        return one.inode == inode && (!one.once || which == WrongReads::all) && !one.covered &&
               touched;
    });
}

std::uint64_t DiskDamage::end_in(std::uint32_t inode) const {
    std::uint64_t end = 0;
    for (const Overlay& one : overlays_) {
        end = one.inode == inode ? std::max(end, one.offset + one.length) : end;
    }
    return end;
}

std::uint64_t DiskDamage::chances(std::uint32_t element) const {
    for (const Reading& reading : readings_) {
        if (reading.element == element) {
            return reading.count;
        }
    }
    return 0;
}

std::vector<std::uint32_t> DiskDamage::take_effective() {
    std::vector<std::uint32_t> taken;
    taken.swap(effective_);
    return taken;
}

std::vector<std::uint32_t> DiskLies::take_effective() {
    std::vector<std::uint32_t> taken;
    taken.swap(effective_);
    return taken;
}

void DiskLies::on_exposed_write(std::uint64_t synced_write) {
    if (synced_write > settled_up_to_) {
        lossy_up_to_ = std::max(lossy_up_to_, synced_write);
    }
}

void DiskLies::corrected(std::uint32_t inode, std::uint64_t offset, ByteSpan data) {
    for (Lie& lie : told_) {
        Range const shared = common(lie.offset, lie.before.size(), offset, data.size());
        if (lie.inode == inode && shared.begin < shared.end) {
            std::ranges::copy(data.subspan(shared.begin - offset, shared.end - shared.begin),
                              &lie.before[shared.begin - lie.offset]);
        }
    }
}

}  // namespace brokersim
