// Finds the writes that a read may show, by binary search over running maxima.
#include "reports/judge/offset_register.h"

#include <algorithm>

namespace brokersim::reports {

void OffsetRegister::add(const OffsetWrite& write) {
    auto const index = static_cast<std::uint32_t>(writes_.size());
    writes_.push_back(write);
    by_offset_[write.offset].push_back({index});
    if (write.may_reset) {
        resetting_.push_back({index});
    }
    if (write.acknowledged != none) {
        std::uint32_t const before =
            acknowledged_.empty() ? 0 : acknowledged_.back().replaced_before;
        acknowledged_.push_back({index, std::max(before, write.invoked)});
    }
}

void OffsetRegister::seal() {
    for (auto& [offset, entries] : by_offset_) {
        seal(entries);
    }
    seal(resetting_);
}

void OffsetRegister::seal(Entries& entries) const {
    std::ranges::stable_sort(entries, {},
                             [&](const Entry& entry) { return writes_[entry.write].visible_from; });
    std::uint32_t last = none;
    for (Entry& entry : entries) {
        if (last == none || writes_[entry.write].acknowledged >= writes_[last].acknowledged) {
            last = entry.write;
        }
        entry.last_to_end = last;
    }
}

const OffsetRegister::Acknowledged* OffsetRegister::acknowledged_before(
    std::uint32_t position) const {
    auto const next = std::ranges::partition_point(acknowledged_, [&](const Acknowledged& entry) {
        return writes_[entry.write].acknowledged < position;
    });
    return next == acknowledged_.begin() ? nullptr : &*std::prev(next);
}

const OffsetWrite* OffsetRegister::latest(std::uint32_t before) const {
    const Acknowledged* const found = acknowledged_before(before);
    return found == nullptr ? nullptr : &writes_[found->write];
}

const OffsetWrite* OffsetRegister::current_among(const Entries& entries,
                                                 const OffsetRead& read) const {
    auto const next = std::ranges::partition_point(entries, [&](const Entry& entry) {
        return writes_[entry.write].visible_from <= read.ended;
    });
    if (next == entries.begin()) {
        return nullptr;
    }
    const OffsetWrite& write = writes_[std::prev(next)->last_to_end];
    const Acknowledged* const newer = acknowledged_before(read.began);
    return newer == nullptr || write.acknowledged >= newer->replaced_before ? &write : nullptr;
}

const OffsetWrite* OffsetRegister::find_current(const OffsetRead& read) const {
    for (auto at = by_offset_.lower_bound(read.high);
         at != by_offset_.end() && at->first >= read.low; ++at) {
        if (const OffsetWrite* const write = current_among(at->second, read)) {
            return write;
        }
    }
    return nullptr;
}

const OffsetWrite* OffsetRegister::find_resetting(const OffsetRead& read) const {
    return current_among(resetting_, read);
}

bool OffsetRegister::was_written(const OffsetRead& read) const {
    return find_current({read.low, read.high, 0, read.ended}) != nullptr;
}

}  // namespace brokersim::reports
