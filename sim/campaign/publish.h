// Publishing: turns result files into the reports that people and CI systems read.
#pragma once

#include "reports/results/manifest.h"
#include "reports/results/summary.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/process/stop_signal.h"

#include <cstdint>
#include <limits>
#include <string>

namespace brokersim {

struct PublishOptions {
    reports::Background background;
    std::string known_path;  // the file of known findings; empty: the default file
    MergeInputs merged;      // the inputs of `merge`, whose folders may hold bundles
    std::string kept_in;     // the campaign's folder, which has the scenarios as they were played
    /// Time limit for writing bundles. If some are left out, the closing text says how to get them.
    std::int64_t bundles_ns = std::numeric_limits<std::int64_t>::max();
    /// Whether all shards are expected. If not, only the manifest's shard is, and only its own
    /// findings get bundles.
    bool whole = true;
    std::string ci;  // "github" prints annotations on stdout
    /// Total time for shrinking new findings; 0: do not shrink.
    std::int64_t shrink_ns = 0;
    const StopSignal* stop = nullptr;  // cuts short the writing of bundles and the shrinking

    [[nodiscard]] bool is_stopped() const { return stop != nullptr && stop->asked(); }
};

/// Adds the failure texts and shrunk scenarios that the bundles in `folder` have.
void read_bundles(const std::string& folder, reports::Summary& summary);

/// Sums up the results and marks the known findings.
reports::Summary summary_of(const reports::Merge& merge, const reports::Manifest& manifest,
                            const PublishOptions& options);

/// Writes merged.jsonl, merged.sqlite, summary.md, summary.json, junit.xml, report.html, the
/// tickets and the bundles into `folder`, prints the closing text, and returns the exit code for
/// CI.
ExitCode publish(const std::string& folder, const reports::Merge& merge,
                 const reports::Manifest& manifest, const PublishOptions& options);

}  // namespace brokersim
