// Layout and key order of scenario files.
#include "scenarios/src/format/layout.h"

#include "scenarios/src/format/library.h"
#include "tests/scenarios/document.h"

#include <catch2/catch.hpp>

#include <fstream>
#include <sstream>

using namespace brokersim;
using namespace brokersim::test;

namespace {

std::string text_of(const std::string& path) {
    std::ostringstream text;
    text << std::ifstream{path, std::ios::binary}.rdbuf();
    return text.str();
}

}  // namespace

TEST_CASE("fmt: formatting again changes nothing, and never the scenario", "[scenarios]") {
    for (const std::string& path : list_scenarios({BROKERSIM_LIBRARY_DIR})) {
        std::string const once = format_scenario({path, text_of(path)});

        INFO(path << "\n" << once);
        CHECK(format_scenario({path, once}) == once);
        ParseOutcome const before = parse_scenario(path);
        ParseOutcome const after = parse_scenario_text(path, once);
        REQUIRE(after.scenario);
        CHECK(after.scenario->hash == before.scenario->hash);
    }
}

TEST_CASE("fmt: keys are in the order of the table, unknown ones last", "[scenarios]") {
    CHECK(format_scenario({"x.json", R"({"zzz": 1, "expect": {}, "name": "x", "format": 1,
        "faults": {"limits": {}, "script": [{"for": "1s", "do": "x", "id": "a"}]}})"}) ==
          R"({
  "format": 1,
  "name": "x",
  "faults": {"script": [{"id": "a", "do": "x", "for": "1s"}], "limits": {}},
  "expect": {},
  "zzz": 1
}
)");
}

TEST_CASE("fmt: long values are wrapped, lists by item, with scalars sharing lines",
          "[scenarios]") {
    std::string const word(50, 'w');

    CHECK(format_scenario({"x.json", R"({"tags": [")" + word + R"(", ")" + word + R"(", ")" + word +
                                         R"("], "format": 1})"}) ==
          "{\n  \"format\": 1,\n  \"tags\": [\n    \"" + word + "\",\n    \"" + word +
              "\",\n    \"" + word + "\"\n  ]\n}\n");
}

TEST_CASE("fmt: comments end where the JSON reader ends them", "[scenarios]") {
    CHECK(format_scenario({"x.jsonc", "// a\r{\"name\": \"x\"}"}) ==
          "// a\n{\n  \"name\": \"x\"\n}\n");
}

TEST_CASE("fmt: comments stay with their keys", "[scenarios]") {
    CHECK(format_scenario({"x.json", R"({"comment": ["a", "b"], "name": "x"})"}) ==
          "{\n  \"name\": \"x\",\n  \"comment\": [\"a\", \"b\"]\n}\n");
    std::string const laid = format_scenario({"x.jsonc", R"(// the file
{
  "tags": ["a", // of the first
    "b"], /* "beside" */
  // of the name: "not": a key
  "name": "x//y",
  "cluster": {"brokers": 3
    // the last one there
  }
}
// the end)"});
    CHECK(laid == R"(// the file
{
  // of the name: "not": a key
  "name": "x//y",
  // of the first
  "tags": [
    "a",
    /* "beside" */
    "b"
  ],
  "cluster": {
    // the last one there
    "brokers": 3
  }
}
// the end
)");
    CHECK(format_scenario({"x.jsonc", laid}) == laid);
    CHECK(format_scenario({"x.jsonc", "{ // nothing\n}"}) == "// nothing\n{\n}\n");
    CHECK(format_scenario({"x.json", "{"}).empty());
    CHECK(format_scenario({"x.json", R"({"a": 1, "a": 2})"}).empty());
}
