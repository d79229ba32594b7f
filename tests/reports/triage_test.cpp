// Bugs across campaigns: known entries, the comparison with the previous campaign, and tickets.
#include "reports/pages/bug_card.h"
#include "reports/pages/campaign_page.h"
#include "reports/results/comparison.h"
#include "tests/reports/campaign_samples.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>

#include <initializer_list>

namespace brokersim::reports::triage_test {
namespace {

using Catch::Contains;

struct Failures {
    std::size_t count = 0;
    std::vector<std::string> symptoms;
};

/// Every failure has a signature of its own, as if it needed other faults.
std::vector<SeedResult> failing(std::initializer_list<Failures> kinds) {
    std::vector<SeedResult> seeds;
    for (const auto& [count, symptoms] : kinds) {
        for (std::size_t i = 0; i < count; ++i) {
            seeds.push_back(failed_seed(seeds.size(), fmt::format("R16/x/fault{}", seeds.size())));
            seeds.back().symptoms = symptoms;
        }
    }
    return seeds;
}

Background knowing(const Summary& night) {
    Background background{.today = "2026-01-02"};
    for (const SummaryBug& bug : night.bugs) {
        background.known.push_back({.until = "2026-01-15", .bug = bug.record.marks});
    }
    return background;
}

/// Goes through summary.json, as the next campaign does.
Background after(const Summary& night, bool only_new = false) {
    auto previous = parse_previous_campaign(summary_json(night));
    REQUIRE(previous);
    return {.today = "2026-01-02", .previous = std::move(*previous), .only_new = only_new};
}

Manifest at_commit(std::string commit) {
    Manifest manifest = manifest_of();
    manifest.commit = std::move(commit);
    return manifest;
}

}  // namespace

TEST_CASE("triage: a known bug stays known under other signatures", "[summary]") {
    Background const known = knowing(summary_of(failing({{9, {"R7", "R25"}}, {8, {"R25", "R7"}}})));
    REQUIRE(known.known.size() == 1);

    Summary const next = summary_of(failing({{30, {"R25"}}}), known);

    CHECK_FALSE(next.is_red());
    CHECK_THAT(summary_markdown(next), Contains("no new bug") && Contains("besides 1 known bug"));
}

TEST_CASE("triage: a frequent known bug does not absorb a new one", "[summary]") {
    std::vector<SeedResult> const both = failing({{20, {"R7"}}, {10, {"R13", "R7"}}});
    REQUIRE(summary_of(both).bugs.size() == 1);

    Summary const next = summary_of(both, knowing(summary_of(failing({{40, {"R7"}}}))));

    REQUIRE(next.red_bugs() == 1);
    CHECK(next.bugs.front().name() == "R13");
}

TEST_CASE("triage: the offered entry ends after two weeks", "[summary]") {
    CHECK(known_entry({"R7", {"R25", "R7"}, {"R4"}}, "s", "2027-12-25") ==
          R"({"bug": "R7", "until": "2028-01-08", "issue": "", "scenario": "s", )"
          R"("symptoms": ["R25", "R7"], "consequences": ["R4"]})");
}

TEST_CASE("triage: a consequence of a known bug is tolerated only beside it", "[summary]") {
    Background const known = knowing(summary_of(failing({{10, {"R7", "R25", "LOST_ACKED"}}})));

    CHECK_FALSE(summary_of(failing({{3, {"R7"}}, {9, {"R25", "R7"}}}), known).is_red());
    CHECK(summary_of(failing({{60, {"R7"}}, {1, {"R25"}}}), known).is_red());
    CHECK(summary_of(failing({{60, {"R7"}}, {1, {"LOST_ACKED"}}}), known).is_red());
    CHECK(summary_of(failing({{30, {"R7"}}, {1, {"R9", "R7"}}}), known).is_red());
}

TEST_CASE("triage: a bug that a known one always precedes turns the campaign red", "[summary]") {
    Background const known = knowing(summary_of(failing({{10, {"R7", "R25"}}})));

    Summary const next = summary_of(failing({{30, {"R7"}}, {2, {"R7", "G3"}}}), known);

    REQUIRE(next.red_bugs() == 1);
    CHECK(next.bugs.front().name() == "G3");
    CHECK_FALSE(summary_of(failing({{2, {"R7", "G3"}}}), knowing(next)).is_red());
}

TEST_CASE("triage: a symptom that only follows a frequent bug has its own entry", "[summary]") {
    std::vector<SeedResult> const both = failing({{60, {"R16.term", "R16.vote", "R9.vote"}}});
    Background known = knowing(summary_of(both));
    REQUIRE(known.known.size() == 2);

    Summary const tolerated = summary_of(both, known);
    CHECK_FALSE(tolerated.is_red());
    CHECK(tolerated.bugs.size() == 2);
    known.known.erase(known.known.begin() + GENERATE(0, 1));
    CHECK(summary_of(both, known).red_bugs() == 1);
}

TEST_CASE("triage: a known later symptom does not hide a new one", "[summary]") {
    Background const known = knowing(summary_of(failing({{60, {"R16", "R9"}}})));

    Summary const next =
        summary_of(failing({{55, {"R16", "R9"}}, {5, {"R16", "R9", "G3"}}}), known);

    REQUIRE(next.red_bugs() == 1);
    CHECK(next.bugs.front().name() == "G3");
}

TEST_CASE("triage: a symptom that only follows a rare bug is its consequence", "[summary]") {
    std::vector<SeedResult> const seeds = failing({{3, {"R4"}}, {3, {"R4", "R6"}}});
    Background const known = knowing(summary_of(failing({{6, {"R4"}}})));

    CHECK(summary_of(seeds).bugs.size() == 1);
    CHECK_FALSE(summary_of(seeds, known).is_red());
    CHECK(summary_of(failing({{3, {"R4", "R6"}}, {1, {"R6"}}}), known).is_red());
}

TEST_CASE("triage: a bug may begin with either way in which it breaks a rule", "[summary]") {
    Background const known = knowing(summary_of(failing({{1, {"B19.named", "B19.untold"}}})));

    CHECK_FALSE(summary_of(failing({{2, {"B19.untold"}}}), known).is_red());
    CHECK(summary_of(failing({{2, {"B19.late"}}}), known).is_red());
}

TEST_CASE("triage: the entry of one of two bugs leaves the other red", "[summary]") {
    std::vector<SeedResult> const both =
        failing({{20, {"R7", "G3"}}, {20, {"G3", "R7"}}, {9, {"R7"}}, {1, {"G3"}}});
    Background known = knowing(summary_of(both));
    REQUIRE(known.known.size() == 2);
    known.known.erase(known.known.begin() + GENERATE(0, 1));

    CHECK(known.known.front().bug.consequences.empty());
    CHECK(summary_of(both, known).red_bugs() == 1);
}

TEST_CASE("card: it links the run with the worst harm", "[summary]") {
    std::vector<SeedResult> seeds = failing({{9, {"R7"}}});
    seeds[2].duplicated = 50;
    seeds[5].lost = 3;
    seeds[2].damage = seeds[5].damage = "harm";

    CHECK_THAT(summary_markdown(summary_of(seeds)),
               Contains("the worst (`" + bundle_path(seeds[5]) + "/report.html`)"));
}

TEST_CASE("card: only a finished shrink gives the smallest scenario", "[summary]") {
    Summary summary = summary_of(failing({{9, {"R7"}}}));
    summary.bugs[0].findings[0].shrunk = "shrunk.json";

    summary.bugs[0].smallest = R"({"why": "Partly shrunk: fails with R7"})";
    CHECK_THAT(summary_markdown(summary), Contains("did not finish") && !Contains("mallest"));
    summary.bugs[0].smallest = R"({"why": "Fully shrunk: fails with R7"})";
    CHECK_THAT(summary_markdown(summary), Contains("Smallest scenario"));
}

TEST_CASE("comparison: bugs are new, ongoing or no longer seen", "[summary]") {
    Summary const first = summary_of(failing({{20, {"R7"}}, {20, {"R9"}}, {1, {"R12"}}}),
                                     {{}, "2026-01-01"}, 64, at_commit("aaaaaaaa"));
    std::vector<SeedResult> const failures = failing({{20, {"R7"}}, {20, {"R13"}}});

    Summary const second = summary_of(failures, after(first), 64, at_commit("bbbbbbbb"));

    REQUIRE(second.bugs.size() == 2);
    CHECK(second.bugs[0].name() == "R13");
    CHECK(second.bugs[1].record.first_seen.commit == "aaaaaaaa");
    CHECK_THAT(summary_markdown(second),
               Contains("1 new bug and 1 ongoing bug") && Contains("about 20 of its runs") &&
                   Contains("probably fixed: at its former rate, about 20 runs") &&
                   Contains("That proves little"));
    std::vector<std::string> marks;
    for (const Ticket& ticket : tickets_of(second)) {
        marks.push_back(ticket.markdown.substr(0, ticket.markdown.find('\n')));
    }
    CHECK(marks == std::vector<std::string>{"<!-- brokersim bug R13: seen -->",
                                            "<!-- brokersim bug R7: seen -->",
                                            "<!-- brokersim bug R9: gone -->"});
    CHECK(summary_of(failures, after(first, true)).red_bugs() == 1);
    CHECK_FALSE(summary_of(failing({{3, {"R9"}}}), after(first, true)).is_red());
}

TEST_CASE("comparison: a rare bug that skips a night is not new when it returns", "[summary]") {
    Summary const first = summary_of(failing({{1, {"R12"}}}));
    Summary const second = summary_of({}, after(first));

    Summary const third = summary_of(failing({{1, {"R12"}}}), after(second));

    CHECK(third.bugs.at(0).age == SummaryBug::Age::ongoing);
}

TEST_CASE("comparison: a rare new bug may be older than the last commits", "[summary]") {
    CHECK_THAT(summary_markdown(summary_of(failing({{2, {"R7"}}}), after(summary_of({})))),
               Contains("so rare that it may be older"));
}

TEST_CASE("comparison: a probe is reached less only beyond chance", "[summary]") {
    ProbesByScenario const before = {{"s", {1000, {{"lost", 200}, {"rare", 4}, {"same", 500}}}},
                                     {"dropped", {1000, {{"elsewhere", 900}}}}};
    ProbesByScenario const now = {{"s", {500, {{"lost", 10}, {"same", 240}}}}};

    std::vector<LessReached> const less = less_reached(before, now);

    REQUIRE(less.size() == 1);
    CHECK(less[0].probe == "lost");
    CHECK(less[0].expected == Approx(100));
}

TEST_CASE("comparison: other files are no previous campaign", "[summary]") {
    for (const char* const text : {"", "[]", "{}", R"({"type": "summary", "bugs": 3)"}) {
        CHECK_FALSE(parse_previous_campaign(text));
    }
}

TEST_CASE("discovery: only things that were seen rarely promise more", "[summary]") {
    Discovery const saturated{.certain = 5, .sightings = {400, 90, 35}};
    Discovery const growing{.sightings = {1, 1, 1, 1, 1, 1, 2, 2, 50}};

    CHECK(saturated.more_if_doubled() == 0);
    CHECK(saturated.seen_with(1) == Approx(8));
    CHECK(growing.seen_with(0.5) == Approx(6 * 0.5 + 2 * 0.75 + 1));
    CHECK(growing.more_if_doubled() > 2);
    CHECK(growing.more_if_doubled() < 6);
}

}  // namespace brokersim::reports::triage_test
