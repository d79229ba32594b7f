// Describes in sentences which stations a message passed and which it missed.
#include "reports/diagnosis/explain.h"

#include "broker_core/base/append_text.h"
#include "reports/check.h"
#include "reports/diagnosis/group_explanation.h"
#include "reports/diagnosis/ladder.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

namespace brokersim::reports {
namespace {

constexpr std::size_t messages_max = 3;
constexpr std::size_t around_max = 12;

std::string place(const Rung& rung, const TracedMessage& message) {
    return rung.node == 0 ? fmt::format("producer-{}", message.producer)
                          : fmt::format("n{}/{}", rung.node, rung.incarnation);
}

/// The setting of the message's producer, and what a success promises under it.
std::string_view acks_words(const Timeline& timeline, std::uint32_t message) {
    auto const known = timeline.producer_acks.find(timeline.messages[message].producer);
    switch (known == timeline.producer_acks.end() ? Acks::unset : known->second) {
        case Acks::zero:
            return "  sent with acks=0: the producer expects no answer\n";
        case Acks::one:
            return "  sent with acks=1: success promises only the leader's copy\n";
        case Acks::all:
            return "  sent with acks=all: success promises that a quorum stores it\n";
        case Acks::unset:
            break;
    }
    return "";
}

bool has_acks_one(const Timeline& timeline, std::uint32_t message) {
    auto const known = timeline.producer_acks.find(timeline.messages[message].producer);
    return known != timeline.producer_acks.end() && known->second == Acks::one;
}

void line(std::string& text, const Rung& rung, const TracedMessage& message,
          std::string_view words) {
    broker::append_text(text, "  {:>8}  {:>12}  {:<11} {:<10} {}\n", rung.event,
                        seconds_text(rung.time_ns), place(rung, message), name_of(rung.step),
                        words);
}

void never(std::string& text, Step step, std::string_view words) {
    broker::append_text(text, "  {:>8}  {:>12}  {:<11} {:<10} {}\n", "-", "never", "no broker",
                        name_of(step), words);
}

std::string words_of(const Rung& rung) {
    switch (rung.step) {
        case Step::sent:
            return fmt::format("request to n{}, attempt {}", rung.to_broker, rung.attempt);
        case Step::received:
            return "the request reached the broker";
        case Step::admitted:
            return "it passed all checks and is about to be appended";
        case Step::appended:
            return fmt::format("entry {} of term {}, in memory", rung.index, rung.term);
        case Step::written:
            return "its write completed; a power loss can still destroy it";
        case Step::synced:
            return "synced: it survives a power loss of this broker";
        case Step::committed:
            return "this broker knows that it is committed";
        case Step::ack_sent:
            return rung.offset < 0
                       ? "the broker answered DUPLICATE_SEQUENCE_NUMBER, which means success"
                       : fmt::format("the broker sent success for offset {}", rung.offset);
        case Step::acked:
            return "the producer received the success";
        case Step::truncated:
            return fmt::format("entry {} of term {} was truncated from the log", rung.index,
                               rung.term);
        case Step::lost:
            return fmt::format("entry {} of term {} is not on the broker's disk any more",
                               rung.index, rung.term);
    }
    return "";
}

/// Prints `rungs` in event order. Stations that the message missed are printed before the ack,
/// where they should have been.
void rung_lines(std::string& text, const Timeline& timeline, const Ladder& ladder,
                const std::vector<Rung>& rungs) {
    const TracedMessage& message = timeline.messages[ladder.message];
    const Rung* const first_ack = ladder.first_ack();
    std::uint32_t const quorum = timeline.partitions[message.partition].quorum();
    Copy const all{.rungs = rungs};
    auto const missing = [&](Step step, std::size_t needed, std::uint64_t until, bool ever) {
        std::size_t const have = all.holders(step, until);
        if (have >= needed || !timeline.shows(step)) {
            return;
        }
        if (all.first(step) == nullptr) {
            never(text, step, "");
        } else if (!ever) {
            broker::append_text(
                text, "  {:>8}  {:>12}  {:<11} {:<10} {}\n", "-", "not yet", "", name_of(step),
                fmt::format("on {} of {} brokers when success was sent{}", have,
                            timeline.partitions[message.partition].replicas,
                            needed > 1 ? fmt::format("; a quorum is {}", needed) : ""));
        }
    };
    for (const Rung& rung : rungs) {
        if (&rung != &rungs.front() && first_ack != nullptr && rung.step == Step::ack_sent &&
            rung.event == first_ack->event) {
            missing(Step::appended, 1, rung.event, false);
            missing(Step::written, 1, rung.event, false);
            if (!has_acks_one(timeline, ladder.message)) {
                missing(Step::synced, quorum, rung.event, false);
                missing(Step::committed, 1, rung.event, false);
            }
        }
        line(text, rung, message, words_of(rung));
    }
    if (first_ack == nullptr) {
        for (Step const step : {Step::received, Step::admitted, Step::appended, Step::written,
                                Step::synced, Step::committed, Step::ack_sent}) {
            missing(step, 1, std::numeric_limits<std::uint64_t>::max(), true);
        }
    }
}

std::vector<Rung> merged(const std::vector<Rung>& requests, const Copy& copy) {
    std::vector<Rung> all = requests;
    all.insert(all.end(), copy.rungs.begin(), copy.rungs.end());
    // Within an event: the request, the stations of the entry in their order, then the answer.
    std::ranges::stable_sort(all, {}, [](const Rung& rung) {
        return std::pair{rung.event, rung.step == Step::ack_sent || rung.step == Step::acked};
    });
    return all;
}

/// Prints a duplicated message: the requests once, then each copy, then where the copies diverge.
void copies_text(std::string& text, const Timeline& timeline, const Ladder& ladder) {
    const TracedMessage& message = timeline.messages[ladder.message];
    for (const Rung& rung : ladder.requests) {
        line(text, rung, message, words_of(rung));
    }
    for (std::size_t i = 0; i < ladder.copies.size(); ++i) {
        const Copy& copy = ladder.copies[i];
        broker::append_text(text, "  copy {}: entry {} of term {}\n", i + 1, copy.index, copy.term);
        for (const Rung& rung : copy.rungs) {
            line(text, rung, message, words_of(rung));
        }
    }
    auto const duplicate = find_duplicate(ladder);
    if (!duplicate) {
        text +=
            "  no log held two of these copies: a leader that lacked the earlier one appended the "
            "next\n";
        return;
    }
    const auto& [a, b] = *duplicate;
    Step const admission = step_of_admission(timeline);
    auto const admissions = std::ranges::count(ladder.requests, admission, &Rung::step);
    broker::append_text(
        text,
        "  the copies diverge at the append: n{}/{} wrote entry {} at event {}, n{}/{} wrote "
        "entry {} at event {}; {}\n",
        a.node, a.incarnation, a.index, a.event, b.node, b.incarnation, b.index, b.event,
        admissions > 1 ? fmt::format("the message was {} {} times: the retry was not "
                                     "recognised as a duplicate",
                                     name_of(admission), admissions)
                       : fmt::format("it was {} once: the second append has no request of its own",
                                     name_of(admission)));
}

std::string change_words(const Timeline& timeline, const Moment& moment) {
    switch (moment.change) {
        case Change::phase:
            return moment.text == "heal"    ? "all faults end, and the cluster has time to recover"
                   : moment.text == "drain" ? "the final read begins"
                   : moment.text == "run"   ? "the workload begins"
                                            : fmt::format("the {} phase begins", moment.text);
        case Change::started:
            return "starts";
        case Change::start_failed:
            return "could not start";
        case Change::crashed:
            return "the process dies; written data stays";
        case Change::lost_power:
            return "power is lost; unsynced data may be gone";
        case Change::stopped:
            return "stops on request";
        case Change::broke:
            return "stops after an error";
        case Change::became_leader:
            return fmt::format("leads {} in term {}", timeline.partitions[moment.partition].label,
                               moment.term);
        case Change::stepped_down:
            return fmt::format("no longer leads {}", timeline.partitions[moment.partition].label);
        case Change::serving:
            return fmt::format("has recovered its log of {}, up to entry {}",
                               timeline.partitions[moment.partition].label, moment.appended);
        case Change::deleted:
            return "has deleted its replica of " + timeline.partitions[moment.partition].label;
        case Change::opened:
        case Change::committed:
            return "";
        case Change::fault_began: {
            const Fault& fault = timeline.faults[moment.fault];
            return fmt::format("fault {} begins{} ({})", fault.kind,
                               fault.effective ? "" : " without effect", fault.meaning);
        }
        case Change::fault_ended:
            return fmt::format("fault {} ends", timeline.faults[moment.fault].kind);
        case Change::violation:
            return "VIOLATED " + moment.text;
    }
    return "";
}

bool is_told(const Moment& moment) {
    return moment.change != Change::committed && moment.change != Change::opened;
}

void around_text(std::string& text, const Timeline& timeline, std::uint64_t from,
                 std::uint64_t to) {
    std::vector<const Moment*> shown;
    for (const Moment& moment : timeline.moments) {
        if (moment.event >= from && moment.event <= to && is_told(moment)) {
            shown.push_back(&moment);
        }
    }
    if (shown.empty()) {
        return;
    }
    text += "meanwhile\n";
    std::size_t const skipped = shown.size() > around_max ? shown.size() - around_max : 0;
    if (skipped > 0) {
        broker::append_text(text, "  ({} earlier changes omitted)\n", skipped);
    }
    for (std::size_t i = skipped; i < shown.size(); ++i) {
        const Moment& moment = *shown[i];
        std::string const node =
            moment.node == 0
                ? ""
                : fmt::format("n{}", moment.node) +
                      (moment.incarnation == 0 ? "" : fmt::format("/{}", moment.incarnation));
        broker::append_text(text, "  {:>8}  {:>12}  {:<11} {}\n", moment.event,
                            seconds_text(moment.time_ns), node, change_words(timeline, moment));
    }
}

/// The last time that the message reached its furthest station; nullptr if it was never sent.
const Rung* furthest_station(const Ladder& ladder) {
    const Rung* furthest = nullptr;
    auto const consider = [&](const std::vector<Rung>& rungs) {
        for (const Rung& rung : rungs) {
            if (rung.step <= Step::acked && (furthest == nullptr || rung.step >= furthest->step)) {
                furthest = &rung;
            }
        }
    };
    consider(ladder.requests);
    for (const Copy& copy : ladder.copies) {
        consider(copy.rungs);
    }
    return furthest;
}

std::string storage_text(const Timeline& timeline, const Ladder& ladder, std::uint64_t event) {
    std::uint32_t synced = 0;
    std::uint32_t written = 0;
    for (const Copy& copy : ladder.copies) {
        synced = std::max(synced, copy.holders(Step::synced, event));
        written = std::max(written, copy.holders(Step::written, event));
    }
    const Partition& partition = timeline.partitions[timeline.messages[ladder.message].partition];
    if (!timeline.shows(Step::written)) {
        return fmt::format("synced on {} of {} brokers", synced, partition.replicas);
    }
    // Do not count an entry that is truncated but still on disk because the truncation is unsynced.
    synced = std::min(synced, written);
    // Replicas may have been added during the run, so more brokers can hold the message than the
    // replication factor says.
    bool const has_grown = written > partition.replicas;
    return fmt::format("written on {} and synced on {} {}brokers", written, synced,
                       has_grown ? "" : fmt::format("of {} ", partition.replicas));
}

}  // namespace

std::string ladder_text(const Timeline& timeline, std::uint32_t message) {
    Ladder const ladder = build_ladder(timeline, message);
    std::string text = fmt::format("message {}   (id {})\n", timeline.message_text(message),
                                   timeline.message_id(message));
    text += acks_words(timeline, message);
    broker::append_text(text, "  {:>8}  {:>12}  {:<11} {:<10}\n", "event", "time", "where",
                        "station");
    if (ladder.copies.size() > 1) {
        copies_text(text, timeline, ladder);
        return text;
    }
    std::vector<Rung> const rungs =
        ladder.copies.empty() ? ladder.requests : merged(ladder.requests, ladder.copies.front());
    rung_lines(text, timeline, ladder, rungs);
    return text;
}

std::string cause_sentence(const Timeline& timeline, const Diagnosis& diagnosis) {
    if (diagnosis.group) {
        return group_background(timeline, *diagnosis.group);
    }
    if (diagnosis.messages.empty() || diagnosis.bystanders) {
        return "";
    }
    Ladder const ladder = build_ladder(timeline, diagnosis.messages.front());
    const Rung* const first_ack = ladder.first_ack();
    std::string text;
    // Duplicates are not the cause if a stuck cluster never answered the message: they may be
    // legal.
    if (auto const duplicate = find_duplicate(ladder);
        duplicate && !diagnosis.cause.starts_with("stuck.")) {
        const auto& [first, second] = *duplicate;
        return fmt::format("it was appended as entry {} at event {} and as entry {} at event {}",
                           first.index, first.event, second.index, second.event);
    }
    if (!timeline.shows(Step::synced) && first_ack != nullptr) {
        text = fmt::format("n{} sent success at event {}", first_ack->node, first_ack->event);
    } else if (timeline.shows(Step::synced) && diagnosis.is_harmless_to_clients &&
               (first_ack == nullptr || first_ack->event != diagnosis.event)) {
        text = fmt::format("at event {} the message was {}", diagnosis.event,
                           storage_text(timeline, ladder, diagnosis.event));
    } else if (first_ack != nullptr) {
        text =
            fmt::format("n{} sent success{} at event {}; by then the message was {}",
                        first_ack->node, has_acks_one(timeline, ladder.message) ? " (acks=1)" : "",
                        first_ack->event, storage_text(timeline, ladder, first_ack->event));
    } else if (const Rung* const furthest = furthest_station(ladder)) {
        text = fmt::format(
            "no broker sent success{}; the message got as far as \"{}\"{} at event {}",
            diagnosis.is_acked_implicitly ? ", but the producer inferred it from a later sequence"
                                          : "",
            name_of(furthest->step),
            furthest->node == 0 ? "" : fmt::format(" on n{}", furthest->node), furthest->event);
    }
    for (const Copy& copy : ladder.copies) {
        for (Step const step : {Step::truncated, Step::lost}) {
            if (const Rung* const rung = copy.first(step)) {
                text += fmt::format("{}n{} {} at event {}", text.empty() ? "" : "; ", rung->node,
                                    step == Step::lost ? "lost it" : "truncated it", rung->event);
            }
        }
    }
    return text;
}

namespace {

/// The stations that one message passed, and how many other messages passed the same stations.
struct Story {
    Ladder ladder;
    std::vector<std::array<std::uint64_t, 4>> stations;
    std::size_t others = 0;
};

/// The sorted (copy, step, broker, incarnation) of each station that the message passed, for
/// comparing the paths of messages regardless of time.
std::vector<std::array<std::uint64_t, 4>> stations_of(const Ladder& ladder) {
    std::vector<std::array<std::uint64_t, 4>> stations;
    auto const add = [&](std::size_t copy, const std::vector<Rung>& rungs) {
        for (const Rung& rung : rungs) {
            stations.push_back(
                {copy, static_cast<std::uint64_t>(rung.step), rung.node, rung.incarnation});
        }
    };
    add(0, ladder.requests);
    for (std::size_t i = 0; i < ladder.copies.size(); ++i) {
        add(i + 1, ladder.copies[i].rungs);
    }
    std::sort(stations.begin(), stations.end());
    return stations;
}

/// Groups messages that passed the same stations, into at most messages_max groups. `rest` receives
/// the number of messages that belong to no group.
std::vector<Story> stories_of(const Timeline& timeline, const std::vector<std::uint32_t>& messages,
                              std::size_t& rest) {
    std::size_t const looked_at = std::min(messages.size(), explained_messages_max);
    std::vector<Story> stories;
    rest = messages.size() - looked_at;
    for (std::size_t i = 0; i < looked_at; ++i) {
        Ladder ladder = build_ladder(timeline, messages[i]);
        auto stations = stations_of(ladder);
        auto const same = std::find_if(stories.begin(), stories.end(), [&](const Story& story) {
            return story.stations == stations;
        });
        if (same != stories.end()) {
            ++same->others;
        } else if (stories.size() < messages_max) {
            stories.push_back(Story{std::move(ladder), std::move(stations)});
        } else {
            ++rest;
        }
    }
    return stories;
}

}  // namespace

std::string changes_before_failure(const Timeline& timeline) {
    constexpr std::size_t rows_max = 4;
    auto const broken = std::ranges::find(timeline.moments, Change::violation, &Moment::change);
    if (broken == timeline.moments.end()) {
        return "";
    }
    std::string text;
    std::size_t rows = 0;
    for (auto at = std::make_reverse_iterator(broken + 1);
         at != timeline.moments.rend() && rows < rows_max; ++at) {
        if (is_told(*at)) {
            std::string const words = change_words(timeline, *at);
            text.insert(0, fmt::format("{:>14}  {:<3} {}\n", seconds_text(at->time_ns),
                                       at->node == 0 ? "" : fmt::format("n{}", at->node),
                                       rows++ == 0 ? words.substr(0, words.find(':')) : words));
        }
    }
    return "the last changes before the failure:\n" + text;
}

std::string explain_text(const Timeline& timeline, const Diagnosis& diagnosis) {
    std::string text = fmt::format("signature {}\n", diagnosis.signature);
    if (std::string const cause = cause_sentence(timeline, diagnosis); !cause.empty()) {
        text += (diagnosis.group ? "before: " : "cause: ") + cause + "\n";
    }
    if (!diagnosis.mechanism.empty()) {
        text += "mechanism " + diagnosis.mechanism + "\n";
    }
    if (!diagnosis.circumstances.empty()) {
        text += "circumstances: " + diagnosis.circumstances + "\n";
    }
    text += exhibit_text(diagnosis.exhibit, "");
    text += diagnosis.needed ? needed_text(*diagnosis.needed, "") : "";
    if (diagnosis.group) {
        return text + "\n" + group_story(timeline, *diagnosis.group);
    }
    std::size_t rest = 0;
    std::uint64_t from = diagnosis.event;
    std::uint64_t to = diagnosis.event;
    std::vector<std::uint32_t> const affected =
        diagnosis.bystanders ? std::vector<std::uint32_t>{} : diagnosis.messages;
    for (const auto& [ladder, stations, others] : stories_of(timeline, affected, rest)) {
        text += "\n" + ladder_text(timeline, ladder.message);
        if (others > 0) {
            broker::append_text(text, "and {} more {} with the same stations\n", others,
                                others == 1 ? "message" : "messages");
        }
        if (!ladder.requests.empty()) {
            from = std::min(from, ladder.requests.front().event);
        }
        for (const Copy& copy : ladder.copies) {
            for (Step const step : {Step::truncated, Step::lost}) {
                const Rung* const end = copy.first(step);
                to = std::max(to, end == nullptr ? 0 : end->event);
            }
        }
    }
    if (rest > 0) {
        broker::append_text(text, "and {} more {}\n", rest, rest == 1 ? "message" : "messages");
    }
    if (affected.empty()) {
        text += diagnosis.exhibit.rows.empty() ? "no single message is affected\n" : "";
        from = 0;
    }
    text += "\n";
    around_text(text, timeline, from, to > 0 ? to : std::numeric_limits<std::uint64_t>::max());
    return text;
}

std::string sums_text(const Sums& sums) {
    return fmt::format(
        "sums: {} attempts of {} messages; acknowledged {}; distinct read {}; extra "
        "copies {} (legal {}, illegal {}); foreign {}; lost {}\n",
        sums.attempts, sums.sends, sums.acked, sums.unique, sums.extra_copies, sums.extra_legal,
        sums.extra_illegal, sums.phantom, sums.lost);
}

}  // namespace brokersim::reports
