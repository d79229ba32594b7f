// Writes, reads back and runs one candidate.
#include "sim/run/candidate.h"

#include "broker_core/base/hash.h"
#include "reports/results/groups.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/writer.h"
#include "sim/engine/run_watch.h"
#include "sim/run/diagnose.h"
#include "sim/run/play.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {
namespace {

/// Ends an attempt that cannot be kept: it is too long, or fails first with a rule that is known to
/// belong to another failure.
class AttemptWatch final : public RunWatch {
public:
    AttemptWatch(std::uint64_t events_max, const RuleSet& other_rules)
        : events_max_{events_max}, other_rules_{other_rules} {}

    [[nodiscard]] bool ends_run() const override { return is_other_ || events_ >= events_max_; }
    void on_event(std::uint64_t event, Time /*now*/, const Work& /*work*/) override {
        events_ = event;
    }
    void on_first_violation(std::string_view rule) override {
        is_other_ = other_rules_.contains(rule);
    }
    void on_end() override {}

private:
    std::uint64_t events_max_;
    const RuleSet& other_rules_;
    std::uint64_t events_ = 0;
    bool is_other_ = false;
};

bool has_failed(const RunResult& run) {
    return run.verdict == RunVerdict::fail && !run.ended_by_watch;
}

/// The group of a failed run's signature. Without a `timeline`, it replays the run to get one.
std::string bug_of(const Scenario& scenario, RunResult& failed,
                   std::optional<reports::Timeline> timeline = {}) {
    return group_of_failure(scenario, timeline ? *timeline : observe(scenario, {}, failed), failed);
}

std::vector<std::uint64_t> seeds_after(std::uint64_t from, std::uint64_t count) {
    std::vector<std::uint64_t> seeds;
    for (std::uint64_t i = 1; i <= count; ++i) {
        seeds.push_back(broker::mix64(from + i));
    }
    return seeds;
}

}  // namespace

Candidates::Candidates(std::uint64_t seed, std::string bug, const ShrinkOptions& options,
                       ShrinkResult& result)
    : seed_{seed}, bug_{std::move(bug)}, options_{options}, result_{result} {}

bool Candidates::stopped() {
    stopped_ = stopped_ || (options_.stop && options_.stop());
    return stopped_;
}

ShrinkSize Candidates::size_of(const Scenario& scenario, const RunResult& run) {
    ShrinkSize size;
    size.events = run.events;
    size.faults = scenario.faults.script.size();
    size.messages = run.asked;
    size.virtual_ns = run.virtual_ns;
    RunConfig const config = draw_run(scenario, run.seed);
    size.brokers = config.brokers;
    return size;
}

void Candidates::replace(const Scenario& candidate) {
    std::optional<Scenario> scenario = as_read(candidate);
    RunResult run;
    if (scenario && match(*scenario, seed_, Grow::yes, run) == Match::same) {
        keep(std::move(*scenario), std::move(run));
    }
}

bool Candidates::holds_without_faults(const Scenario& scenario, std::uint64_t seed) const {
    std::vector<Element> const none;
    return std::ranges::any_of(
        play(scenario, seed, {.plan = &none}, nullptr).measured, [this](const Measured& one) {
            return one.expectation.text() == options_.expectation->expectation.text() &&
                   one.outcome == Measured::Outcome::held;
        });
}

bool Candidates::is_unmet_demand(const Scenario& original) {
    needs_faults_ = holds_without_faults(original, seed_);
    if (needs_faults_ || !options_.expectation->is_demand()) {
        return false;
    }
    for (const ScriptElement& fault : original.faults.script) {
        if (!fault.may_miss) {
            staying_.insert(fault.id);
        }
    }
    return true;
}

std::optional<Scenario> Candidates::as_read(const Scenario& candidate) const {
    auto const is_there = [&](const std::string& id) {
        return std::ranges::contains(candidate.faults.script, id, &Element::id);
    };
    if (!std::ranges::all_of(staying_, is_there)) {
        return std::nullopt;
    }
    return parse_scenario_text(options_.path, write_scenario(candidate)).scenario;
}

bool Candidates::attempt_same_seed(const Scenario& candidate, Grow grow) {
    return attempt_batches(candidate, {Seeds{seed_}}, grow);
}

bool Candidates::attempt(const Scenario& candidate, Grow grow) {
    // Tries the current seed first and alone: it reproduces the failure most often, so the other
    // seeds are rarely needed.
    return attempt_batches(candidate, {Seeds{seed_}, seeds_after(seed_, other_seeds_)}, grow);
}

ShrinkResult::Rate Candidates::become_thorough() {
    constexpr std::uint64_t events_for_each = 120'000;
    constexpr std::uint64_t seeds_max = 60;
    other_seeds_ = std::clamp(events_for_each / run_.events, usual_seeds, seeds_max);
    ShrinkResult::Rate rate;
    for (std::uint64_t const seed : seeds_after(seed_, other_seeds_)) {
        if (RunResult run; !stopped()) {
            rate.failed += match(best(), seed, Grow::yes, run) == Match::same ? 1U : 0U;
            ++rate.seeds;
        }
    }
    result_.tries += rate.seeds;
    return rate;
}

ShrinkSize Candidates::longest() const {
    // The first candidate only has the drawn faults as a script, which may cost a few events.
    if (!options_.original || run_.events == 0) {
        return {.events = UINT64_MAX - 1, .virtual_ns = INT64_MAX};
    }
    return {.events = std::max(options_.original->events, run_.events),
            .virtual_ns = std::max(options_.original->virtual_ns, run_.virtual_ns)};
}

RunResult Candidates::run_within(const Scenario& scenario, std::uint64_t seed, Grow grow,
                                 reports::Timeline* timeline) const {
    AttemptWatch watch{grow == Grow::no ? run_.events : longest().events + 1, other_rules_};
    RunOptions options;
    options.watch = &watch;
    options.excerpt.emplace();
    return timeline == nullptr
               ? play(scenario, seed, options, nullptr)
               : play_observed(scenario, seed, options, LogDetail::messages, *timeline);
}

Candidates::Match Candidates::match(const Scenario& scenario, std::uint64_t seed, Grow grow,
                                    RunResult& run) const {
    // Records a timeline right away for the current seed: it fails so often that this is cheaper
    // than a second run for the diagnosis.
    std::optional<reports::Timeline> timeline;
    run = run_within(scenario, seed, grow, seed == seed_ ? &timeline.emplace() : nullptr);
    if (!has_failed(run) || run.virtual_ns > longest().virtual_ns) {
        return Match::none;
    }
    // Skips a failure under a rule that already has an example, because a diagnosis costs more
    // runs.
    if (other_rules_.contains(run.violated.front())) {
        return Match::none;
    }
    // A fixed settle phase may be too short for a candidate, so a liveness failure does not
    // indicate another bug.
    bool const may_lack_time =
        scenario.run.settle && run.stuck && run.stuck->id == run.violated.front();
    if (may_lack_time && !run_.violated.empty() && run.violated.front() != run_.violated.front()) {
        return Match::none;
    }
    if (std::string const bug = bug_of(scenario, run, std::move(timeline)); bug != bug_) {
        return may_lack_time || result_.others.contains(bug) ? Match::none : Match::other;
    }
    if (const Measured* const broken = run.broken_expectation();
        options_.expectation &&
        (broken == nullptr ||
         broken->expectation.text() != options_.expectation->expectation.text() ||
         (needs_faults_ && !holds_without_faults(scenario, seed)))) {
        return Match::none;
    }
    bool const is_explained =
        !options_.mechanism || run.symptoms.front().mechanisms.contains(*options_.mechanism);
    return is_explained ? Match::same : Match::none;
}

std::vector<Candidates::Match> Candidates::match_seeds(
    const Scenario& scenario, const Seeds& seeds, Grow grow,
    std::map<std::uint64_t, RunResult>& runs) const {
    // Index of the first seed that reproduced the failure in this process; later seeds are skipped.
    std::uint64_t first_same = seeds.size();
    auto const match_at = [&](std::uint64_t place) {
        if (place > first_same || (options_.stop && options_.stop())) {
            return Match::none;
        }
        RunResult run;
        Match const found = match(scenario, seeds[place], grow, run);
        if (found != Match::none) {
            first_same = found == Match::same ? place : first_same;
            runs.emplace(seeds[place], std::move(run));
        }
        return found;
    };
    // Runs with fewer events stay in this process: the page copying after a fork costs as much as
    // such a run.
    constexpr std::uint64_t shared_events_min = 3000;
    bool const is_short = run_.events > 0 && run_.events < shared_events_min;
    // A match travels as one digit.
    std::vector<std::string> digits;
    if (options_.spread && !is_short) {
        digits = options_.spread(seeds.size(), [&](std::uint64_t place) {
            return std::to_string(static_cast<int>(match_at(place)));
        });
    }
    digits.resize(seeds.size());
    std::vector<Match> matches;
    while (matches.size() < seeds.size() && (matches.empty() || matches.back() != Match::same)) {
        const std::string& digit = digits[matches.size()];
        matches.push_back(digit.size() == 1 ? static_cast<Match>(digit[0] - '0')
                                            : match_at(matches.size()));
    }
    return matches;
}

bool Candidates::attempt_batches(const Scenario& candidate, std::vector<Seeds> batches, Grow grow) {
    std::uint64_t const hash = hash_scenario(candidate);
    for (Seeds& seeds : batches) {
        std::erase_if(seeds,
                      [&](std::uint64_t seed) { return rejected_.contains({hash, seed, grow}); });
    }
    std::erase(batches, Seeds{});
    if (batches.empty() || stopped()) {
        return false;
    }
    std::optional<Scenario> scenario = as_read(candidate);
    return scenario && std::ranges::any_of(batches, [&](const Seeds& seeds) {
               return !stopped() && attempt_seeds(*scenario, seeds, grow);
           });
}

bool Candidates::attempt_seeds(Scenario& scenario, const Seeds& seeds, Grow grow) {
    std::map<std::uint64_t, RunResult> runs;
    std::vector<Match> const matches = match_seeds(scenario, seeds, grow, runs);
    result_.tries += matches.size();
    for (std::size_t place = 0; place < matches.size(); ++place) {
        std::uint64_t const seed = seeds[place];
        if (matches[place] == Match::none) {
            rejected_.emplace(scenario.hash, seed, grow);
            continue;
        }
        scenario.run.seed_list = {seed};
        bool const ran_here = runs.contains(seed);
        RunResult run = ran_here ? std::move(runs.at(seed)) : play(scenario, seed, {}, nullptr);
        if (matches[place] == Match::same) {
            keep(std::move(scenario), std::move(run));
            return true;
        }
        if (!run_.violated.empty() &&
            !reports::may_share_group(run.violated.front(), run_.violated.front())) {
            other_rules_.insert(run.violated.front());
        }
        result_.others.emplace(bug_of(scenario, run), std::pair{scenario, seed});
    }
    return false;
}

void Candidates::keep(Scenario scenario, RunResult run) {
    result_.scenario = std::move(scenario);
    run_ = std::move(run);
    seed_ = run_.seed;
    result_.seed = seed_;
    result_.after = size_of(best(), run_);
    if (options_.progress) {
        options_.progress(result_);
    }
}

}  // namespace brokersim
