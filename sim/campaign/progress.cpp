// The progress line.
#include "sim/campaign/progress.h"

#include "broker_core/base/probes.h"
#include "sim/campaign/status.h"
#include "sim/harness/scenario_files.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr const char* erase_line = "\r\x1b[K";
double seconds(std::int64_t nanoseconds) {
    return static_cast<double>(nanoseconds) / 1e9;
}

sigset_t progress_signal() {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGUSR1);
    return set;
}

bool take_progress_signal() {
    sigset_t const set = progress_signal();
    timespec const at_once{};
    return sigtimedwait(&set, nullptr, &at_once) > 0;
}

}  // namespace

ProgressStyle progress_style(std::string_view word) {
    bool const terminal = isatty(STDERR_FILENO) == 1;
    return word == "none"                                  ? ProgressStyle::none
           : word == "bar" || (word == "auto" && terminal) ? ProgressStyle::bar
                                                           : ProgressStyle::lines;
}

void hold_progress_signal() {
    sigset_t const set = progress_signal();
    sigprocmask(SIG_BLOCK, &set, nullptr);
}

Progress::Progress(std::string folder, const reports::Manifest& manifest, std::int64_t budget_ns,
                   ProgressStyle style)
    : folder_{std::move(folder)}, manifest_{manifest}, budget_ns_{budget_ns}, style_{style} {}

std::string Progress::line(const DriverState& state) const {
    double const elapsed = std::max(seconds(state.elapsed_ns), 1e-3);
    std::string left = "?";
    if (budget_ns_ > 0) {
        left = fmt::format("{:.0f} s", std::max(0.0, seconds(budget_ns_) - elapsed));
    } else if (state.chunks_in_all && state.chunks > 0) {
        double const per_chunk = elapsed / static_cast<double>(state.chunks);
        left = fmt::format("{:.0f} s",
                           per_chunk * static_cast<double>(*state.chunks_in_all - state.chunks));
    }
    return fmt::format(
        "{} seeds, {:.0f}/s | {:.2f} virtual h/s | {} signatures, last new {} | {}"
        "void {} inconclusive {} | left {}",
        state.seeds, static_cast<double>(state.seeds) / elapsed,
        seconds(state.virtual_ns) / 3600 / elapsed, state.signatures.size(),
        state.last_new_ns < 0
            ? std::string{"never"}
            : fmt::format("{:.0f} s ago", seconds(state.elapsed_ns - state.last_new_ns)),
        state.probes.empty()
            ? ""
            : fmt::format("probes {}/{} | ", state.probes.size(), broker::probe_count),
        state.voided, state.inconclusive, left);
}

void Progress::tell(const DriverState& state, std::string_view phase) {
    bool const asked = take_progress_signal();
    // A new finding is written at once, so that the status has it even if the campaign is killed.
    bool const has_news = state.last_new_ns > status_at_ns_;
    if (asked || has_news || state.elapsed_ns - status_at_ns_ >= 5 * second_ns ||
        status_at_ns_ == 0) {
        status_at_ns_ = std::max<std::int64_t>(state.elapsed_ns, 1);
        write_status(folder_, manifest_, state, phase);
    }
    bool const bar = style_ == ProgressStyle::bar;
    std::int64_t const every = bar ? second_ns / 2 : 30 * second_ns;
    bool const due = style_ != ProgressStyle::none && state.elapsed_ns - line_at_ns_ >= every;
    if (asked || due) {
        line_at_ns_ = state.elapsed_ns;
        std::fputs(bar ? erase_line : "", stderr);
        say(line(state) + (bar ? "" : "\n"));
    }
}

void Progress::last(const DriverState& state, std::string_view phase, std::string_view end) {
    write_status(folder_, manifest_, state, phase, end);
    if (style_ != ProgressStyle::none && phase == "publish") {
        std::fputs(style_ == ProgressStyle::bar ? erase_line : "", stderr);
        say(line(state) + "\n");
    }
}

}  // namespace brokersim
