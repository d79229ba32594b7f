// The longest time without an acknowledgement, and the rates for the chart of a run.
#include "reports/history/ack_gap.h"

#include "reports/history/send_rates.h"

#include <catch2/catch.hpp>

#include <initializer_list>

namespace brokersim::reports::ack_gap_test {
namespace {

struct Step {
    std::int64_t time = 0;
    OpType type = OpType::invoke;
    int message = 0;  // each has a process of its own
    const char* partition = "t/0";
};

History history_of(std::initializer_list<Step> steps, Acks acks = Acks::all) {
    History history;
    history.config.acks = acks;
    for (const Step& step : steps) {
        SendMop const mop{history.names.key(step.partition), history.names.value(step.message)};
        ProcessId const process = history.names.process(step.message);
        if (step.type == OpType::invoke) {
            history.send_invoke(step.time, process, {&mop, 1}, {});
        } else {
            history.send_done(step.time, process, step.type, {&mop, 1}, {});
        }
    }
    return history;
}

std::pair<std::int64_t, std::int64_t> gap_of(std::initializer_list<Step> steps) {
    AckGap const gap = longest_ack_gap(history_of(steps));
    return {gap.from_ns, gap.to_ns};
}

using Span = std::pair<std::int64_t, std::int64_t>;
constexpr OpType sent = OpType::invoke;
constexpr OpType acked = OpType::ok;
constexpr OpType given_up = OpType::info;

}  // namespace

TEST_CASE("ack gap: a time without sends is no outage", "[reports]") {
    CHECK(gap_of({{0, sent, 1}, {5, acked, 1}, {900, sent, 2}, {907, acked, 2}}) == Span{900, 907});
    CHECK(gap_of({{0, sent, 1}, {50, given_up, 1}, {900, sent, 2}, {907, acked, 2}}) ==
          Span{0, 50});
}

TEST_CASE("ack gap: any acknowledgement of the partition ends it", "[reports]") {
    CHECK(gap_of({{0, sent, 1}, {10, sent, 2}, {30, acked, 2}, {100, acked, 1}}) == Span{30, 100});
}

TEST_CASE("ack gap: it lasts through sends that fail one after another", "[reports]") {
    CHECK(gap_of({{0, sent, 1}, {50, given_up, 1}, {60, sent, 2}, {110, given_up, 2}}) ==
          Span{0, 110});
}

TEST_CASE("ack gap: a healthy partition does not hide a silent one", "[reports]") {
    AckGap const gap = longest_ack_gap(
        history_of({{0, sent, 1, "t/1"}, {40, sent, 2}, {45, acked, 2}, {80, sent, 3}}));

    CHECK(gap.partition == "t/1");
    CHECK(gap.length_ns() == 80);
}

TEST_CASE("ack gap: sends with acks=0 wait for nothing", "[reports]") {
    CHECK(longest_ack_gap(history_of({{0, sent, 1}, {70, given_up, 1}}, Acks::zero))
              .partition.empty());
}

TEST_CASE("send rates: a send to the partition counts in the slice in which it ends", "[reports]") {
    constexpr std::int64_t second = 1'000'000'000;
    SendRates const rates = send_rates(history_of({{0, sent, 1},
                                                   {0, sent, 2},
                                                   {1000, acked, 1},
                                                   {2000, sent, 3},
                                                   {second, acked, 2},
                                                   {second, given_up, 3},
                                                   {second, sent, 4, "t/1"},
                                                   {2 * second, acked, 4, "t/1"}}),
                                       "t/0");

    REQUIRE(rates.slices.size() > 2);
    CHECK(rates.slices.front().acked == 1);
    CHECK(rates.slices.front().max_latency_ns == 1000);
    CHECK(rates.slices[1].acked == 0);
    CHECK(rates.slices.back().failed == 1);
    CHECK(rates.slices.back().median_latency_ns == second);
}

}  // namespace brokersim::reports::ack_gap_test
