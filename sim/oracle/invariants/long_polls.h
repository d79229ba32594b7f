// LongPolls: fetches that wait at a broker for records. Checks B18.
//
// A consumer says how long its fetch may wait, and for how many bytes. The broker keeps it until so
// many records are there or that time is over, by its own clock. A record is there once the broker
// knows it to be committed.
//
//   B18.late    the broker has the records for a fetch that waits, and does not answer
//   B18.overdue the time of a fetch is over, and the broker does not answer
//   B18.asleep  the broker asks for no wake-up at the end of that time
//   B18.early   an answer without a record or an error, before the time was over
//   B18.few     an answer before the time was over, although fewer bytes were there than it wants
//
// The rule judges only the oldest request of a connection, as answers keep their order. It skips
// fetches for which the broker read files of the log or confirmed its leadership. A leader that
// missed the deletion of its partition may still serve it; the oracle no longer follows that log,
// and so checks only the times of such fetches.
#pragma once

#include "sim/devices/virtual_network.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class LongPolls : Checker {
public:
    explicit LongPolls(const Evidence& evidence);

    void on(const RequestArrived& event);
    void on(const StepEnded& event) {
        const auto& [node, broker, cause, clock] = event;
        const Waiting& waiting = waiting_[node - 1];
        if (!waiting.fetches.empty() &&
            (waiting.arrival || clock >= waiting.first_end || !broker.facts().empty())) {
            look_at_affected(node, broker, clock);
        }
    }
    void on(const Answered& event) {
        const auto& [node, broker, tag, response, clock] = event;
        if (response.found_nothing) {
            on_empty_answer(node, tag, clock);
        } else if (response.fetched_bytes > 0 && !response.found_error) {
            on_records(node, broker, tag, response.fetched_bytes, clock);
        }
    }
    void on(const ProcessEnded& event) { waiting_[event.node - 1] = Waiting{}; }

private:
    struct Fetch {
        std::uint32_t connection = 0;
        std::int32_t correlation_id = 0;
        Time ends = {};  // by the clock of the broker; 0 until it is the oldest of its connection
        bool excused = false;
        bool is_seen = false;  // looked at when it arrived
    };
    struct Waiting {
        std::vector<Fetch> fetches;            // that the broker has not answered
        Time first_end = Time::never();        // of their times, by the clock of the broker
        Time wakes_at;                         // the deadline of the broker at the last look
        std::optional<std::uint32_t> arrival;  // the connection on which one arrived in this step
    };

    /// The broker answers a fetch with neither a record nor an error.
    void on_empty_answer(std::uint32_t node, const RequestTag& tag, Time clock);
    /// The broker answers a fetch with so many bytes of records and without an error.
    void on_records(std::uint32_t node, const broker::Node& broker, const RequestTag& tag,
                    std::uint64_t bytes, Time clock);
    void look_at_affected(std::uint32_t node, const broker::Node& broker, Time clock);
    /// Looks at a fetch once more. Returns whether it still waits.
    bool look(std::uint32_t node, const broker::Node& broker, Fetch& fetch, Time clock);
    /// Whether a correct broker may not know the answer yet.
    [[nodiscard]] bool may_take_longer(const broker::Node& broker, const Fetch& fetch,
                                       const RequestTag& tag) const;
    /// Bytes of committed records that wait for it, not counted beyond those that it wants. Entries
    /// without a client's batch count for `control` bytes each.
    [[nodiscard]] std::int64_t available(std::uint32_t node, const broker::Node& broker,
                                         const RequestTag& tag, std::int64_t control) const;
    void check(std::uint32_t node, const broker::Node& broker, const RequestTag& tag, Time clock);

    const VirtualNetwork* network_;
    std::vector<Waiting> waiting_;  // by node - 1
};

}  // namespace brokersim
