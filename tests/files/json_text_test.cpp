// Mistakes in JSON, in the words of the person who made them.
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
        {"{\"a\": 1,\n}", "1:8: trailing comma before the closing bracket: remove the comma"},
        {"{\"a\": “5s”}", "1:7: “ (U+201C) is a typographic quotation mark: write \""},
        {"{\"a\":\n\"5s”}\n", "2:4: ” (U+201D) is a typographic quotation mark: write \""},
        {"{\"a\":\u00a01}", "1:6: U+00A0 is a no-break space: write a space"},
        {"{\"a\": –1}", "1:7: – (U+2013) is a dash: write -"},
        {"{\"a\"：1}", "1:5: ： (U+FF1A) is a full-width character: write :"},
        {"{\"a\": True}", "1:7: True is no word of JSON: write true"},
        {"{\"a\": NaN}", "1:7: NaN is no number of JSON: write a number, or leave the key out"},
        {"{\"a\": -Infinity}",
         "1:7: -Infinity is no number of JSON: write a number, or leave the key out"},
        {"{\"a\": 200/s}", "1:7: 200/s needs double quotes: write \"200/s\""},
        {"{\"a\": 1.5s}", "1:7: 1.5s needs double quotes: write \"1.5s\""},
        {"{a: 1}", "1:2: a needs double quotes: write \"a\""},
        {"{'a': 1}", "1:2: a string has double quotes: write \" for '"},
        {"{\"a\": 1\n \"b\": 2}", "1:7: a comma is missing behind this: write a comma"},
        {"```json\n{}\n```", "1:1: ` is a code fence of Markdown: remove its lines"},
        {"# x\n{}", "1:1: JSON has no comments that begin with #: write // for #"},
        {"{\"a\": [1", "1:8: the text ends too early: a bracket or quote is not closed"},
        {"{\"a\": \"x", "1:8: the text ends too early: a bracket or quote is not closed"},
        {"{\"a\": 060}", "1:7: 060 is no number of JSON: write it without zeros in front: 60"},
        {"{\"a\": 060, \"b\": 1}",
         "1:7: 060 is no number of JSON: write it without zeros in front: 60"},
        {"[10 22]", "1:3: a comma is missing behind this: write a comma"},
        {std::string{"{}\n\0\0", 5},
         "2:1: the file has NUL bytes from here: it was not written to its end, as when power is "
         "lost: take a copy of it"},
        {std::string(9, '\0'),
         "1:1: the file has only NUL bytes: it was not written to its end, as when power is lost: "
         "take a copy of it"},
        {"{} {}", "1:4: more text follows the end of the JSON value"}};
    for (const Row& row : rows) {
        INFO(row.text);
        auto const read = parse_json(row.text);
        REQUIRE_FALSE(read);
        CHECK(in_words(read.error(), row.text) == row.words);
    }
    CHECK(parse_json("{\"a\": \"\xfc\"}").error().message == "the text is not UTF-8");
    CHECK(parse_json("// x\n{\"a\": 1} /* y */")->at("a") == 1);
}

TEST_CASE("json: foreign characters inside strings and comments are right", "[files]") {
    CHECK(foreign_characters("{\"a“\": 1} // “x”\n/* ” */").empty());
    CHECK(foreign_characters("{“a”: “b”}").size() == 4);
}

TEST_CASE("a file is known by its content", "[files]") {
    CHECK(kind_of("{\"format\": 1, \"name\": \"x\"}") == FileKind::unknown);
    CHECK(kind_of("\n{\"format\":\"brokersim-history/1\",\"config\":{}}\n{}") == FileKind::history);
    CHECK(kind_of("{\"v\": 1, \"signature_version\": 3, \"trace_hash\": \"0\"}") ==
          FileKind::bundle);
    CHECK(kind_of("// from Bob\n{\"v\":1,\"signature_version\":3,\"scenario\":{\"v\":1},"
                  "\"files\":{\"history.jsonl\":\"brokersim-history/1\"}}") == FileKind::bundle);
    CHECK(kind_of("{“v”: 1, “signature_version”: 3}") == FileKind::bundle);
    CHECK(kind_of("{\"format\": 1, \"why\": \"\\\"campaign_seed\\\": 1\", \"run\": {\"v\": 1}}") ==
          FileKind::unknown);
    CHECK(kind_of("/* ours */ [{\"signature\": \"R16/x/none\"}]") == FileKind::known);
    CHECK(kind_of("text of a mail\n--- a/broker_core/x.cpp\n") == FileKind::patch);
}
