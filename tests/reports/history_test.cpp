// A history returns what was recorded, although it stores fields once for many sends.
#include "reports/history.h"

#include "broker_core/base/random.h"
#include "reports/history/history_json.h"

#include <catch2/catch.hpp>

#include <sstream>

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

TEST_CASE("history: ops in a series are written as those with facts of their own", "[reports]") {
    constexpr std::array<std::int64_t, 8> starts{
        0, 0, 1 << 27, std::int64_t{1} << 32, INT32_MAX, number_max, -number_max, offset_max - 3};
    broker::Random random{1, "series"};
    History plain;
    KeyId const key = plain.names.key("t/0");
    History shared = plain;
    History::Series ends;
    History::Series watermarks;
    auto const rarely = [&] { return random.below(20) == 0; };
    std::int64_t start = 0;
    std::size_t sharing = 0;
    for (int i = 0; i < 5000; ++i) {
        start = rarely() ? starts.at(random.below(starts.size())) : start;
        std::int64_t const offset = start + random.between(0, 3);
        std::uint32_t const node = rarely() ? 2 : 1;
        if (random.below(2) == 0) {
            std::int64_t const flushed = rarely() ? offset_max : offset;
            plain.leo(i, key, node, offset, flushed);
            shared.append_to(ends, OpKind::leo, i, key,
                             {.first = offset, .second = flushed, .node = node});
        } else {
            std::int64_t const epoch = rarely() ? absent : 4;
            plain.hw(i, key, node, offset, epoch);
            shared.append_to(watermarks, OpKind::hw, i, key,
                             {.first = offset, .epoch = epoch, .node = node});
        }
        sharing += shared.ops().back().first > 0 ? 1U : 0U;
    }
    CHECK((history_text(shared) == history_text(plain)));
    CHECK(sharing > 1000);
}

TEST_CASE("history: the ops of groups are written as they were read", "[reports]") {
    std::string const text =
        R"({"format":"brokersim-history/1","config":{"acks":"all","idempotent":true},"ops":9}
{"process":1,"type":"ok","f":"subscribe","group":"g","keys":["t/0","t/1"]}
{"process":1,"type":"ok","f":"join","generation":3,"member":"m-1","time":5}
{"process":1,"type":"ok","f":"assign","generation":3,"keys":["t/1"],"seek":true}
{"process":1,"type":"ok","f":"committed","offsets":{"t/0":4,"t/1":-1}}
{"process":1,"type":"ok","f":"reset","offsets":{"t/1":7},"to":"latest"}
{"process":1,"type":"ok","f":"handle","records":{"t/0":[[4,"a"]],"t/1":[[7,1],[8,2]]}}
{"process":1,"type":"info","f":"commit","group":"g","generation":3,"offsets":{"t/1":9}}
{"process":1,"type":"info","f":"leave"}
{"process":2,"type":"invoke","f":"delete_group","group":"h"}
)";
    std::istringstream in{text};
    REQUIRE(history_text(read_history(in, "groups").value()) == text);
}

}  // namespace brokersim::reports
