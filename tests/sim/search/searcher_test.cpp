// The choices of a guided search, on made-up feedback.
#include "sim/search/searcher.h"

#include <catch2/catch.hpp>

#include <algorithm>

namespace brokersim {
namespace {

using Origin = Searcher::Origin;

constexpr std::uint64_t common_block = 1;
constexpr std::uint64_t rare_block = 2;
constexpr Time rare_moment = Time{} + Duration{3'000'000'000};

Feedback feedback_of(std::initializer_list<std::uint64_t> blocks) {
    Feedback feedback{.cpu_ns = 1'000'000, .sightings = {}};
    for (std::uint64_t const block : blocks) {
        feedback.sightings.push_back(
            {Feature::of_block(block, 0), 1, block == rare_block ? rare_moment : Time{}});
    }
    return feedback;
}

/// Returns the trials of a search in which every run has only the common block.
std::vector<Searcher::Trial> play_common(Searcher& searcher, int runs) {
    std::vector<Searcher::Trial> trials;
    for (int i = 0; i < runs; ++i) {
        trials.push_back(searcher.next());
        searcher.learn(trials.back(), feedback_of({common_block}), true);
    }
    return trials;
}

std::ptrdiff_t variations_of(const std::vector<Searcher::Trial>& trials, std::uint64_t seed) {
    return std::ranges::count_if(trials, [&](const Searcher::Trial& trial) {
        return trial.origin == Origin::varied && trial.input.seed == seed;
    });
}

TEST_CASE("search: it varies the run with a rare feature, at that moment", "[sim]") {
    Searcher searcher{1, {1}};
    searcher.learn({{0, 7}, Origin::planned}, feedback_of({rare_block}), true);
    auto const trials = play_common(searcher, 400);
    CHECK(std::ranges::count(trials, Origin::varied, &Searcher::Trial::origin) ==
          Approx(100).epsilon(0.05));
    CHECK(variations_of(trials, 7) > 30);
    for (const Searcher::Trial& trial : trials) {
        if (trial.input.seed == 7 && trial.input.variation.size() == 1) {
            CHECK(trial.input.variation[0].at <= rare_moment);
        }
    }
    CHECK(searcher.corpus().front() == SearchInput{0, 7});
}

TEST_CASE("search: it keeps no failed run, and none of an unsearched scenario", "[sim]") {
    Searcher searcher{1, {1, 0}};
    searcher.learn({{0, 7}, Origin::planned}, feedback_of({rare_block}), false);
    searcher.learn({{1, 7}, Origin::planned}, feedback_of({rare_block}), true);
    CHECK(searcher.corpus().empty());
    for (const Searcher::Trial& trial : play_common(searcher, 400)) {
        CHECK((trial.input.scenario == 0 && trial.input.seed != 7));
    }
}

TEST_CASE("search: an aim gets varied runs although its block is common", "[sim]") {
    auto const varied = [](std::set<std::uint64_t> aims) {
        Searcher searcher{1, {1}};
        searcher.aim_at(std::move(aims));
        Feedback often = feedback_of({rare_block});
        often.sightings[0].runs = Sighting::countless;
        searcher.learn({{0, 7}, Origin::planned}, often, true);
        return variations_of(play_common(searcher, 400), 7);
    };
    CHECK(varied({}) == 0);
    CHECK(varied({rare_block}) > 30);
}

TEST_CASE("search: a carried corpus shares the time, and its rest is carried on", "[sim]") {
    Searcher searcher{1, {1}};
    searcher.carry({{0, 1}, {0, 2}, {0, 3}});
    auto const trials = play_common(searcher, 4);
    CHECK(std::ranges::count(trials, Origin::carried, &Searcher::Trial::origin) == 2);
    CHECK(trials[0].input.seed == 1);
    CHECK(searcher.corpus().back() == SearchInput{0, 3});
}

}  // namespace
}  // namespace brokersim
