// The rows of the key table agree with the fields that they are bound to.
#include "scenarios/src/format/keys.h"

#include "faults/fault_type.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/writer.h"
#include "tests/scenarios/document.h"

#include <catch2/catch.hpp>

#include <algorithm>

using namespace brokersim;
using namespace brokersim::test;

namespace {

/// The objects that every scenario has exactly once.
constexpr std::string_view single_places =
    "cluster cluster.network cluster.disk cluster.clocks cluster.start workload faults "
    "faults.limits run";

/// The documented default as JSON.
std::string default_json(const KeyRow& row) {
    bool const bare = row.fallback.starts_with('{') || row.type == ValueType::boolean ||
                      row.type == ValueType::integer || row.type == ValueType::probability;
    return bare ? std::string{row.fallback} : json_quoted(row.fallback);
}

/// A file with a key of the workload also has what the keys of members and of transactions need.
std::string_view context_of(const KeyRow& row) {
    bool const needs_transactions =
        row.key == "isolation" ||
        (row.key.starts_with("transaction_") && row.key != "transaction_records");
    return needs_transactions ? R"("transaction_records": 5)" : R"("group": "billing")";
}

/// The members of a file that gives only this key.
std::string only_key(const KeyRow& row, const std::string& json) {
    std::string const member = fmt::format(R"("{}": {})", row.key, json);
    if (row.place == "workload") {
        return fmt::format(R"("workload": {{{}, {}}})", context_of(row), member);
    }
    std::size_t const dot = row.place.find('.');
    return dot == std::string_view::npos
               ? fmt::format(R"("{}": {{{}}})", row.place, member)
               : fmt::format(R"("{}": {{"{}": {{{}}}}})", row.place.substr(0, dot),
                             row.place.substr(dot + 1), member);
}

}  // namespace

TEST_CASE("keys: the documented default is the value of an absent key", "[scenarios]") {
    std::string const plain = write_scenario(good(""));
    for (const KeyRow& row : key_table()) {
        if (has_word(single_places, row.place) && !row.fallback.empty()) {
            INFO(row.place << "." << row.key);
            std::string const workload = fmt::format(R"("workload": {{{}}})", context_of(row));
            CHECK(write_scenario(good(only_key(row, default_json(row)))) ==
                  (row.place == "workload" ? write_scenario(good(workload)) : plain));
        }
    }
}

TEST_CASE("keys: the documented default is the value of an absent argument", "[scenarios]") {
    for (FaultKind const kind : fault_kinds()) {
        for (const KeyRow& row : kind->args) {
            if (kind->placement == Placement::never || row.fallback.empty()) {
                continue;
            }
            auto const arguments = [&](const std::string& members) {
                std::string const fault =
                    fmt::format(R"("{}": {{"enabled": 0, "args": {{{}}}}})", kind->name, members);
                Scenario const scenario =
                    good(R"("faults": {"swarm": true, "random": {)" + fault + "}}");
                return write_element(scenario.faults.random.at(0));
            };
            INFO(kind->name << " " << row.key);
            CHECK(arguments(fmt::format(R"("{}": {})", row.key, default_json(row))) ==
                  arguments(""));
        }
    }
}

TEST_CASE("keys: a run draws every key that allows a distribution", "[scenarios]") {
    // The simulation draws these for each message or operation, so reports do not list them.
    constexpr std::string_view per_use =
        "latency client_latency write sync read payload record_age handling_time metadata_lag";
    for (const KeyRow& row : key_table()) {
        if (!has_word(single_places, row.place) || !row.distribution ||
            has_word(per_use, row.key)) {
            continue;
        }
        bool const scalar = !row.fallback.empty() && !row.fallback.starts_with('{');
        std::string const value = scalar ? default_json(row) : write_scalar(row, row.low);
        Scenario scenario = good(only_key(row, fmt::format(R"({{"choice": [{}]}})", value)));
        if (row.key == "first_sequence") {
            scenario.cluster.strict_unknown_producer = Distribution::fixed(0);
        }
        std::string pointer = fmt::format("/{}/{}", row.place, row.key);
        std::ranges::replace(pointer, '.', '/');
        INFO(pointer);
        CHECK(std::ranges::count(draw_run(scenario, 1).drawn_values, pointer + " = " + value) == 1);
    }
}
