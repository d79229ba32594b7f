// Merging results: any order, any repetition, any cut; and how CI output treats hostile names.
#include "files/escape.h"
#include "reports/pages/campaign_page.h"
#include "reports/results/merge.h"
#include "reports/results/summary.h"
#include "tests/reports/campaign_samples.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>
#include <rapidcheck.h>
#include <rapidcheck/catch.h>

#include <algorithm>
#include <array>

namespace brokersim::reports {
namespace {

/// The lines of one chunk with one failed seed.
std::string chunk_lines(std::uint64_t chunk) {
    SeedResult const failed = failed_seed(chunk * seeds_per_chunk, "R16/x/none");
    ChunkResult result;
    result.scenario = "s";
    result.scenario_hash = "h";
    result.chunk = chunk;
    result.add(failed);
    SeedResult passed = failed;
    passed.verdict = "pass";
    passed.expected = true;
    passed.faults["crash"] = {2, 2, 2, 1};
    passed.probes = {3, 1};
    passed.checks = {{"R2", 3}, {"B16", 0}};
    result.add(passed);
    return to_json(failed) + "\n" + to_json(result) + "\n";
}

/// A campaign of so many seeds that drew a class; of them with an effect, and of them void.
Summary campaign_of(std::uint64_t seeds, std::uint64_t effective, std::uint64_t voided) {
    std::string lines;
    for (std::uint64_t first = 0; first < seeds; first += seeds_per_chunk) {
        ChunkResult chunk;
        chunk.scenario = "s";
        chunk.scenario_hash = "h";
        chunk.chunk = first / seeds_per_chunk;
        for (std::uint64_t k = first; k < std::min(seeds, first + seeds_per_chunk); ++k) {
            SeedResult seed = failed_seed(k, "");
            seed.violated.clear();
            seed.verdict = k < voided ? "void" : "pass";
            seed.expected = k >= voided;
            seed.faults["wipe"] = {2, 2, 2, k < effective ? 1U : 0U};
            seed.faults["crash"] = {1, 1, 1, 1};
            chunk.add(seed);
        }
        lines += to_json(chunk) + "\n";
    }
    Merge merge;
    merge.add_file("a", lines);
    Manifest manifest;
    manifest.scenarios.push_back(CampaignScenario{"s", "s.json", "h", "", "holds", 1, 1, true});
    return summarise(merge, manifest, {{}, "2026-01-01"}, {});
}

}  // namespace

TEST_CASE("merge: a written line reads back unchanged", "[merge]") {
    std::string const text = chunk_lines(4);
    std::size_t const end = text.find('\n');

    Merge merge;
    merge.add_file("a", text);

    REQUIRE(merge.seeds().size() == 1);
    CHECK(to_json(merge.seeds().front()) + "\n" == text.substr(0, end + 1));
    const ChunkResult& chunk = merge.chunks().at(4);
    CHECK(to_json(chunk) + "\n" == text.substr(end + 1));
    CHECK(chunk.seeds == 2);
    CHECK(chunk.probes == std::vector<std::uint32_t>{1, 3});
    CHECK(chunk.checks == CheckCounts{{"R2", 3}, {"B16", 0}});
}

TEST_CASE("summary: the sum of two chunks is the sum of their seeds", "[summary]") {
    ChunkResult whole;
    std::array<ChunkResult, 2> halves;
    for (std::uint32_t k = 0; k < 6; ++k) {
        SeedResult seed = failed_seed(k, "R16/x/none");
        seed.verdict = std::array{"pass", "fail", "void"}[k % 3];
        seed.probes = {k % 4, 9};
        seed.sometimes = {k % 3};
        seed.faults["crash"] = {2, 2, 2, k % 2};
        seed.checks = {{"R2", k}};
        whole.add(seed);
        halves[k % 2].add(seed);
    }

    ChunkResult sum{.fold = whole.fold};
    sum.add(halves[0]);
    sum.add(halves[1]);

    CHECK(to_json(sum) == to_json(whole));
}

TEST_CASE("summary: checks are summed by id, and those never made are listed", "[summary]") {
    CheckCounts sums{{"R2", 3}, {"B16", 0}, {"P1", 0}};

    add_checks(sums, {{"B16", 0}, {"R2", 4}, {"L1", 1}});

    CHECK(sums == CheckCounts{{"R2", 7}, {"B16", 0}, {"P1", 0}, {"L1", 1}});
    CHECK(never_made(sums) == std::vector<std::string>{"B16", "P1"});
    CHECK(check_table(sums).ends_with("never made   B16 P1\n"));
    CHECK(check_table({{"R2", 7}}).find("never") == std::string::npos);
}

TEST_CASE("merge: order and repetition of files change nothing", "[merge]") {
    rc::prop("any order, any repetition", [](const std::vector<std::uint8_t>& numbers) {
        std::vector<std::string> files;
        for (std::uint8_t const number : numbers) {
            files.push_back(chunk_lines(number % 8U));
        }
        Merge forward;
        for (const std::string& file : files) {
            forward.add_file("a", file);
        }
        std::reverse(files.begin(), files.end());
        Merge backward;
        for (const std::string& file : files) {
            backward.add_file("b", file);
            backward.add_file("b", file);
        }
        RC_ASSERT(forward.lines() == backward.lines());
        RC_ASSERT(forward.conflicts().empty() && backward.conflicts().empty());
    });
}

TEST_CASE("merge: a file truncated at any byte gives a subset of the results", "[merge]") {
    std::string const text = chunk_lines(0) + chunk_lines(1);
    Merge whole;
    whole.add_file("f", text);

    for (std::size_t at = 0; at < text.size(); ++at) {
        Merge cut;
        cut.add_file("f", text.substr(0, at));
        for (const auto& [chunk, result] : cut.chunks()) {
            REQUIRE(to_json(result) == to_json(whole.chunks().at(chunk)));
        }
        REQUIRE(cut.seeds().size() <= cut.chunks().size());
        REQUIRE(cut.torn() <= 1);
    }
}

TEST_CASE("merge: a chunk whose two runs differ is reported, not averaged", "[merge]") {
    std::string other = chunk_lines(2);
    std::size_t const fold = other.find("\"fold\":\"") + 8;
    other[fold] = other[fold] == '0' ? '1' : '0';
    Merge merge;

    merge.add_file("a", chunk_lines(2));
    merge.add_file("b", other);

    CHECK(merge.conflicts().size() == 1);
    CHECK(merge.duplicates() == 1);
    Summary const summary = summarise(merge, manifest_of(), {{}, "2026-01-01"}, {});
    CHECK(summary.differences.size() == 1);
}

TEST_CASE("merge: a difference between two runs of a chunk stays, whatever is read later",
          "[merge]") {
    std::string const equal = to_json(Recheck{3, true, ""}) + "\n";
    std::string const differs = to_json(Recheck{3, false, "other hash"}) + "\n";
    for (const std::string& text : {equal + differs, differs + equal}) {
        Merge merge;

        merge.add_file("a", text);

        CHECK(merge.rechecks().at(3).detail == "other hash");
        CHECK_FALSE(merge.rechecks().at(3).equal);
    }
}

TEST_CASE("summary: seeds with a planted bug are counted separately", "[summary]") {
    std::string lines;
    for (std::uint64_t number = 0; number < 2; ++number) {
        SeedResult seed = failed_seed(number * seeds_per_chunk, "bug:R16/x/none");
        bool const planted = number == 0;
        seed.verdict = planted ? "fail" : "pass";
        seed.expected = true;
        ChunkResult chunk;
        chunk.scenario_hash = planted ? "c" : "h";
        chunk.mutant = planted ? "bug" : "";
        chunk.chunk = number;
        chunk.add(seed);
        lines += to_json(chunk) + "\n";
    }
    Merge merge;
    merge.add_file("a", lines);

    Summary const summary = summarise(merge, manifest_of(), {{}, "2026-01-01"}, {});

    CHECK(summary.total.seeds == 1);
    REQUIRE(summary.canaries.size() == 1);
    CHECK(summary.canaries.front().expected > 0);
}

TEST_CASE("summary: an expected probe that no seed reached proves too little", "[summary]") {
    SeedResult seed = failed_seed(0, "");
    seed.verdict = "pass";
    seed.expected = true;
    seed.sometimes = {1};
    ChunkResult chunk;
    chunk.scenario = "s";
    chunk.scenario_hash = "h";
    chunk.add(seed);
    Merge merge;
    merge.add_file("a", to_json(chunk) + "\n");
    Manifest manifest = manifest_of();
    manifest.scenarios.front().sometimes = {"never", "once"};
    manifest.scenarios.front().sometimes_after = 1;

    Summary const enough = summarise(merge, manifest, {{}, "2026-01-01"}, {});
    manifest.scenarios.front().sometimes_after = 2;
    Summary const too_few = summarise(merge, manifest, {{}, "2026-01-01"}, {});

    CHECK(enough.never_reached == std::vector<std::string>{"never in 1 seeds of s"});
    CHECK(enough.proves_too_little());
    CHECK_FALSE(too_few.proves_too_little());
}

TEST_CASE("summary: what a campaign lacks stands before what passed", "[summary]") {
    Merge merge;
    merge.add_file("a", to_json(ChunkResult{}) + "\n");
    Summary const summary =
        summarise(merge, manifest_of(), {{}, "2026-01-01"}, {Hole{3, 5, 0}, Hole{9, 9, 0}});

    std::string const markdown = summary_markdown(summary);

    std::size_t const missing = markdown.find("**completeness**: missing: chunks 3..5 of shard 1/");
    REQUIRE(missing != std::string::npos);
    CHECK(markdown.find("missing: chunks 9..9 of shard 1/") != std::string::npos);
    CHECK(missing < markdown.find("## Scenarios"));
}

TEST_CASE("summary: a finding in a control is no campaign without failures", "[summary]") {
    Summary summary;
    summary.total.seeds = 80;
    summary.total.passed = 80;
    CHECK_THAT(summary_markdown(summary), Catch::StartsWith("# Green: no bug in 80 runs"));

    summary.bugs = summary_of({failed_seed(1, "L2/x/none")}).bugs;

    CHECK_THAT(summary_markdown(summary), Catch::StartsWith("# Red: 1 bug in 80 runs"));
}

TEST_CASE("junit: a case fails if and only if the campaign is not green", "[summary]") {
    auto const failures = [](const std::string& lines, const std::vector<KnownFinding>& known,
                             std::vector<Hole> holes) {
        Merge merge;
        merge.add_file("a", lines);
        Summary const summary =
            summarise(merge, manifest_of(), {known, "2026-01-01"}, std::move(holes));
        std::string const xml = junit_xml(summary);
        std::size_t count = 0;
        for (std::size_t at = xml.find("<failure"); at != std::string::npos;
             at = xml.find("<failure", at + 1)) {
            ++count;
        }
        return count;
    };
    SeedResult found = failed_seed(0, "bug:R16/x/none");
    found.mutant = "bug";
    ChunkResult canary;
    canary.mutant = "bug";
    canary.scenario_hash = "c";
    canary.add(found);  // a failure of a planted bug that is not the one expected
    SeedResult expected = found;
    expected.expected = true;
    ChunkResult sound = canary;
    sound.add(expected);

    CHECK(failures(chunk_lines(0), {}, {}) == 1);
    CHECK(failures(chunk_lines(0), {{"R16/x/none", "12", "2026-05-01", ""}}, {}) == 0);
    CHECK(failures(chunk_lines(0), {{"R16/x/none", "12", "2026-05-01", ""}}, {Hole{1, 2, 0}}) == 1);
    ChunkResult const product{.scenario = "s", .chunk = 1, .seeds = 1, .passed = 1};
    std::string const both = to_json(product) + "\n" + to_json(found) + "\n";
    CHECK(failures(both + to_json(canary) + "\n", {}, {}) == 1);
    CHECK(failures(both + to_json(sound) + "\n", {}, {}) == 0);
    CHECK(failures(to_json(found) + "\n" + to_json(sound) + "\n", {}, {}) == 1);  // only canaries
    CHECK(failures("", {}, {}) == 1);                                             // nothing ran
}

TEST_CASE("summary: a known finding looks fixed after enough seeds of its scenario", "[summary]") {
    auto const after = [](std::uint64_t seeds, const std::string& scenario = "s",
                          std::uint64_t scenarios = 1) {
        ChunkResult chunk;
        chunk.scenario = "s@acks=1";
        chunk.scenario_hash = "h";
        chunk.seeds = seeds;
        chunk.passed = seeds;
        Merge merge;
        merge.add_file("a", to_json(chunk));  // without a last line end
        Manifest manifest = manifest_of(scenarios);
        manifest.scenarios.front().name = chunk.scenario;
        return summarise(merge, manifest,
                         {{{"gone/a/b", "9", "2026-05-01", "", scenario}}, "2026-01-01"}, {});
    };

    CHECK(after(299).looks_fixed.empty());
    CHECK(after(300).looks_fixed == std::vector<std::string>{"gone/a/b (9)"});
    CHECK(after(300).not_seen.empty());
    // Seeds of other scenarios could not have shown it.
    CHECK(after(300, "other").looks_fixed.empty());
    // Entries of earlier releases do not name theirs.
    CHECK(after(300, "").looks_fixed.size() == 1);
    CHECK(after(300, "").fixed_in_any);
    // It may be of the second scenario, which had no seed.
    CHECK(after(300, "", 2).looks_fixed.empty());
    CHECK(after(300, "s", 2).looks_fixed.size() == 1);
}

TEST_CASE("summary: known is shown, and past its date is red", "[summary]") {
    Merge merge;
    merge.add_file("a", chunk_lines(0));
    std::vector<KnownFinding> const known = {{"R16/x/none", "12", "2026-05-01", "slow"},
                                             {"gone/a/b", "9", "2026-05-01", ""}};

    Summary const before = summarise(merge, manifest_of(), {known, "2026-05-01"}, {});
    Summary const after = summarise(merge, manifest_of(), {known, "2026-05-02"}, {});

    CHECK(before.red_bugs() == 0);
    CHECK(after.red_bugs() == 1);
    CHECK(before.looks_fixed.empty());  // one seed tells nothing
    CHECK(before.not_seen == std::vector<std::string>{"gone/a/b (9)"});
    CHECK(closing_text(before, "f").find("fixed, please close") == std::string::npos);
    CHECK(summarise(merge, manifest_of(), {{}, "2026-05-01"}, {}).red_bugs() == 1);
}

TEST_CASE("summary: a fault kind without effect in half of its seeds proves too little",
          "[summary]") {
    Summary const half = campaign_of(200, 100, 0);
    Summary const fewer = campaign_of(200, 99, 0);
    Summary const few_seeds = campaign_of(49, 0, 0);

    CHECK_FALSE(half.proves_too_little());
    CHECK(fewer.proves_too_little());
    CHECK(fewer.weak_faults == std::vector<std::string>{"wipe took effect in 99 of 200 seeds"});
    CHECK_FALSE(few_seeds.proves_too_little());  // that may be chance
}

TEST_CASE("summary: a fault kind that never finds a target is weak, however rarely it fired",
          "[summary]") {
    FaultSums dead;
    FaultSums rare;
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
        dead.add(FaultTally{3, 1, 0, seed < 4 ? 1U : 0U});
        rare.add(FaultTally{3, 1, 0, seed < 5 ? 1U : 0U});
    }

    CHECK(weakness_of("promote", dead) == "promote was planned in 100 seeds and took effect in 4");
    CHECK(weakness_of("promote", rare).empty());
}

TEST_CASE("summary: more than one void seed in a hundred proves too little", "[summary]") {
    CHECK_FALSE(campaign_of(200, 200, 2).proves_too_little());
    CHECK(campaign_of(200, 200, 3).proves_too_little());
}

TEST_CASE("summary: 5,000 findings fit the limits of CI systems", "[summary]") {
    Merge merge;
    std::string text;
    ChunkResult chunk;
    chunk.scenario_hash = "h";
    for (std::uint64_t c = 0; c < 80; ++c) {
        chunk.chunk = c;
        text += to_json(chunk) + "\n";
    }
    for (std::uint64_t k = 0; k < 5000; ++k) {
        SeedResult seed = failed_seed(k, fmt::format("R16/cause{}/none", k));
        seed.summary = std::string(300, 'x');
        text += to_json(seed) + "\n";
    }
    merge.add_file("a", text);
    Summary const summary = summarise(merge, manifest_of(), {{}, "2026-01-01"}, {});

    std::string const markdown = summary_markdown(summary);
    std::string const lines = annotations(summary);

    CHECK(summary.bugs.size() == 5000);
    CHECK(markdown.size() <= 900'000);
    CHECK(markdown.find("more bugs are in summary.json") != std::string::npos);
    CHECK(std::count(lines.begin(), lines.end(), '\n') == 11);
    CHECK(lines.find(fmt::format("\n{} more in the summary", 4990 + problems_of(summary).size())) !=
          std::string::npos);
}

TEST_CASE("escapes: hostile text is never interpreted", "[summary]") {
    std::string const hostile = "a<b>&\"'\x01\x1b]]>\n::error::%|`*\xff";

    std::string const xml = escape_xml(hostile);
    CHECK(xml.find('<') == std::string::npos);
    CHECK(xml.find('\x01') == std::string::npos);
    CHECK(xml.find("&lt;b&gt;&amp;&quot;&apos;") != std::string::npos);
    std::string const annotation = escape_annotation(hostile, true);
    CHECK(annotation.find('\n') == std::string::npos);
    CHECK(annotation.find("::") == std::string::npos);
    CHECK(annotation.find("%25") != std::string::npos);
    std::string const markdown = escape_markdown(hostile);
    CHECK(markdown.find('\n') == std::string::npos);
    CHECK(markdown.find("<b") == std::string::npos);
    CHECK(markdown.find("\\|\\`\\*") != std::string::npos);
    CHECK(shell_quoted("it's $(x)") == "'it'\\''s $(x)'");
    CHECK(shell_quoted("a/b.json") == "a/b.json");
}

TEST_CASE("merge: a damaged line is refused by name, and a fail without its line is lost",
          "[merge]") {
    std::string const lines = chunk_lines(0);
    std::string damaged = lines;
    damaged[lines.find("signature")] = '\0';
    Merge merge;

    merge.add_file("a", damaged);

    CHECK(merge.refused() ==
          std::vector<std::string>{
              "a:1: the line is damaged: delete it, and `campaign --resume` runs "
              "its chunk again"});
    CHECK(merge.torn() == 0);
    REQUIRE(merge.chunks_without_finding().size() == 1);
    Summary const summary = summarise(merge, manifest_of(), {{}, "2026-01-01"}, {});
    CHECK(summary.findings_lost == 1);
    CHECK(junit_xml(summary).find("<failure") != std::string::npos);
}

}  // namespace brokersim::reports
