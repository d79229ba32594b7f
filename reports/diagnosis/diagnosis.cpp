// Finds the message that the first violation affects, and derives the cause from its stations.
#include "reports/diagnosis/diagnosis.h"

#include "broker_core/base/hash.h"
#include "reports/diagnosis/circumstances.h"
#include "reports/diagnosis/group_explanation.h"
#include "reports/diagnosis/ladder.h"

#include <fmt/core.h>

#include <algorithm>
#include <initializer_list>
#include <limits>

namespace brokersim::reports {
namespace {

/// A bitmap, indexed by message, of the messages in the list.
std::vector<bool> members_of(const Timeline& timeline, const std::vector<std::uint32_t>& messages) {
    std::vector<bool> members(timeline.messages.size(), false);
    for (std::uint32_t const message : messages) {
        members[message] = true;
    }
    return members;
}

/// Removes duplicates and keeps the order.
void keep_first_of_each(const Timeline& timeline, std::vector<std::uint32_t>& messages) {
    std::vector<bool> seen(timeline.messages.size(), false);
    std::erase_if(messages, [&](std::uint32_t message) {
        bool const is_repeated = seen[message];
        seen[message] = true;
        return is_repeated;
    });
}

/// The messages in the log entry that the violation names, as last appended by the violating broker
/// or, failing that, by any broker.
std::vector<std::uint32_t> messages_of_entry(const Timeline& timeline, const Failure& failure) {
    std::vector<std::uint32_t> own;
    std::vector<std::uint32_t> of_any;
    std::uint64_t own_event = 0;
    std::uint64_t any_event = 0;
    for (const Rung& rung : timeline.rungs) {
        if (!concerns(failure, rung)) {
            continue;
        }
        bool const is_own = rung.node == failure.node;
        std::vector<std::uint32_t>& list = is_own ? own : of_any;
        std::uint64_t& event = is_own ? own_event : any_event;
        if (event != rung.event) {
            list.clear();
        }
        event = rung.event;
        list.push_back(rung.message);
    }
    return own.empty() ? of_any : own;
}

/// The messages involved in the violation: those of the entry that it names, else those
/// acknowledged in its event, else all that the event touched.
std::vector<std::uint32_t> messages_at(const Timeline& timeline, const Failure& failure) {
    if (failure.index > 0) {
        return messages_of_entry(timeline, failure);
    }
    std::vector<std::uint32_t> acked;
    std::vector<std::uint32_t> touched;
    for (const Rung& rung : timeline.rungs) {
        if (concerns(failure, rung)) {
            (rung.step == Step::ack_sent ? acked : touched).push_back(rung.message);
        }
    }
    std::vector<std::uint32_t>& messages = acked.empty() ? touched : acked;
    keep_first_of_each(timeline, messages);
    return std::move(messages);
}

bool is_one_of(std::string_view id, std::initializer_list<std::string_view> ids) {
    return std::find(ids.begin(), ids.end(), id) != ids.end();
}
/// Rules about messages that are missing although they should be there, or acknowledged too early.
bool is_about_storage(std::string_view id) {
    return is_one_of(id, {"LOST_ACKED", "READ_THEN_LOST", "B2", "R16", "R7", "B1", "B9", "R17",
                          "ACK_BEFORE_DURABLE"});
}
/// Whether the violation is that a broker relies on an entry that is not on its own disk.
bool is_about_own_disk(const Failure& failure) {
    return failure.index > 0 && (failure.violated == "R25" || failure.detail == "append");
}
bool is_copy(std::string_view id) {
    return is_one_of(id, {"DUPLICATE", "B14", "B3"});
}

std::string_view cause_of_rule(std::string_view id) {
    struct Row {
        std::string_view id;
        std::string_view cause;
    };
    constexpr Row rows[] = {{"R16", "acked_unsynced"},
                            {"R7", "acked_unsynced"},
                            {"R25", "never_written"},
                            {"ACK_BEFORE_DURABLE", "acked_unsynced"},
                            {"B1", "acked_uncommitted"},
                            {"DUPLICATE", "written_twice"},
                            {"LOST_ACKED", "lost_on_disk"},
                            {"READ_THEN_LOST", "lost_on_disk"},
                            {"R13", "truncated_after_commit"},
                            {"COMMITTED_TRUNCATED", "truncated_after_commit"},
                            {"READ_ABOVE_HW", "read_uncommitted"},
                            {"HW_AHEAD", "read_uncommitted"},
                            {"I-02", "never_written"},
                            {"PRODUCER_REORDER", "reordered"},
                            {"REALTIME_REORDER", "reordered"},
                            {"PHANTOM", "foreign"},
                            {"CRASH", "crash"}};
    for (const Row& row : rows) {
        if (row.id == id) {
            return row.cause;
        }
    }
    return "";
}

/// The most important change that the broker made in the event of the violation.
std::string_view state_change_of(const Timeline& timeline, const Failure& failure) {
    for (const Rung& rung : timeline.rungs) {
        if (rung.event == failure.event && rung.node == failure.node &&
            rung.step == Step::truncated) {
            return "cut";
        }
    }
    std::string_view state_change;
    for (const Moment& moment : timeline.moments) {
        if (moment.event != failure.event || moment.node != failure.node) {
            continue;
        }
        state_change = moment.change == Change::became_leader  ? "become_leader"
                       : moment.change == Change::stepped_down ? "step_down"
                       : moment.change == Change::serving      ? "recover"
                                                               : state_change;
    }
    return state_change;
}

std::optional<Rung> newest_waiting(const Timeline& timeline) {
    return newest_unanswered(timeline.messages.size(), [&](const auto& visit) {
        std::ranges::for_each(timeline.rungs, visit);
    });
}

/// The last station of the newest message without an answer; empty if all are answered.
std::string_view station_of_waiting(const Timeline& timeline) {
    std::optional<Rung> const newest = newest_waiting(timeline);
    if (!newest) {
        return "";
    }
    Step last = Step::sent;
    for (const Rung& rung : timeline.rungs) {
        last = rung.message == newest->message ? std::max(last, rung.step) : last;
    }
    return name_of(last);
}

Cause cause_of_message(const Timeline& timeline, const Failure& failure, const Ladder& ladder) {
    std::uint64_t const until =
        failure.event > 0 ? failure.event : std::numeric_limits<std::uint64_t>::max();
    if (is_about_own_disk(failure)) {
        return cause_of_absence(ladder, failure.node, until);
    }
    if (is_copy(failure.violated)) {
        return cause_of_copies(timeline, ladder);
    }
    return is_about_storage(failure.violated) ? cause_of_loss(timeline, ladder, until)
                                              : Cause::none;
}

std::string cause_of(const Timeline& timeline, const Failure& failure, const Diagnosis& so_far) {
    if (!failure.place.empty()) {
        return "check." + failure.place;
    }
    if (!failure.stuck_phase.empty()) {
        std::string_view const station =
            failure.violated == "L5" ? "" : station_of_waiting(timeline);
        return fmt::format("stuck.{}", station.empty() ? failure.stuck_phase : station);
    }
    if (!so_far.messages.empty()) {
        Ladder const ladder = build_ladder(timeline, so_far.messages.front());
        Cause const cause = cause_of_message(timeline, failure, ladder);
        if (cause != Cause::none) {
            return std::string{name_of(cause)};
        }
    }
    if (!failure.detail.empty()) {
        return failure.detail;
    }
    // What is usual for the broker would be a guess for another system.
    bool const is_guess =
        !timeline.shows(Step::written) &&
        is_one_of(failure.violated, {"LOST_ACKED", "READ_THEN_LOST", "DUPLICATE"});
    if (std::string_view const usual = cause_of_rule(failure.violated);
        !usual.empty() && !is_guess) {
        return std::string{usual};
    }
    std::string_view const state_change = state_change_of(timeline, failure);
    return !state_change.empty()     ? std::string{state_change}
           : !failure.during.empty() ? "on_" + failure.during
                                     : "other";
}

/// For failures that were found only at the end of the run: moves the diagnosis to the event at
/// which the message was lost or duplicated.
void locate_loss(const Timeline& timeline, Diagnosis& diagnosis) {
    Ladder const ladder = build_ladder(timeline, diagnosis.messages.front());
    const Rung* last = ladder.first_ack();
    for (const Copy& copy : ladder.copies) {
        for (Step const step : {Step::truncated, Step::lost}) {
            const Rung* const rung = copy.first(step);
            if (rung != nullptr && (last == nullptr || rung->event > last->event)) {
                last = rung;
            }
        }
    }
    if (ladder.copies.size() > 1) {
        const std::vector<Rung>& second = ladder.copies.back().rungs;
        last = second.empty() ? last : &second.front();
    }
    if (last != nullptr) {
        diagnosis.event = last->event;
        diagnosis.time_ns = last->time_ns;
    }
}

const Moment* find_phase(const Timeline& timeline, std::string_view name) {
    auto const found = std::ranges::find_if(timeline.moments, [&](const Moment& one) {
        return one.change == Change::phase && one.text == name;
    });
    return found == timeline.moments.end() ? nullptr : &*found;
}

/// Sets the event of a loss in which no broker dropped a copy of the message: the message's last
/// request if no broker acknowledged it, or the final drain if it was correctly acknowledged.
void locate_silent_loss(const Timeline& timeline, const Failure& failure, Diagnosis& diagnosis) {
    if (failure.violated != "LOST_ACKED" && failure.violated != "READ_THEN_LOST") {
        return;
    }
    Ladder const ladder = build_ladder(timeline, diagnosis.messages.front());
    const Rung* const first_ack = ladder.first_ack();
    const Moment* const drain = find_phase(timeline, "drain");
    if (diagnosis.event == 0 && !ladder.requests.empty()) {
        diagnosis.event = ladder.requests.back().event;
        diagnosis.time_ns = ladder.requests.back().time_ns;
    } else if (first_ack != nullptr && first_ack->event == diagnosis.event && drain != nullptr &&
               cause_of_loss(timeline, ladder, drain->event) == Cause::none) {
        diagnosis.event = drain->event;
        diagnosis.time_ns = drain->time_ns;
    }
}

/// Sets Diagnosis::context and Diagnosis::fault to the fault that the failure is attributed to.
void find_context(const Timeline& timeline, Diagnosis& diagnosis) {
    if (diagnosis.messages.empty()) {
        // No message shows which brokers are involved, so blame the last effective fault before the
        // failure.
        const Fault* last = nullptr;
        for (const Fault& fault : timeline.faults) {
            bool const before = fault.effective && fault.event > 0 &&
                                (diagnosis.event == 0 || fault.event <= diagnosis.event);
            if (before && (last == nullptr || fault.event >= last->event)) {
                last = &fault;
            }
        }
        if (last != nullptr) {
            diagnosis.context = last->kind;
            diagnosis.fault = last->id;
        }
        return;
    }
    std::vector<std::uint32_t> nodes;
    std::uint64_t begin = diagnosis.event;
    for (const Rung& rung : timeline.rungs) {
        if (rung.message == diagnosis.messages.front() && rung.event <= diagnosis.event) {
            begin = std::min(begin, rung.event);
            nodes.push_back(rung.node);
        }
    }
    const Fault* last = nullptr;
    for (const Fault& fault : timeline.faults) {
        bool const in_time =
            fault.effective && fault.event >= begin && fault.event <= diagnosis.event;
        bool const touches =
            fault.nodes.empty() ||
            std::any_of(fault.nodes.begin(), fault.nodes.end(), [&](std::uint32_t node) {
                return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
            });
        if (in_time && touches && (last == nullptr || fault.event >= last->event)) {
            last = &fault;
        }
    }
    if (last != nullptr) {
        diagnosis.context = last->kind;
        diagnosis.fault = last->id;
    }
}

/// For a cluster that never recovered, sets the failure's event to the one in which the settle
/// phase gave up. A message that a client still sent in vain after the faults had ended becomes the
/// affected message.
void locate_standstill(const Timeline& timeline, const Failure& failure, Diagnosis& diagnosis) {
    diagnosis.event = failure.stuck_event;
    diagnosis.time_ns = failure.stuck_ns;
    const Moment* const heal = find_phase(timeline, "heal");
    std::optional<Rung> const waiting = newest_waiting(timeline);
    if (waiting && heal != nullptr && waiting->event >= heal->event && failure.violated != "L3") {
        diagnosis.messages = {waiting->message};
    }
}

/// Of the messages that the judge's anomalies name (`judged`), returns the last one to pass a
/// station up to `event`, preferring those that share a producer with a message in `present`.
/// Returns judged[0] if none passed a station.
std::uint32_t judged_before(const Timeline& timeline, std::vector<std::uint32_t> judged,
                            const std::vector<std::uint32_t>& present, std::uint64_t event) {
    // A shortened timeline (Excerpt) keeps the stations of only this many judged messages.
    judged.resize(std::min(judged.size(), explained_messages_max));
    std::vector<bool> const is_judged = members_of(timeline, judged);
    auto const producer = [&](std::uint32_t message) {
        return timeline.messages[message].producer;
    };
    std::uint32_t latest = judged.front();
    std::optional<std::uint32_t> related;
    for (const Rung& rung : timeline.rungs) {
        if (rung.event <= event && is_judged[rung.message]) {
            latest = rung.message;
            if (std::ranges::find(present, producer(latest), producer) != present.end()) {
                related = latest;
            }
        }
    }
    return related.value_or(latest);
}

/// Moves the affected message to the front of diagnosis.messages, since the violation's event may
/// also handle unaffected ones. If the rule concerns no message of that event, a message from the
/// judge's anomalies comes first.
void put_affected_first(const Timeline& timeline, const Failure& failure,
                        const std::vector<std::uint32_t>& judged, Diagnosis& diagnosis) {
    std::vector<std::uint32_t>& messages = diagnosis.messages;
    if (failure.event == 0 || messages.empty()) {
        return;
    }
    std::vector<std::uint32_t> const present = messages_at(timeline, failure);
    std::vector<bool> const is_judged = members_of(timeline, judged);
    auto affected =
        std::ranges::find_if(present, [&](std::uint32_t message) { return is_judged[message]; });
    if (affected == present.end()) {
        // Limited, since building a message's Ladder scans the whole timeline.
        constexpr std::size_t ladders_max = 50;
        auto const last =
            present.begin() + static_cast<std::ptrdiff_t>(std::min(present.size(), ladders_max));
        affected = std::find_if(present.begin(), last, [&](std::uint32_t message) {
            return cause_of_message(timeline, failure, build_ladder(timeline, message)) !=
                   Cause::none;
        });
        affected = affected == last ? present.end() : affected;
    }
    bool const is_present = affected != present.end();
    diagnosis.bystanders = !is_present && judged.empty();
    if (!diagnosis.bystanders) {
        auto const first = std::ranges::find(
            messages,
            is_present ? *affected : judged_before(timeline, judged, present, failure.event));
        std::rotate(messages.begin(), first, first + 1);
    }
}

bool is_lost_acked(const Timeline& timeline, const Judgement& judgement, std::uint32_t message) {
    std::string const id = "/" + timeline.message_id(message);
    bool is_lost = false;
    judgement.for_each(Code::lost_acked, [&](const Finding& finding) {
        const Field* const value = finding.field("value");
        is_lost = is_lost || (value != nullptr && value->values.front().text.ends_with(id));
    });
    return is_lost;
}

std::string signature_of(const Diagnosis& diagnosis, const Failure& failure) {
    return fmt::format("{}{}{}/{}/{}", failure.mutant, failure.mutant.empty() ? "" : ":",
                       failure.violated, diagnosis.cause, diagnosis.context);
}

Diagnosis diagnose_group(const Timeline& timeline, const Failure& failure, GroupFocus focus) {
    Diagnosis diagnosis;
    diagnosis.event = focus.event;
    diagnosis.time_ns = focus.time_ns;
    diagnosis.cause = failure.stuck_event > 0   ? "stuck.group"
                      : !failure.detail.empty() ? failure.detail
                      : focus.is_about_offsets  ? "offsets"
                                                : "membership";
    diagnosis.group = std::move(focus);
    diagnosis.exhibit = failure.exhibit;
    find_context(timeline, diagnosis);
    diagnosis.signature = signature_of(diagnosis, failure);
    diagnosis.circumstances = circumstances(timeline, failure, diagnosis.event, diagnosis.time_ns);
    return diagnosis;
}

}  // namespace

bool concerns(const Failure& failure, const Rung& rung) {
    return failure.index > 0 ? rung.step == Step::appended && rung.partition == failure.partition &&
                                   rung.index == failure.index && rung.event <= failure.event
                             : rung.event == failure.event && rung.node == failure.node;
}

std::vector<std::uint32_t> judged_messages(const Timeline& timeline, const Judgement& judgement) {
    std::vector<std::uint32_t> messages;
    if (judgement.anomalies.empty()) {
        return messages;
    }
    MessageIndex const index{timeline};
    for (Code const code : anomaly_codes) {
        judgement.for_each(code, [&](const Finding& finding) {
            const Field* const value = finding.field("value");
            if (value == nullptr || value->values.empty()) {
                return;
            }
            if (auto const message = index.find(value->values.front().text)) {
                messages.push_back(*message);
            }
        });
    }
    keep_first_of_each(timeline, messages);
    return messages;
}

Diagnosis diagnose(const Timeline& timeline, const Failure& failure, const Judgement& judgement) {
    if (std::optional<GroupFocus> focus = focus_of(timeline, failure, judgement)) {
        return diagnose_group(timeline, failure, std::move(*focus));
    }
    Diagnosis diagnosis;
    diagnosis.event = failure.event;
    diagnosis.time_ns = failure.time_ns;
    if (failure.event > 0) {
        diagnosis.messages = messages_at(timeline, failure);
    }
    std::vector<std::uint32_t> const judged = judged_messages(timeline, judgement);
    diagnosis.messages.insert(diagnosis.messages.end(), judged.begin(), judged.end());
    keep_first_of_each(timeline, diagnosis.messages);
    if (failure.event == 0 && !diagnosis.messages.empty()) {
        locate_loss(timeline, diagnosis);
    }
    diagnosis.cause = cause_of(timeline, failure, diagnosis);
    find_context(timeline, diagnosis);
    diagnosis.signature = signature_of(diagnosis, failure);
    // The steps below refine the message and event but keep the signature, because known findings
    // are looked up by it.
    put_affected_first(timeline, failure, judged, diagnosis);
    if (failure.stuck_event > 0) {
        locate_standstill(timeline, failure, diagnosis);
    } else if (failure.event == 0 && !diagnosis.messages.empty()) {
        locate_silent_loss(timeline, failure, diagnosis);
    }
    diagnosis.exhibit = failure.exhibit;
    if (failure.exhibit.kind == Exhibit::Kind::answer) {
        diagnosis.bystanders = true;  // the exhibit tells what went wrong, and no produce does
    }
    if (!diagnosis.messages.empty()) {
        std::uint32_t const first = diagnosis.messages.front();
        diagnosis.is_harmless_to_clients =
            failure.event > 0 && failure.stuck_event == 0 && std::ranges::count(judged, first) == 0;
        diagnosis.is_acked_implicitly = build_ladder(timeline, first).first_ack() == nullptr &&
                                        is_lost_acked(timeline, judgement, first);
    }
    diagnosis.circumstances = circumstances(timeline, failure, diagnosis.event, diagnosis.time_ns);
    return diagnosis;
}

std::string needed_text(const NeededFaults& needed, std::string_view indent) {
    constexpr std::size_t listed_max = 5;
    std::size_t const count = needed.sentences.size();
    if (count == 0) {
        return fmt::format("{}it needs no fault\n", indent);
    }
    std::string const share = needed.planned == 1
                                  ? "the run's only fault"
                                  : fmt::format("{} of the run's {} faults", count, needed.planned);
    std::string text =
        fmt::format("{}it needs {}{}{}\n", indent, needed.is_minimal ? "" : "at most ", share,
                    count > listed_max ? "; the command shrink finds fewer" : ":");
    for (std::size_t i = 0; i < count && count <= listed_max; ++i) {
        text += fmt::format("{}  {}\n", indent, needed.sentences[i]);
    }
    return text;
}

void leave_out_fault(Diagnosis& diagnosis, const Failure& failure) {
    diagnosis.context = "none";
    diagnosis.fault.clear();
    diagnosis.signature = signature_of(diagnosis, failure);
}

std::string unseen_signature(std::string_view mutant, std::string_view violated,
                             std::string_view cause) {
    return fmt::format("{}{}{}/{}/none", mutant, mutant.empty() ? "" : ":", violated, cause);
}

std::string signature_folder(std::string_view signature) {
    return fmt::format("{:08x}", broker::hash_text(signature) >> 32U);
}

}  // namespace brokersim::reports
