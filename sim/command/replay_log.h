// The log of `replay`, the state at an event, and the options that stop it at one.
#pragma once

#include "sim/findings/subject.h"
#include "sim/inspect/step_text.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace brokersim {

/// Parses an event number, FAIL, FAIL-N or FAIL+N; nothing if `text` is none of these. fail: the
/// number that FAIL stands for.
std::optional<std::uint64_t> parse_event(const std::string& text, std::uint64_t fail);

/// The options as typed; empty: not given.
struct LogOptions {
    std::string log = "none";  // "short", "full" or "state"
    std::string window;        // "A..B"
    std::string filter;        // "node=n2,msg=1/42"
    std::string until;
    std::string break_at;
    std::string state_at;  // "N" or "A..B"
};

class ReplayLog {
public:
    /// Fails with usage if an option is malformed.
    explicit ReplayLog(const LogOptions& options);

    /// Prints what --state-at asks for, with this number for FAIL.
    void print_state(const Subject& subject, std::uint64_t fail, bool verbose) const;
    /// Resolves the events likewise. Plays and prints the start of the run if the options need no
    /// more, because the run may hang later. Returns false if --until has stopped the run.
    bool print_start(const Subject& subject, std::uint64_t fail);
    /// Prints all else, now that the run's result is known. Returns false as above.
    bool print_rest(const Subject& subject, const RunResult& result);

private:
    [[nodiscard]] bool prints_steps() const {
        return options_.log == "full" || options_.log == "state";
    }
    [[nodiscard]] EventRange window_of(std::uint64_t fail, std::uint64_t last) const;
    /// Warns of a filter that names nothing in this run.
    void check_filter(const Subject& subject) const;
    void print_lanes(const Subject& subject, const EventRange& window) const;
    /// violations: found by an earlier pass; the log marks them.
    [[nodiscard]] bool play(const Subject& subject, const EventRange& window,
                            std::span<const Violation> violations) const;

    LogOptions options_;
    StepFilter filter_;
    std::string message_;  // of the filter
    std::optional<std::uint64_t> until_;
    std::optional<std::uint64_t> break_at_;
    bool has_played_ = false;
};

}  // namespace brokersim
