// `brokersim replay`: repeats a run and compares it with the recorded one.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

enum class LogKind : std::uint8_t {
    none,
    brief,  // "short": one line per state change
    full,   // every event of the window
};

struct ReplayCommand {
    std::string subject;                // a bundle, or a scenario
    std::optional<std::uint64_t> seed;  // required if the subject is a scenario
    bool json = false;
    LogKind log = LogKind::none;
    std::string window;    // "A..B"; each an event, or FAIL, FAIL-200, FAIL+20
    std::string filter;    // "node=n2,msg=1/42"
    bool verbose = false;  // print the full report, with every counter
    /// The options as typed, each a number or FAIL, FAIL-20, FAIL+20; empty: not given.
    struct EventWords {
        std::string until;
        std::string break_at;
        std::string branch_at;
    };
    EventWords words;
    // The event numbers that `words` resolve to; replay_command() sets them.
    std::optional<std::uint64_t> until;
    std::optional<std::uint64_t> break_at;
    /// Repeats the run `branches` times with another order of events and other latencies after
    /// this event.
    std::optional<std::uint64_t> branch_at;
    /// The number of reruns, from --seeds; none: the default of --branch-at or --inevitable.
    std::optional<std::uint64_t> branches;
    bool watch = false;  // --watch: print a result that fits on one screen
    /// --inevitable: find the event that makes the failure certain, with `branches` reruns per
    /// event.
    bool inevitable = false;
    bool bisect = false;  // exit 0: gone, 1: same signature, 125: anything else
};
ExitCode replay_command(const ReplayCommand& command, const std::vector<std::string>& arguments);

/// Parses an event number, FAIL, FAIL-N or FAIL+N; nothing if `text` is none of these. fail: the
/// number that FAIL stands for.
std::optional<std::uint64_t> parse_event(const std::string& text, std::uint64_t fail);

/// An inclusive range of events. parse_window() reads "A..B", and returns nothing for other text.
struct EventWindow {
    std::uint64_t from = 0;
    std::uint64_t to = UINT64_MAX;
};
std::optional<EventWindow> parse_window(const std::string& text, std::uint64_t fail);

}  // namespace brokersim
