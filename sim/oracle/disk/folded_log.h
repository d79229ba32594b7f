// FoldedLog: a log as a recovery would find it, foldable frame by frame.
//
// The chain of an entry is a hash of everything up to it. So two logs that have one chain at an
// index are equal up to there, and one that lacks an entry lacks every one behind it. The last
// committed chain is part of the trace hash.
#pragma once

#include "broker_core/base/hash.h"
#include "broker_core/base/ids.h"
#include "sim/oracle/shared_log.h"

#include <cstdint>
#include <vector>

namespace brokersim {

using broker::LogIndex;
using broker::Term;

/// Hash of (index, term, kind, payload) of an entry, folded into that of the entry before.
/// payload_hash: its content_hash().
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
    void append(Term term, bool control, std::uint64_t payload_hash) {
        std::uint64_t const previous = links_.empty() ? 0 : last_chain_;
        last_chain_ = chain_next(previous, last_index().next(), term, control, payload_hash);
        links_.push_back(Link{term, last_chain_});
    }
    void truncate(LogIndex first) {
        links_.truncate(first.value() - 1);  // index 0 wraps around
        note_last_chain();
    }
    void clear() { links_.truncate(0); }
    /// A log that is known to begin with these entries.
    void begin_with(const std::vector<Link>& links) {
        clear();
        for (const Link& link : links) {
            links_.push_back(link);
        }
        note_last_chain();
    }
    void spill(SpillFile& file) const { links_.spill(file); }

private:
    void note_last_chain() {
        if (!links_.empty()) {
            last_chain_ = links_.back().chain;
        }
    }

    SharedLog<Link> links_;
    std::uint64_t last_chain_ = 0;  // of links_.back(), if there is one
};

}  // namespace brokersim
