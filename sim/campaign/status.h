// The status files of a campaign: each process writes its own, and `status` reads them all.
#pragma once

#include "reports/results/results.h"
#include "sim/campaign/driver.h"

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

namespace brokersim {

/// Writes the status file of this process. phase: "fuzz", "publish" or "over". end: why it is over.
/// Shards may share a folder, so each has its own file; status.json is a copy of the one written
/// last.
void write_status(const std::string& folder, const reports::Manifest& manifest,
                  const DriverState& state, std::string_view phase, std::string_view end = "");

/// The time that earlier attempts at this shard took; 0 if no status file records it.
std::int64_t time_spent_ns(const std::string& folder, const reports::Manifest& manifest);

/// The command that continues this part of the campaign.
std::string resume_command(const std::string& folder, std::uint32_t shard, std::uint32_t shards);

struct StatusTexts {
    std::string text;  // for people
    std::string json;
};
/// Sums up the status files of all shards, and checks whether their processes still run. Errors: a
/// message with the path. absent: set if there is no status file at all.
std::expected<StatusTexts, std::string> read_status(const std::string& folder, bool& absent);

}  // namespace brokersim
