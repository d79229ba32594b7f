// Formats the result of a run as text and as JSON lines.
#pragma once

#include "sim/run.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace brokersim {

/// The `seed` line: one JSON object; seed and hashes are strings, counts are integers.
/// bug: the planted one, if another program has played the run.
std::string seed_line(const RunResult& result, std::uint64_t scenario_hash,
                      std::string_view bug = {});

/// The report of one run for people: verdict, counts, violations, the faults and whether they took
/// effect, and the probes of every broker, including those that stayed at 0.
std::string report_text(const RunResult& result);

/// One line that says which messages the clients lost. Requires a run that was judged.
std::string headline_of(const RunResult& result);

/// One line for each reason why a loss or an outage in this run is legal, to print with its
/// verdict.
std::vector<std::string> excuses_of(const RunResult& result, std::size_t outages_max = 2);

/// The longest time without an acknowledgement, as a line; empty if no message waited for one.
std::string ack_gap_line(const RunResult& result, std::string_view indent);

/// A run in a few lines: verdict, what clients lost, the violated rules, and why.
std::string verdict_text(const RunResult& result);

/// The last state changes of the brokers before the failure, then verdict_text().
std::string failure_text(const RunResult& result);

/// The last lines of a failure: failure_text(), and the commands that show it.
/// path: of the scenario file, as typed on a command line. bundle: of the finding. One of them may
/// be empty.
std::string closing_block(const RunResult& result, const std::string& path,
                          const std::string& bundle = {});

/// Sums by fault kind over the seeds of a scenario.
using FaultTotals = std::map<std::string, reports::FaultSums>;
/// A table of how often each kind was planned, fired, and took effect.
std::string fault_table(const FaultTotals& faults, std::uint64_t seeds);
/// The fault totals as a JSON line, with reports::fault_sums_json().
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

/// The faults of a run, and whether each took effect.
std::string fate_table(const RunResult& result);

/// The outcome of a fault in words: "effective", "no target" and so on.
std::string fate_text(ElementFate fate);

/// Formats a seed as "0x" and hexadecimal digits.
std::string seed_text(std::uint64_t seed);
/// A scenario and its seed as words of a command line.
std::string typed_run(const std::string& path, std::uint64_t seed);

}  // namespace brokersim
