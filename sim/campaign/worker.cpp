// The worker's loop: reads a command, runs it, answers.
#include "sim/campaign/worker.h"

#include "reports/results/results.h"
#include "scenarios/src/load/scenario_cache.h"
#include "sim/coverage/coverage.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/scenario_runs.h"
#include "sim/harness/seed_outcome.h"
#include "sim/harness/seed_plan.h"
#include "sim/harness/subject.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"
#include "sim/process/watched_process.h"
#include "sim/run.h"
#include "sim/search/searcher.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <dlfcn.h>
#include <iostream>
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
    reports::SeedResult seed = seed_result_of(scenario, RunOptions{}, run);
    seed.k = k;
    return seed;
}

/// Repeats the run that a bundle records.
ExitCode run_bundle(const std::string& path, const RunLimit& limit) {
    std::expected<Subject, ExitCode> const subject = find_subject(path, std::nullopt, false);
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
    // A sanitizer has reserved terabytes of addresses already.
    if (mib > 0 && dlsym(RTLD_DEFAULT, "__sanitizer_print_stack_trace") == nullptr) {
        rlimit const limit{mib << 20U, mib << 20U};
        setrlimit(RLIMIT_AS, &limit);
    }
}

/// Answers one request after the other.
class Worker {
public:
    /// Returns ok if the worker can go on.
    ExitCode serve(const std::string& line) {
        std::istringstream words{line};
        std::string verb;
        words >> verb;
        if (verb == "limit") {
            words >> limit_.cpu_ns;
            return ExitCode::ok;
        }
        if (verb == "bundle") {
            return run_bundle(rest_of(words), limit_);
        }
        if (verb == "search" || verb == "try") {
            return run_one(verb == "try", words);
        }
        return verb == "run" || verb == "listed" || verb == "measure" ? run_chunk(verb, words)
                                                                      : ExitCode::usage;
    }

private:
    static ExitCode code_of(bool has_answered) {
        return has_answered ? ExitCode::ok : ExitCode::environment;
    }
    static std::string rest_of(std::istream& words) {
        std::string rest;
        std::getline(words >> std::ws, rest);
        return rest;
    }

    /// measures: the bug of this executable, or none, replaces the one that the file plants.
    std::expected<const Scenario*, ExitCode> load(const std::string& path, bool measures) {
        if (path.empty()) {
            return std::unexpected(ExitCode::usage);
        }
        auto const scenario = scenarios_.get(path);
        if (!scenario) {
            say(scenario.error());
            return std::unexpected(ExitCode::scenario);
        }
        if (measures) {
            (*scenario)->plant = planted_mutant();
        } else if (mutant_name((*scenario)->plant) != planted_mutant()) {
            return std::unexpected(ExitCode::unsupported);
        }
        return *scenario;
    }

    /// Answers the feedback, if this executable has coverage.
    RunResult play(const Scenario& scenario, std::uint64_t seed, bool measures) {
        if (!has_coverage()) {
            return run_timed(scenario, seed, {.diagnose = !measures}, limit_);
        }
        recorder_.begin_run();
        RunResult run =
            run_timed(scenario, seed, {.observer = &recorder_, .diagnose = !measures}, limit_);
        answer(write_feedback(recorder_.end_run()));  // the seed line will notice a closed pipe
        return run;
    }

    ExitCode run_one(bool measures, std::istream& words) {
        std::uint64_t k = 0;
        std::uint64_t seed = 0;
        words >> k >> seed;
        auto const scenario = load(rest_of(words), measures);
        if (!scenario) {
            return scenario.error();
        }
        RunResult const run = play(**scenario, seed, measures);
        return code_of(answer(reports::to_json(result_of(**scenario, k, run))));
    }

    ExitCode run_chunk(const std::string& verb, std::istream& words) {
        std::uint64_t list_k = 0;
        std::uint64_t campaign_seed = 0;
        std::uint64_t first = 0;
        std::uint64_t count = 0;
        if (verb == "listed") {
            words >> list_k;
        }
        words >> campaign_seed >> first >> count;
        bool const measures = verb == "measure";
        auto const scenario = load(rest_of(words), measures);
        if (!scenario) {
            return scenario.error();
        }
        const std::vector<std::uint64_t>& list = (*scenario)->run.seed_list;
        for (std::uint64_t k = first; k < first + count; ++k) {
            if (!answer(fmt::format("@ {}", k))) {
                return ExitCode::environment;
            }
            std::uint64_t const place = k - list_k;
            bool const is_listed = verb == "listed" && place < list.size();
            std::uint64_t const seed =
                is_listed ? list[place] : SeedPlan::seed_of(campaign_seed, k);
            RunResult const run = play(**scenario, seed, measures);
            reports::SeedResult result = result_of(**scenario, k, run);
            result.listed = is_listed;
            if (!answer(reports::to_json(result))) {
                return ExitCode::environment;
            }
            if (!planted_mutant().empty() && result.expected) {
                break;  // one finding of the planted bug is enough
            }
        }
        return code_of(answer("done"));
    }

    RunLimit limit_;
    ScenarioCache scenarios_;
    FeedbackRecorder recorder_;
};

}  // namespace

ExitCode worker_command(const WorkerCommand& command) {
    std::signal(SIGPIPE, SIG_IGN);  // answer() reports a closed pipe
    attach_to_watchdog();
    limit_memory(command.memory_mib);
    Worker worker;
    ExitCode code = ExitCode::ok;
    for (std::string line; code == ExitCode::ok && std::getline(std::cin, line);) {
        code = worker.serve(line);
    }
    return code;
}

}  // namespace brokersim
