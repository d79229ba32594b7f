// `check --csv` judges lists that describe themselves or are named, and asks about others.
#include "reports/import/cells.h"
#include "reports/import/check_lists.h"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace brokersim::reports::lists {
namespace {

/// The codes of the anomalies, else the verdict, else the question. A tilde ends a line.
std::string judged(std::string sent, std::string received, const ListCheck& check = {}) {
    std::ranges::replace(sent, '~', '\n');
    std::ranges::replace(received, '~', '\n');
    auto const outcome = check_texts(check, sent, received);
    if (!outcome) {
        return outcome.error().text;
    }
    std::vector<std::string_view> codes;
    for (const Finding& finding : outcome->judgement.anomalies) {
        codes.push_back(code_name(finding.code));
    }
    return codes.empty() ? std::string{verdict_name(outcome->judgement.verdict)}
                         : fmt::format("{}", fmt::join(codes, " "));
}

const auto asks = Catch::Contains(" check --csv ");  // a question prints commands
const ListCheck complete{.known = {.is_complete = true}};

ListCheck with_second_as(std::string_view format) {
    return {.received = {.format = parse_format(format).value()}, .known = complete.known};
}

/// Ten messages up to the offset `last`. In `row`, {0} is the message and {1} its offset.
std::string rows_up_to(std::uint64_t last, std::string_view row, std::uint64_t left_out = 10) {
    std::string text;
    for (std::uint64_t i = 0; i < 10; ++i) {
        text += i == left_out ? ""
                              : fmt::format(fmt::runtime(row), fmt::format("m{}", i), last - 9 + i);
    }
    return text;
}

}  // namespace

TEST_CASE("lists: the judge finds a loss at every offset that a history may have", "[check]") {
    auto const last =
        static_cast<std::uint64_t>(GENERATE(as<std::int64_t>{}, 100, 1'000'000'000'000'000,
                                            number_max + 5, number_max + 100, offset_max));
    auto const [format, heading, row] =
        GENERATE(std::tuple{"", "value,offset~", "{0},{1}~"}, std::tuple{"", "", "0 {1} {0}~"},
                 std::tuple{"", "value;offset~", "{0};{1}.0~"},
                 std::tuple{"json", "", R"({{"value": "{0}", "offset": {1}}}~)"},
                 std::tuple{"python", "", "ConsumerRecord(offset={1}, value=b'{0}')~"},
                 std::tuple{"logfmt", "", "offset={1} value={0}~"});
    INFO(row << last);

    CHECK(judged("offset,value~" + rows_up_to(last, "{1},{0}~"), heading + rows_up_to(last, row, 4),
                 {.received = {.format = parse_format(format).value()}}) == "LOST_ACKED");
}

TEST_CASE("lists: the message about too large an offset names the largest one", "[check]") {
    std::uint64_t const last = GENERATE(std::uint64_t{offset_max} + 1, UINT64_MAX);

    CHECK_THAT(
        judged("value,offset~" + rows_up_to(last, "{0},{1}~"), "m1~m2"),
        Catch::Contains("in column 2 is no offset: write whole numbers up to 9223372036586340352"));
}

TEST_CASE("lists: every spelling of a number has the same limit", "[check]") {
    CHECK(formatted_number("9223372036586340352.0") == offset_max);
    CHECK(formatted_number("9,223,372,036,586,340,352") == offset_max);
    CHECK(formatted_number("1.2E+01") == 12);
    for (std::string_view const cell : {"9223372036586340353", "9,223,372,036,586,340,353", "1e19",
                                        "1.23457E+11", "12a", "1.5", "inf", ""}) {
        INFO(cell);
        CHECK(!formatted_number(cell));
    }
}

TEST_CASE("lists: times in a column without a name are no offsets", "[check]") {
    std::string const sent = rows_up_to(0, "{0}~");
    std::string const twice = rows_up_to(1'700'000'000'000, "{1} {0}~") + "1700000000001 m3";

    CHECK_THAT(judged(sent, twice, {.known = {.is_idempotent = true}}), asks);
    CHECK(judged(sent, twice,
                 {.received = {.columns = parse_columns("offset,value").value()},
                  .known = {.is_idempotent = true}}) == "DUPLICATE");
}

TEST_CASE("lists: two lists in one layout keep the offsets that headings name", "[check]") {
    std::string const heading = "partition,offset,value~";
    std::string_view const row = "0,{1},{0}~";

    CHECK(judged(heading + rows_up_to(9, row), heading + rows_up_to(9, row, 4)) == "LOST_ACKED");
}

TEST_CASE("lists: numbers within equal lines are no offsets without headings", "[check]") {
    CHECK(judged("1 1700 t=20~1 1701 t=21~1 1702 t=22", "1 1700 t=20~1 1702 t=22") ==
          "INCONCLUSIVE");
    CHECK(judged("order,line,item~1,1,apple~1,2,pear~1,3,plum",
                 "order,line,item~1,1,apple~1,3,plum") == "INCONCLUSIVE");
}

TEST_CASE("lists: a failed send is no lost line of a list in the same layout", "[check]") {
    CHECK_THAT(judged("0 0 m0~0 -1 m1~0 1 m2", "0 0 m0~0 1 m2", complete), asks);
}

TEST_CASE("lists: a line with an offset and no message is a record", "[check]") {
    std::string const sent = "partition,offset,value~0,0,apple~0,1,~0,2,plum~0,3,~0,4,fig";

    CHECK(judged(sent, "0 0 apple~0 2 plum~0 3 ~0 4 fig") == "LOST_ACKED");
    CHECK(judged(sent, sent) == "PASS");
    // Without offsets on both sides, nothing tells it from an empty line.
    CHECK(judged(sent, "apple~plum~fig") == "PASS");
    CHECK(judged("apple~plum~fig", sent) == "PASS");
}

TEST_CASE("lists: a failed send without a place may be stored anywhere", "[check]") {
    std::string const failed = GENERATE("t,-1,-1,e", "t,-1.0,-1,e", "t,t--1,-1,e", ",0,,e");

    CHECK(judged("topic,partition,offset,value~t,0,0,a~t,0,1,b~t,0,2,c~" + failed,
                 "value,topic,partition,offset~a,t,0,0~b,t,0,1~c,t,0,2~e,t,0,3") == "PASS");
}

TEST_CASE("lists: equal payloads take their partitions from the other list in turn", "[check]") {
    std::string const sent = GENERATE("a~b~a~b", "topic,value,status~t,a,ok~u,a,ok~t,b,ok~u,b,ok");
    std::string const received =
        GENERATE("topic,partition,offset,value~t,0,0,a~t,0,0,a~t,0,1,b~u,0,5,a~u,0,6,b",
                 "0 0 a~0 1 b~1 5 a~1 6 b");
    INFO(sent << " and " << received);

    CHECK(judged(sent, received) == "PASS");
}

TEST_CASE("lists: a key that agrees does not hide a changed payload", "[check]") {
    CHECK_THAT(judged("k1,apple~k2,pear~k3,plum~k4,fig", "k1,apple~k2,peal~k3,plum~k4,fig"),
               Catch::Contains("if the lines have columns"));
    CHECK(judged("id,payload~k1,apple~k2,pear", "id,payload~k1,apple~k2,peal") == "PHANTOM");
    CHECK_THAT(judged("customer-1,a~customer-2,b~customer-3,c",
                      "0,0,customer-1,a~0,1,customer-2,x~0,2,customer-3,c"),
               asks);
}

TEST_CASE("lists: times and references beside the messages accuse no broker", "[check]") {
    CHECK_THAT(judged("m1,10:00:01~m2,10:00:02~m3,10:00:03", "m1,10:00:01~m2,10:00:05~m3,10:00:06"),
               Catch::Contains("if the lines have columns"));
    CHECK(judged("value,ack,ref~m1,ok,req-1~m2,ok,req-2~m3,ok,req-3",
                 "value,ref~m1,req-1~m2,req-2-retry~m3,req-3") == "PASS");
}

TEST_CASE("lists: a word that all lines share is no message", "[check]") {
    CHECK_THAT(judged("order 1~order 2~order 3", "order 4~order 5~order 6", complete),
               Catch::Contains("no message in common"));
}

TEST_CASE("lists: records of another topic prove no loss", "[check]") {
    auto const [heading, orders, pay] =
        GENERATE(std::tuple{"topic,partition,offset,value", "orders,0", "pay,0"},
                 std::tuple{"partition,offset,value", "orders-0", "pay-0"});
    auto const list = [heading = heading, orders = orders, pay = pay](std::string_view rows) {
        return fmt::format(fmt::runtime(rows), heading, orders, pay);
    };
    std::string const sent = list("{0}~{1},0,apple~{1},1,pear~{1},2,plum~{2},50,fig~{2},51,kiwi");

    CHECK(judged(sent, list("{0}~{1},0,apple~{1},1,pear~{2},50,fig~{2},51,kiwi")) ==
          "INCONCLUSIVE");
    CHECK(judged(sent, "0 0 apple~0 1 pear~0 50 fig~0 51 kiwi") == "INCONCLUSIVE");
    CHECK(judged(sent, "0 0 apple~0 2 plum~0 50 fig~0 51 kiwi") == "LOST_ACKED");
    // The offsets of the topics overlap.
    CHECK(judged(list("{0}~{1},0,apple~{1},1,pear~{1},2,plum~{2},0,fig~{2},1,kiwi"),
                 list("{0}~{1},0,apple~{1},2,plum~{2},0,fig~{2},1,kiwi")) == "LOST_ACKED");
}

TEST_CASE("lists: a status that may be payload is no answer", "[check]") {
    CHECK_THAT(judged("id,status~o1,ok~o2,failed~o3,ok", "o1~o3", complete), asks);
    CHECK_THAT(judged("value,status~o1,ok~o2,failed~o3,ok", "value,status~o1,ok~o3,ok", complete),
               asks);
}

TEST_CASE("lists: no word for an abort passes unless the isolation level is known", "[check]") {
    auto const [heading, committed, aborted] = GENERATE(
        std::tuple{"outcome", "committed", "aborted"}, std::tuple{"outcome", "ok", "ROLLED_BACK"},
        std::tuple{"error", "", "TransactionAbortedException"},
        std::tuple{"aborted", "false", "true"}, std::tuple{"committed", "true", "false"});
    std::string const sent =
        fmt::format("value,offset,{0}~a,0,{1}~b,2,{2}~c,4,{1}", heading, committed, aborted);
    ListCheck const read_committed{.known = {.is_read_committed = true}};
    INFO(sent);

    CHECK_THAT(judged(sent, "0 0 a~0 2 b~0 4 c"), Catch::Contains("add --read-committed"));
    CHECK_THAT(judged(sent, "0 0 a~0 4 c"), Catch::Contains("add --read-committed"));
    CHECK(judged(sent, "0 0 a~0 2 b~0 4 c", read_committed) == "ABORTED_READ");
    CHECK(judged(sent, "0 0 a~0 4 c", read_committed) == "PASS");
}

TEST_CASE("lists: an unknown answer beside successes may be an abort", "[check]") {
    CHECK_THAT(judged("value,offset,outcome~a,0,ok~b,1,wycofane~c,2,ok", "0 0 a~0 1 b~0 2 c",
                      {.known = {.is_read_committed = true}}),
               Catch::Contains("\"wycofane\" in line 3"));
    CHECK_THAT(judged("value,ack,txn~a,ok,commit~b,ok,abort", "a~b"), asks);
    CHECK(judged("value,error~a,~b,Connection aborted~c,", "a~c", complete) == "PASS");
}

TEST_CASE("lists: keys and counts hide no copy", "[check]") {
    ListCheck const exact{.known = {.is_complete = true, .is_idempotent = true}};

    CHECK_THAT(judged("a~b~c", "7 0 0 a~8 0 1 b~9 0 2 c~8 0 3 b", exact), asks);
    CHECK_THAT(judged("a~b~c", "11\ta~12\tb~13\tc~12\tb", exact), asks);
    CHECK(judged("a~b", "value,count~a,1~b,2", exact) == "INCONCLUSIVE");
    CHECK_THAT(judged(R"({"order": "o1", "value": 10}~{"order": "o2", "value": 10})",
                      R"({"order":"o1","value":10}~{"order":"o1","value":10})", exact),
               asks);
}

TEST_CASE("lists: no number beside an answer overrules it", "[check]") {
    CHECK_THAT(judged("value,status,errors~a,ok,0~b,ok,1", "a", complete),
               Catch::Contains("did the broker store"));
    CHECK_THAT(judged("value,timeout~a,30~b,30~c,0", "a~c", complete),
               Catch::Contains("did the broker store"));
}

TEST_CASE("lists: tombstones count as the tools print them", "[check]") {
    CHECK(judged("value,offset~a,0~,1", "Offset:0\ta~Offset:1\tnull", complete) == "PASS");
    CHECK(judged("key,value~k1,a~k2,", "0 0 a~0 1 NULL", complete) == "PASS");
    CHECK(judged("key,value~k1,a~k2,", "0 0 a", complete) == "LOST_ACKED");
    CHECK(judged("key,value~k1,a~k2,", "a~null", complete) == "PASS");
}

TEST_CASE("lists: the output of the console consumer describes itself", "[check]") {
    for (auto const& [sent, first, second] :
         {std::tuple{"a~b", "Offset:0\tkey\ta~", "Offset:1\tkey\tb"},
          {"a~b", "Partition:0 | Offset:0 | a~", "Partition:0 | Offset:1 | b"},
          {"a~b", "a~",
           "b~[2027-01-04 10:00:00,123] ERROR Error processing message, terminating consumer "
           "process:~org.apache.kafka.common.errors.TimeoutException"}}) {
        INFO(first);
        CHECK(judged(sent, std::string{first} + second, complete) == "PASS");
        CHECK(judged(sent, first, complete) == "LOST_ACKED");
    }
}

TEST_CASE("lists: a named format refuses the first line that does not fit", "[check]") {
    for (auto const& [format, received, words] :
         {std::tuple{"kcat:%p %o %s\\n", "0 0 a~0 x b", "line 2: the line does not match"},
          {"kcat:%p%o %s", "00 a", "with some text between two fields"},
          {"kcat:%p %o", "0 0", "must have %s once"},
          {"kcat:%S %s\\n", "1 a~9 b", "line 2"},
          {"csv", "0,a~1,\"b\" c", "line 2: a quote stands inside a cell"},
          {"csv", "0,a~1,\"b~c", "line 2: a quoted cell does not end"},
          {"csv", "offset,value~0,a~1,b,c", "line 3: more cells than the heading has"},
          {"json", R"({"value":"a"}~{"value":"b")", "line 2: no whole record"},
          {"json", R"({"value":"a"}~{"value":"b","value":"c"})", "a field stands twice"},
          {"kcat-json", R"({"value":"a"})", "line 1: no object with topic"},
          {"console", "Offset:0\ta~b", "line 2: no labelled cells"},
          {"verifiable", R"({"name":"records_consumed","count":2})", "--verbose"},
          {"counted", "      1 a~b", "line 2: no count"},
          {"counted", "99999999999 a", "the counts exceed"},
          {"regex:(?P<value>", "a", "missing )"},
          {"regex:(?P<id>.*)", "a", "it needs a group (?P<value>..)"},
          {"regex:got (?P<value>.*)", "a", "1 lines do not match"},
          {"table", "a~b", "no heading with a border"}}) {
        INFO(format << " " << received);
        CHECK_THAT(judged("a~b", received, with_second_as(format)), Catch::Contains(words));
    }
}

TEST_CASE("lists: a verifiable producer that was killed has not logged all its sends", "[check]") {
    std::string const sent =
        R"({"name":"startup_complete"}~[2027-01-04] WARN Disconnected~)"
        R"({"name":"producer_send_success","value":"0","partition":0,"offset":0}~)"
        R"({"name":"producer_send_error","value":"1","message":"ok"}~)";

    CHECK(judged(sent, "0~1", complete) == "PASS");
    CHECK(judged(sent, "0", complete) == "PASS");
    CHECK_THAT(judged(sent, "0~1~2", complete), Catch::Contains("did not shut down"));
    CHECK(judged(sent + R"({"name":"shutdown_complete"})", "0~1~2", complete) == "PHANTOM");
}

}  // namespace brokersim::reports::lists
