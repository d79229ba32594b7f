// The results of a guided search: the numbers of its chunks, and the lines that it reached.
#include "reports/results/summary.h"
#include "sim/campaign/guided_search.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

reports::Manifest shard_manifest(std::uint32_t shard) {
    return {.shard = shard, .shards = 3, .scenarios = {{.name = "a", .hash = "1", .drawn = true}}};
}

reports::SeedResult run_with(const char* verdict) {
    return {.scenario = "a", .scenario_hash = "1", .verdict = verdict, .variation = "drop:0:1"};
}

std::string lines_of(const std::vector<ClosedChunk>& closed) {
    std::string text;
    for (const auto& [chunk, seeds] : closed) {
        for (const reports::SeedResult& seed : seeds) {
            text += to_json(seed) + "\n";
        }
        text += to_json(chunk) + "\n";
    }
    return text;
}

}  // namespace

TEST_CASE("search chunks: a failure is written at once, and no number repeats", "[sim]") {
    reports::Merge merge;
    for (std::uint32_t const shard : {0U, 1U, 0U}) {
        SearchChunks chunks{shard_manifest(shard), merge};
        chunks.add(run_with("pass"));
        CHECK(chunks.take_closed().empty());
        chunks.add(run_with("fail"));
        std::vector<ClosedChunk> const closed = chunks.take_closed();
        CHECK(closed.at(0).chunk.chunk % 3 == shard);
        merge.add_file("results", lines_of(closed));
    }
    CHECK(merge.chunks().size() == 3);
    CHECK(merge.conflicts().empty());
    CHECK(merge.seeds().size() == 3);
    CHECK(merge.seeds().at(0).variation == "drop:0:1");
}

TEST_CASE("search chunks: void runs of a search do not weaken the campaign", "[sim]") {
    reports::Merge merge;
    SearchChunks chunks{shard_manifest(0), merge};
    for (int i = 0; i < 100; ++i) {
        chunks.add(run_with("void"));
    }
    chunks.close_all();
    reports::ChunkResult planned{.scenario = "a", .scenario_hash = "1"};
    planned.add(run_with("pass"));
    merge.add_file("results", lines_of(chunks.take_closed()) + to_json(planned));

    reports::Summary const summary = summarise(merge, shard_manifest(0), {{}, "2027-01-01"}, {});
    CHECK(summary.total.voided == 100);
    CHECK_FALSE(summary.proves_too_little());
}

TEST_CASE("reached code: a line counts for the shard that reached it first", "[sim]") {
    CodeMap const map = {{{"f", "a.cpp", 1}, true, {10}},
                         {{"f", "a.cpp", 2}, true, {20, 21}},
                         {{"f", "a.cpp", 3}, false, {30}},
                         {{"f", "a.cpp", 4}, false, {30}},
                         {{"g", "a.cpp", 9}, true, {90}}};
    reports::Merge merge;
    for (std::uint64_t const block : {21U, 20U}) {
        ReachTracker tracker{map, {{"a.cpp", {3}}}};
        CHECK(tracker.add({{10, block}}));
        CHECK_FALSE(tracker.add({{20, 21}}));
        merge.add_file("results", code_line(tracker.code()) + "\n" +
                                      reports::reached_line(static_cast<std::int64_t>(block),
                                                            tracker.take_new()));
        CHECK(tracker.take_new().empty());
    }
    reports::Untested const untested = untested_of(merge.code());
    CHECK(untested.lines == 4);
    CHECK(untested.reached == 2);
    CHECK(untested.curve.back().elapsed_ns == 20);
    CHECK(text_of(untested.changed_functions.at(0)) == "a.cpp:3 f");
    CHECK(text_of(untested.functions.at(1)) == "a.cpp:9 g: never entered");
}

}  // namespace brokersim
