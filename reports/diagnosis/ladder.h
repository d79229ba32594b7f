// Ladder: the path of one message through the cluster, as the stations (timeline.h) that it passed,
// grouped by log entry. The first station that it missed gives the cause of a failure.
#pragma once

#include "reports/diagnosis/timeline.h"

namespace brokersim::reports {

/// Stations of one message, ascending by event.
struct Rungs : std::vector<Rung> {
    /// The first time that `node` passed the station, or nullptr; node 0: any broker.
    [[nodiscard]] const Rung* first(Change station, std::uint32_t node = 0) const;
    /// The number of brokers that passed the station at or before `event`.
    [[nodiscard]] std::size_t brokers(Change station, std::uint64_t event = UINT64_MAX) const;
    /// Like brokers(), but without those that had truncated or lost the message by `event`.
    [[nodiscard]] std::size_t holders(Change station, std::uint64_t event) const;
};

/// The causes are those of signatures (docs/glossary.md); empty: the stations show none.
struct Ladder {
    Ladder(const Timeline& of, std::uint32_t traced);

    const Timeline& timeline;
    std::uint32_t message;
    Rungs all;
    Rungs requests;  // of requests and answers: sent, received, admitted, ack_sent, acked
    /// The stations of each entry that held the message, in the order of their first append.
    std::vector<Rungs> copies;

    /// The first ack that a broker sent; nullptr if there was none.
    [[nodiscard]] const Rung* first_ack() const { return requests.first(Change::ack_sent); }
    /// For each copy, its first truncation and its first loss.
    [[nodiscard]] std::vector<Rung> losses() const;
    [[nodiscard]] const Partition& partition() const {
        return timeline.partitions[timeline.messages[message].partition];
    }
    /// The last station of a request before the log that the run shows.
    [[nodiscard]] Change admission() const {
        return timeline.shows(Change::admitted) ? Change::admitted : Change::received;
    }
    [[nodiscard]] std::ptrdiff_t admissions() const {
        return std::ranges::count(requests, admission(), &Rung::change);
    }
    /// The first two appends that put the message twice into one log. nullopt if each broker that
    /// appended it again had lost, or never received, the earlier copies.
    [[nodiscard]] std::optional<std::pair<Rung, Rung>> duplicate() const;

    /// The first station that was missing at the first ack, or, without an ack, at event `until`.
    [[nodiscard]] std::string_view cause_of_loss(std::uint64_t until) const;
    /// Why broker `node`, which once had the message's entry, lacks it on disk at event `until`.
    [[nodiscard]] std::string_view cause_of_absence(std::uint32_t node, std::uint64_t until) const;
    /// Why the message is in the log more than once.
    [[nodiscard]] std::string_view cause_of_copies() const {
        return copies.size() <= 1 ? "" : admissions() > 1 ? "dedup_lost" : "written_twice";
    }
};

}  // namespace brokersim::reports
