// LogEnd: names a whole log by its last entry (Raft paper 5.3, log matching).
#pragma once

#include "broker_core/broker/replica.h"

namespace brokersim {

struct LogEnd {
    broker::LogIndex index;
    broker::Term term;

    [[nodiscard]] static LogEnd of(const broker::Replica& replica) {
        return {replica.raft().log().last_index(), replica.raft().log().last_term()};
    }

    /// Whether the replica has every entry up to this one, in its log or in its snapshot.
    [[nodiscard]] bool is_in(const broker::Replica& replica) const {
        const broker::raft::Log& log = replica.raft().log();
        return index < log.start() || (index <= log.last_index() && log.term_at(index) == term);
    }

    friend bool operator==(const LogEnd&, const LogEnd&) = default;
};

}  // namespace brokersim
