// Investigation: one more play of a known run, which gives its reports what only an Inspector sees.
#pragma once

#include "sim/inspect/inspector.h"

#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct Investigation {
    std::string states;                     // for the page: reports::packed()
    std::string events;                     // the event log around the failure
    std::vector<reports::EventMark> marks;  // for the bundle
};

/// Each includes those before it.
enum class InvestigateFor : std::uint8_t { explanation, page, bundle };

/// Plays the run of `result` again, as far as the purpose needs. If it has failed, this sets
/// Diagnosis::causes.
Investigation investigate(const Scenario& scenario, const reports::Timeline& timeline,
                          InvestigateFor purpose, RunResult& result);

/// The file of a bundle that keeps the causes and the states, so that later commands need not play
/// the run once more. source: the hash of this program's sources.
inline constexpr const char* investigation_file = "investigation.json";
std::string investigation_json(const Investigation& found, const RunResult& result,
                               const std::string& source);
/// As investigate() for a page; nothing unless `json` is of this run and these sources.
std::optional<Investigation> recall_investigation(std::string_view json, const std::string& source,
                                                  RunResult& result);

}  // namespace brokersim
