// Copies the lists of a record into a timeline: all their rows, or those of an excerpt.
#include "sim/run/story_record.h"

#include "broker_core/base/probes.h"

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

using reports::Timeline;

template <class Row, class Keeps>
std::vector<Row> rows_if(const SpillingList<Row>& list, Keeps keeps) {
    std::vector<Row> rows;
    list.for_each([&](const Row& row) {
        if (keeps(row)) {
            rows.push_back(row);
        }
    });
    return rows;
}

template <class Row>
std::vector<Row> all_rows(const SpillingList<Row>& list) {
    std::vector<Row> rows;
    rows.reserve(list.size());
    list.for_each([&](const Row& row) { rows.push_back(row); });
    return rows;
}

/// Merges `commits` into the timeline's other state changes, in their original order.
std::vector<reports::Moment> with_commits(const std::vector<reports::Moment>& others,
                                          const std::vector<CommitMoment>& commits) {
    std::vector<reports::Moment> all;
    all.reserve(others.size() + commits.size());
    auto next = others.begin();
    for (const CommitMoment& one : commits) {
        for (; next != others.begin() + one.moments_before; ++next) {
            all.push_back(*next);
        }
        all.push_back({reports::Change::committed, one.event, one.time_ns, one.node,
                       one.incarnation, one.partition, one.term, one.committed, one.synced,
                       one.appended});
    }
    all.insert(all.end(), next, others.end());
    return all;
}

/// The rows about replicas' logs that an excerpt keeps: all rows in its range of events, and a
/// sample of the others. The sample includes each replica's last row before that range, and its
/// last row of the run.
template <class Row>
std::vector<Row> sampled_rows(const SpillingList<Row>& list, const Timeline& outline,
                              const Timeline::Excerpt& excerpt) {
    constexpr std::uint64_t sample_rows = 20'000;
    constexpr std::uint64_t of_a_replica_max = 400;
    std::size_t const replicas = outline.brokers * outline.partitions.size();
    std::uint64_t const periods = std::clamp<std::uint64_t>(
        sample_rows / std::max<std::size_t>(replicas, 1), 1, of_a_replica_max);
    std::uint64_t const period = outline.events / periods + 1;

    std::vector<std::pair<std::size_t, Row>> kept;  // with their positions in the list
    // By replica: the index in `kept` of its latest row.
    std::vector<std::size_t> latest(replicas, SIZE_MAX);
    std::size_t position = 0;
    auto const replaces = [&](const Row& row, const Row& earlier) {
        return row.event / period == earlier.event / period &&
               (row.event < excerpt.from || earlier.event > excerpt.to);
    };
    list.for_each([&](const Row& row) {
        std::size_t& place = latest[(row.node - 1) * outline.partitions.size() + row.partition];
        if (place == SIZE_MAX || !replaces(row, kept[place].second)) {
            place = kept.size();
            kept.emplace_back();
        }
        kept[place] = {position++, row};
    });
    std::ranges::sort(kept, {}, &std::pair<std::size_t, Row>::first);
    std::vector<Row> rows;
    rows.reserve(kept.size());
    for (const auto& [place, row] : kept) {
        rows.push_back(row);
    }
    return rows;
}

/// Returns the probe hits of the excerpt's events and each broker's last hits before them. Counts
/// the rest in `omitted_hits`.
std::vector<reports::ProbeHit> near_hits(const StoryRecord& story, Timeline::Excerpt& excerpt) {
    // By node: the event of its last hit before the excerpt.
    std::vector<std::uint64_t> last_before(story.outline.brokers + 1, 0);
    story.probe_hits.for_each([&](const reports::ProbeHit& hit) {
        last_before[hit.node] = hit.event < excerpt.from ? hit.event : last_before[hit.node];
    });
    excerpt.omitted_hits.assign(broker::probe_count, 0);
    return rows_if(story.probe_hits, [&](const reports::ProbeHit& hit) {
        bool const is_kept = excerpt.has(hit.event) || hit.event == last_before[hit.node];
        excerpt.omitted_hits[hit.probe] += is_kept ? 0 : 1;
        return is_kept;
    });
}

/// The outline and the probe hits of an excerpt.
Timeline outline_around(const StoryRecord& story, std::uint64_t event) {
    Timeline timeline = story.outline;
    Timeline::Excerpt& excerpt = timeline.excerpt.emplace(Timeline::Excerpt{});
    excerpt.from = event - std::min(event, reports::near_events);
    excerpt.to = event + reports::near_events;
    timeline.probe_hits = near_hits(story, excerpt);
    return timeline;
}

}  // namespace

void StoryRecord::add_probe_hits(std::uint64_t event, std::uint32_t node,
                                 const broker::Probes& before, const broker::Probes& after) {
    for (std::uint32_t i = 0; i < broker::probe_count; ++i) {
        auto const probe = static_cast<broker::Probe>(i);
        if (after.count(probe) > before.count(probe)) {
            probe_hits.push_back(reports::ProbeHit{event, node, i});
        }
    }
}

std::size_t rows_of(const StoryRecord& story) {
    return story.rungs.size() + story.commits.size() + story.flights.size() +
           story.disk_steps.size() + story.probe_hits.size();
}

std::size_t busy_rows_of(const StoryRecord& story) {
    std::size_t rows = rows_of(story) - story.probe_hits.size();
    story.flights.for_each(
        [&](const reports::Flight& flight) { rows -= flight.is_heartbeat() ? 1U : 0U; });
    return rows;
}

Timeline whole_timeline(const StoryRecord& story) {
    Timeline timeline = story.outline;
    timeline.rungs = all_rows(story.rungs);
    timeline.moments = with_commits(story.outline.moments, all_rows(story.commits));
    timeline.flights = all_rows(story.flights);
    timeline.disk_steps = all_rows(story.disk_steps);
    timeline.probe_hits = all_rows(story.probe_hits);
    return timeline;
}

Timeline excerpt_of(const StoryRecord& story, std::uint64_t event,
                    std::span<const std::uint32_t> messages) {
    Timeline timeline = outline_around(story, event);
    const Timeline::Excerpt& excerpt = *timeline.excerpt;
    std::vector<bool> is_traced(timeline.messages.size(), false);
    for (std::uint32_t const message : messages) {
        is_traced[message] = true;
    }
    timeline.rungs =
        rows_if(story.rungs, [&](const reports::Rung& rung) { return is_traced[rung.message]; });
    timeline.moments =
        with_commits(story.outline.moments, sampled_rows(story.commits, story.outline, excerpt));
    timeline.flights = rows_if(story.flights, [&](const reports::Flight& flight) {
        return excerpt.has(flight.sent_event);
    });
    timeline.disk_steps = sampled_rows(story.disk_steps, story.outline, excerpt);
    return timeline;
}

Timeline quiet_excerpt_of(const StoryRecord& story, std::uint64_t event) {
    Timeline timeline = outline_around(story, event);
    timeline.excerpt->is_quiet = true;
    timeline.rungs = all_rows(story.rungs);
    timeline.moments = with_commits(story.outline.moments, all_rows(story.commits));
    timeline.flights = rows_if(story.flights, [&](const reports::Flight& flight) {
        return !flight.is_heartbeat() || timeline.excerpt->has(flight.sent_event);
    });
    timeline.disk_steps = all_rows(story.disk_steps);
    return timeline;
}

}  // namespace brokersim
