// Variations: their text, and that each step changes a run without leaving its scenario.
#include "files/varied_path.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/load/scenario_cache.h"
#include "scenarios/writer.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace brokersim {
namespace {

using Step = VariationStep;

const std::string swarms = BROKERSIM_LIBRARY_DIR "/swarm/";
constexpr Duration one_second{1'000'000'000};

std::set<std::string> faults_before(const RunConfig& run, Duration end) {
    std::set<std::string> faults;
    for (const Element& element : run.plan) {
        if (element.trigger.earliest() <= end && element.kind->name != "create_topic") {
            faults.insert(write_element(element));
        }
    }
    return faults;
}

RunConfig draw_varied(Scenario scenario, std::uint64_t seed, Variation variation) {
    scenario.run.variation = std::move(variation);
    return draw_run(scenario, seed);
}

}  // namespace

TEST_CASE("variation: its text is read back, and mistakes are named", "[scenarios]") {
    std::string const text = "settings:0:1f+future:2500001:ffffffffffffffff";
    Variation const variation = read_variation(text).value();
    CHECK(variation.at(1) ==
          Step{Step::Kind::future, Time{} + Duration{2'500'001'000}, UINT64_MAX});
    CHECK(write_variation(variation) == text);
    CHECK(read_variation("").value().empty());

    for (const char* const wrong : {"drop", "drop:1", "plus:1:3", "drop:-1:3", "drop:1:2:3",
                                    "drop:99999999999999999:1", "+drop:1:3"}) {
        CHECK_THAT(read_variation(wrong).error(), Catch::StartsWith("step 1 "));
    }
    CHECK_THAT(read_variation("drop:1:3+").error(), Catch::StartsWith("step 2 "));
    CHECK_FALSE(read_variation(write_variation(Variation(variation_steps_max + 1))).has_value());
}

TEST_CASE("variation: a path names it, and a file keeps it", "[scenarios]") {
    std::string const plain = swarms + "election-swarm.json";
    Scenario const varied = parse_scenario(varied_path(plain, "drop:0:7")).scenario.value();
    CHECK(varied.name == "election-swarm");
    CHECK(varied.hash != parse_scenario(plain).scenario.value().hash);
    CHECK(parse_scenario_text(plain, write_scenario(varied)).scenario.value().hash == varied.hash);
    CHECK(parse_scenario(plain + "@vary=drop").diagnostics.at(0).code == "SCN235");

    std::string suffix = varied_path("a.json@acks=1", "drop:0:7").substr(7);
    CHECK(take_path_option(suffix, variation_mark) == "drop:0:7");
    CHECK(suffix == "acks=1");

    ScenarioCache cache;
    CHECK(cache.get(varied_path(plain, "drop:0:7")).value()->run.variation.size() == 1);
    CHECK(cache.get(plain).value()->run.variation.empty());
}

TEST_CASE("variation: `future` leaves the past alone, and changes the rest", "[scenarios]") {
    Scenario const scenario = parse_scenario(swarms + "election-swarm.json").scenario.value();
    int changed = 0;
    for (std::uint64_t seed = 0; seed < 50; ++seed) {
        RunConfig const parent = draw_run(scenario, seed);
        RunConfig const child =
            draw_varied(scenario, seed,
                        {{Step::Kind::future, Time{} + parent.warm_up + one_second, seed + 99}});
        CHECK(child.drawn_values == parent.drawn_values);
        CHECK(faults_before(child, one_second) == faults_before(parent, one_second));
        changed +=
            faults_before(child, parent.virtual_time) != faults_before(parent, parent.virtual_time)
                ? 1
                : 0;
    }
    CHECK(changed > 40);
}

TEST_CASE("variation: `settings` draws a few values anew", "[scenarios]") {
    Scenario const scenario = parse_scenario(swarms + "quick-swarm.json").scenario.value();
    std::ptrdiff_t all = 0;
    std::ptrdiff_t kept = 0;
    for (std::uint64_t seed = 0; seed < 50; ++seed) {
        std::vector<std::string> const before = draw_run(scenario, seed).drawn_values;
        for (const std::string& value :
             draw_varied(scenario, seed, {{.seed = seed + 99}}).drawn_values) {
            ++all;
            kept += std::ranges::count(before, value);
        }
    }
    CHECK(kept > all * 7 / 10);
    CHECK(kept < all * 97 / 100);
}

TEST_CASE("variation: any steps keep the script, the kinds and the fault phase", "[scenarios]") {
    Scenario const scenario =
        parse_scenario(swarms + "../../regressions/recovery-swarm.json").scenario.value();
    broker::Random random{1, "test"};
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
        Variation variation(1 + random.below(variation_steps_max));
        for (Step& step : variation) {
            step.kind = static_cast<Step::Kind>(random.below(variation_kinds));
            step.at = Time{} + random.between(Duration{}, one_second * 8);
            step.seed = random.next();
        }
        RunConfig const run = draw_varied(scenario, seed, variation);
        std::set<std::string> ids;
        for (const Element& element : run.plan) {
            CHECK(ids.insert(element.id).second);
            CHECK((
                element.scripted ||
                (std::ranges::count(scenario.faults.random, element.kind, &RandomFault::kind) > 0 &&
                 element.trigger.earliest() < run.virtual_time - run.limits.stop_before_end)));
        }
        CHECK(std::ranges::count(run.plan, true, &Element::scripted) ==
              std::ssize(scenario.faults.script));
        CHECK(std::ranges::is_sorted(run.reseeds, {}, &Reseed::at));
    }
}

}  // namespace brokersim
