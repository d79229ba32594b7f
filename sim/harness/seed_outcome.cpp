// Condenses the result of a run, and sends it as JSON.
#include "sim/harness/seed_outcome.h"

#include "files/json_text.h"
#include "reports/diagnosis/headline.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_runs.h"
#include "sim/planted/mutant.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

namespace brokersim {

reports::SeedResult seed_result_of(const Scenario& scenario, const RunOptions& options,
                                   const RunResult& run) {
    reports::SeedResult seed;
    seed.scenario = scenario.name;
    seed.scenario_hash = fmt::format("{:016x}", scenario.hash);
    seed.mutant = planted_mutant();
    seed.seed = run.seed;
    seed.verdict = name_of(run.verdict);
    seed.expected = is_expected(scenario, options, run);
    seed.violated = run.violated;
    seed.symptoms = run.symptom_names();
    seed.resembles = run.resemblances();
    seed.signature = run.signature;
    seed.summary = run.verdict == RunVerdict::fail     ? failure_sentence(run)
                   : !run.void_reasons.empty()         ? run.void_reasons.front()
                   : !run.inconclusive_reasons.empty() ? run.inconclusive_reasons.front()
                                                       : "";
    seed.trace_hash = run.trace_hash;
    seed.events = run.events;
    seed.virtual_ns = run.virtual_ns;
    if (run.verdict == RunVerdict::fail) {
        seed.damage = run.judged ? reports::client_damage(run.judgement) : "";
        seed.mechanism = run.diagnosis.mechanism;
        // A violation that only the final checks found is dated at the end of the run.
        bool const at_once =
            !run.violations.empty() && run.violations.front().id == run.violated.front();
        seed.found_ns = at_once ? run.violations.front().time.nanoseconds() : run.virtual_ns;
        // Runs that measure a mutant skip the diagnosis, so build their signature from the
        // violation.
        if (at_once && seed.signature.empty()) {
            const Violation& first = run.violations.front();
            seed.signature = reports::unseen_signature(seed.mutant, first.id, first.detail);
        }
    }
    seed.wall_ns = run.wall_ns;
    seed.cpu_ns = run.cpu_ns;
    seed.acked = run.judgement.sums.acked;
    seed.asked = run.asked;
    seed.never_sent = run.never_sent;
    seed.lost_legally = run.judgement.count(reports::Code::lost_excused);
    seed.is_excused = run.is_excused;
    seed.lost = run.judgement.sums.lost;
    seed.duplicated = run.judgement.sums.extra_illegal;
    for (const FaultCount& count : run.fault_counts) {
        seed.faults[std::string{name_of(count.kind)}] = tally_of(count);
    }
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        if (run.probe(static_cast<broker::Probe>(i)) > 0) {
            seed.probes.push_back(static_cast<std::uint32_t>(i));
        }
    }
    seed.checks = run.check_counts();
    seed.sometimes = sometimes_reached(scenario, run);
    return seed;
}

SeedOutcome outcome_of(const Scenario& scenario, const RunOptions& options, const RunResult& run) {
    SeedOutcome outcome;
    outcome.result = seed_result_of(scenario, options, run);
    for (const NodeLife& life : run.lives) {
        outcome.probes.add(life.probes);
    }
    outcome.system_probes = run.system_probes;
    outcome.has_faults = !run.plan.empty();
    outcome.is_beyond_budget = !run.excesses.empty();
    outcome.is_unavailable = !run.excuses.empty();
    return outcome;
}

std::string encode_outcome(const SeedOutcome& outcome) {
    std::vector<std::uint64_t> probes;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        probes.push_back(outcome.probes.count(static_cast<broker::Probe>(i)));
    }
    using Json = nlohmann::ordered_json;
    Json of_system = Json::array();
    for (const auto& [name, times] : outcome.system_probes) {
        of_system.push_back(Json::array({name, times}));
    }
    return Json{{"result", reports::to_json(outcome.result)},
                {"probes", probes},
                {"system_probes", of_system},
                {"faults", outcome.has_faults},
                {"beyond", outcome.is_beyond_budget},
                {"unavailable", outcome.is_unavailable},
                {"json", outcome.json_line},
                {"report", outcome.report}}
        .dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::optional<SeedOutcome> decode_outcome(const std::string& line) {
    auto const json = parse_json(line);
    if (!json || !json->is_object()) {
        return std::nullopt;
    }
    SeedOutcome outcome;
    outcome.result = reports::parse_result_line(json->at("result").get<std::string>()).seed;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        outcome.probes.reached(static_cast<broker::Probe>(i),
                               json->at("probes").at(i).get<std::uint64_t>());
    }
    for (const auto& probe : json->at("system_probes")) {
        outcome.system_probes.push_back(
            {probe.at(0).get<std::string>(), probe.at(1).get<std::uint64_t>()});
    }
    json->at("faults").get_to(outcome.has_faults);
    json->at("beyond").get_to(outcome.is_beyond_budget);
    json->at("unavailable").get_to(outcome.is_unavailable);
    json->at("json").get_to(outcome.json_line);
    json->at("report").get_to(outcome.report);
    return outcome;
}

}  // namespace brokersim
