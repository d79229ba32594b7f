// `check --csv` takes the offsets that a history may have, in every form of a list.
#include "reports/csv_cells.h"
#include "reports/csv_history.h"
#include "reports/judge.h"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <array>
#include <sstream>

namespace brokersim::reports {
namespace {

/// In a row, {0} stands for the message and {1} for its offset.
struct ListForm {
    std::string_view heading;
    std::string_view row;
};
constexpr ListForm list_with_heading{"value,offset\n", "{0},{1}\n"};
constexpr ListForm list_of_kcat{"", "0 {1} {0}\n"};
constexpr std::array list_forms{list_with_heading,
                                list_of_kcat,
                                ListForm{"value;offset\n", "{0};{1}.0\n"},
                                ListForm{"", "{{\"value\": \"{0}\", \"offset\": {1}}}\n"},
                                ListForm{"", "ConsumerRecord(offset={1}, value=b'{0}')\n"},
                                ListForm{"", "offset={1} value={0}\n"}};

/// Ten messages up to the offset `last`; the second list has this form and lacks "m4". The first
/// one always has headings, since `check` takes equal lines without them for whole messages.
tl::expected<CsvLists, std::string> lists_up_to(std::uint64_t last, ListForm form,
                                                std::uint64_t step = 1) {
    std::stringstream sent;
    std::stringstream received;
    sent << list_with_heading.heading;
    received << form.heading;
    for (std::uint64_t i = 0; i < 10; ++i) {
        auto const row_in = [&](ListForm list) {
            return fmt::format(fmt::runtime(list.row), fmt::format("m{}", i),
                               last - (9 - i) * step);
        };
        sent << row_in(list_with_heading);
        received << (i == 4 ? "" : row_in(form));
    }
    return read_lists(sent, received, {}, Alike::doubtful);
}

}  // namespace

TEST_CASE("lists: the judge finds a loss at every offset that a history may have", "[check]") {
    std::int64_t const last = GENERATE(as<std::int64_t>{}, 100, 1'000'000'000'000'000,
                                       number_max + 5, number_max + 100, offset_max);
    bool const is_complete = GENERATE(false, true);
    for (ListForm const form : list_forms) {
        INFO(form.row << last);
        auto const lists = lists_up_to(static_cast<std::uint64_t>(last), form);
        REQUIRE(lists);
        CHECK(lists->received.messages.back().offset == last);

        auto const judgement = judge(csv_history(*lists, {.is_complete = is_complete}).history);
        REQUIRE(judgement);
        CHECK(judgement->count(Code::lost_acked) == 1);
        CHECK(judgement->count(Code::unseen) == 0);
    }
}

TEST_CASE("lists: the message about too large an offset names the largest one", "[check]") {
    for (std::uint64_t const last : {std::uint64_t{offset_max} + 1, UINT64_MAX}) {
        auto const lists = lists_up_to(last, list_with_heading);

        REQUIRE(!lists);
        CHECK_THAT(lists.error(), Catch::Contains("in column 2 of the first list is no offset: "
                                                  "the largest is 9223372036586340352."));
    }
}

TEST_CASE("lists: times in a column without a heading are no offsets", "[check]") {
    CHECK(!lists_up_to(1'700'000'000'000, list_of_kcat)->received.has(CsvField::offset));
    CHECK(!lists_up_to(1'700'000'000'000'000, list_of_kcat, 40)->received.has(CsvField::offset));
    CHECK(lists_up_to(1'700'000'000'000'000, list_of_kcat)->received.has(CsvField::offset));
    CHECK(lists_up_to(1'700'000'000'000, list_with_heading)->received.has(CsvField::offset));
}

TEST_CASE("lists: every spelling of a number has the same limit", "[check]") {
    CHECK(csv_number("9223372036586340352") == offset_max);
    CHECK(csv_number("9.223372036586340352e+18") == offset_max);
    CHECK(csv_grouped_number("9,223,372,036,586,340,352") == offset_max);
    for (std::string_view const cell :
         {"9223372036586340353", "9223372036586340353.0", "9,223,372,036,586,340,353", "1e19",
          "99999999999999999999999"}) {
        INFO(cell);
        CHECK((!csv_number(cell) && !csv_grouped_number(cell)));
        CHECK(is_above_offset_max(cell));
    }
    for (std::string_view const cell : {"9223372036586340352.0", "12a", "1.5", "-1", "inf", ""}) {
        CHECK(!is_above_offset_max(cell));
    }
}

}  // namespace brokersim::reports
