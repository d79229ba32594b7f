// Writes, reads back and runs one candidate.
#include "sim/run/candidate.h"

#include "broker_core/base/hash.h"
#include "scenarios/parser.h"
#include "scenarios/writer.h"
#include "sim/engine/run_watch.h"

#include <utility>

namespace brokersim {
namespace {

class EventLimit final : public RunWatch {
public:
    explicit EventLimit(std::uint64_t most) : most_{most} {}

    [[nodiscard]] bool ends_run() const override { return events_ >= most_; }
    void on_event(std::uint64_t event, Time /*now*/, const Work& /*work*/) override {
        events_ = event;
    }
    void on_end() override {}

private:
    std::uint64_t most_;
    std::uint64_t events_ = 0;
};

bool has_failed(const RunResult& run) {
    return run.verdict == RunVerdict::fail && !run.ended_by_watch;
}

/// The seeds number `first` to `last` that follow `from`.
std::vector<std::uint64_t> other_seeds(std::uint64_t from, std::uint64_t first,
                                       std::uint64_t last) {
    std::vector<std::uint64_t> seeds;
    for (std::uint64_t i = first; i <= last; ++i) {
        seeds.push_back(broker::mix64(from + i));
    }
    return seeds;
}

}  // namespace

Candidates::Candidates(std::uint64_t seed, std::string signature, const ShrinkOptions& options,
                       ShrinkResult& result)
    : seed_{seed}, signature_{std::move(signature)}, options_{options}, result_{result} {}

bool Candidates::stopped() {
    stopped_ = stopped_ || (options_.stop && options_.stop());
    return stopped_;
}

ShrinkSize Candidates::size_of(const Scenario& scenario, const RunResult& run) {
    ShrinkSize size;
    size.events = run.events;
    size.faults = scenario.faults.script.size();
    size.messages = static_cast<std::uint64_t>(run.judgement.sums.sends);
    size.virtual_ns = run.virtual_ns;
    RunConfig const config = draw_run(scenario, run.seed);
    size.brokers = config.brokers;
    return size;
}

bool Candidates::begin(const Scenario& original) {
    // Another scenario text gives the messages other names, and so another run. A failure that
    // depends on chance may need another seed.
    constexpr std::uint64_t seeds_max = 100;
    constexpr std::uint64_t at_once = 10;
    bool fails = attempt_same_seed(original);
    std::uint64_t const from = seed_;
    for (std::uint64_t i = 0; !fails && i < seeds_max; i += at_once) {
        fails = attempt_seeds(original, other_seeds(from, i + 1, i + at_once), Grow::yes);
    }
    if (!fails) {
        return false;
    }
    result_.before = result_.after;
    return true;
}

bool Candidates::attempt_same_seed(Scenario candidate, Grow grow) {
    return attempt_with(std::move(candidate), seed_, grow);
}

bool Candidates::attempt(const Scenario& candidate, Grow grow) {
    constexpr std::uint64_t others = 6;
    return attempt_with(candidate, seed_, grow) ||
           attempt_seeds(candidate, other_seeds(seed_, 1, others), grow);
}

Candidates::Written Candidates::written(Scenario candidate, std::uint64_t seed) const {
    candidate.run.seed_list = {seed};
    Written file{write_scenario(candidate), std::nullopt};
    file.scenario = parse_scenario_text(options_.path, file.text).scenario;
    return file;
}

RunResult Candidates::run_within(const Scenario& scenario, std::uint64_t seed, Grow grow,
                                 RunOptions options) const {
    EventLimit limit{run_.events};
    options.watch = grow == Grow::no ? &limit : nullptr;
    return run_once(scenario, seed, options);
}

bool Candidates::attempt_seeds(const Scenario& candidate, const std::vector<std::uint64_t>& seeds,
                               Grow grow) {
    // Most seeds pass. All cores find those, and only the others run here, for their signatures.
    auto const bit_if_passed = [&](std::uint64_t place) -> std::uint64_t {
        Written const file = written(candidate, seeds[place]);
        RunOptions options;
        options.diagnose = false;
        bool const fails =
            file.scenario && has_failed(run_within(*file.scenario, seeds[place], grow, options));
        return fails ? 0 : std::uint64_t{1} << place;
    };
    std::uint64_t const passed =
        options_.sum && !stopped() ? options_.sum(seeds.size(), bit_if_passed) : 0;
    for (std::size_t place = 0; place < seeds.size(); ++place) {
        if ((passed >> place & 1U) != 0) {
            ++result_.tries;
        } else if (attempt_with(candidate, seeds[place], grow)) {
            return true;
        }
    }
    return false;
}

bool Candidates::attempt_with(Scenario candidate, std::uint64_t seed, Grow grow) {
    if (stopped()) {
        return false;
    }
    ++result_.tries;
    Written file = written(std::move(candidate), seed);
    if (!file.scenario) {
        return false;
    }
    RunResult run = run_within(*file.scenario, seed, grow);
    if (!has_failed(run)) {
        return false;
    }
    if (run.signature != signature_) {
        result_.others.emplace(run.signature, std::pair{std::move(*file.scenario), seed});
        return false;
    }
    if (options_.mechanism && !run.symptoms.front().at_first.contains(*options_.mechanism)) {
        return false;
    }
    best_ = std::move(*file.scenario);
    run_ = std::move(run);
    seed_ = seed;
    result_.seed = seed;
    result_.file = std::move(file.text);
    result_.after = size_of(best_, run_);
    if (options_.progress) {
        options_.progress(result_);
    }
    return true;
}

}  // namespace brokersim
