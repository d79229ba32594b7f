// The enumeration of one log: crashes it after each disk event in every way, and judges the real
// recovery from each.
//
// A state is named like "e41.power.u0110.s1.n01": a power loss after disk event 41. After "u" comes
// a letter for each unit (sim/devices/crash_images.h):
//   0 lost, 1 kept, c new bytes up to a cut, b a cut at a multiple of 8, z zeros, g garbage
// "s1" keeps the new file sizes, "s0" the old ones. After "n", a digit says for each unsynced
// directory operation whether it survived.
//
// "e41.process.f0-2-1" is a process crash, with a number for each operation in flight: 0 it did not
// happen, 1 it happened, k a write happened up to its (k-1)th page boundary. A power loss inside
// the recovery follows as "+e9.power.u..s..n..", counted in the recovery's own events.
#pragma once

#include "sim/enumerate/findings.h"
#include "sim/enumerate/log_machine.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

struct Crash {
    std::size_t event = 0;
    std::optional<Survivors> power;            // nullopt: a process crash
    std::vector<std::uint32_t> progress = {};  // of a process crash

    friend bool operator==(const Crash&, const Crash&) = default;
};

struct LogState {
    std::vector<Crash> crashes;  // that of the workload, and perhaps one inside its recovery

    static std::optional<LogState> parse(std::string_view name);
    [[nodiscard]] std::string text() const;
    [[nodiscard]] std::vector<LogState> simpler() const;
    friend bool operator==(const LogState&, const LogState&) = default;
};

/// Which recoveries are crashed too. shaped: those after a process crash, and those from a shaped
/// image (CrashImages::Which).
enum class Nested : std::uint8_t { none, shaped, all };

struct LogReport {
    std::uint64_t crash_points = 0;
    std::uint64_t sampled_crash_points = 0;  // at which not every subset was visited
    std::uint64_t nested_crash_points = 0;   // inside recoveries
    std::uint64_t visited = 0;               // states, including nested ones
    std::uint64_t nested = 0;
    std::uint64_t distinct = 0;    // different disks that were recovered
    std::uint64_t recoveries = 0;  // starts that were judged
    std::uint64_t most_units = 0;  // the most unsynced sectors at one crash point
    std::uint64_t hash = 0;        // of all visited images, in order
    std::vector<Finding> findings;
};

LogReport enumerate_log(const LogPlan& plan, Nested nested);

/// Plays one state, with its story. Returns nullopt if the plan has no such state.
std::optional<Played> play(const LogPlan& plan, const LogState& state);

}  // namespace brokersim::enumeration
