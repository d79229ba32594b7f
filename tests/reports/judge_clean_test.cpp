// The boundary of the judge's fast path: for each condition of a clean history, one that meets it
// and the nearest that do not. The other tests of the judge compare both paths on many more.
#include "broker_core/base/random.h"
#include "reports/history/history_json.h"
#include "reports/judge/taken_offsets.h"
#include "tests/reports/both_ways.h"
#include "tests/reports/history_generator.h"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <set>
#include <sstream>

namespace brokersim::reports {

namespace clean_test {

using Text = std::string;

/// A send of the values to the key "k". first: the offset of the first one, or absent.
Text sends(const Text& type, const std::vector<int>& values, std::int64_t first = absent,
           const Text& more = "", int process = 1) {
    std::vector<Text> mops;
    for (int const value : values) {
        mops.push_back(fmt::format(R"({{"f":"send","key":"k","value":{},"offset":{}}})", value,
                                   first == absent ? "null" : std::to_string(first++)));
    }
    return fmt::format(R"({{"process":{},"type":"{}","f":"send","mops":[{}]{}}})", process, type,
                       fmt::join(mops, ","), more) +
           "\n";
}
Text acked(int value, std::int64_t offset, const Text& more = "") {
    return sends("invoke", {value}, absent, more) + sends("ok", {value}, offset);
}
Text polls(const Text& records, const Text& more = "", const Text& type = "ok") {
    return R"({"process":2,"type":")" + type + R"(","f":"poll","mops":[{"f":"poll","records":)" +
           R"({"k":)" + records + "}" + more + "}]}\n";
}
Text drains(std::int64_t start, std::int64_t hw, const Text& records, const Text& more = "") {
    return fmt::format(R"({{"process":"drain","type":"ok","f":"drain","key":"k","start":{},)"
                       R"("hw":{},"records":{}{}}})",
                       start, hw, records, more) +
           "\n";
}
Text observes(const Text& f, const Text& more = "") {
    return R"({"process":"sim","type":"info","key":"k","node":1,"f":")" + f + "\"" + more + "}\n";
}

History history_of(const Text& ops, const Text& config = "") {
    std::istringstream in{R"({"format":"brokersim-history/1","config":{"acks":"all",)"
                          R"("idempotent":true)" +
                          config + "}}\n" + ops};
    auto history = read_history(in, "test");
    INFO((history ? "" : history.error().text));
    REQUIRE(history.has_value());
    return std::move(*history);
}

/// Whether the fast path takes the history; if so, with the result of the rules.
bool is_clean(const Text& ops, const Text& config = "") {
    History const history = history_of(ops, config);
    INFO(ops);
    REQUIRE(tests::judge_both_ways(history).has_value());
    return judge_clean(history).has_value();
}

Text const two = acked(10, 0) + acked(11, 1);
Text const both = "[[0,10],[1,11]]";
Text const drain_of_both = drains(0, 2, both);

TEST_CASE("judge, clean: a completion has the list of an open send", "[judge]") {
    Text const open = sends("invoke", {10, 11});
    CHECK(is_clean(open + sends("ok", {10, 11}, 0) + drain_of_both));
    CHECK(is_clean(sends("ok", {10, 11}, 0) + drain_of_both));
    CHECK(is_clean(sends("invoke", {10}) + sends("ok", {11}, 1, "", 3) + drain_of_both));
    CHECK_FALSE(is_clean(sends("invoke", {10}) + sends("ok", {11}, 0) + drains(0, 1, "[[0,11]]")));
    CHECK_FALSE(is_clean(open + sends("ok", {10}, 0) + drains(0, 1, "[[0,10]]")));
    CHECK_FALSE(is_clean(open + sends("ok", {11, 10}, 0) + drains(0, 2, "[[0,11],[1,10]]")));

    History twice = history_of(two + drain_of_both);
    SendMop const again{twice.names.key("k"), twice.names.value(10)};
    twice.send_invoke(absent, twice.names.process(1), {&again, 1});
    CHECK_FALSE(judge_clean(twice).has_value());
}

TEST_CASE("judge, clean: one offset for each message, one message at each offset", "[judge]") {
    CHECK(is_clean(two + polls(both) + drain_of_both));
    CHECK_FALSE(is_clean(two + drains(0, 3, "[[0,10],[1,11],[2,11]]")));
    CHECK_FALSE(is_clean(two + drains(0, 3, "[[0,10],[1,11],[1,11]]")));
    CHECK_FALSE(is_clean(two + drains(0, 3, "[[0,10],[1,11],[2,12]]")));
    CHECK_FALSE(is_clean(two + drains(0, 3, both, R"(,"control":[1])")));
    CHECK_FALSE(is_clean(two + sends("invoke", {12}) + polls("[[2,12]]") + acked(13, 2) +
                         drains(3, 3, "[]")));
    CHECK_FALSE(is_clean(polls("[[0,10]]") + two + drain_of_both));
    CHECK(is_clean(two + sends("fail", {12}) + drain_of_both));
    CHECK_FALSE(is_clean(two + sends("fail", {12}) + polls("[[2,12]]") + drains(3, 3, "[]")));
}

TEST_CASE("judge, clean: messages are in the order of time and of their numbers", "[judge]") {
    Text const swapped = drains(0, 2, "[[0,11],[1,10]]");
    auto const overlapping = [&](const Text& first, const Text& second) {
        return sends("invoke", {10}, absent, first) + sends("invoke", {11}, absent, second) +
               sends("ok", {10}, 1) + sends("ok", {11}, 0) + swapped;
    };
    CHECK(is_clean(overlapping("", "")));
    CHECK_FALSE(is_clean(acked(10, 1) + acked(11, 0) + swapped));
    CHECK(is_clean(acked(10, 1) + acked(11, 0) + swapped, R"(,"realtime":false)"));
    CHECK_FALSE(is_clean(sends("invoke", {10}) + polls("[[1,10]]") + acked(11, 0) + swapped));
    CHECK_FALSE(is_clean(overlapping(R"(,"seq":0)", R"(,"seq":1)")));
    CHECK(is_clean(overlapping(R"(,"seq":0)", R"(,"seq":1,"pid":1)")));
    CHECK(is_clean(acked(10, 0, R"(,"seq":0)") + acked(11, 1, R"(,"seq":1)") + drain_of_both));
    CHECK_FALSE(
        is_clean(acked(10, 0, R"(,"seq":1)") + acked(11, 1, R"(,"seq":0)") + drain_of_both));
    CHECK_FALSE(is_clean(sends("ok", {10, 11}) + swapped));
}

TEST_CASE("judge, clean: a batch is whole from the log start on", "[judge]") {
    Text const batch = acked(9, 0) + sends("info", {10, 11}, absent, R"(,"batch":true)");
    CHECK(is_clean(batch + drains(0, 3, "[[0,9],[1,10],[2,11]]")));
    CHECK(is_clean(batch + drains(0, 1, "[[0,9]]")));
    CHECK(is_clean(batch + drains(2, 3, "[[2,11]]")));
    CHECK_FALSE(is_clean(batch + drains(1, 3, "[[2,11]]", R"(,"control":[1])")));
    CHECK_FALSE(is_clean(batch + drains(0, 2, "[[0,9],[1,10]]")));
    CHECK_FALSE(is_clean(batch + drains(0, 4, "[[0,9],[1,10],[3,11]]", R"(,"control":[2])")));
}

TEST_CASE("judge, clean: consumers read forwards and pass no record", "[judge]") {
    Text const seek = R"({"process":2,"type":"ok","f":"assign","keys":["k"],"seek":0})"
                      "\n";
    CHECK(is_clean(two + polls(both) + seek + polls(both)));
    CHECK_FALSE(is_clean(two + polls(both) + polls("[[1,11]]")));
    CHECK(is_clean(two + polls("[[1,11]]", R"(,"from":{"k":1})") + drain_of_both));
    CHECK_FALSE(is_clean(two + polls("[[1,11]]", R"(,"from":{"k":0})") + drain_of_both));
    CHECK(is_clean(two + polls(both, R"(,"hw":{"k":2})")));
    CHECK_FALSE(is_clean(two + polls(both, R"(,"hw":{"k":1})")));
    CHECK_FALSE(is_clean(two + polls(both, "", "info")));
    CHECK(is_clean(acked(10, 0) + acked(11, 65) + polls("[[0,10],[65,11]]")));
    CHECK_FALSE(is_clean(acked(10, 0) + acked(11, 66) + polls("[[0,10],[66,11]]")));
}

TEST_CASE("judge, clean: each acknowledged message is there, or below the start", "[judge]") {
    CHECK_FALSE(is_clean(two + polls("[[0,10]]")));
    CHECK_FALSE(is_clean(two + drains(0, 1, "[[0,10]]")));
    CHECK(is_clean(two + drains(1, 2, "[[1,11]]")));
    CHECK_FALSE(is_clean(acked(10, 0, R"(,"acks":"1")") + acked(11, 1) + drains(1, 2, "[[1,11]]")));
    CHECK_FALSE(is_clean(acked(10, absent) + acked(11, 1) + drains(1, 2, "[[1,11]]")));
    CHECK_FALSE(is_clean(two + sends("info", {12}) + polls("[[2,12]]") + drain_of_both));
    CHECK(is_clean(two + drains(0, 3, both, R"(,"control":[2])")));
    CHECK_FALSE(is_clean(two + drains(0, 3, both)));
    CHECK(is_clean(two + drains(0, 3, both), R"(,"contiguous":false)"));
    CHECK_FALSE(is_clean(acked(10, 0) + sends("invoke", {11}) + drain_of_both + sends("ok", {11})));
    CHECK_FALSE(is_clean(sends("info", {10, 11}) + drain_of_both));
}

TEST_CASE("judge, clean: what excuses or complicates a history goes to the rules", "[judge]") {
    CHECK(is_clean(two + observes("budget_exceeded", R"(,"reason":"power_loss")") + drain_of_both));
    CHECK_FALSE(is_clean(two + observes("budget_exceeded") + drain_of_both));
    CHECK_FALSE(is_clean(two + observes("deleted") + drain_of_both));
    CHECK_FALSE(is_clean(two + drain_of_both, R"(,"compacted":true)"));
    CHECK_FALSE(is_clean(two + drains(0, 2, both, R"(,"corrupt":[1])")));
    CHECK_FALSE(is_clean(two + polls(both, R"(,"corrupt":{"k":[1]})")));
    CHECK_FALSE(is_clean(acked(10, 0, R"(,"acks":"0")") + acked(11, 1) + drain_of_both));

    History counted = history_of(two + drain_of_both);
    counted.count_only(counted.names.value(11));
    CHECK_FALSE(judge_clean(counted).has_value());

    History many_keys = history_of(two + drain_of_both);
    while (many_keys.names.key_count() < Fate::unsent) {
        many_keys.names.key(std::to_string(many_keys.names.key_count()));
    }
    CHECK(judge_clean(many_keys).has_value());
    many_keys.names.key("one more");
    CHECK_FALSE(judge_clean(many_keys).has_value());
}

TEST_CASE("judge, clean: offsets far apart count as the slots of the rules do", "[judge]") {
    auto const slots = [](std::int64_t first, std::int64_t second) {
        History history = history_of(acked(10, 0) + acked(11, 1) + polls("[[0,10]]"));

        history.rename_sends(history.ops()[1])[0].offset = first;
        history.rename_sends(history.ops()[3])[0].offset = second;
        history.rename_records(history.parts(history.ops()[4])[0].records)[0].offset = first;
        Record const record{second, history.names.value(11)};
        PollPart const part{.key = history.names.key("k"), .records = {&record, 1}};
        history.poll_done(absent, history.names.process(3), OpType::ok, {&part, 1});
        REQUIRE(tests::judge_both_ways(history).has_value());
        auto const clean = judge_clean(history);
        return clean ? clean->looked_at[static_cast<std::size_t>(Code::corrupt_record)] : 0;
    };
    CHECK(slots(0, 79) == 80);
    CHECK(slots(0, 80) == 2);
    CHECK(slots(0, 1'000'000) == 0);
    CHECK(slots(offset_max - 8, offset_max) == 9);
}

TEST_CASE("judge, clean: the rules about brokers still report", "[judge]") {
    auto const count = [](const Text& ops, Code code) {
        REQUIRE(is_clean(ops));
        return judge(history_of(ops)).value().count(code);
    };
    CHECK(count(two + polls(both, R"(,"hw":{"k":3})") + drain_of_both, Code::hw_regression) == 1);
    CHECK(count(two + polls(both, R"(,"hw":{"k":2})") + drain_of_both, Code::hw_regression) == 0);
    CHECK(count(observes("leo", R"(,"leo":1,"flushed":1)") + two + drain_of_both,
                Code::ack_before_durable) == 1);
}

TEST_CASE("judge: watermarks that never fall count as if their rule had walked", "[judge]") {
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
        std::istringstream file{tests::legal_history(seed)};
        History history = read_history(file, "file").value();
        auto const counted = judge(history).value().looked_at;
        history.leo(absent, history.names.key("unused"), 1, 0, 0);
        INFO(seed);
        REQUIRE(counted == judge(history).value().looked_at);
    }
}

TEST_CASE("judge, clean: many of the random legal histories are clean", "[judge]") {
    int clean = 0;
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
        std::istringstream file{tests::legal_history(seed)};
        clean += judge_clean(read_history(file, "file").value()).has_value() ? 1 : 0;
    }
    CHECK(clean > 50);
}

TEST_CASE("taken offsets: a set that grows in both directions, but not far", "[reports]") {
    broker::Random random{1, "offsets", 0};
    for (std::int64_t const middle : {std::int64_t{700}, number_max}) {
        TakenOffsets taken;
        std::set<std::int64_t> expected;
        for (std::uint64_t reach = 1; reach < 700; ++reach) {
            auto const step = static_cast<std::int64_t>(random.below(reach));
            std::int64_t const offset = reach % 2 == 0 ? middle + step : middle - step;
            REQUIRE(taken.has(offset) == expected.contains(offset));
            REQUIRE(taken.take(offset) == expected.insert(offset).second);
            REQUIRE(taken.count() == expected.size());
            REQUIRE(taken.lowest() == *expected.begin());
            REQUIRE(taken.highest() == *expected.rbegin());
        }
        CHECK_FALSE(taken.take(middle + 1'000'000));
    }
}

}  // namespace clean_test

}  // namespace brokersim::reports
