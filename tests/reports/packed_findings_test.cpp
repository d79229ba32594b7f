// Packed findings are the same findings in the same order.
#include "reports/judge/packed_findings.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {
namespace {

/// Numbers on both sides of every length, and texts with the bytes that the encoding uses itself.
std::vector<Datum> awkward_values() {
    using namespace std::string_literals;
    std::vector<Datum> values{Datum{}};
    auto const add_number = [&](std::int64_t number) {
        values.push_back({.kind = Datum::Kind::number, .number = number, .text = {}});
    };
    for (unsigned bits = 0; bits < 64; bits += 8) {
        std::int64_t const power = std::int64_t{1} << bits;
        for (std::int64_t const number : {power - 1, power, -power, -power - 1}) {
            add_number(number);
        }
    }
    add_number(INT64_MAX);
    add_number(INT64_MIN);
    for (const std::string& text : {""s, "\0"s, "\0\0"s, "\0\xff"s, "\x01"s, "\x14"s, "\xff"s, "a"s,
                                    "a\0"s, "a\0b"s, "a\x01"s, "ab"s, "\xc3\xa9"s}) {
        values.push_back({.kind = Datum::Kind::text, .number = 0, .text = text});
    }
    return values;
}

}  // namespace

TEST_CASE("packed findings: sort as findings do, and keep every value", "[judge]") {
    std::vector<Datum> const values = awkward_values();
    std::vector<Finding> expected;
    for (const Datum& first : values) {
        for (const Datum& second : values) {
            for (const std::vector<Datum>& list :
                 {std::vector<Datum>{}, {first}, {first, second}}) {
                expected.push_back(
                    {Code::torn_batch, {{"present", true, list}, {"key", false, {second}}}});
            }
        }
    }
    PackedFindings packed;
    for (const Finding& finding : expected) {
        packed.add(finding.code, finding.fields);
    }
    packed.sort();
    std::sort(expected.begin(), expected.end());

    REQUIRE(packed.count(Code::torn_batch) == expected.size());
    for (std::size_t i = 0; i < expected.size(); ++i) {
        REQUIRE(packed.at(Code::torn_batch, i) == expected[i]);
    }
}

TEST_CASE("packed findings: each code has its own fields, or none", "[judge]") {
    Finding const lost{Code::lost_acked, {{"offset", false, {Datum{}}}}};
    PackedFindings packed;
    packed.add(Code::vacuous, {});
    packed.add(lost.code, lost.fields);
    packed.sort();

    CHECK(packed.count(Code::duplicate) == 0);
    CHECK(packed.at(Code::lost_acked, 0) == lost);
    CHECK(packed.at(Code::vacuous, 0) == Finding{Code::vacuous, {}});
}

}  // namespace brokersim::reports
