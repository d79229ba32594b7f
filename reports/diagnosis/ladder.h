// Ladder: the path of one message through the cluster, as the stations (timeline.h) that it passed,
// grouped by log entry. The first station that it missed gives the cause of a failure.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace brokersim::reports {

/// One copy of the message: an entry (index, term) of the partition's log.
struct Copy {
    std::uint64_t index = 0;
    std::uint64_t term = 0;
    std::vector<Rung> rungs;  // the stations that this entry passed, ascending by event

    /// The first record that `node` passed `step` with this copy, or nullptr; node 0: any broker.
    [[nodiscard]] const Rung* first(Step step, std::uint32_t node = 0) const;
    /// The number of brokers that passed `step` at or before `event`.
    [[nodiscard]] std::uint32_t brokers(Step step, std::uint64_t event) const;
    /// Like brokers(), but without the brokers that had truncated or lost the copy by `event`.
    [[nodiscard]] std::uint32_t holders(Step step, std::uint64_t event) const;
};

struct Ladder {
    std::uint32_t message = 0;
    /// Stations of requests and answers: sent, received, admitted, ack_sent, acked.
    std::vector<Rung> requests;
    std::vector<Copy> copies;  // in the order of their first append

    [[nodiscard]] const Rung* first(Step step) const;
    /// The first ack that a broker sent; nullptr if there was none.
    [[nodiscard]] const Rung* first_ack() const { return first(Step::ack_sent); }
};

/// The first two appends that put the message twice into one log. nullopt if each broker that
/// appended it again had lost, or never received, the earlier copies.
std::optional<std::pair<Rung, Rung>> find_duplicate(const Ladder& ladder);

Ladder build_ladder(const Timeline& timeline, std::uint32_t message);

/// What went wrong with a message, judged by the stations that it had passed at its first ack or,
/// without an ack, at the end of the run.
enum class Cause : std::uint8_t {
    none,                    // no station is missing
    never_written,           // acknowledged, but no broker ever wrote it
    acked_unsynced,          // acknowledged before a quorum had it durable
    acked_uncommitted,       // acknowledged before it was committed
    truncated_after_commit,  // committed, then truncated
    lost_on_disk,            // committed and durable, then lost
    written_twice,           // admitted once, appended more than once
    dedup_lost,              // admitted more than once: a retry was not recognised
};
std::string_view name_of(Cause cause);

/// The first station that was missing at the first ack, or, without an ack, at event `until`.
Cause cause_of_loss(const Timeline& timeline, const Ladder& ladder, std::uint64_t until);
/// Why broker `node`, which once had the message's entry, lacks it on disk at event `until`.
Cause cause_of_absence(const Ladder& ladder, std::uint32_t node, std::uint64_t until);
/// The last station of a request before the log that the run shows.
Step step_of_admission(const Timeline& timeline);
/// Why the message is in the log more than once.
Cause cause_of_copies(const Timeline& timeline, const Ladder& ladder);

}  // namespace brokersim::reports
