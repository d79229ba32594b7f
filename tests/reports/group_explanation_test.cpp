// The story of a group's failure, in the explanation, the lanes and the exports.
#include "reports/diagnosis/group_explanation.h"

#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/lanes.h"
#include "reports/pages/exports.h"

#include <catch2/catch.hpp>

namespace brokersim::reports {

namespace {

/// One member commits 5, the coordinator moves, many commits are refused, and its successor gets no
/// offset.
Timeline forgotten_commit() {
    Timeline timeline;
    timeline.brokers = 2;
    timeline.partitions = {{"orders/0"}, {"__consumer_offsets/0"}};
    timeline.group_clients = {
        {"billing/1.1", "billing"}, {"billing/2.1", "billing"}, {"billing-2/1.1", "billing-2"}};
    timeline.moments = {{.change = Change::became_leader, .node = 1, .partition = 1, .event = 1},
                        {.change = Change::became_leader, .node = 2, .partition = 1, .event = 30}};
    auto const add = [&](std::uint32_t client, OpKind kind, OpType type, std::int64_t offset) {
        auto const op = static_cast<std::uint32_t>(timeline.group_steps.size());
        timeline.group_steps.push_back({.event = 10 + op,
                                        .generation = kind == OpKind::committed ? -1 : 3,
                                        .op = op,
                                        .client = client,
                                        .kind = kind,
                                        .type = type,
                                        .parts = {{0, offset, offset}}});
        timeline.moments.push_back({.change = Change::group, .event = 10 + op, .item = op});
    };
    add(0, OpKind::assign, OpType::ok, -1);
    add(0, OpKind::commit, OpType::ok, 5);
    add(2, OpKind::commit, OpType::ok, 9);
    for (int i = 0; i < 30; ++i) {
        add(0, OpKind::commit, OpType::fail, 6 + i);
    }
    add(1, OpKind::committed, OpType::ok, -1);
    std::ranges::stable_sort(timeline.moments, {}, &Moment::event);
    return timeline;
}

}  // namespace

TEST_CASE("groups: a failure cites the commit that was at stake", "[groups]") {
    using Catch::Matchers::Contains;
    Timeline const timeline = forgotten_commit();
    auto const text = [](std::string_view name, std::string value) {
        return Field{name, false, {{Datum::Kind::text, 0, std::move(value)}}};
    };
    auto const number = [](std::string_view name, std::int64_t value) {
        return Field{name, false, {{Datum::Kind::number, value, ""}}};
    };
    Judgement judgement;
    judgement.anomalies = {{Code::commit_lost,
                            {text("key", "orders/0"), text("group", "billing"), number("op", 33),
                             number("acknowledged", 1)}}};
    Failure const failure = GENERATE(
        Failure{.violated = "COMMIT_LOST"},
        Failure{.violated = "G3", .event = 43, .text = "no offset for orders/0 in group billing"});
    Diagnosis const diagnosis = diagnose(timeline, failure, judgement);
    CHECK(diagnosis.signature == failure.violated + "/offsets/none");
    CHECK(diagnosis.event == 43);
    std::string const story = explain_text(timeline, diagnosis);
    CHECK_THAT(story, Contains("n1 was the coordinator, and n2 took over at event 30"));
    CHECK_THAT(story, Contains(">       11    0.000000 s  billing/1.1     commit acknowledged in "
                               "generation 3: orders/0 at 5\n  (12 steps omitted)\n"));
    CHECK_THAT(story, Contains("billing/2.1     OffsetFetch answered: orders/0 has none"));
    CHECK_THAT(story, !Contains("billing-2"));
}

TEST_CASE("groups: lanes and traces show assignments and commits", "[groups]") {
    using Catch::Matchers::Contains;
    Timeline const timeline = forgotten_commit();
    CHECK_THAT(lanes_text(timeline, {}), Contains("billing/1.1: owns orders/0 in generation 3"));
    CHECK_THAT(lanes_text(timeline, {.node = 1}), !Contains("billing"));
    CHECK_THAT(perfetto_json(timeline), Contains(R"("name":"group billing-2")") &&
                                            Contains("commit refused in generation 3"));
}

}  // namespace brokersim::reports
