// StoryRecord: the story of a run as the observer wrote it, and the timelines that are made of it.
//
// The story takes some KB for each message, so the record of a long run is mostly in a spill file.
// An excerpt brings into memory only what the reports about one event and a few messages read.
#pragma once

#include "broker_core/base/probes.h"
#include "reports/diagnosis/timeline.h"
#include "sim/engine/spilling_list.h"

#include <cstdint>
#include <memory>
#include <span>

namespace brokersim {

/// A compact reports::Moment of the kind `committed`.
struct CommitMoment {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;
    std::uint32_t incarnation = 0;
    std::uint32_t partition = 0;
    std::uint32_t moments_before = 0;  // the number of moments of other kinds before it
    std::uint64_t term = 0;
    std::uint64_t committed = 0;
    std::uint64_t synced = 0;
    std::uint64_t appended = 0;
};

struct StoryRecord {
    /// file: nullptr keeps everything in memory.
    explicit StoryRecord(const std::shared_ptr<SpillFile>& file)
        : rungs{file}, commits{file}, flights{file}, disk_steps{file}, probe_hits{file} {}

    /// Adds a hit for each probe whose count has grown.
    void add_probe_hits(std::uint64_t event, std::uint32_t node, const broker::Probes& before,
                        const broker::Probes& after);

    reports::Timeline outline;  // the timeline without the rows of the lists below
    SpillingList<reports::Rung> rungs;
    SpillingList<CommitMoment> commits;
    SpillingList<reports::Flight> flights;
    SpillingList<reports::DiskStep> disk_steps;
    SpillingList<reports::ProbeHit> probe_hits;
};

/// The number of items in all lists.
[[nodiscard]] std::size_t rows_of(const StoryRecord& story);

/// Like rows_of(), but without heartbeats and probe hits, which even an idle cluster produces.
[[nodiscard]] std::size_t busy_rows_of(const StoryRecord& story);

[[nodiscard]] reports::Timeline whole_timeline(const StoryRecord& story);

/// The excerpt (reports::Timeline::Excerpt) around `event`, with all steps of `messages`.
[[nodiscard]] reports::Timeline excerpt_of(const StoryRecord& story, std::uint64_t event,
                                           std::span<const std::uint32_t> messages);

/// The excerpt that lacks only the heartbeats and probe hits that are far from `event`.
[[nodiscard]] reports::Timeline quiet_excerpt_of(const StoryRecord& story, std::uint64_t event);

}  // namespace brokersim
