// Tests whole runs in which the administrator's client sends requests.
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>

#include <string>

namespace brokersim {
namespace {

/// Four brokers, of which the first three hold the only partition.
RunResult run_of(const std::string& script, std::uint64_t seed) {
    std::string const text = fmt::format(
        R"({{"format": 1, "name": "admin", "why": "A test.", "extends": "base-three-brokers.json",
            "cluster": {{"brokers": 4, "topics": [{{"name": "orders", "replication_factor": 3}}]}},
            "workload": {{"messages": 20, "mixed_versions": true}},
            "run": {{"virtual_time": "4s"}}, "faults": {{"script": [{}]}}}})",
        script);
    return run_once(test::written_scenario("admin", text), seed);
}

}  // namespace

TEST_CASE("admin: every kind of request reaches every broker, and is judged", "[sim]") {
    std::string const word =
        GENERATE("api_versions", "metadata", "describe_configs", "create_topics", "delete_topics",
                 "create_partitions", "list_reassignments", "cancel_reassignment",
                 "wrong_reassignment", "unsupported_feature", "invalid_batch", "too_long",
                 "other_version", "unknown_api", "malformed");
    INFO(word);

    RunResult const run = run_of(fmt::format(R"({{"id": "it", "at": "0s", "do": "request",
        "target": "all", "args": {{"asks": "{}", "requests": 20}}}})",
                                             word),
                                 1);

    CHECK(run.verdict == RunVerdict::pass);
    // R31 checks three conditions of an answered request, and two of one that ends its connection.
    bool const may_close = word == "too_long" || word == "other_version" || word == "unknown_api" ||
                           word == "malformed";
    constexpr std::uint64_t requests = std::uint64_t{4} * 20;
    CHECK(run.checks.of(Rule::r31) >= requests * (may_close ? 2 : 3));
    CHECK(run.checks.of(Rule::r31) <= requests * 3);
    CHECK(run.probe(broker::Probe::reassignment_asked) == 0);
}

TEST_CASE("admin: a move to a broker that is down waits for it, unless it is cancelled", "[sim]") {
    std::string const then = GENERATE("wait", "cancel");
    std::uint64_t const seed = GENERATE(1U, 2U, 3U);

    RunResult const run = run_of(fmt::format(R"(
        {{"id": "down", "at": "0s", "do": "crash", "target": "n4", "for": "3s"}},
        {{"id": "it", "at": "500ms", "do": "add_voter", "target": "n4",
          "args": {{"reassigns": true, "then": "{}", "then_after": "200ms"}}}})",
                                             then),
                                 seed);

    CHECK(run.verdict == RunVerdict::pass);
    CHECK(run.checks.of(Rule::r30) > 0);
    CHECK(run.probe(broker::Probe::reassignment_asked) == (then == "wait" ? 1 : 2));
    CHECK((run.probe(broker::Probe::config_joint) > 0) == (then == "wait"));
}

TEST_CASE("admin: a reassignment that reaches no broker has no effect", "[sim]") {
    RunResult const run = run_of(R"(
        {"id": "cut", "at": "0s", "do": "client_partition", "target": "all"},
        {"id": "it", "at": "500ms", "do": "replace_voter", "target": "n3"})",
                                 1);

    CHECK(run.verdict == RunVerdict::void_run);
    CHECK(run.probe(broker::Probe::reassignment_asked) == 0);
}

}  // namespace brokersim
