// Finds the message that the first violation affects, and derives the cause from its stations.
#include "reports/diagnosis/diagnosis.h"

#include "broker_core/base/hash.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/group_explanation.h"
#include "reports/diagnosis/ladder.h"

#include <fmt/format.h>

#include <set>

namespace brokersim::reports {
namespace {

using Messages = std::vector<std::uint32_t>;

/// Removes duplicates and keeps the order.
Messages first_of_each(const Timeline& timeline, Messages messages) {
    std::vector<bool> seen(timeline.messages.size(), false);
    std::erase_if(messages, [&](std::uint32_t message) {
        bool const is_repeated = seen[message];
        seen[message] = true;
        return is_repeated;
    });
    return messages;
}

/// The messages involved in the violation. If it names an entry, they are those that its broker, or
/// else any broker, last appended there. Otherwise they are those acknowledged in its event, or
/// else all that the event touched.
Messages messages_at(const Timeline& timeline, const Failure& failure) {
    std::array<std::pair<std::uint64_t, Messages>, 2> found;  // the preferred ones, and the others
    for (const Moment& moment : timeline.moments) {
        if (concerns(failure, moment)) {
            bool const is_preferred =
                failure.index > 0 ? moment.node == failure.node : moment.change == Change::ack_sent;
            auto& [event, messages] = found[is_preferred ? 0 : 1];
            if (std::exchange(event, moment.event) != moment.event) {
                messages.clear();
            }
            std::ranges::copy(moment.messages(), std::back_inserter(messages));
        }
    }
    return first_of_each(timeline, found[found[0].second.empty() ? 1 : 0].second);
}

/// The effective fault that began last among those that `fits`; nullptr: there is none.
template <class Fits>
const Fault* last_fault(const Timeline& timeline, Fits fits) {
    const Fault* last = nullptr;
    for (const Fault& fault : timeline.faults) {
        if (fault.effective && fits(fault) && (last == nullptr || fault.event >= last->event)) {
            last = &fault;
        }
    }
    return last;
}

/// What a rule says about a message if the message's own stations do not.
struct MessageRule {
    enum class About : std::uint8_t { storage, copies, other };

    std::string_view id;
    About about;
    std::string_view usual_cause = {};
};

MessageRule message_rule(std::string_view id) {
    using enum MessageRule::About;
    constexpr MessageRule rules[] = {{"R16", storage, "acked_unsynced"},
                                     {"R7", storage, "acked_unsynced"},
                                     {"ACK_BEFORE_DURABLE", storage, "acked_unsynced"},
                                     {"B1", storage, "acked_uncommitted"},
                                     {"LOST_ACKED", storage, "lost_on_disk"},
                                     {"READ_THEN_LOST", storage, "lost_on_disk"},
                                     {"B2", storage},
                                     {"B9", storage},
                                     {"R17", storage},
                                     {"DUPLICATE", copies, "written_twice"},
                                     {"B3", copies},
                                     {"B14", copies},
                                     {"R25", other, "never_written"},
                                     {"I-02", other, "never_written"},
                                     {"R13", other, "truncated_after_commit"},
                                     {"COMMITTED_TRUNCATED", other, "truncated_after_commit"},
                                     {"READ_ABOVE_HW", other, "read_uncommitted"},
                                     {"HW_AHEAD", other, "read_uncommitted"},
                                     {"PRODUCER_REORDER", other, "reordered"},
                                     {"REALTIME_REORDER", other, "reordered"},
                                     {"PHANTOM", other, "foreign"},
                                     {"CRASH", other, "crash"}};
    const auto* const rule = std::ranges::find(rules, id, &MessageRule::id);
    return rule == std::end(rules) ? MessageRule{id, other} : *rule;
}

/// The steps of one diagnosis.
class Doctor {
public:
    Doctor(const Timeline& timeline, const Failure& failure)
        : timeline_{timeline}, failure_{failure} {
        found_.event = failure.event;
        found_.time_ns = failure.time_ns;
        found_.exhibit = failure.exhibit;
    }

    Diagnosis of_group(GroupFocus focus) {
        found_.event = focus.event;
        found_.time_ns = focus.time_ns;
        found_.cause = failure_.stuck_event > 0   ? "stuck.group"
                       : !failure_.detail.empty() ? failure_.detail
                       : focus.is_about_offsets   ? "offsets"
                                                  : "membership";
        found_.group = std::move(focus);
        sign();
        return finish();
    }

    Diagnosis of_messages(const Judgement& judgement) {
        Messages const present = failure_.event > 0 ? messages_at(timeline_, failure_) : Messages{};
        Messages const judged = judged_messages(timeline_, judgement);
        found_.messages = present;
        found_.messages.insert(found_.messages.end(), judged.begin(), judged.end());
        found_.messages = first_of_each(timeline_, std::move(found_.messages));
        if (failure_.event == 0 && !judged.empty()) {
            locate_loss();
        }
        found_.cause = cause();
        sign();
        // The steps below refine the message and event but keep the signature, because known
        // findings are looked up by it.
        if (failure_.event > 0 && !found_.messages.empty()) {
            put_affected_first(present, judged);
        }
        if (failure_.stuck_event > 0) {
            locate_standstill();
        } else if (failure_.event == 0 && !judged.empty()) {
            locate_silent_loss();
        }
        // The exhibit of a wrong answer tells what went wrong, and no produce does.
        found_.bystanders = found_.bystanders || failure_.exhibit.kind == Exhibit::Kind::answer;
        if (!found_.messages.empty()) {
            std::string const id = "/" + timeline_.message_id(found_.messages.front());
            found_.is_harmless_to_clients = failure_.event > 0 && failure_.stuck_event == 0 &&
                                            !std::ranges::contains(judged, found_.messages.front());
            if (ladder().first_ack() == nullptr) {
                judgement.for_each(Code::lost_acked, [&](const Finding& finding) {
                    const Field* const value = finding.field("value");
                    found_.is_acked_implicitly =
                        found_.is_acked_implicitly ||
                        (value != nullptr && value->values.front().text.ends_with(id));
                });
            }
        }
        return finish();
    }

private:
    [[nodiscard]] Ladder ladder() const { return {timeline_, found_.messages.front()}; }

    void move_to(const Moment& moment) {
        found_.event = moment.event;
        found_.time_ns = moment.time_ns;
    }

    [[nodiscard]] const Moment* phase(std::string_view name) const {
        auto const found = std::ranges::find_if(timeline_.moments, [&](const Moment& one) {
            return one.change == Change::phase && timeline_.texts[one.item] == name;
        });
        return found == timeline_.moments.end() ? nullptr : &*found;
    }

    [[nodiscard]] std::optional<Rung> newest_waiting() const {
        return newest_unanswered(timeline_.messages.size(), [this](const auto& visit) {
            std::ranges::for_each(timeline_.moments, visit);
        });
    }

    [[nodiscard]] std::string_view cause_of(const Ladder& of) const {
        std::uint64_t const until = failure_.event > 0 ? failure_.event : UINT64_MAX;
        // The broker relies on an entry that is not on its own disk.
        if (failure_.index > 0 && (failure_.violated == "R25" || failure_.detail == "append")) {
            return of.cause_of_absence(failure_.node, until);
        }
        MessageRule::About const about = message_rule(failure_.violated).about;
        return about == MessageRule::About::copies    ? of.cause_of_copies()
               : about == MessageRule::About::storage ? of.cause_of_loss(until)
                                                      : "";
    }

    /// The most important change that the broker made in the event of the violation.
    [[nodiscard]] std::string_view state_change() const {
        std::string_view change;
        for (const Moment& moment : timeline_.moments) {
            if (moment.event == failure_.event && moment.node == failure_.node && change != "cut") {
                change = moment.change == Change::truncated       ? "cut"
                         : moment.change == Change::became_leader ? "become_leader"
                         : moment.change == Change::stepped_down  ? "step_down"
                         : moment.change == Change::serving       ? "recover"
                                                                  : change;
            }
        }
        return change;
    }

    [[nodiscard]] std::string cause() const {
        if (!failure_.place.empty()) {
            return "check." + failure_.place;
        }
        if (!failure_.stuck_phase.empty()) {
            std::optional<Rung> const waiting =
                failure_.violated == "L5" ? std::nullopt : newest_waiting();
            if (!waiting) {
                return "stuck." + failure_.stuck_phase;
            }
            Ladder const its{timeline_, waiting->item};
            return fmt::format("stuck.{}",
                               name_of(std::ranges::max(its.all, {}, &Rung::change).change));
        }
        // What is usual for the broker would be a guess for another system.
        const std::string& id = failure_.violated;
        bool const is_guess = !timeline_.shows(Change::written) &&
                              (id == "LOST_ACKED" || id == "READ_THEN_LOST" || id == "DUPLICATE");
        for (std::string_view const known :
             {found_.messages.empty() ? "" : cause_of(ladder()), std::string_view{failure_.detail},
              is_guess ? "" : message_rule(id).usual_cause, state_change()}) {
            if (!known.empty()) {
                return std::string{known};
            }
        }
        return failure_.during.empty() ? "other" : "on_" + failure_.during;
    }

    /// Attributes the failure to the last fault that met the message on its way. Without a message
    /// that shows which brokers are involved, to the last fault before the failure.
    void sign() {
        bool const has_message = !found_.messages.empty();
        std::uint64_t const to = has_message || found_.event > 0 ? found_.event : UINT64_MAX;
        std::uint64_t from = has_message ? to : 0;
        std::set<std::uint32_t> nodes;
        for (const Rung& rung : has_message ? ladder().all : Rungs{}) {
            if (rung.event <= to) {
                from = std::min(from, rung.event);
                nodes.insert(rung.node);
            }
        }
        const Fault* const blamed = last_fault(timeline_, [&](const Fault& fault) {
            auto const was_passed = [&](std::uint32_t node) { return nodes.contains(node); };
            return fault.event >= from && fault.event <= to &&
                   (!has_message || fault.nodes.empty() ||
                    std::ranges::any_of(fault.nodes, was_passed));
        });
        attribute(found_, failure_, blamed);
    }

    /// For a failure that was found only at the end of the run: moves the diagnosis to the event at
    /// which the message was lost or duplicated.
    void locate_loss() {
        Ladder const its = ladder();
        if (its.first_ack() != nullptr) {
            move_to(*its.first_ack());
        }
        for (const Rung& loss : its.losses()) {
            if (loss.event > found_.event) {
                move_to(loss);
            }
        }
        if (its.copies.size() > 1) {
            move_to(its.copies.back().front());
        }
    }

    /// For a loss in which no broker dropped a copy of the message: moves to its last request if no
    /// broker acknowledged it, or to the final read if it was correctly acknowledged.
    void locate_silent_loss() {
        if (failure_.violated != "LOST_ACKED" && failure_.violated != "READ_THEN_LOST") {
            return;
        }
        Ladder const its = ladder();
        const Moment* const drain = phase("drain");
        if (found_.event == 0 && !its.requests.empty()) {
            move_to(its.requests.back());
        } else if (its.first_ack() != nullptr && its.first_ack()->event == found_.event &&
                   drain != nullptr && its.cause_of_loss(drain->event).empty()) {
            move_to(*drain);
        }
    }

    /// For a cluster that never recovered: moves to the event in which the settle phase gave up. A
    /// message that a client still sent in vain after the faults becomes the affected one.
    void locate_standstill() {
        move_to({.event = failure_.stuck_event, .time_ns = failure_.stuck_ns});
        const Moment* const heal = phase("heal");
        std::optional<Rung> const waiting = newest_waiting();
        if (waiting && heal != nullptr && waiting->event >= heal->event &&
            failure_.violated != "L3") {
            found_.messages = {waiting->item};
        }
    }

    /// Of the judged messages, the last one to pass a station before the violation, preferably of
    /// the producer of a present one. judged[0] if none passed a station.
    [[nodiscard]] std::uint32_t last_judged(const Messages& present, Messages judged) const {
        // An excerpt keeps the stations of only this many judged messages.
        judged.resize(std::min(judged.size(), explained_messages_max));
        std::set<std::uint32_t> const is_judged{judged.begin(), judged.end()};
        auto const producer = [this](std::uint32_t of) { return timeline_.messages[of].producer; };
        std::uint32_t latest = judged.front();
        std::optional<std::uint32_t> related;
        for (const Moment& moment : timeline_.moments) {
            for (std::uint32_t const message : moment.messages()) {
                if (moment.event <= failure_.event && is_judged.contains(message)) {
                    latest = message;
                    related = std::ranges::contains(present, producer(message), producer) ? message
                                                                                          : related;
                }
            }
        }
        return related.value_or(latest);
    }

    /// The violation's event may also handle unaffected messages. If the rule concerns none of that
    /// event, one from the judge's anomalies comes first.
    void put_affected_first(const Messages& present, const Messages& judged) {
        std::set<std::uint32_t> const is_judged{judged.begin(), judged.end()};
        auto affected = std::ranges::find_if(
            present, [&](std::uint32_t one) { return is_judged.contains(one); });
        constexpr std::ptrdiff_t ladders_max = 50;  // each scans the whole timeline
        for (std::ptrdiff_t i = 0;
             affected == present.end() && i < std::min(std::ssize(present), ladders_max); ++i) {
            auto const one = present.begin() + i;
            affected = cause_of({timeline_, *one}).empty() ? affected : one;
        }
        found_.bystanders = affected == present.end() && judged.empty();
        if (!found_.bystanders) {
            auto const first = std::ranges::find(
                found_.messages,
                affected != present.end() ? *affected : last_judged(present, judged));
            std::rotate(found_.messages.begin(), first, first + 1);
        }
    }

    /// Says what the broker was doing when the rule broke.
    [[nodiscard]] std::string step_words() const {
        const std::string& during = failure_.during;
        return fmt::format("n{} {}", failure_.node,
                           during == "disk"       ? "handled a disk completion"
                           : during == "datagram" ? "handled a message from another broker"
                           : during == "request"  ? "handled a request"
                           : during == "timer"    ? "handled a timer"
                                                  : "made a step");
    }

    /// Prefers the partition that the rule names, since a message may only have been there.
    [[nodiscard]] std::optional<std::uint32_t> partition() const {
        if (failure_.index > 0 || failure_.partition > 0) {
            return failure_.partition;
        }
        std::string words = failure_.text;
        for (const std::string& cell :
             failure_.exhibit.rows | std::views::take(1) | std::views::join) {
            words += " " + cell;
        }
        if (std::optional<std::uint32_t> const named = timeline_.partition_in(words)) {
            return named;
        }
        if (found_.group) {
            return found_.group->partition ? found_.group->partition
                                           : timeline_.offsets_partition();
        }
        if (!found_.messages.empty() && (failure_.event == 0 || !found_.bystanders)) {
            return timeline_.messages[found_.messages.front()].partition;
        }
        auto const acts = std::ranges::find_if(timeline_.moments, [this](const Moment& one) {
            return one.event == failure_.event && one.node == failure_.node &&
                   one.is_of_partition();
        });
        return acts != timeline_.moments.end()    ? std::optional{acts->partition}
               : timeline_.partitions.size() == 1 ? std::optional{0U}
                                                  : std::nullopt;
    }

    Diagnosis finish() {
        found_.node = failure_.node;
        found_.partition = partition();
        // An excerpt lacks the stations of later messages, so those stay behind.
        std::ranges::stable_partition(
            found_.messages | std::views::take(explained_messages_max), [this](auto message) {
                return timeline_.messages[message].partition == found_.partition;
            });
        std::string& text = found_.circumstances;
        text = failure_.node == 0 || failure_.event == 0 ? "" : step_words();
        const Fault* const last =
            last_fault(timeline_, [this](const Fault& one) { return one.event <= found_.event; });
        // A cluster often stalls long before its last fault: see NeededFaults.
        if (last != nullptr && failure_.stuck_event == 0 &&
            failure_.exhibit.kind != Exhibit::Kind::replicas) {
            text +=
                fmt::format("{}the last fault began {} earlier: {}{}{}", text.empty() ? "" : "; ",
                            seconds_text(found_.time_ns - last->time_ns), last->kind,
                            last->nodes.empty() ? "" : " on n", fmt::join(last->nodes, ", n"));
        }
        // A message of another partition shows the damage, but not why the first rule broke.
        bool const is_elsewhere =
            !found_.group && !found_.messages.empty() &&
            timeline_.messages[found_.messages.front()].partition != found_.partition;
        found_.why = is_elsewhere ? "" : cause_sentence(timeline_, found_);
        // The judge may report another message if several were lost.
        if (!found_.why.empty() && !found_.group) {
            found_.why += " (message " + timeline_.message_id(found_.messages.front()) + ")";
        }
        return std::move(found_);
    }

    const Timeline& timeline_;
    const Failure& failure_;
    Diagnosis found_;
};

std::string signature_of(std::string_view mutant, std::string_view violated, std::string_view cause,
                         std::string_view fault) {
    return fmt::format("{}{}{}/{}/{}", mutant, mutant.empty() ? "" : ":", violated, cause, fault);
}

}  // namespace

bool concerns(const Failure& failure, const Moment& moment) {
    return failure.index > 0
               ? moment.change == Change::appended && moment.partition == failure.partition &&
                     moment.index == failure.index && moment.event <= failure.event
               : moment.count > 0 && moment.event == failure.event && moment.node == failure.node;
}

std::vector<std::uint32_t> judged_messages(const Timeline& timeline, const Judgement& judgement) {
    std::vector<std::string> names;
    for (Code const code : anomaly_codes) {
        judgement.for_each(code, [&](const Finding& finding) {
            const Field* const value = finding.field("value");
            if (value != nullptr && !value->values.empty()) {
                names.push_back(value->values.front().text);
            }
        });
    }
    return first_of_each(timeline, timeline.find_all(names));
}

Diagnosis diagnose(const Timeline& timeline, const Failure& failure, const Judgement& judgement) {
    Doctor doctor{timeline, failure};
    std::optional<GroupFocus> focus = focus_of(timeline, failure, judgement);
    return focus ? doctor.of_group(std::move(*focus)) : doctor.of_messages(judgement);
}

void attribute(Diagnosis& diagnosis, const Failure& failure, const Fault* fault) {
    diagnosis.fault = fault == nullptr ? "" : fault->id;
    diagnosis.signature = signature_of(failure.mutant, failure.violated, diagnosis.cause,
                                       fault == nullptr ? "none" : fault->kind);
}

std::string unseen_signature(std::string_view mutant, std::string_view violated,
                             std::string_view cause) {
    return signature_of(mutant, violated, cause, "none");
}

std::string signature_folder(std::string_view signature) {
    return fmt::format("{:08x}", broker::hash_text(signature) >> 32U);
}

}  // namespace brokersim::reports
