// The flat parser against the JSON library: both accept the same texts, with the same values.
#include "reports/history/flat_json.h"

#include "broker_core/base/random.h"
#include "files/json_text.h"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <cmath>

namespace brokersim::reports {
namespace {

bool has_same_value(const JsonValue& flat, const nlohmann::ordered_json& tree) {
    if (tree.is_structured()) {
        auto other = tree.begin();
        for (const JsonValue& child : flat) {
            if (other == tree.end() || !has_same_value(child, *other) ||
                (tree.is_object() && flat.find(JsonKey{other.key()}) != &child)) {
                return false;
            }
            ++other;
        }
        return other == tree.end() &&
               (tree.is_object() ? flat.is_object()
                                 : flat.is_array() && flat.size() == tree.size());
    }
    if (tree.is_string()) {
        return flat.is_string() && flat.text() == tree.get<std::string>();
    }
    if (tree.is_boolean()) {
        return flat.is_boolean() && flat.boolean() == tree.get<bool>();
    }
    if (tree.is_null()) {
        return flat.is_null();
    }
    auto const real = tree.get<double>();
    if (tree.is_number_float() && (std::trunc(real) != real || std::abs(real) > 0x1p53)) {
        return !flat.is_integer();
    }
    bool const clamped = tree.is_number_unsigned() && tree.get<std::uint64_t>() > INT64_MAX;
    return flat.is_integer() && flat.integer() == (clamped ? INT64_MAX : tree.get<std::int64_t>());
}

}  // namespace

TEST_CASE("flat JSON: agrees with the library on lines with random edits", "[reports]") {
    std::vector<std::string> const lines{
        R"({"process": 1, "mops": [{"key":"t/0","value":"a longer payload","offset":-12}], "":{}})",
        R"([0,-0,12.0,1e3,0.5,1e-999,9223372036854775807,-9223372036854775808,[],[[null]]])",
        R"([9223372036854775808,18446744073709551616,9007199254740992.0,true,false])",
        R"({"\u0061\n":"\"\\\ud83d\ude00\u0000","größe":"€","abcdefg":1,"abcdefgh":2})",
        "\xef\xbb\xbf\t{ /* a */ \"a\"  : [ 1 , 2 ] // b\n } // c",
        R"("\\")",
        "1"};
    constexpr std::string_view marks = "\"\\{}[],:/* \t\n0189-+.eEutn";
    broker::Random random{1, "edits", 0};
    FlatJson document;
    int valid = 0;
    for (int round = 0; round < 40'000; ++round) {
        std::string text = lines[random.below(lines.size())];
        for (std::uint64_t edits = random.below(4); edits > 0; --edits) {
            std::size_t const at = random.below(text.size() + 1);
            std::size_t const removed = random.below(20) == 0 ? text.size() : random.below(2);
            char const added = random.below(4) == 0 ? static_cast<char>(random.below(256))
                                                    : marks[random.below(marks.size())];
            text.replace(at, removed, random.below(2), added);
        }
        INFO(text);
        auto const tree = parse_json(text);
        const JsonValue* const flat = document.parse(text);
        REQUIRE((flat != nullptr) == tree.has_value());
        if (tree && !document.duplicate_key()) {
            REQUIRE(has_same_value(*flat, *tree));
            ++valid;
        }
    }
    CHECK(valid > 10'000);
    CHECK(valid < 30'000);
}

TEST_CASE("flat JSON: a key is a duplicate only within its own object", "[reports]") {
    FlatJson document;
    auto const duplicate = [&](std::string_view text) {
        REQUIRE(document.parse(text) != nullptr);
        return std::string{document.duplicate_key().value_or("none")};
    };

    CHECK(duplicate(R"({"a":[1,{"b":2}],"\u0061":3})") == "a");
    CHECK(duplicate(R"({"a":{"a":1,"b":2},"b":[{"a":1},{"a":1}]})") == "none");
    CHECK(duplicate(R"({"orders/10":1,"orders/11":2,"orders/":3})") == "none");
    CHECK(duplicate(R"({"x":{"orders/10":1,"orders/10":2},"x":1})") == "orders/10");
}

TEST_CASE("flat JSON: deep nesting is refused before the stack overflows", "[reports]") {
    auto const nested = [](std::size_t depth) {
        return std::string(depth, '[') + std::string(depth, ']');
    };
    FlatJson document;

    CHECK(document.parse(nested(json_depth_max)) != nullptr);
    CHECK(document.parse(nested(1'000'000)) == nullptr);
}

}  // namespace brokersim::reports
