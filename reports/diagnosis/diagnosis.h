// Diagnosis: the message that a failure affects, the class of its cause, and the signature.
//
// A signature identifies a bug, not a run. Its form is RULE/CAUSE/FAULT. It is derived from the
// message's ladder (ladder.h), never from a text, an id, a time, a seed or an address, so a bug has
// the same signature in every seed that shows it in the same way.
//
// RULE is the first violated rule.
// CAUSE is one of:
//   - never_written, acked_unsynced, acked_uncommitted, truncated_after_commit, lost_on_disk,
//     written_twice, dedup_lost, read_uncommitted, reordered, foreign;
//   - stuck.STATION (the last station that an unanswered message passed), or stuck.PHASE;
//   - for consumer groups: stuck.group, or the way in which the rule was violated, or else offsets
//     or membership;
//   - check.FILE.FUNCTION for a failed CHECK;
//   - for rules about a broker's state: the way in which the rule was violated ("R9/vote"), else
//     what the broker had just done (cut, become_leader, step_down, recover), else the kind of
//     event (on_disk, on_datagram, ..).
// FAULT is the kind of the last effective fault on a broker that had the message, between the
// message's first request and the violation. It is "none" if there is no such fault, or if the
// failure also occurs without faults of that kind. Which broker the fault hit does not matter.
//
// With a planted bug, the signature starts with its name: "NAME:R16/acked_unsynced/none".
#pragma once

#include "reports/diagnosis/timeline.h"
#include "reports/finding.h"
#include "reports/terms/exhibit.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// Begins the `why` of a scenario that no reduction of the shrinker makes smaller.
inline constexpr std::string_view fully_shrunk = "Fully shrunk:";

inline constexpr int signature_version = 3;

/// The facts of a failure. event, time_ns and node locate the first violation during the run; event
/// is 0 if the first violation was found only at the end of the run.
struct Failure {
    std::string mutant;
    std::string violated;  // id of the first broken rule, or code of the first anomaly
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;
    std::string place;   // where a CHECK failed: "file.function"
    std::string detail;  // how the rule was violated; empty if there is only one way
    std::string during;  // kind of the event: "disk", "timer"
    // The partition and index of the log entry that the violation names; index 0: unknown.
    std::uint32_t partition = 0;
    std::uint64_t index = 0;
    std::string stuck_phase;        // for a run that never settled: "settle", "run"
    std::uint64_t stuck_event = 0;  // the event in which the settle phase gave up
    std::int64_t stuck_ns = 0;
    std::string text{};  // the sentence of the violation or of the standstill
    Exhibit exhibit{};
};

/// The faults without which a stalled run does not fail.
struct NeededFaults {
    std::size_t planned = 0;               // all faults of the run
    bool is_minimal = false;               // false: the search ran out of events, so fewer may do
    std::vector<std::string> ids{};        // of the faults that suffice
    std::vector<std::string> sentences{};  // in the order of time
    std::uint64_t last_event = 0;          // in which the last of them began; 0: there is none
};

/// One of the steps that led to a failure.
struct CausalStep {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::string what;  // who handled what
    std::vector<std::string>
        details;  // what it reported, with the source line, and what it changed
};

/// The part of a consumer group's steps that a failure or a note is about.
struct GroupFocus {
    std::string group;
    std::optional<std::uint32_t> partition{};
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    bool is_about_offsets = false;     // else it is about members and generations
    std::vector<std::uint32_t> ops{};  // the ops that the judge's finding names
};

struct Diagnosis {
    std::string cause = "other";
    std::string fault;  // id of the fault that the signature names; empty: none
    std::string signature;
    /// Indexes of the affected messages; the report explains the first.
    std::vector<std::uint32_t> messages;
    std::uint64_t event = 0;  // event of the violation or of the loss
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;                  // that has broken the rule; 0: none did alone
    std::optional<std::uint32_t> partition;  // index into Timeline::partitions
    std::string rule_source;                 // "FILE:LINE" of the first broken rule; may be empty
    std::string why;  // the cause in one sentence (cause_sentence()); empty: none is known
    /// Whether `messages` merely passed through the broker when the rule broke, and are not what
    /// the rule is about.
    bool bystanders = false;
    /// The broker's activity when the rule broke, and the last fault.
    std::string circumstances;
    std::string last_changes;  // the text of changes_before_failure()
    /// The broker's probable mistake as "NAME: description"; empty if the analysis after the run
    /// found none.
    std::string mechanism;
    /// Whether clients saw nothing wrong with messages[0]. If so, its acknowledgement is suspect
    /// only if the broker sent it in `event`.
    bool is_harmless_to_clients = false;
    /// Whether the judge reports messages[0] as LOST_ACKED although no broker sent a success for
    /// it.
    bool is_acked_implicitly = false;
    /// Set if the failure is about a consumer group. `messages` is then empty.
    std::optional<GroupFocus> group{};
    Exhibit exhibit{};
    std::optional<NeededFaults> needed{};  // only on request
    std::vector<CausalStep> causes{};      // only on request; in the order of time
};

/// Sets the signature, and the fault that it names; nullptr: the failure needs none.
void attribute(Diagnosis& diagnosis, const Failure& failure, const Fault* fault);

/// An explanation examines at most this many affected messages, since collecting the stations of
/// each one scans the whole timeline.
inline constexpr std::size_t explained_messages_max = 500;

/// Whether the violation may be about the messages of a station. If the violation names a log
/// entry, that must be the append of this entry; otherwise it must have its event and broker.
bool concerns(const Failure& failure, const Moment& moment);
/// The messages that the judge's anomalies name, ordered by anomaly code.
std::vector<std::uint32_t> judged_messages(const Timeline& timeline, const Judgement& judgement);

/// The newest request whose message was never acknowledged. for_each_moment(visit) must call
/// `visit` for every moment of the run, in order.
template <class ForEachMoment>
std::optional<Rung> newest_unanswered(std::size_t messages, const ForEachMoment& for_each_moment) {
    std::vector<bool> answered(messages, false);
    for_each_moment([&](const Moment& moment) {
        for (std::uint32_t const message : moment.messages()) {
            answered[message] = answered[message] || moment.change == Change::acked;
        }
    });
    std::optional<Rung> newest;
    for_each_moment([&](const Moment& moment) {
        for (std::uint32_t const message : moment.messages()) {
            if (moment.change == Change::sent && !answered[message]) {
                newest = moment.of(message);
            }
        }
    });
    return newest;
}

/// Diagnoses a failure. An excerpt gives the same result as the whole timeline if it contains the
/// event of the violation and the rungs of these messages: each that concerns() the failure or has
/// a rung in that event, the first explained_messages_max of judged_messages(), and the message of
/// newest_unanswered().
Diagnosis diagnose(const Timeline& timeline, const Failure& failure, const Judgement& judgement);

/// The signature of a run that could not be observed to its end, because its process died or was
/// stopped.
std::string unseen_signature(std::string_view mutant, std::string_view violated,
                             std::string_view cause);

/// "5c1e77a0": the folder name of a signature, 8 hex digits of its hash.
std::string signature_folder(std::string_view signature);

}  // namespace brokersim::reports
