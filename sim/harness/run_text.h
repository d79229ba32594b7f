// A run in words and as a JSON line.
#pragma once

#include "sim/run/run.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace brokersim {

/// The `seed` line: one JSON object; seed and hashes are strings, counts are integers.
std::string seed_line(const RunResult& result, std::uint64_t scenario_hash);

/// The report of one run for people: verdict, counts, violations, the faults and whether they took
/// effect, and the probes of every broker, including those that stayed at 0.
std::string report_text(const RunResult& result);

/// What the clients lost, in one line. Requires a run that was judged.
std::string headline_of(const RunResult& result);

/// Why losses or an outage are no findings in this run, a line each. They belong next to its
/// verdict.
std::vector<std::string> excuses_of(const RunResult& result, std::size_t outages_max = 2);

/// A run in a few lines: verdict, what clients lost, the violated rules, and why.
std::string verdict_text(const RunResult& result);

/// The last lanes before the failure, then verdict_text().
std::string failure_text(const RunResult& result);

/// The last lines of a failure: failure_text(), and the commands that show it.
/// path: of the scenario file, as typed on a command line. bundle: of the finding; empty: none.
std::string closing_block(const RunResult& result, const std::string& path,
                          const std::string& bundle = {});

/// Sums by fault kind over the seeds of a scenario.
using FaultTotals = std::map<std::string, reports::FaultSums>;
/// A table of how often each kind was planned, fired, and took effect.
std::string fault_table(const FaultTotals& faults, std::uint64_t seeds);
/// The same as a JSON line: {"kind": [scheduled, fired, effective, seeds that planned it, seeds in
/// which it took effect]}.
std::string fault_line(const std::string& scenario, std::uint64_t seeds, const FaultTotals& faults);

/// How often each check was made over these seeds, as a JSON line: {"id": times}.
std::string check_line(const std::string& scenario, std::uint64_t seeds,
                       const reports::CheckCounts& checks);

/// How often the brokers reached each probe, over all incarnations.
reports::CheckCounts probe_counts(const broker::Probes& probes);
std::string probe_line(const std::string& scenario, std::uint64_t seeds,
                       const reports::CheckCounts& probes);

/// The first violation, as one line.
std::string failure_sentence(const RunResult& result);
/// The story of the affected message, and what no other broker did.
std::string failure_story(const RunResult& result, const reports::Timeline& timeline);

/// The faults of a run, and whether each took effect.
std::string fate_table(const RunResult& result);

/// "effective", "no target" and so on.
std::string fate_text(ElementFate fate);

/// The commands that show, explain, shrink and repeat a failure, each on its own line. bundle:
/// empty if none was written. path: empty if only the bundle describes the run.
std::string command_block(const std::string& bundle, const std::string& path, std::uint64_t seed);

/// "0x" and the hexadecimal digits.
std::string seed_text(std::uint64_t seed);
/// A scenario and its seed as words of a command line.
std::string typed_run(const std::string& path, std::uint64_t seed);

}  // namespace brokersim
