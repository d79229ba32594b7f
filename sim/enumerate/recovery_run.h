// RecoveryRun: runs the broker's recovery on one image, appends a group, and recovers again.
//
// The second recovery detects resurrected entries: entries that the first one truncated must not
// return after the log has grown over their place. It sees only the data that is durable by then.
#pragma once

#include "sim/enumerate/crash_images.h"
#include "sim/enumerate/fork_disk.h"
#include "sim/enumerate/log_recording.h"

#include <memory>
#include <optional>

namespace brokersim::enumeration {

/// The results of the two recoveries of one image.
struct Outcome {
    Found first;
    /// What the second recovery found wrong, if anything. This does not depend on what was
    /// acknowledged before the crash.
    std::optional<Finding> later;
    std::string later_text;
};

/// Positions in the I/O trace of a recovery at which the log's durability guarantees change.
struct Marks {
    std::size_t opened = SIZE_MAX;    // number of events until the log was open
    std::size_t appended = SIZE_MAX;  // number of events until the new entry was appended
    std::size_t acked = SIZE_MAX;     // number of events until the new entry was acknowledged
};

class RecoveryRun {
public:
    /// seed: for the images of crashes inside the recovery.
    RecoveryRun(LogRecording& recording, std::uint64_t seed);

    /// Recovers, appends, syncs and recovers again. start: after a process crash, the disk with its
    /// unsynced data; nullptr: the whole image is durable. The image must not change during the
    /// call.
    const Outcome& run(const Image& image, const DiskState* start);

    // The disk operations of the last run(), for crashing it midway; valid until the next run().
    [[nodiscard]] const IoTrace& trace() const { return fork_.trace(); }
    [[nodiscard]] const Marks& marks() const { return marks_; }
    [[nodiscard]] const Outcome& outcome() const { return outcome_; }
    [[nodiscard]] DiskState& state() { return state_; }
    [[nodiscard]] CrashImages& images() { return images_; }
    /// The entry that the run appends after the first recovery.
    [[nodiscard]] ItemId appended_item() const {
        return static_cast<ItemId>(recording_.model.items().size() + extras_.size() - 1);
    }
    /// Makes later runs accept the entry that the last run of `outer` appended, for images of
    /// crashes inside that run.
    void follow(const RecoveryRun& outer) {
        inherited_ = outer.extras_;
        follows_ = true;
    }
    void restart_state(const Image& image, const DiskState* start);

private:
    Found recover(ForkDisk& disk, const Image& image);
    void bring_up();
    void append_group();
    void recover_again(const Image& image, const DiskState* start);
    void take_outputs();

    LogRecording& recording_;
    ForkDisk fork_;
    ForkDisk second_fork_;
    DiskState state_;
    CrashImages images_;
    std::optional<broker::wal::Wal> log_;
    broker::OpIds ops_;
    broker::Probes probes_;
    std::vector<Item> inherited_;
    bool follows_ = false;
    std::vector<Item> extras_;  // entries that this run may find in addition to the recorded ones
    std::optional<broker::LogIndex> awaited_;  // the appended entry, until it is durable
    Marks marks_;
    Outcome outcome_;
};

}  // namespace brokersim::enumeration
