// The worker's loop: reads a command, runs it, answers.
#include "sim/campaign/worker.h"

#include "reports/results/results.h"
#include "scenarios/src/load/parser.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/scenario_runs.h"
#include "sim/harness/seed_plan.h"
#include "sim/harness/subject.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"
#include "sim/process/watched_process.h"
#include "sim/run/run.h"

#include <fmt/core.h>

#include <csignal>
#include <cstdio>
#include <iostream>
#include <map>
#include <sstream>
#include <sys/resource.h>
#include <unistd.h>

namespace brokersim {
namespace {

bool answer(const std::string& line) {
    std::string const text = line + "\n";
    std::size_t done = 0;
    while (done < text.size()) {
        ssize_t const wrote = write(STDOUT_FILENO, text.data() + done, text.size() - done);
        if (wrote < 0) {
            return false;
        }
        done += static_cast<std::size_t>(wrote);
    }
    return true;
}

reports::SeedResult result_of(const Scenario& scenario, std::uint64_t k, const RunResult& run) {
    reports::SeedResult seed;
    seed.scenario = scenario.name;
    seed.scenario_hash = fmt::format("{:016x}", scenario.hash);
    seed.mutant = planted_mutant();
    seed.k = k;
    seed.seed = run.seed;
    seed.verdict = name_of(run.verdict);
    seed.expected = is_expected(scenario, RunOptions{}, run);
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
    seed.acked = run.judgement.sums.acked;
    seed.asked = run.asked;
    seed.never_sent = run.never_sent;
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

/// Repeats the run that a bundle records.
ExitCode run_bundle(const std::string& path, const RunLimit& limit) {
    tl::expected<Subject, ExitCode> const subject = find_subject(path, std::nullopt, false);
    if (!subject) {
        return subject.error();
    }
    RunOptions options;
    options.plan = subject->recorded_plan();
    RunResult const run = run_timed(subject->scenario, subject->seed, options, limit);
    return answer(reports::to_json(result_of(subject->scenario, 0, run))) ? ExitCode::ok
                                                                          : ExitCode::environment;
}

void limit_memory(std::uint64_t mib) {
    if (mib > 0) {
        rlimit const limit{mib << 20U, mib << 20U};
        setrlimit(RLIMIT_AS, &limit);
    }
}

}  // namespace

ExitCode worker_command(const WorkerCommand& command) {
    std::signal(SIGPIPE, SIG_IGN);  // answer() reports a closed pipe
    attach_to_watchdog();
    limit_memory(command.memory_mib);
    RunLimit limit;
    std::map<std::string, Scenario> loaded;
    for (std::string line; std::getline(std::cin, line);) {
        std::istringstream words{line};
        std::string verb;
        std::uint64_t campaign_seed = 0;
        std::uint64_t first = 0;
        std::uint64_t count = 0;
        std::string path;
        words >> verb;
        if (verb == "source") {
            if (!answer(source_id().source)) {
                return ExitCode::environment;
            }
            continue;
        }
        if (verb == "limit") {
            words >> limit.cpu_ns;
            continue;
        }
        if (verb == "bundle") {
            std::getline(words >> std::ws, path);
            if (ExitCode const ran = run_bundle(path, limit); ran != ExitCode::ok) {
                return ran;
            }
            continue;
        }
        std::uint64_t list_k = 0;
        if (verb == "listed") {
            words >> list_k;
        }
        words >> campaign_seed >> first >> count;
        std::getline(words >> std::ws, path);
        bool const measures = verb == "measure";
        if ((verb != "run" && verb != "listed" && !measures) || path.empty()) {
            return ExitCode::usage;
        }
        auto scenario = loaded.find(path);
        if (scenario == loaded.end()) {
            ParseOutcome outcome = parse_scenario(path);
            if (!outcome.scenario) {
                say(render_text(outcome.diagnostics, 1));
                return ExitCode::scenario;
            }
            scenario = loaded.emplace(path, std::move(*outcome.scenario)).first;
        }
        if (measures) {
            scenario->second.plant = planted_mutant();
        } else if (mutant_name(scenario->second.plant) != planted_mutant()) {
            return ExitCode::unsupported;
        }
        for (std::uint64_t k = first; k < first + count; ++k) {
            if (!answer(fmt::format("@ {}", k))) {
                return ExitCode::environment;
            }
            RunOptions options;
            options.diagnose = !measures;
            const std::vector<std::uint64_t>& list = scenario->second.run.seed_list;
            std::uint64_t const place = k - list_k;
            bool const is_listed = verb == "listed" && place < list.size();
            std::uint64_t const seed =
                is_listed ? list[place] : SeedPlan::seed_of(campaign_seed, k);
            RunResult const run = run_timed(scenario->second, seed, options, limit);
            reports::SeedResult result = result_of(scenario->second, k, run);
            result.listed = is_listed;
            if (!answer(reports::to_json(result))) {
                return ExitCode::environment;
            }
            if (!planted_mutant().empty() && result.expected) {
                break;  // one finding of the planted bug is enough
            }
        }
        if (!answer("done")) {
            return ExitCode::environment;
        }
    }
    return ExitCode::ok;
}

}  // namespace brokersim
