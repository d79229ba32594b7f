// A mistake in JSON is named with its place, and a file is known by its keys.
#include "files/json_text.h"

#include "files/file_kind.h"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace brokersim;

TEST_CASE("json: each usual mistake is named at its place", "[files]") {
    struct Row {
        std::string text;
        std::string words;
    };
    std::vector<Row> const rows = {
        {"", "1:1: the file is empty"},
        {"{\"a\": 1,\n}", "2:1: not JSON at `}`: unexpected '}'; expected string literal"},
        {"{\"ü\": “5s”}", "1:7: not JSON at `“5s”}`: invalid literal"},
        {"{\"a\":\u00a01}", "1:6: not JSON at `<U+00A0>1}`: invalid literal"},
        {"{\"a\": True}", "1:7: not JSON at `True}`: invalid literal"},
        {"{\"a\": 1\n \"b\": 2}", "2:2: not JSON at `\"b\": 2}`: unexpected string literal"},
        {"{\"a\": [1", "1:8: the text ends too early"},
        {"{\"a\": \"x", "1:8: the text ends too early"},
        {"{\"a\": \"\xfc\"}", "1:8: the text is not UTF-8"},
        {std::string{"{}\n\0\0", 5}, "2:1: the text is not UTF-8, or has NUL bytes"},
        {std::string(2'000, '['), "1:1: values are nested deeper than 1000"},
        {"{} {}", "1:4: not JSON at `{}`: unexpected '{'; expected end of input"}};
    for (const Row& row : rows) {
        INFO(row.text);
        auto const read = parse_json(row.text);
        REQUIRE_FALSE(read);
        CHECK_THAT(in_words(read.error(), row.text), Catch::StartsWith(row.words));
    }
    CHECK(parse_json("// x\n{\"a\": 1} /* y */")->at("a") == 1);
}

TEST_CASE("a file is known by its content", "[files]") {
    CHECK(kind_of("{\"format\": 1, \"name\": \"x\"}") == FileKind::unknown);
    CHECK(kind_of("\n{\"format\":\"brokersim-history/1\",\"config\":{}}\n{}") == FileKind::history);
    CHECK(kind_of("{\"v\": 1, \"signature_version\": 3, \"trace_hash\": \"0\"}") ==
          FileKind::bundle);
    CHECK(kind_of("// from Bob\n{\"v\":1,\"signature_version\":3,\"scenario\":{\"v\":1},"
                  "\"files\":{\"history.jsonl\":\"brokersim-history/1\"}}") == FileKind::bundle);
    CHECK(kind_of("{\"format\": 1, \"why\": \"\\\"campaign_seed\\\": 1\", \"run\": {\"v\": 1}}") ==
          FileKind::unknown);
    CHECK(kind_of("/* ours */ [{\"signature\": \"R16/x/none\", \"until\": 1}]") == FileKind::known);
    CHECK(kind_of("text of a mail\n--- a/broker_core/x.cpp\n") == FileKind::patch);
}
