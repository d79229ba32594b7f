// Groups a message's stations by log entry, and derives the cause of a failure from them.
#include "reports/diagnosis/ladder.h"

#include <set>

namespace brokersim::reports {
namespace {

/// Whether the leader already had `copy` in its log when it appended the message again in `append`.
bool was_in_log(const Rungs& copy, const Rung& append) {
    bool has = false;
    for (const Rung& rung : copy) {
        if (rung.event <= append.event && rung.node == append.node) {
            has = !is_loss(rung.change);
        }
    }
    // The leader may also have received a committed copy inside a snapshot.
    return has || (copy.front().index < append.index &&
                   copy.brokers(Change::committed, append.event) > 0 &&
                   copy.first(Change::appended, append.node) == nullptr);
}

}  // namespace

const Rung* Rungs::first(Change station, std::uint32_t node) const {
    auto const at = std::ranges::find_if(*this, [&](const Rung& rung) {
        return rung.change == station && (node == 0 || rung.node == node);
    });
    return at == end() ? nullptr : &*at;
}

std::size_t Rungs::brokers(Change station, std::uint64_t event) const {
    std::set<std::uint32_t> nodes;
    for (const Rung& rung : *this) {
        if (rung.change == station && rung.event <= event) {
            nodes.insert(rung.node);
        }
    }
    return nodes.size();
}

std::size_t Rungs::holders(Change station, std::uint64_t event) const {
    std::set<std::uint32_t> nodes;
    for (auto rung = begin(); rung != end() && rung->event <= event; ++rung) {
        if (rung->change == station) {
            nodes.insert(rung->node);
        } else if (is_loss(rung->change)) {
            nodes.erase(rung->node);
        }
    }
    return nodes.size();
}

Ladder::Ladder(const Timeline& of, std::uint32_t traced) : timeline{of}, message{traced} {
    for (const Moment& moment : timeline.moments) {
        if (!moment.has(message)) {
            continue;
        }
        const Rung& rung = all.emplace_back(moment.of(message));
        if (rung.change < Change::appended || rung.change == Change::ack_sent ||
            rung.change == Change::acked) {
            requests.push_back(rung);
            continue;
        }
        auto const copy = std::ranges::find_if(copies, [&](const Rungs& one) {
            return one.front().index == rung.index && one.front().term == rung.term;
        });
        (copy == copies.end() ? copies.emplace_back() : *copy).push_back(rung);
    }
}

std::vector<Rung> Ladder::losses() const {
    std::vector<Rung> found;
    for (const Rungs& copy : copies) {
        for (Change const station : {Change::truncated, Change::lost}) {
            if (const Rung* const rung = copy.first(station)) {
                found.push_back(*rung);
            }
        }
    }
    return found;
}

std::optional<std::pair<Rung, Rung>> Ladder::duplicate() const {
    for (auto later = copies.begin(); later != copies.end(); ++later) {
        const Rung* const second = later->first(Change::appended);
        for (auto earlier = copies.begin(); second != nullptr && earlier != later; ++earlier) {
            const Rung* const first = earlier->first(Change::appended);
            if (first != nullptr && was_in_log(*earlier, *second)) {
                return std::pair{*first, *second};
            }
        }
    }
    return std::nullopt;
}

std::string_view Ladder::cause_of_loss(std::uint64_t until) const {
    if (!timeline.shows(Change::synced)) {
        return "";
    }
    std::uint64_t const when = first_ack() == nullptr ? until : std::min(first_ack()->event, until);
    auto const missed = [&](Change station, std::uint64_t event, std::size_t needed) {
        return timeline.shows(station) && std::ranges::none_of(copies, [&](const Rungs& copy) {
                   return copy.brokers(station, event) >= needed;
               });
    };
    bool const was_cut = std::ranges::any_of(copies, [](const Rungs& copy) {
        return copy.brokers(Change::committed) > 0 && copy.brokers(Change::truncated) > 0;
    });
    return missed(Change::written, UINT64_MAX, 1)               ? "never_written"
           : missed(Change::synced, when, partition().quorum()) ? "acked_unsynced"
           : missed(Change::committed, when, 1)                 ? "acked_uncommitted"
           : was_cut                                            ? "truncated_after_commit"
           : all.brokers(Change::lost, until) > 0               ? "lost_on_disk"
                                                                : "";
}

std::string_view Ladder::cause_of_absence(std::uint32_t node, std::uint64_t until) const {
    // The last station that the broker passed with the entry tells where it was lost.
    std::string_view cause = "never_written";
    for (const Rung& rung : all) {
        if (rung.node == node && rung.event <= until) {
            cause = rung.change == Change::appended    ? "never_written"
                    : rung.change == Change::written   ? "acked_unsynced"
                    : rung.change == Change::truncated ? "truncated_after_commit"
                    : rung.change == Change::synced || rung.change == Change::lost ? "lost_on_disk"
                                                                                   : cause;
        }
    }
    return cause;
}

}  // namespace brokersim::reports
