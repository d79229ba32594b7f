// A history returns what was recorded, although it stores fields once for many sends and moves its
// arrays piece by piece.
#include "reports/history.h"

#include "broker_core/base/random.h"
#include "reports/large_arrays.h"

#include <catch2/catch.hpp>

#include <numeric>

namespace brokersim::reports {

TEST_CASE("history: each send keeps its own fields", "[reports]") {
    constexpr std::array<std::int64_t, 9> sequences{
        absent,    -number_max, -1, 0, 1, INT32_MAX, std::int64_t{INT32_MAX} + 1,
        INT32_MIN, number_max};
    broker::Random random{1, "send fields"};
    History history;
    SendMop const mop{history.names.key("t/0"), history.names.value(1)};
    std::vector<SendFields> given;
    for (int i = 0; i < 5000; ++i) {
        SendFields& fields = given.emplace_back();
        fields.sequence = sequences.at(random.below(sequences.size()));
        fields.pid = random.below(8) == 0 ? 7 : absent;
        ProcessId const process = history.names.process(random.between(0, 2));
        if (random.below(2) == 0) {
            history.send_invoke(i, process, {&mop, 1}, fields);
        } else {
            history.send_done(i, process, OpType::ok, {&mop, 1}, fields);
        }
    }
    for (std::size_t i = 0; i < given.size(); ++i) {
        REQUIRE(history.send_fields(history.ops()[i]) == given[i]);
    }
}

TEST_CASE("large arrays: growth keeps every element", "[reports]") {
    std::vector<std::uint32_t> numbers(2'500'001);
    std::iota(numbers.begin(), numbers.end(), 1U);
    std::vector<std::uint32_t> const before = numbers;
    reserve_large(numbers, 2 * numbers.size());
    CHECK((numbers == before));
}

}  // namespace brokersim::reports
