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

namespace {

struct Runs {
    std::size_t count;
    std::vector<std::string> symptoms;
    std::vector<std::string> resembles = {};
};

/// How many bugs these failures are, among so many runs.
std::size_t bugs_among(std::uint64_t runs, std::initializer_list<Runs> kinds) {
    std::vector<SeedResult> seeds;
    for (const Runs& kind : kinds) {
        SeedResult seed = failed_seed(0, "R16/old/none");
        seed.symptoms = kind.symptoms;
        seed.resembles = kind.resembles;
        seeds.insert(seeds.end(), kind.count, seed);
    }
    std::vector<const SeedResult*> failures;
    failures.reserve(seeds.size());
    for (const SeedResult& seed : seeds) {
        failures.push_back(&seed);
    }
    auto const bugs = bugs_of(failures, {{seeds.front().scenario, runs}});
    std::ranges::reverse(failures);
    CHECK(bugs_of(failures, {{seeds.front().scenario, runs}}) == bugs);
    return static_cast<std::size_t>(
        std::ranges::count_if(bugs, [](const auto& one) { return one.first == one.second; }));
}

}  // namespace

TEST_CASE("bugs: a symptom joins a bug that all its runs show", "[summary]") {
    CHECK(bugs_among(400, {{10, {"R25", "R7"}}, {9, {"R7", "R25"}}}) == 1);
    CHECK(bugs_among(400, {{30, {"cause"}}, {10, {"unsure"}, {"cause"}}}) == 1);
    CHECK(bugs_among(400, {{30, {"R9.vote", "R9.term"}}, {3, {"R9.term"}}}) == 1);
}

TEST_CASE("bugs: one run with a symptom alone keeps it apart", "[summary]") {
    CHECK(bugs_among(400, {{90, {"R25", "R7"}}, {80, {"R7", "R25"}}, {1, {"R7"}}}) == 2);
    CHECK(bugs_among(400, {{30, {"cause", "effect"}}, {1, {"effect"}}}) == 2);
    CHECK(bugs_among(400, {{30, {"R9.vote"}}, {3, {"R9.term"}}}) == 2);
    CHECK(bugs_among(400, {{30, {"R7"}}, {1, {}}}) == 2);
}

TEST_CASE("bugs: meeting a frequent bug, or ending like it, proves nothing", "[summary]") {
    CHECK(bugs_among(400, {{380, {"R25"}}, {10, {"R7", "R25"}}}) == 2);
    CHECK(bugs_among(400, {{30, {"stuck"}}, {10, {"R7", "stuck"}}}) == 2);
    CHECK(bugs_among(400, {{30, {"LOST_ACKED"}}, {10, {"R7", "LOST_ACKED"}}}) == 2);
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
    CHECK(junit_xml(summary).find(R"(failures="2")") != std::string::npos);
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
        chunk.seeds += 60;  // so that the two rarely meet by chance
        chunk.passed += 60;
        lines += to_json(seed) + "\n" + to_json(chunk) + "\n";
    }
    Merge merge;
    merge.add_file("a", lines);
    Manifest manifest = manifest_of(2);
    manifest.scenarios[0].name = "one";
    manifest.scenarios[1].name = "two";

    Summary const summary = summarise(merge, manifest, {{}, "2026-01-01"}, {});
    std::string const xml = junit_xml(summary);
    CHECK(summary.red_bugs() == 1);
    CHECK(xml.find("<failure") == xml.rfind("<failure"));
    CHECK(xml.find("1 more seed fails alike: 0x1c1 of two") != std::string::npos);
    CHECK(xml.find("1 seed failed: see the suite bugs") != std::string::npos);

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

TEST_CASE("junit: seeds that fail alike are one case, named after their bug", "[summary]") {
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
    std::string const xml = junit_xml(summarise(merge, manifest_of(), {{}, "2026-01-01"}, {}));
    CHECK(xml.find(R"(failures="2")") != std::string::npos);
    CHECK(xml.find("2 more seeds fail alike: 0x100, 0x102") != std::string::npos);
    CHECK(xml.find(R"(classname="bugs" name="R9/x" time=")") != std::string::npos);
    CHECK(xml.find(R"(classname="s" name="seeds" time=")") != std::string::npos);
}

}  // namespace brokersim::reports
