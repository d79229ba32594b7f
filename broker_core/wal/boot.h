// Boot: reads the files of a partition and makes the result durable again before the log is used.
//
// The kind of damage decides how the log continues:
//
//   damaged in two identical reads                   | the log
//   -------------------------------------------------+------------------------------------------
//   frames, headers, names or unreadable sectors of  | salvage_log(): the entries before the
//   segments                                         | damage
//   the end, according to a clean-shutdown mark      | unchanged
//   some copies of the hard state                    | unchanged, and not damaged
//   the newest base                                  | starts from an older base, else from none
//   all copies of the hard state, or their file      | does not start: it could vote twice in
//                                                    | one term
//   the hard state is older than other files prove   | does not start, for the same reason
//   a file that is entirely unreadable               | does not start: the error may be temporary
//
// A log that continues lacks entries that it may have confirmed. So the first thing to become
// durable is a new term, in which nothing was confirmed, with the term before it as
// the floor (HardState). Only then does a new segment replace the damaged one. Files that are no
// longer part of the log are kept until a leader sends entries: they may be the only copy. After a
// crash during this procedure, the next boot finds the damage or the floor again; later damage
// raises the floor.
#pragma once

#include "broker_core/wal/segments.h"

#include <cstdint>
#include <vector>

namespace broker::wal {

struct Reading;

/// Reads the files of the partition and judges them by the table above; changes nothing on the
/// disk. The hard state of a damaged log has its new term and floor. For newest_bytes and the
/// errors, see Wal::boot().
Result<Reading> recover_partition(const LogEnv& env, std::uint64_t newest_bytes);

/// Makes a recovered log durable: first the hard state moves to a new file, then the tail.
class Boot {
public:
    Boot(const LogEnv& env, HardStateFile& hard_state, Segments& segments, NextSegments& next,
         Garbage& garbage)
        : env_{env}, hard_state_{hard_state}, segments_{segments}, next_{next}, garbage_{garbage} {}

    /// Lists the garbage and starts to write the hard state. The caller then queues the segment
    /// with the tail.
    void begin(const Reading& reading);
    /// Returns whether the operation belongs to the boot.
    bool on_disk_done(const DiskDone& done);
    /// Takes the next step, after any completion. end: of the tail. Requires begun() and !done().
    void advance(WalPosition end);

    [[nodiscard]] bool begun() const { return phase_ != Phase::closed; }
    [[nodiscard]] bool done() const { return phase_ == Phase::done; }
    [[nodiscard]] bool failed() const { return failed_; }

private:
    enum class Phase : std::uint8_t {
        closed,
        preparing_state,
        renaming_state,
        linking_state,
        renaming_segment,
        linking_segment,
        recording_segment,
        done,
    };

    void sync_directory();

    const LogEnv& env_;
    HardStateFile& hard_state_;
    Segments& segments_;
    NextSegments& next_;
    Garbage& garbage_;
    Phase phase_ = Phase::closed;
    bool failed_ = false;
    OpId directory_sync_;                   // in flight; 0: none
    std::vector<UnusedEnd> deferred_ends_;  // truncated once no hard state has their size
    std::uint64_t hard_state_number_ = 0;   // of the slot that records the end of the tail
};

}  // namespace broker::wal
