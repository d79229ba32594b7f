// SyncProofs: a log records how far it is synced. Checks R24.unproven and R32.synced.
//
// A recovery tells damage from a torn tail only by these records, and damage that reveals a missing
// one is rare. So each frame must prove the frames that were synced when it was appended, and the
// hard state each frame that counts as synced. The rule samples one frame in sixteen.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <ranges>

namespace brokersim {

class SyncProofs : Checker {
public:
    using Checker::Checker;

    void on(const LogChanged& e) {
        Sample& sample = samples_[e];
        LogIndex const synced = e.replica.wal().progress().flushed();
        if (e.fact.kind != broker::FactKind::appended) {
            sample = {};
        } else if (e.fact.last.value() % 16 == 0 && synced >= sample.appended) {
            check(e, std::exchange(sample, {e.fact.last, synced}), synced);
        }
    }

    /// Else a power loss would pass for damage.
    void on(const DiskChanged& e) {
        const ReplicaFiles& files = disks_.files(e.node, e.model.id);
        if (std::exchange(recorded_[e], files.synced) == files.synced) {
            return;
        }
        auto const segment =
            std::ranges::find(files.segments | std::views::reverse, files.synced.segment,
                              [](const Segment& each) { return each.header.segment; });
        if (segment == files.segments.rend()) {
            return;
        }
        for (const Frame& frame : segment->frames() | std::views::reverse) {
            if (segment->header.base + frame.end <= files.synced.end) {
                require("R32.synced", frame.durable || disks_.setbacks(e.node) > 0, e.node,
                        "records that its log of {} is synced up to entry {}, which is not",
                        e.model.name, frame.index);
                return;
            }
        }
    }

private:
    struct Sample {
        LogIndex appended;  // 0: none
        LogIndex synced;    // at that time
    };

    /// nullptr: it is in another segment, which the header of the next one proves.
    static const Frame* frame_of(const Segment& segment, LogIndex index) {
        for (const Frame& frame : segment.frames() | std::views::reverse) {
            if (frame.truncate || frame.index <= index) {
                return !frame.truncate && frame.index == index ? &frame : nullptr;
            }
        }
        return nullptr;
    }

    void check(const AtPartition& e, const Sample& sample, LogIndex synced) {
        const ReplicaFiles& files = disks_.files(e.node, e.model.id);
        auto const newest = std::find_if(files.segments.rbegin(), files.segments.rend(),
                                         [](const Segment& each) { return each.usable(true); });
        const Frame* const appended =
            newest == files.segments.rend() ? nullptr : frame_of(*newest, sample.appended);
        if (appended == nullptr) {
            return;
        }
        auto const demand = [&](const char* witness, broker::WalPosition claim,
                                const Frame* frame) {
            if (frame != nullptr) {
                require(
                    "R24.unproven", claim >= newest->header.base + frame->end, e.node,
                    "has synced entry {} of {}, and {} does not record that: damage to the entry "
                    "would pass for a torn tail",
                    frame->index, e.model.name, witness);
            }
        };
        demand("a later frame", appended->frontier, frame_of(*newest, sample.synced));
        bool const is_named = files.synced.segment == newest->header.segment;
        demand("its hard state", is_named ? files.synced.end : broker::WalPosition{},
               frame_of(*newest, synced));
    }

    PerReplica<Sample> samples_{topics_};
    PerReplica<broker::wal::SyncedEnd> recorded_{topics_};
};

}  // namespace brokersim
