// Describes in sentences which stations a message passed and which it missed.
#include "reports/diagnosis/explain.h"

#include "broker_core/base/append_text.h"
#include "reports/diagnosis/group_explanation.h"
#include "reports/diagnosis/ladder.h"

#include <fmt/core.h>

#include <ranges>
#include <set>
#include <tuple>

namespace brokersim::reports {
namespace {

constexpr const char* ladder_line = "  {:>8}  {:>12}  {:<11} {:<10} {}\n";

Acks acks_of(const Ladder& ladder) {
    const Timeline& timeline = ladder.timeline;
    auto const known = timeline.producer_acks.find(timeline.messages[ladder.message].producer);
    return known == timeline.producer_acks.end() ? Acks::unset : known->second;
}

std::string rung_line(const Ladder& ladder, const Rung& rung) {
    std::string words = ladder.timeline.words_of(rung);
    if (rung.change == Change::sent) {
        words += fmt::format(", attempt {}", std::ranges::count_if(ladder.requests, [&](auto& one) {
                                 return one.change == Change::sent && one.event <= rung.event;
                             }));
    }
    return fmt::format(ladder_line, rung.event, ladder.timeline.time_text(rung.time_ns),
                       ladder.timeline.place_of(rung), name_of(rung.change), words);
}

/// The stations of a message with one copy at most. Those that it missed stand before the ack,
/// where they should have been.
std::string single_copy_lines(const Ladder& ladder) {
    Rungs rungs = ladder.all;
    // Within an event: the request, the stations of the entry in their order, then the answer.
    std::ranges::stable_sort(rungs, {}, [](const Rung& rung) {
        return std::pair{rung.event, rung.change == Change::ack_sent};
    });
    std::string text;
    const Rung* const first_ack = ladder.first_ack();
    auto const missing = [&](Change station, std::size_t needed) {
        if (!ladder.timeline.shows(station)) {
            return;
        }
        if (rungs.first(station) == nullptr) {
            text += fmt::format(ladder_line, "-", "never", "no broker", name_of(station), "");
        } else if (first_ack != nullptr && rungs.holders(station, first_ack->event) < needed) {
            text += fmt::format(
                ladder_line, "-", "not yet", "", name_of(station),
                fmt::format("on {} of {} brokers when success was sent{}",
                            rungs.holders(station, first_ack->event), ladder.partition().replicas,
                            needed > 1 ? fmt::format("; a quorum is {}", needed) : ""));
        }
    };
    for (const Rung& rung : rungs) {
        if (&rung != &rungs.front() && rung.change == Change::ack_sent &&
            rung.event == first_ack->event) {
            missing(Change::appended, 1);
            missing(Change::written, 1);
            if (acks_of(ladder) != Acks::one) {
                missing(Change::synced, ladder.partition().quorum());
                missing(Change::committed, 1);
            }
        }
        text += rung_line(ladder, rung);
    }
    for (auto station = std::to_underlying(Change::received);
         first_ack == nullptr && Change{station} <= Change::ack_sent; ++station) {
        missing(Change{station}, 1);
    }
    return text;
}

/// A duplicated message: the requests once, then each copy, then where the copies diverge.
std::string copies_lines(const Ladder& ladder) {
    std::string text;
    for (const Rung& rung : ladder.requests) {
        text += rung_line(ladder, rung);
    }
    for (const Rungs& copy : ladder.copies) {
        broker::append_text(text, "  copy {}: entry {} of term {}\n",
                            &copy - ladder.copies.data() + 1, copy.front().index,
                            copy.front().term);
        for (const Rung& rung : copy) {
            text += rung_line(ladder, rung);
        }
    }
    auto const duplicate = ladder.duplicate();
    if (!duplicate) {
        return text +
               "  no log held two of these copies: a leader that lacked the earlier one appended "
               "the next\n";
    }
    const auto& [a, b] = *duplicate;
    std::string_view const admitted = name_of(ladder.admission());
    return fmt::format(
        "{}  the copies diverge at the append: {} wrote entry {} at event {}, {} wrote entry {} at "
        "event {}; {}\n",
        text, ladder.timeline.place_of(a), a.index, a.event, ladder.timeline.place_of(b), b.index,
        b.event,
        ladder.admissions() > 1
            ? fmt::format(
                  "the message was {} {} times: the retry was not recognised as a duplicate",
                  admitted, ladder.admissions())
            : fmt::format("it was {} once: the second append has no request of its own", admitted));
}

std::string storage_text(const Ladder& ladder, std::uint64_t event) {
    std::size_t synced = 0;
    std::size_t written = 0;
    for (const Rungs& copy : ladder.copies) {
        synced = std::max(synced, copy.holders(Change::synced, event));
        written = std::max(written, copy.holders(Change::written, event));
    }
    std::uint32_t const replicas = ladder.partition().replicas;
    if (!ladder.timeline.shows(Change::written)) {
        return fmt::format("synced on {} of {} brokers", synced, replicas);
    }
    // An entry that is truncated but still on disk, because the truncation is unsynced, does not
    // count. Replicas may have been added during the run, beyond the replication factor.
    return fmt::format("written on {} and synced on {} {}brokers", written,
                       std::min(synced, written),
                       written > replicas ? "" : fmt::format("of {} ", replicas));
}

/// The last `most` changes of state in the events `from` to `to`, and how many precede them.
std::pair<std::vector<Moment>, std::size_t> last_changes(std::span<const Moment> moments,
                                                         std::uint64_t from, std::uint64_t to,
                                                         std::size_t most) {
    std::vector<Moment> changes;
    std::ranges::copy_if(moments, std::back_inserter(changes), [&](const Moment& moment) {
        return moment.event >= from && moment.event <= to && is_told(moment.change);
    });
    std::size_t const skipped = changes.size() - std::min(changes.size(), most);
    changes.erase(changes.begin(), changes.begin() + static_cast<std::ptrdiff_t>(skipped));
    return {changes, skipped};
}

/// A message, and how many others passed the same stations.
struct Story {
    Ladder ladder;
    /// Copy, station, broker and incarnation, for comparing paths regardless of time.
    std::multiset<std::tuple<std::size_t, Change, std::uint32_t, std::uint32_t>> stations = {};
    std::size_t others = 0;
};

/// Groups messages by their stations, and returns the first three groups.
std::vector<Story> stories_of(const Timeline& timeline, std::span<const std::uint32_t> messages) {
    constexpr std::size_t stories_max = 3;
    std::vector<Story> stories;
    for (std::uint32_t const message : messages | std::views::take(explained_messages_max)) {
        Story story{{timeline, message}};
        for (std::size_t copy = 0; copy <= story.ladder.copies.size(); ++copy) {
            for (const Rung& rung :
                 copy == 0 ? story.ladder.requests : story.ladder.copies[copy - 1]) {
                story.stations.emplace(copy, rung.change, rung.node, rung.incarnation);
            }
        }
        if (auto const same = std::ranges::find(stories, story.stations, &Story::stations);
            same != stories.end()) {
            ++same->others;
        } else if (stories.size() < stories_max) {
            stories.push_back(std::move(story));
        }
    }
    return stories;
}

std::string more_messages(std::size_t count, std::string_view which) {
    return count == 0
               ? ""
               : fmt::format("and {} more message{}{}\n", count, count == 1 ? "" : "s", which);
}

}  // namespace

std::string ladder_text(const Timeline& timeline, std::uint32_t message) {
    Ladder const ladder{timeline, message};
    Acks const acks = acks_of(ladder);
    return fmt::format(
        "message {}   (id {})\n{}  {:>8}  {:>12}  {:<11} {:<10}\n{}",
        timeline.message_text(message), timeline.message_id(message),
        acks == Acks::zero  ? "  sent with acks=0: the producer expects no answer\n"
        : acks == Acks::one ? "  sent with acks=1: success promises only the leader's copy\n"
        : acks == Acks::all ? "  sent with acks=all: success promises that a quorum stores it\n"
                            : "",
        "event", "time", "where", "station",
        ladder.copies.size() > 1 ? copies_lines(ladder) : single_copy_lines(ladder));
}

std::string cause_sentence(const Timeline& timeline, const Diagnosis& diagnosis) {
    if (diagnosis.group) {
        return group_background(timeline, *diagnosis.group);
    }
    if (diagnosis.messages.empty() || diagnosis.bystanders) {
        return "";
    }
    Ladder const ladder{timeline, diagnosis.messages.front()};
    // Duplicates are not the cause if a stuck cluster never answered the message: they may be
    // legal.
    if (auto const twice = ladder.duplicate(); twice && !diagnosis.cause.starts_with("stuck.")) {
        return fmt::format("it was appended as entry {} at event {} and as entry {} at event {}",
                           twice->first.index, twice->first.event, twice->second.index,
                           twice->second.event);
    }
    const Rung* const first_ack = ladder.first_ack();
    const Rung* furthest = nullptr;  // the last time that it reached its furthest station
    for (const Rung& rung : ladder.all) {
        if (!is_loss(rung.change) && (furthest == nullptr || rung.change >= furthest->change)) {
            furthest = &rung;
        }
    }
    std::string text;
    if (!timeline.shows(Change::synced) && first_ack != nullptr) {
        text = fmt::format("n{} sent success at event {}", first_ack->node, first_ack->event);
    } else if (timeline.shows(Change::synced) && diagnosis.is_harmless_to_clients &&
               (first_ack == nullptr || first_ack->event != diagnosis.event)) {
        text = fmt::format("at event {} the message was {}", diagnosis.event,
                           storage_text(ladder, diagnosis.event));
    } else if (first_ack != nullptr) {
        text = fmt::format("n{} sent success{} at event {}; by then the message was {}",
                           first_ack->node, acks_of(ladder) == Acks::one ? " (acks=1)" : "",
                           first_ack->event, storage_text(ladder, first_ack->event));
    } else if (furthest != nullptr) {
        text = fmt::format(
            "no broker sent success{}; the message got as far as \"{}\"{} at event {}",
            diagnosis.is_acked_implicitly ? ", but the producer inferred it from a later sequence"
                                          : "",
            name_of(furthest->change),
            furthest->node == 0 ? "" : fmt::format(" on n{}", furthest->node), furthest->event);
    }
    for (const Rung& loss : ladder.losses()) {
        text += fmt::format("{}n{} {} it at event {}", text.empty() ? "" : "; ", loss.node,
                            name_of(loss.change), loss.event);
    }
    return text;
}

void write_cause(Document& document, const Diagnosis& diagnosis) {
    if (const std::optional<NeededFaults>& needed = diagnosis.needed) {
        constexpr std::size_t listed_max = 5;
        std::size_t const count = needed->sentences.size();
        std::string const share =
            needed->planned == 1 ? "the run's only fault"
                                 : fmt::format("{} of the run's {} faults", count, needed->planned);
        document.fact(needed->is_minimal ? "it needs" : "it also fails with",
                      {count == 0 ? "no fault"
                                  : share +
                                        (count > listed_max || !needed->is_minimal
                                             ? "; the command shrink looks for fewer"
                                             : "") +
                                        (count > listed_max ? "" : ":")});
        if (count <= listed_max) {
            document.list(needed->sentences);
        }
    }
    for (const auto& [label, text] :
         {std::pair{diagnosis.group ? "before:" : "because", diagnosis.why},
          {"mechanism", diagnosis.mechanism},
          {"circumstances:", diagnosis.circumstances}}) {
        if (!text.empty()) {
            document.fact(label, {text});
        }
    }
}

std::string changes_before_failure(const Timeline& timeline) {
    const Moment* const broken = timeline.first(Change::violation);
    if (broken == nullptr) {
        return "";
    }
    constexpr std::size_t rows_max = 4;
    std::string text = "the last changes before the failure:\n";
    for (const Moment& moment :
         last_changes({timeline.moments.data(), broken + 1}, 0, UINT64_MAX, rows_max).first) {
        std::string const words = timeline.words_of(moment);
        broker::append_text(
            text, "{:>14}  {:<3} {}\n", timeline.time_text(moment.time_ns),
            timeline.place_of({.node = moment.node}),
            moment.change == Change::violation ? words.substr(0, words.find(':')) : words);
    }
    return text;
}

std::string explain_text(const Timeline& timeline, const Diagnosis& diagnosis) {
    Document head{Document::Text{}};
    head.fact("signature", {diagnosis.signature});
    write_cause(head, diagnosis);
    head.exhibit(diagnosis.exhibit);
    std::string text = head.finish();
    text += diagnosis.causes.empty()
                ? ""
                : "\nthe steps that led to it, the latest first, and what was rare in each\n";
    for (const CausalStep& cause : diagnosis.causes | std::views::reverse) {
        broker::append_text(text, "  {:>8}  {:>12}  {}\n", cause.event,
                            timeline.time_text(cause.time_ns), cause.what);
        for (const std::string& detail : cause.details) {
            broker::append_text(text, "{:14}{}\n", "", detail);
        }
    }
    if (diagnosis.group) {
        return text + "\n" + group_story(timeline, *diagnosis.group);
    }
    std::span const affected{diagnosis.messages.data(),
                             diagnosis.bystanders ? 0 : diagnosis.messages.size()};
    std::size_t untold = affected.size();
    std::uint64_t from = affected.empty() ? 0 : diagnosis.event;
    std::uint64_t to = diagnosis.event;
    for (const auto& [ladder, stations, others] : stories_of(timeline, affected)) {
        text += "\n" + ladder_text(timeline, ladder.message) +
                more_messages(others, " with the same stations");
        untold -= 1 + others;
        from = ladder.requests.empty() ? from : std::min(from, ladder.requests.front().event);
        for (const Rung& loss : ladder.losses()) {
            to = std::max(to, loss.event);
        }
    }
    text += more_messages(untold, "");
    text += affected.empty() && diagnosis.exhibit.rows.empty() ? "no single message is affected\n\n"
                                                               : "\n";
    if (affected.empty() && !diagnosis.causes.empty()) {
        return text;  // without a message there is no "meanwhile", and the chain has what matters
    }
    constexpr std::size_t rows_max = 12;
    auto const [changes, skipped] =
        last_changes(timeline.moments, from, to > 0 ? to : UINT64_MAX, rows_max);
    text += changes.empty() ? "" : "meanwhile\n";
    text += skipped == 0 ? "" : fmt::format("  ({} earlier changes omitted)\n", skipped);
    for (const Moment& moment : changes) {
        broker::append_text(text, "  {:>8}  {:>12}  {:<11} {}\n", moment.event,
                            timeline.time_text(moment.time_ns), timeline.place_of(moment),
                            timeline.words_of(moment));
    }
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
