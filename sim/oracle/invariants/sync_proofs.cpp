// Finds the frames of a sample near the end of the newest segment.
#include "sim/oracle/invariants/sync_proofs.h"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

namespace brokersim {

void SyncProofs::take_sample(std::uint32_t node, const broker::Replica& replica,
                             LogIndex appended) {
    Sample& sample = samples_.at(node, replica.partition());
    LogIndex const synced = replica.wal().progress().flushed();
    if (synced < sample.appended) {
        return;
    }
    if (sample.appended != LogIndex{}) {
        check(node, replica.partition(), sample);
    }
    sample = {appended, synced};
}

void SyncProofs::check(std::uint32_t node, PartitionId partition, const Sample& sample) {
    const ReplicaFiles& files = truth_.files(node, partition);
    auto const segments = files.segments | std::views::reverse;
    auto const newest =
        std::ranges::find_if(segments, [](const Segment& each) { return each.usable(true); });
    if (newest == segments.end()) {
        return;
    }
    // nullptr: it is in another segment, which the header of the next one proves.
    auto const frame_of = [&](LogIndex index) -> const Frame* {
        for (const Frame& frame : newest->frames() | std::views::reverse) {
            if (frame.truncate || frame.index <= index) {
                return !frame.truncate && frame.index == index ? &frame : nullptr;
            }
        }
        return nullptr;
    };
    const Frame* const appended = frame_of(sample.appended);
    if (appended == nullptr) {
        return;
    }
    auto const demand = [&](const char* witness, broker::WalPosition claim, const Frame* frame) {
        if (frame != nullptr && claim < newest->header.base + frame->end) {
            violations_.add("R24.unproven", node, [&] {
                return fmt::format(
                    "n{} has synced entry {} of {}, and {} does not record that: damage to the "
                    "entry "
                    "would pass for a torn tail",
                    node, frame->index.value(), topics_.label(partition), witness);
            });
        }
    };
    violations_.checked(Rule::r24);
    demand("a later frame", appended->frontier, frame_of(sample.synced));
    if (tuning_.frontier_slot) {
        demand("its hard state", files.synced.end, appended);
    }
    if (tuning_.track_newest_segment) {
        std::uint64_t const size = tuning_.preallocate ? files.newest.size_bytes : appended->end;
        bool const is_named = files.newest.id == newest->header.segment;
        demand("the newest segment in its hard state", newest->header.base + (is_named ? size : 0),
               appended);
    }
}

}  // namespace brokersim
