// Versions: the members that know ControlKind::count_records, which the first release does not.
#pragma once

#include "broker_core/raft/config.h"
#include "broker_core/raft/outbox.h"
#include "broker_core/raft/replicated_log.h"

#include <algorithm>
#include <vector>

namespace broker::raft {

class Versions {
public:
    Versions(const Config& config, const ReplicatedLog& log) : config_{config}, log_{log} {}

    void on_message(const Message& message) {
        auto const heard = std::ranges::find(heard_, sender_of(message), &Heard::member);
        if (heard == heard_.end()) {
            heard_.push_back(Heard{sender_of(message), message.counts_records});
        } else {
            heard->counts_records = message.counts_records;
        }
    }
    /// Whether this node may append ControlKind::count_records: all other members have said that
    /// they know it, or the log is empty and none has said the opposite.
    [[nodiscard]] bool may_count_records() const {
        // A new log does not wait for silent members. If one of them turns out to run the first
        // release, it gets no entry until it is upgraded (Message::needs_counting).
        auto const knows = [&](const Member& member) {
            auto const heard = std::ranges::find(heard_, member, &Heard::member);
            return member == config_.self ||
                   (heard == heard_.end() ? log_.last_index() == LogIndex{}
                                          : heard->counts_records);
        };
        const Configuration& members = log_.configuration();
        return config_.count_records && std::ranges::all_of(members.voters, knows) &&
               std::ranges::all_of(members.outgoing, knows) &&
               std::ranges::all_of(members.learners, knows);
    }

private:
    struct Heard {
        Member member;
        bool counts_records;  // in its last message
    };

    const Config& config_;
    const ReplicatedLog& log_;
    std::vector<Heard> heard_;
};

}  // namespace broker::raft
