// Plays seeds with the sound broker, and forks where a mutation would first change the execution.
// The child finishes the run with that mutation, so no time goes into runs that do not reach it.
//
// usage: mutation_search FIRST_SEED SEEDS SEEDS_PER_TRIAL SCENARIO... < IDS
//        mutation_search RUN_LIST SEEDS_PER_TRIAL < IDS
// Prints a line for each trial: ID killed|changed|same SCENARIO SEED CAUSE CPU_NS
// A sound run that does not pass prints only: 0 sound SCENARIO SEED VERDICT CPU_NS
// CPU_NS is that of the run in its list (sim/search/run_list.h), else 0.
#include "broker_core/base/hash.h"
#include "scenarios/parser.h"
#include "scenarios/src/load/scenario_cache.h"
#include "sim/run.h"
#include "sim/search/run_list.h"
#include "tests/mutation/mutations.h"

#include <fmt/format.h>

#include <csignal>
#include <ctime>
#include <fstream>
#include <iostream>
#include <map>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>

namespace mutation {
namespace {

constexpr rlim_t trial_seconds_max = 2;
constexpr rlim_t trial_bytes_max = rlim_t{2} << 30U;
/// A trial that reaches its limit kills only if the sound run took less than a tenth of it.
constexpr std::clock_t quick_run = trial_seconds_max * CLOCKS_PER_SEC / 10;

struct Trial {
    Id id = 0;
    int wait_status = 0;
    brokersim::RunVerdict verdict{};
    std::uint64_t trace_hash = 0;
    std::array<char, 32> violated{};
};

class Search {
public:
    Search(std::istream& ids, std::uint64_t seeds_per_trial) : seeds_per_trial_(seeds_per_trial) {
        for (Id id = 0; ids >> id;) {
            trials_of_survivor_[id] = 0;
        }
        void* const page =
            mmap(nullptr, sizeof(Trial), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        if (page == MAP_FAILED) {
            throw std::system_error(errno, std::generic_category(), "mmap");
        }
        shared_ = static_cast<Trial*>(page);
    }

    [[nodiscard]] bool has_survivors() const { return !trials_of_survivor_.empty(); }

    /// An exception in a child must end it as a crash.
    // NOLINTNEXTLINE(bugprone-exception-escape)
    void play(const brokersim::Scenario& scenario, std::uint64_t seed,
              std::int64_t cpu_ns = 0) noexcept {
        name_ = scenario.name;
        cpu_ns_ = cpu_ns;
        watch_due_mutations();
        std::clock_t const began = std::clock();
        brokersim::RunResult const result = run_once(scenario, seed, {.diagnose = false});
        if (is_child_) {
            end_child(result);
        }
        bool const is_quick = std::clock() - began < quick_run;
        bool const passes = result.verdict == brokersim::RunVerdict::pass;
        if (!passes) {
            print(0, "sound", result, name_of(result.verdict));
        }
        for (const Trial& trial : std::exchange(trials_, {})) {
            ++trials_of_survivor_[trial.id];
            if (passes) {
                count(trial, result, is_quick);
            }
        }
    }

    void fork_trial(Id id) noexcept {
        *shared_ = Trial{id};
        pid_t const child = fork();
        if (child == 0) {
            begin_child(id);
            return;
        }
        if (child < 0 || waitpid(child, &shared_->wait_status, 0) != child) {
            std::perror("mutation_search");
            std::_Exit(2);
        }
        trials_.push_back(*shared_);
        switches[id] = Switch::off;
    }

private:
    /// Each mutation earns trials at the same rate, and keeps them until runs reach it. The phases
    /// differ, so that each trial falls on another scenario.
    void watch_due_mutations() {
        ++seeds_;
        for (const auto& [id, trials] : trials_of_survivor_) {
            std::uint64_t const phase = broker::mix64(trials << 16U | id) % seeds_per_trial_;
            switches[id] = trials == 0 || seeds_ > trials * seeds_per_trial_ + phase
                               ? Switch::watched
                               : Switch::off;
        }
    }

    void begin_child(Id id) {
        is_child_ = true;
        switches.fill(Switch::off);
        switches[id] = Switch::on;
        rlimit const seconds{trial_seconds_max, trial_seconds_max + 1};
        rlimit const bytes{trial_bytes_max, trial_bytes_max};
        rlimit const none{};
        setrlimit(RLIMIT_CPU, &seconds);
        setrlimit(RLIMIT_AS, &bytes);
        setrlimit(RLIMIT_CORE, &none);
        close(STDERR_FILENO);
    }

    [[noreturn]] void end_child(const brokersim::RunResult& result) {
        shared_->verdict = result.verdict;
        shared_->trace_hash = result.trace_hash;
        if (result.verdict == brokersim::RunVerdict::fail) {
            result.violated.at(0).copy(shared_->violated.data(), shared_->violated.size() - 1);
        }
        std::_Exit(0);
    }

    static bool timed_out(const Trial& trial) {
        return WIFSIGNALED(trial.wait_status) && WTERMSIG(trial.wait_status) == SIGXCPU;
    }

    void count(const Trial& trial, const brokersim::RunResult& sound, bool is_quick) {
        std::string_view cause = trial.violated.data();
        if (trial.wait_status != 0) {
            cause = timed_out(trial) ? "timeout" : "crash";
        }
        if (cause.empty()) {
            bool const is_same =
                trial.trace_hash == sound.trace_hash && trial.verdict == sound.verdict;
            print(trial.id, is_same ? "same" : "changed", sound, name_of(trial.verdict));
        } else if (timed_out(trial) && !is_quick) {
            print(trial.id, "changed", sound, cause);
        } else {
            trials_of_survivor_.erase(trial.id);
            print(trial.id, "killed", sound, cause);
        }
    }

    void print(Id id, std::string_view outcome, const brokersim::RunResult& run,
               std::string_view cause) const {
        std::cout << fmt::format("{} {} {} {:#x} {} {}\n", id, outcome, name_, run.seed, cause,
                                 cpu_ns_)
                  << std::flush;
    }

    std::uint64_t seeds_per_trial_;
    std::uint64_t seeds_ = 0;
    std::map<Id, std::uint64_t> trials_of_survivor_;
    // State of the current run.
    std::string name_;
    std::int64_t cpu_ns_ = 0;
    std::vector<Trial> trials_;
    Trial* shared_ = nullptr;  // the child writes it
    bool is_child_ = false;
};

void play_list(Search& search, const std::string& path) {
    std::ifstream file{path};
    brokersim::ScenarioCache scenarios;
    for (std::string line; search.has_survivors() && std::getline(file, line);) {
        std::optional<brokersim::ListedRun> const run = brokersim::read_listed_run(line);
        auto const scenario = scenarios.get(run ? run->path : "");
        if (!run || !scenario) {
            throw std::invalid_argument(path + " lists a run that cannot be played: " + line);
        }
        search.play(**scenario, run->seed, run->cpu_ns);
    }
}

void play_seeds(Search& search, const std::vector<std::string>& arguments) {
    std::uint64_t const first = broker::mix64(std::stoull(arguments.at(0)));
    std::uint64_t const seeds = std::stoull(arguments.at(1));
    std::vector<brokersim::Scenario> scenarios;
    for (std::size_t at = 3; scenarios.empty() || at < arguments.size(); ++at) {
        brokersim::ParseOutcome parsed = brokersim::parse_scenario(arguments.at(at));
        if (!parsed.scenario) {
            throw std::invalid_argument(arguments[at] + " is not a valid scenario");
        }
        scenarios.push_back(std::move(*parsed.scenario));
        for (std::size_t child = 1; child < parsed.children.size(); ++child) {
            scenarios.push_back(
                brokersim::parse_scenario(arguments[at] + "@" + parsed.children[child])
                    .scenario.value());
        }
    }
    for (std::uint64_t k = 0; k < seeds && search.has_survivors(); ++k) {
        search.play(scenarios[k % scenarios.size()], broker::mix64(first + k));
    }
}

}  // namespace
}  // namespace mutation

int main(int count, char** words) try {
    std::vector<std::string> const arguments(words + 1, words + count);
    bool const has_list = arguments.size() == 2;
    static mutation::Search search{std::cin,
                                   std::max(1ULL, std::stoull(arguments.at(has_list ? 1 : 2)))};
    mutation::on_watched = [](mutation::Id id) { search.fork_trial(id); };
    if (has_list) {
        mutation::play_list(search, arguments[0]);
    } else {
        mutation::play_seeds(search, arguments);
    }
    return 0;
} catch (const std::exception& error) {
    fmt::print(stderr, "mutation_search: {}\n", error.what());
    return 2;
}
