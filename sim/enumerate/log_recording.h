// LogRecording: one broker's log under a small workload, with all its I/O and acknowledgements.
//
// The log is the broker's own (broker_core/wal) on the simulated disk. Messages, sizes, batches,
// disk latencies and tuning come from the scenario. In a cluster of several brokers the recorded
// one is a follower: halfway through, a leader of a new term truncates a few entries and continues.
// Compaction happens at the scenario's snapshot threshold.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/devices/virtual_disk.h"
#include "sim/engine/run_watch.h"
#include "sim/enumerate/io_trace.h"
#include "sim/enumerate/log_model.h"

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace brokersim::enumeration {

inline constexpr std::uint64_t records_max = 64;
inline constexpr std::uint64_t groups_max = 4;  // group commits that contain client batches
/// The most segments of a recorded log, including the one that booting creates.
inline constexpr std::uint64_t segments_max = 3;

struct LogRecording {
    std::uint64_t seed = 0;
    broker::WalTuning tuning;
    DiskSpec disk;
    NameTable names;
    IoTrace trace;
    LogModel model;
    /// Element i: what a recovery may find after i events of the trace and a power loss, or a
    /// process crash. The two differ only if entries are acknowledged before they are synced.
    std::vector<Claims> after_power;
    std::vector<Claims> after_process;
    struct Note {
        std::size_t event = 0;  // the note is printed before this event of the trace
        std::string text;
    };
    std::vector<Note> notes;  // operations and acknowledgements, for StatePlayer::story()
    std::uint64_t records = 0;
    std::uint64_t groups = 0;
    std::uint64_t segments = 0;
    /// An observer, to which each recovery is reported as a run with one event.
    RunWatch* watch = nullptr;
};

inline constexpr broker::wal::DiskIdentity recorded_identity{
    broker::ClusterId{1}, broker::BrokerId{1}, broker::DiskUuid{1}};

/// Records a log. One that never becomes idle is recorded as far as it gets; its recoveries will
/// show why. The error is a message that says why the scenario is too large. Throws CheckTripped if
/// a CHECK of the log fails.
std::expected<LogRecording, std::string> record_log(const RunConfig& config);

}  // namespace brokersim::enumeration
