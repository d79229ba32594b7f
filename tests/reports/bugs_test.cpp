// Which failures a campaign lists as one bug, in its summary and in JUnit.
#include "reports/results/bugs.h"

#include "reports/pages/campaign_page.h"
#include "reports/results/groups.h"
#include "reports/results/merge.h"
#include "reports/results/summary.h"
#include "tests/reports/campaign_samples.h"

#include <catch2/catch.hpp>

#include <algorithm>

namespace brokersim::reports {

TEST_CASE("groups: one fact under other faults, events and rules is one group", "[summary]") {
    CHECK(group_of("R20/on_disk/clog") == group_of("R20/on_datagram/none"));
    CHECK(group_of("R25/never_written/none") == group_of("R7/never_written/crash.power"));
    CHECK(group_of("L1/stuck.sent/none") == group_of("L3/stuck.settle/wipe"));
    CHECK(group_of("R9/vote/none") != group_of("R9/commit/none"));
    CHECK(group_of("bug:R16/term/none") == "bug:R16/term");
    CHECK(group_of("CHECK/check.log.at/none") == "CHECK/check.log.at");
    CHECK(group_of("") == "");
    CHECK(group_of("odd") == "odd");
}

TEST_CASE("bugs: first symptoms are one bug if their runs show each other", "[summary]") {
    std::vector<SeedResult> seeds;
    auto const add = [&](std::size_t count, const std::vector<std::string>& symptoms,
                         const std::vector<std::string>& resembles = {}) {
        SeedResult seed = failed_seed(0, "R16/old/none");
        seed.symptoms = symptoms;
        seed.resembles = resembles;
        seeds.insert(seeds.end(), count, seed);
    };
    add(10, {"R25", "R7", "R12"});
    add(9, {"R7", "R25"});    // each shows the other
    add(2, {"R12"});          // rare, and a consequence of the first bug: yet it may be another one
    add(15, {"R20", "R25"});  // as frequent, and the others never show it
    add(3, {"R13", "R25"});   // rare, and it leads to the first bug's symptom
    add(8, {"R14"}, {"R25"});  // only resembles the first bug, and is not rare enough for that
    add(1, {"R15", "R13"});    // leads only to a rare symptom of the first bug
    add(1, {"R9.vote"});       // rare, and unrelated
    add(1, {});                // of a campaign that recorded no symptoms
    add(10, {"general"}, {"special"});
    add(5, {"special"}, {"general"});  // later violations have not ruled it out in these runs
    std::vector<const SeedResult*> failures;
    for (const SeedResult& seed : seeds) {
        failures.push_back(&seed);
    }
    std::map<std::string, std::string> const wanted = {
        {"R25", "R25"},         {"R7", "R25"},          {"R12", "R12"},
        {"R20", "R20"},         {"R13", "R25"},         {"R9.vote", "R9.vote"},
        {"R16/old", "R16/old"}, {"general", "general"}, {"special", "general"},
        {"R14", "R14"},         {"R15", "R15"}};

    CHECK(bugs_of(failures) == wanted);
    std::reverse(failures.begin(), failures.end());
    CHECK(bugs_of(failures) == wanted);
}

TEST_CASE("bugs: the rarer a symptom is, the less evidence joins it to another", "[summary]") {
    struct Runs {
        std::size_t count;
        std::vector<std::string> symptoms;
        std::vector<std::string> resembles = {};
    };
    auto const are_joined = [](const Runs& large, const Runs& small) {
        std::vector<SeedResult> seeds;
        for (const Runs& runs : {large, small}) {
            SeedResult seed = failed_seed(0, "R16/old/none");
            seed.symptoms = runs.symptoms;
            seed.resembles = runs.resembles;
            seeds.insert(seeds.end(), runs.count, seed);
        }
        std::vector<const SeedResult*> failures;
        failures.reserve(seeds.size());
        for (const SeedResult& seed : seeds) {
            failures.push_back(&seed);
        }
        return bugs_of(failures).at(small.symptoms.front()) == large.symptoms.front();
    };

    CHECK(are_joined({30, {"cause", "effect"}}, {2, {"effect"}}));
    CHECK_FALSE(are_joined({30, {"cause", "effect"}}, {3, {"effect"}}));
    CHECK_FALSE(are_joined({30, {"cause", "stuck"}}, {1, {"stuck"}}));
    CHECK_FALSE(are_joined({30, {"cause"}}, {1, {"other"}}));

    CHECK(are_joined({30, {"cause"}}, {10, {"unsure"}, {"cause"}}));
    CHECK_FALSE(are_joined({30, {"cause"}}, {11, {"unsure"}, {"cause"}}));

    CHECK(are_joined({30, {"special"}, {"general"}}, {15, {"general"}}));
    CHECK_FALSE(are_joined({30, {"special"}, {"general"}}, {16, {"general"}}));
    CHECK_FALSE(are_joined({30, {"special"}, {"general"}}, {15, {"general"}, {"third"}}));
}

TEST_CASE("summary: two bugs with one signature are two cases, and one finding", "[summary]") {
    std::string lines;
    ChunkResult chunk;
    chunk.scenario_hash = "h";
    for (std::uint64_t k = 0; k < 3; ++k) {
        SeedResult seed = failed_seed(k, "R25/never_written/none");
        seed.symptoms = {k == 2 ? "name_not_synced" : "short_write_ignored"};
        lines += to_json(seed) + "\n";
        chunk.add(seed);
    }
    Merge merge;
    merge.add_file("a", lines + to_json(chunk) + "\n");

    Summary const summary = summarise(merge, manifest_of(), {{}, "2026-01-01"}, {});

    CHECK(summary.red_bugs() == 2);
    CHECK(junit_xml(summary, merge).find(R"(failures="2")") != std::string::npos);
    CHECK_THAT(closing_text(summary, "x"), Catch::Contains("2 bugs in 3 runs"));
    CHECK(summary_markdown(summary).find("synced") != std::string::npos);
    std::string const json = summary_json(summary);
    std::string const findings = json.substr(0, json.find("\"bugs\""));
    CHECK(findings.find("\"signature\"") == findings.rfind("\"signature\""));
    CHECK(findings.find("\"seeds\": 3,\n   \"shortest\"") != std::string::npos);
    CHECK(json.find(R"("symptom": "name_not_synced")") != std::string::npos);

    std::vector<KnownFinding> const known = {{"R25/never_written/none", "#1", "2099-01-01", ""}};
    CHECK(summarise(merge, manifest_of(), {known, "2026-01-01"}, {}).red_bugs() == 0);
}

TEST_CASE("summary: one bug in two scenarios is one finding, unless a part is known", "[summary]") {
    std::string lines;
    for (std::uint64_t number = 0; number < 2; ++number) {
        SeedResult seed = failed_seed(number * seeds_per_chunk, number == 0 ? "R25/a/x" : "R7/b/x");
        seed.scenario = seed.scenario_hash = number == 0 ? "one" : "two";
        seed.symptoms = {"R25", "R7"};
        std::swap(seed.symptoms[0], seed.symptoms[number]);
        ChunkResult chunk;
        chunk.scenario = chunk.scenario_hash = seed.scenario;
        chunk.chunk = number;
        chunk.add(seed);
        lines += to_json(seed) + "\n" + to_json(chunk) + "\n";
    }
    Merge merge;
    merge.add_file("a", lines);
    Manifest manifest = manifest_of(2);
    manifest.scenarios[0].name = "one";
    manifest.scenarios[1].name = "two";

    Summary const summary = summarise(merge, manifest, {{}, "2026-01-01"}, {});
    std::string const xml = junit_xml(summary, merge);
    CHECK(summary.red_bugs() == 1);
    CHECK(xml.find("<failure") == xml.rfind("<failure"));
    CHECK(xml.find("1 more seed fails alike: 0x1c1 of two") != std::string::npos);
    CHECK(xml.find("listed in another suite: R25/a/x") != std::string::npos);

    Summary const known =
        summarise(merge, manifest_of(), {{{"R25/a/x", "#1", "2099-01-01", ""}}, "2026-01-01"}, {});
    CHECK(known.bugs.front().name() == "R7");
    CHECK(known.red_bugs() == 1);
}

TEST_CASE("summary: signatures of one group stand together, and count as one bug", "[summary]") {
    std::string lines;
    std::uint64_t number = 0;
    for (const char* const signature :
         {"R20/on_disk/clog", "R9/vote/none", "R20/on_datagram/none", "R20/on_disk/none"}) {
        ChunkResult chunk;
        chunk.scenario_hash = "h";
        chunk.chunk = number;
        chunk.add(failed_seed(number * seeds_per_chunk, signature));
        lines += to_json(failed_seed(number * seeds_per_chunk, signature)) + "\n";
        lines += to_json(chunk) + "\n";
        ++number;
    }
    Merge merge;
    merge.add_file("a", lines);
    std::vector<KnownFinding> const known = {
        KnownFinding{"R20/on_disk/none", "#1", "2099-01-01", ""}};

    Summary const summary = summarise(merge, manifest_of(), {known, "2026-01-01"}, {});

    REQUIRE(summary.bugs.size() == 3);
    CHECK(summary.red_bugs() == 2);
    CHECK(summary.bugs.front().name() == "R20");
    CHECK(summary.bugs.front().findings.size() == 2);
    CHECK(summary.bugs.back().is_tolerated());
    CHECK_THAT(closing_text(summary, "runs/x"), Catch::Contains("2 bugs in 4 runs"));
    CHECK_THAT(campaign_page(summary), Catch::Contains("The 2 ways in which it failed"));
}

TEST_CASE("junit: seeds that fail alike are one case", "[summary]") {
    std::string lines;
    ChunkResult chunk;
    chunk.scenario = "s";
    chunk.scenario_hash = "h";
    for (std::uint64_t k = 0; k < 4; ++k) {
        SeedResult seed = failed_seed(k, k == 3   ? "R9/x/none"
                                         : k == 2 ? "R16/x/clog"
                                                  : "R16/x/none");
        seed.seed = 0x100 + k;
        lines += to_json(seed) + "\n";
        chunk.add(seed);
    }
    Merge merge;
    merge.add_file("a", lines + to_json(chunk) + "\n");
    std::string const xml =
        junit_xml(summarise(merge, manifest_of(), {{}, "2026-01-01"}, {}), merge);
    CHECK(xml.find(R"(failures="2")") != std::string::npos);
    CHECK(xml.find("2 more seeds fail alike: 0x100, 0x102") != std::string::npos);
    CHECK(xml.find(R"(name="seed 0x103")") != std::string::npos);
}

}  // namespace brokersim::reports
