// Progress of a campaign: a line now and then for people, status.json for programs.
#pragma once

#include "reports/results/results.h"
#include "sim/campaign/driver.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace brokersim {

/// bar: a line that is overwritten twice a second; lines: a new line every thirty seconds.
/// status.json is always written.
enum class ProgressStyle : std::uint8_t { none, lines, bar };
/// Parses "auto" (a bar on a terminal, else lines), "bar", "lines" or "none".
ProgressStyle progress_style(std::string_view word);

/// Blocks SIGUSR1, which would kill them, in this process and its later children. Progress::tell
/// consumes a pending SIGUSR1, and then prints a line and writes status.json at once.
void hold_progress_signal();

class Progress {
public:
    /// budget_ns: for all attempts together; 0: no time limit.
    Progress(std::string folder, const reports::Manifest& manifest, std::int64_t budget_ns,
             ProgressStyle style);

    /// Writes status.json every five seconds, and a line as often as the style sets.
    void tell(const DriverState& state, std::string_view phase);
    /// Writes status.json and a progress line now. end: why the campaign is over, if it is.
    void last(const DriverState& state, std::string_view phase, std::string_view end = "");

private:
    [[nodiscard]] std::string line(const DriverState& state) const;

    std::string folder_;
    const reports::Manifest& manifest_;
    std::int64_t budget_ns_;
    ProgressStyle style_;
    std::int64_t status_at_ns_ = 0;
    std::int64_t line_at_ns_ = 0;
};

}  // namespace brokersim
