// Diagnosis: the message that a failure affects, the class of its cause, and the signature.
//
// A signature names a bug, not a run: the first violated rule / the class of its cause / the fault
// that mattered. It is derived from the ladder of the message, and never from a text, an id, a
// time, a seed or an address, so the same bug has the same signature in every seed that shows it in
// the same way.
//   cause class: never_written acked_unsynced acked_uncommitted truncated_after_commit
//                lost_on_disk written_twice dedup_lost read_uncommitted reordered foreign
//                stuck.STATION (the last one that an unanswered message passed), or stuck.PHASE
//                check.FILE.FUNCTION
//                for rules about the state of a broker: in which way it was violated
//                ("R9/vote"), or what the broker had just done: cut, become_leader,
//                step_down, recover; or the kind of event: on_disk, on_datagram, ..
//   fault context: kind of the last effective fault on a broker that had the message,
//                between its first request and the violation, if the failure does not occur without
//                the faults of that kind; else "none". Which broker it hit does not count.
// With a planted bug, the signature starts with its name: "NAME:R16/acked_unsynced/none".
#pragma once

#include "reports/diagnosis/timeline.h"
#include "reports/judge/finding.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

inline constexpr int signature_version = 3;

/// What is known of a failure. event, time_ns, node: of the first violation during the run; event
/// is 0 if the first one was found only at its end.
struct Failure {
    std::string mutant;
    std::string violated;  // first rule or anomaly
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;
    std::string place;   // of a failed check: "file.function"
    std::string detail;  // in which way the rule was violated; empty: it has only one
    std::string during;  // kind of the event: "disk", "timer"
    // The entry that the violation names; index 0: not known.
    std::uint32_t partition = 0;
    std::uint64_t index = 0;
    std::string stuck_phase;        // for a run that never settled: "settle", "run"
    std::uint64_t stuck_event = 0;  // in which the settle phase gave up
    std::int64_t stuck_ns = 0;
};

struct Diagnosis {
    std::string cause = "other";
    std::string context = "none";
    std::string fault;  // id of the fault in the context; empty: none
    std::string signature;
    std::vector<std::uint32_t> messages;  // affected messages, the one to explain first
    std::uint64_t event = 0;              // event of the violation or of the loss
    std::int64_t time_ns = 0;
    std::string why;  // cause_sentence(), if it was asked for
    /// The rule is not about the messages: they only passed the broker in that event.
    bool bystanders = false;
    std::string circumstances;  // circumstances.h
    std::string lanes;          // the last lines of lanes.h, up to the failure
    std::string mechanism;      // "NAME: words", by the post-mortem; empty: it found none
    /// No anomaly names the first message, so only an acknowledgement in `event` can be at fault.
    bool is_harmless_to_clients = false;
    /// LOST_ACKED names the first message, although no broker sent success for it.
    bool is_acked_implicitly = false;
};

/// Removes the fault from the signature, for a failure that also occurs without faults of that
/// kind.
void leave_out_fault(Diagnosis& diagnosis, const Failure& failure);

/// An explanation reads the ladders of so many affected messages, since each takes a pass over the
/// whole timeline.
inline constexpr std::size_t explained_messages_max = 500;

/// Whether the violation may be about the message of this rung: the rung appends the entry that the
/// violation names, or else it is of the violation's event and broker.
bool concerns(const Failure& failure, const Rung& rung);
/// Messages that the judge's anomalies name; those of the first code come first.
std::vector<std::uint32_t> judged_messages(const Timeline& timeline, const Judgement& judgement);

/// The last request for a message without an answer. for_each_rung(visit) visits all rungs of the
/// run in their order.
template <class ForEachRung>
std::optional<Rung> newest_unanswered(std::size_t messages, const ForEachRung& for_each_rung) {
    std::vector<bool> answered(messages, false);
    for_each_rung([&](const Rung& rung) {
        answered[rung.message] = answered[rung.message] || rung.step == Step::acked;
    });
    std::optional<Rung> newest;
    for_each_rung([&](const Rung& rung) {
        if (rung.step == Step::sent && !answered[rung.message]) {
            newest = rung;
        }
    });
    return newest;
}

/// An excerpt gives the same result as the whole timeline if it has the event of the violation, and
/// the rungs of: each message that concerns() the failure or has a rung in that event, the first
/// explained_messages_max of the judged_messages(), and that of newest_unanswered().
Diagnosis diagnose(const Timeline& timeline, const Failure& failure, const Judgement& judgement);

/// The signature of a run that could not be observed to its end, because its process died or was
/// stopped.
std::string unseen_signature(std::string_view mutant, std::string_view violated,
                             std::string_view cause);

/// "5c1e77a0": the folder name of a signature, 8 hex digits of its hash.
std::string signature_folder(std::string_view signature);

}  // namespace brokersim::reports
