// Groups a message's stations by log entry, and derives the cause of a failure from them.
#include "reports/diagnosis/ladder.h"

#include <algorithm>
#include <array>
#include <limits>
#include <set>

namespace brokersim::reports {
namespace {

bool is_of_entry(Step step) {
    return (step >= Step::appended && step <= Step::committed) || step == Step::truncated ||
           step == Step::lost;
}

/// Whether the leader already had `copy` in its log when it appended the message again in `append`.
bool was_in_log(const Copy& copy, const Rung& append) {
    bool has = false;
    for (const Rung& rung : copy.rungs) {
        if (rung.event <= append.event && rung.node == append.node) {
            has = rung.step != Step::truncated && rung.step != Step::lost;
        }
    }
    // The leader may also have received a committed copy inside a snapshot.
    return has || (copy.index < append.index && copy.brokers(Step::committed, append.event) > 0 &&
                   copy.first(Step::appended, append.node) == nullptr);
}

}  // namespace

const Rung* Copy::first(Step step, std::uint32_t node) const {
    auto const at = std::find_if(rungs.begin(), rungs.end(), [&](const Rung& rung) {
        return rung.step == step && (node == 0 || rung.node == node);
    });
    return at == rungs.end() ? nullptr : &*at;
}

std::uint32_t Copy::brokers(Step step, std::uint64_t event) const {
    std::vector<std::uint32_t> seen;
    for (const Rung& rung : rungs) {
        bool const counts = rung.step == step && rung.event <= event;
        if (counts && std::find(seen.begin(), seen.end(), rung.node) == seen.end()) {
            seen.push_back(rung.node);
        }
    }
    return static_cast<std::uint32_t>(seen.size());
}

std::uint32_t Copy::holders(Step step, std::uint64_t event) const {
    std::set<std::uint32_t> nodes;
    for (auto rung = rungs.begin(); rung != rungs.end() && rung->event <= event; ++rung) {
        if (rung->step == step) {
            nodes.insert(rung->node);
        } else if (rung->step == Step::truncated || rung->step == Step::lost) {
            nodes.erase(rung->node);
        }
    }
    return static_cast<std::uint32_t>(nodes.size());
}

const Rung* Ladder::first(Step step) const {
    auto const at = std::find_if(requests.begin(), requests.end(),
                                 [&](const Rung& rung) { return rung.step == step; });
    return at == requests.end() ? nullptr : &*at;
}

std::optional<std::pair<Rung, Rung>> find_duplicate(const Ladder& ladder) {
    for (auto later = ladder.copies.begin(); later != ladder.copies.end(); ++later) {
        const Rung* const second = later->first(Step::appended);
        for (auto earlier = ladder.copies.begin(); second != nullptr && earlier != later;
             ++earlier) {
            const Rung* const first = earlier->first(Step::appended);
            if (first != nullptr && was_in_log(*earlier, *second)) {
                return std::pair{*first, *second};
            }
        }
    }
    return std::nullopt;
}

Ladder build_ladder(const Timeline& timeline, std::uint32_t message) {
    Ladder ladder;
    ladder.message = message;
    for (const Rung& rung : timeline.rungs) {
        if (rung.message != message) {
            continue;
        }
        if (!is_of_entry(rung.step)) {
            ladder.requests.push_back(rung);
            continue;
        }
        auto copy = std::find_if(ladder.copies.begin(), ladder.copies.end(), [&](const Copy& one) {
            return one.index == rung.index && one.term == rung.term;
        });
        if (copy == ladder.copies.end()) {
            ladder.copies.push_back(Copy{rung.index, rung.term, {}});
            copy = std::prev(ladder.copies.end());
        }
        copy->rungs.push_back(rung);
    }
    return ladder;
}

std::string_view name_of(Cause cause) {
    constexpr std::array<std::string_view, 8> names = {"none",
                                                       "never_written",
                                                       "acked_unsynced",
                                                       "acked_uncommitted",
                                                       "truncated_after_commit",
                                                       "lost_on_disk",
                                                       "written_twice",
                                                       "dedup_lost"};
    return names[static_cast<std::size_t>(cause)];
}

Cause cause_of_loss(const Timeline& timeline, const Ladder& ladder, std::uint64_t until) {
    if (!timeline.shows(Step::synced)) {
        return Cause::none;
    }
    const Rung* const first_ack = ladder.first_ack();
    std::uint64_t const when = first_ack == nullptr ? until : std::min(first_ack->event, until);
    std::uint32_t const quorum =
        timeline.partitions[timeline.messages[ladder.message].partition].quorum();
    auto const any = [&](auto holds) {
        return std::any_of(ladder.copies.begin(), ladder.copies.end(), holds);
    };
    constexpr std::uint64_t ever = std::numeric_limits<std::uint64_t>::max();
    if (timeline.shows(Step::written) &&
        !any([](const Copy& copy) { return copy.first(Step::written) != nullptr; })) {
        return Cause::never_written;
    }
    if (!any([&](const Copy& copy) { return copy.brokers(Step::synced, when) >= quorum; })) {
        // No quorum had synced the message when it was acknowledged; after a failed write, no disk
        // ever did.
        return Cause::acked_unsynced;
    }
    if (timeline.shows(Step::committed) &&
        !any([&](const Copy& copy) { return copy.brokers(Step::committed, when) >= 1; })) {
        return Cause::acked_uncommitted;
    }
    bool const cut = any([&](const Copy& copy) {
        return copy.brokers(Step::committed, ever) >= 1 && copy.first(Step::truncated) != nullptr;
    });
    if (cut) {
        return Cause::truncated_after_commit;
    }
    bool const gone = any([&](const Copy& copy) { return copy.brokers(Step::lost, until) > 0; });
    return gone ? Cause::lost_on_disk : Cause::none;
}

Cause cause_of_absence(const Ladder& ladder, std::uint32_t node, std::uint64_t until) {
    // The last step that the broker took with the entry tells where it was lost.
    Cause cause = Cause::never_written;
    std::uint64_t at = 0;
    for (const Copy& copy : ladder.copies) {
        for (const Rung& rung : copy.rungs) {
            if (rung.node != node || rung.event > until || rung.event < at) {
                continue;
            }
            at = rung.event;
            cause = rung.step == Step::written     ? Cause::acked_unsynced
                    : rung.step == Step::synced    ? Cause::lost_on_disk
                    : rung.step == Step::lost      ? Cause::lost_on_disk
                    : rung.step == Step::truncated ? Cause::truncated_after_commit
                    : rung.step == Step::appended  ? Cause::never_written
                                                   : cause;
        }
    }
    return cause;
}

Step step_of_admission(const Timeline& timeline) {
    return timeline.shows(Step::admitted) ? Step::admitted : Step::received;
}

Cause cause_of_copies(const Timeline& timeline, const Ladder& ladder) {
    auto const admitted =
        std::ranges::count(ladder.requests, step_of_admission(timeline), &Rung::step);
    if (ladder.copies.size() <= 1) {
        return Cause::none;
    }
    return admitted > 1 ? Cause::dedup_lost : Cause::written_twice;
}

}  // namespace brokersim::reports
