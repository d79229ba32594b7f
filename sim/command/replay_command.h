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
    brief,  // "short": a lane line per state change
    full,   // every event of the window
};

struct ReplayCommand {
    std::string subject;                // a bundle, or a scenario
    std::optional<std::uint64_t> seed;  // of a scenario
    bool json = false;
    LogKind log = LogKind::none;
    std::string window;    // "A..B"; each an event, or FAIL, FAIL-200, FAIL+20
    std::string filter;    // "node=n2,msg=1/42"
    bool verbose = false;  // with every counter
    /// The options as typed, each a number or FAIL, FAIL-20, FAIL+20; empty: not given.
    struct EventWords {
        std::string until;
        std::string break_at;
        std::string branch_at;
    };
    EventWords words;
    // Their numbers; replay_command() sets them.
    std::optional<std::uint64_t> until;
    std::optional<std::uint64_t> break_at;
    /// Repeats the run `branches` times with another order of events and other latencies after
    /// this event.
    std::optional<std::uint64_t> branch_at;
    std::optional<std::uint64_t> branches;  // none: the usual number of the option
    bool watch = false;                     // the answer must fit on one screen
    bool inevitable = false;  // replay_inevitable(), with `branches` futures for each event
    bool bisect = false;      // exit 0: gone, 1: same signature, 125: anything else
};
ExitCode replay_command(const ReplayCommand& command, const std::vector<std::string>& arguments);

/// The number of an event; nothing if `text` names none. fail: the event of the failure.
std::optional<std::uint64_t> parse_event(const std::string& text, std::uint64_t fail);

/// Parses a range of events; nothing if `text` is not one. fail: the event of the failure.
struct EventWindow {
    std::uint64_t from = 0;
    std::uint64_t to = UINT64_MAX;
};
std::optional<EventWindow> parse_window(const std::string& text, std::uint64_t fail);

}  // namespace brokersim
