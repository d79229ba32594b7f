// FoldedLog: a log as a recovery would find it, foldable frame by frame.
//
// The chain of an entry is a hash of everything up to it. So two logs that have one chain at an
// index are equal up to there, and one that lacks an entry lacks every one behind it. The last
// committed chain is part of the trace hash.
#pragma once

#include "broker_core/base/hash.h"
#include "broker_core/base/ids.h"
#include "sim/oracle/shared_log.h"

#include <algorithm>
#include <cstdint>

namespace brokersim {

using broker::LogIndex;
using broker::Term;

/// Hash of (index, term, kind, payload) of an entry, folded into that of the entry before.
/// payload_hash: its broker::hash_bytes().
inline std::uint64_t chain_next(std::uint64_t previous, LogIndex index, Term term, bool control,
                                std::uint64_t payload_hash) {
    std::uint64_t state = broker::fold64(previous, index.value());
    state = broker::fold64(state, term.value() * 2 + (control ? 1 : 0));
    return broker::fold64(state, payload_hash);
}

/// One entry of a folded log.
struct Link {
    Term term;
    std::uint64_t chain = 0;

    friend bool operator==(const Link&, const Link&) = default;
};

class FoldedLog {
public:
    /// An empty log whose copies share the memory of equal entries.
    [[nodiscard]] static FoldedLog original() {
        FoldedLog log;
        log.links_ = SharedLog<Link>::original();
        return log;
    }

    [[nodiscard]] LogIndex last_index() const { return LogIndex{links_.size()}; }
    /// The link at `index`, or nullptr behind the end (and for index 0).
    [[nodiscard]] const Link* at(LogIndex index) const {
        std::uint64_t const position = index.value() - 1;  // index 0 wraps around
        return position < links_.size() ? &links_[position] : nullptr;
    }
    [[nodiscard]] bool holds(LogIndex index, std::uint64_t chain) const {
        const Link* const link = at(index);
        return link != nullptr && link->chain == chain;
    }
    /// The last entry that both logs hold; 0: none.
    [[nodiscard]] LogIndex last_shared_with(const FoldedLog& other) const {
        LogIndex shared;
        LogIndex different = std::min(last_index(), other.last_index()).next();
        while (shared.next() < different) {
            LogIndex const middle{(shared.value() + different.value()) / 2};
            (other.holds(middle, at(middle)->chain) ? shared : different) = middle;
        }
        return shared;
    }
    void append(Term term, bool control, std::uint64_t payload_hash) {
        std::uint64_t const previous = links_.empty() ? 0 : links_.back().chain;
        append(Link{term, chain_next(previous, last_index().next(), term, control, payload_hash)});
    }
    /// An entry whose chain is known.
    void append(Link link) { links_.push_back(link); }
    void truncate(LogIndex first) {
        links_.truncate(first.value() - 1);  // index 0 wraps around
    }
    void clear() { links_.truncate(0); }
    void spill(SpillFile& file) const { links_.spill(file); }

private:
    SharedLog<Link> links_;
};

}  // namespace brokersim
