// The excerpt of a story says about a failure what the whole story says. This program has a planted
// bug: the broker acknowledges messages that it has not written.
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/lanes.h"
#include "reports/pages/run_picture.h"
#include "sim/run.h"
#include "tests/support/library_scenario.h"
#include "tests/support/memory_spill_file.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <map>

namespace brokersim {
namespace {

using reports::Timeline;

struct Observed {
    RunResult result;
    Timeline timeline;
};

Observed observed(const Scenario& scenario, std::uint64_t seed, RunOptions options) {
    Observed run;
    options.timeline = &run.timeline;
    run.result = run_once(scenario, seed, options);
    return run;
}

/// By broker and partition: how far the log is committed at an event.
auto commits_at(const Timeline& timeline, std::uint64_t event) {
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint64_t> commits;
    for (const reports::Moment& moment : timeline.moments) {
        if (moment.change == reports::Change::commit_moved && moment.event <= event) {
            commits[{moment.node, moment.partition}] = moment.index;
        }
    }
    return commits;
}

/// The number of stations, counted for each message, and that of flights.
std::pair<std::size_t, std::size_t> sizes_of(const Timeline& timeline) {
    std::pair<std::size_t, std::size_t> sizes;
    for (const reports::Moment& moment : timeline.moments) {
        sizes.first += moment.count;
        sizes.second += moment.change == reports::Change::flight ? 1U : 0U;
    }
    return sizes;
}

void check_same_account(const Observed& part, const Observed& whole) {
    const reports::Diagnosis& diagnosis = whole.result.diagnosis;
    CHECK(part.result.signature == whole.result.signature);
    CHECK(part.result.diagnosis.event == diagnosis.event);
    CHECK((part.result.diagnosis.messages == diagnosis.messages));
    CHECK(reports::explain_text(part.timeline, part.result.diagnosis) ==
          reports::explain_text(whole.timeline, diagnosis));
    CHECK(reports::lanes_text(part.timeline, {}) == reports::lanes_text(whole.timeline, {}));
    const Timeline::Excerpt& excerpt = part.timeline.excerpt.value();
    CHECK(excerpt.has(diagnosis.event));
    for (std::uint64_t const event : {excerpt.from, diagnosis.event, excerpt.to, UINT64_MAX}) {
        CHECK(commits_at(part.timeline, event) == commits_at(whole.timeline, event));
    }
}

/// The failure that only clients see comes at the end, and that of an invariant at the beginning.
Scenario late_crash() {
    return test::written_scenario("late-crash", R"({
        "format": 1, "name": "late-crash", "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 2}]},
        "workload": {"messages": 4010, "rate": "200/s"},
        "faults": {"script": [{"id": "all", "at": "21s", "do": "crash", "target": "all"}]},
        "run": {"virtual_time": "22s"},
        "expect": {"holds": ["safety", "liveness"]}})");
}

}  // namespace

TEST_CASE("excerpt: it explains the failures of a swarm as the whole story does", "[sim]") {
    Scenario const swarm = test::library_scenario("swarm/quick-swarm.json");
    int failures = 0;
    for (std::uint64_t seed = 1; seed <= 16; ++seed) {
        INFO("seed " << seed);
        RunOptions options;
        options.checks.invariants = seed % 2 == 0;
        Observed const whole = observed(swarm, seed, options);
        options.excerpt = ExcerptOptions{.rows_min = 0};
        if (whole.result.verdict == RunVerdict::fail) {
            ++failures;
            check_same_account(observed(swarm, seed, options), whole);
            CHECK(run_once(swarm, seed, options).diagnosis.why == whole.result.diagnosis.why);
        }
    }
    CHECK(failures >= 8);
}

TEST_CASE("excerpt: that of a quiet run has every message", "[sim]") {
    Scenario const quiet = test::written_scenario("quiet", R"({
        "format": 1, "name": "quiet", "why": "A test.", "extends": "base-three-brokers.json",
        "workload": {"messages": 40}, "run": {"virtual_time": "200s"}})");
    Observed const whole = observed(quiet, 1, {});
    Observed const part = observed(quiet, 1, {.excerpt = ExcerptOptions{.rows_min = 10'000}});

    check_same_account(part, whole);
    CHECK(sizes_of(part.timeline).first == sizes_of(whole.timeline).first);
    CHECK(sizes_of(part.timeline).second < sizes_of(whole.timeline).second / 2);
    CHECK_THAT(reports::run_picture(part.timeline, {}, ""),
               Catch::Contains("the picture has no heartbeats.") &&
                   Catch::Contains(R"("hasAllMessages":true)"));
}

TEST_CASE("excerpt: it has little of a long story, and the message that was asked for", "[sim]") {
    Scenario const scenario = late_crash();
    RunOptions options;
    options.checks.invariants = GENERATE(true, false);
    Observed const whole = observed(scenario, 7, options);
    REQUIRE(whole.result.verdict == RunVerdict::fail);
    CHECK_FALSE(whole.timeline.excerpt.has_value());

    auto const file = std::make_shared<test::MemorySpillFile>();
    options.spilling.file = file;
    options.excerpt = ExcerptOptions{.message = "1/2000", .rows_min = 0};
    Observed const part = observed(scenario, 7, options);

    check_same_account(part, whole);
    std::uint32_t const asked = whole.timeline.find("1/2000").value();
    CHECK(reports::ladder_text(part.timeline, asked) ==
          reports::ladder_text(whole.timeline, asked));
    CHECK(sizes_of(part.timeline).first < sizes_of(whole.timeline).first / 4);
    CHECK(sizes_of(part.timeline).second < sizes_of(whole.timeline).second / 2);
    CHECK(file->read_bytes() > 0);
    std::string const picture = reports::run_picture(part.timeline, {.message = asked}, "");
    CHECK_THAT(picture, Catch::Contains(R"("messages":{"producer":[1],"sequence":[2000],)") &&
                            Catch::Contains("This run is very long"));
}

}  // namespace brokersim
