// LostEntries: the entries that one disk has lost. A wipe takes the whole log, so a loss is stored
// as a range of a shared copy of the log.
#pragma once

#include "sim/oracle/disk/folded_log.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

namespace brokersim {

class LostEntries {
public:
    /// The entries of `log` from `first` on.
    void add_suffix(const FoldedLog& log, LogIndex first) {
        last_ = std::max(last_, log.last_index());
        suffixes_.push_back({log, first});
    }
    void add(LogIndex index, std::uint64_t chain) {
        last_ = std::max(last_, index);
        single_.emplace(index, chain);
    }
    [[nodiscard]] bool contains(LogIndex index, std::uint64_t chain) const {
        auto const has_it = [=](const Suffix& suffix) {
            return index >= suffix.first && suffix.log.holds(index, chain);
        };
        return index <= last_ &&
               (single_.contains({index, chain}) || std::ranges::any_of(suffixes_, has_it));
    }

private:
    struct Suffix {
        FoldedLog log;
        LogIndex first;
    };

    std::vector<Suffix> suffixes_;
    std::set<std::pair<LogIndex, std::uint64_t>> single_;
    LogIndex last_;  // the highest of all: most questions are about newer entries
};

}  // namespace brokersim
