// `check --csv` finds out which numbers of two lists are places, and in which topic.
#include "reports/csv_history.h"
#include "reports/judge.h"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <string>

namespace brokersim::reports {
namespace {

/// A bar ends a line.
CsvLists lists_of_text(std::string sent, std::string received) {
    std::replace(sent.begin(), sent.end(), '|', '\n');
    std::replace(received.begin(), received.end(), '|', '\n');
    std::istringstream first{sent};
    std::istringstream second{received};
    auto lists = read_lists(first, second, {}, Alike::doubtful);
    INFO((lists ? "" : lists.error()));
    REQUIRE(lists);
    return *lists;
}

/// "lost 1, unseen 0, other anomalies 0"
std::string findings_of_text(const std::string& sent, const std::string& received) {
    Judgement const judgement =
        judge(csv_history(lists_of_text(sent, received), {}).history).value();
    auto const others = std::ranges::count_if(judgement.anomalies, [](const Finding& finding) {
        return finding.code != Code::lost_acked && finding.code != Code::poll_skip;
    });
    return fmt::format("lost {}, unseen {}, other anomalies {}", judgement.count(Code::lost_acked),
                       judgement.count(Code::unseen), others);
}

const std::string one_is_lost = "lost 1, unseen 0, other anomalies 0";
const std::string one_is_unseen = "lost 0, unseen 1, other anomalies 0";
const std::string all_are_found = "lost 0, unseen 0, other anomalies 0";

}  // namespace

TEST_CASE("lists: two lists in one layout keep the offsets that headings name", "[check]") {
    auto const [heading, row] =
        GENERATE(std::pair{"partition,offset,value|", "0,{0},m{0}|"},
                 std::pair{"", R"({{"partition": 0, "offset": {0}, "payload": "m{0}"}}|)"},
                 std::pair{"", "partition=0 offset={0} value=m{0}|"},
                 std::pair{"partition,offset,value,status|", "0,{0},m{0},{1}|"});
    std::string sent = heading;
    std::string received = heading;
    for (int offset = 0; offset < 10; ++offset) {
        std::string const line =
            fmt::format(fmt::runtime(row), offset, offset % 2 == 0 ? "failed" : "ok");
        sent += line;
        received += offset == 4 ? "" : line;
    }
    INFO(sent);
    CHECK(findings_of_text(sent, received) == one_is_lost);
}

TEST_CASE("lists: numbers within equal lines are no offsets without headings", "[check]") {
    std::string const sent = "1 1700 t=20|1 1701 t=21|1 1702 t=22";
    std::string const received = "1 1700 t=20|1 1702 t=22";

    CHECK(findings_of_text(sent, received) == one_is_unseen);
    CHECK(lists_of_text(sent, received).roles_with_offsets ==
          std::vector{CsvField::partition, CsvField::offset, CsvField::value});
    CHECK(findings_of_text("order,line,item|1,1,apple|1,2,pear|1,3,plum",
                           "order,line,item|1,1,apple|1,3,plum") == one_is_unseen);
}

TEST_CASE("lists: a line with an offset and no message is a record", "[check]") {
    std::string const sent = "partition,offset,value|0,0,apple|0,1,|0,2,plum|0,3,|0,4,fig";

    CHECK(findings_of_text(sent, "0 0 apple|0 2 plum|0 3 |0 4 fig") == one_is_lost);
    CHECK(findings_of_text(sent, sent) == all_are_found);
    // Without offsets on both sides, nothing tells it from an empty line.
    CHECK(findings_of_text(sent, "apple|plum|fig") == all_are_found);
    CHECK(findings_of_text("apple|plum|fig", sent) == all_are_found);
}

TEST_CASE("lists: a failed send without a place may be stored anywhere", "[check]") {
    std::string const received = "value,topic,partition,offset|a,t,0,0|b,t,0,1|c,t,0,2|e,t,0,3";
    std::string const failed = GENERATE("t,-1,-1,e", "t,-1.0,-1,e", "t,t--1,-1,e", ",0,,e");

    CHECK(findings_of_text("topic,partition,offset,value|t,0,0,a|t,0,1,b|t,0,2,c|" + failed,
                           received) == all_are_found);
}

TEST_CASE("lists: equal payloads take their partitions from the other list in turn", "[check]") {
    std::string const sent = GENERATE("a|b|a|b", "topic,value,status|t,a,ok|u,a,ok|t,b,ok|u,b,ok");
    std::string const received =
        GENERATE("topic,partition,offset,value|t,0,0,a|t,0,0,a|t,0,1,b|u,0,5,a|u,0,6,b",
                 "0 0 a|0 1 b|1 5 a|1 6 b");
    INFO(sent << " and " << received);

    CHECK(findings_of_text(sent, received) == all_are_found);
}

TEST_CASE("lists: a key that agrees does not hide a changed payload", "[check]") {
    std::string const heading = GENERATE("", "id,payload\n");
    std::istringstream sent{heading + "k1,apple\nk2,pear\nk3,plum\nk4,fig\n"};
    std::istringstream received{heading + "k1,apple\nk2,peal\nk3,plum\nk4,fig\n"};
    auto const lists = read_lists(sent, received, {}, Alike::doubtful);

    REQUIRE_FALSE(lists);
    CHECK(lists.error() ==
          R"("k2" was sent with "pear" in column 2 and received with "peal"; such rows: 1 of 4. )"
          "If that column has the messages, add --sent-columns=-,value --received-columns=-,value; "
          "if it does not matter, add --sent-columns=value,- --received-columns=value,-");
}

TEST_CASE("lists: times and hosts beside the messages may differ", "[check]") {
    CHECK(findings_of_text(
              "m1,Dec 1 10:00:01|m2,Dec 1 10:00:02|m3,Dec 1 10:00:03|m4,Dec 1 10:00:04",
              "m1,Dec 1 10:00:01|m2,Dec 1 10:00:03|m3,Dec 1 10:00:03|m4,Dec 1 10:00:04") ==
          all_are_found);
    CHECK(findings_of_text("m1,north|m2,north|m3,north|m4,north",
                           "m1,north|m2,south|m3,north|m4,north") == all_are_found);
}

TEST_CASE("lists: references beside the messages may differ or be missing", "[check]") {
    CHECK(findings_of_text("value,ack,ref|m1,ok,req-1|m2,ok,req-2|m3,ok,req-3",
                           "value,ref|m1,req-1|m2,req-2-retry|m3,req-3") == all_are_found);
    CHECK(findings_of_text("m1,ok,t@0|m2,timeout,|m3,ok,t@2|m4,ok,t@3",
                           "m1,t@0|m2,t@1|m3,t@2|m4,t@3") == all_are_found);
}

TEST_CASE("lists: records of another topic prove no loss", "[check]") {
    auto const [heading, orders, pay] =
        GENERATE(std::tuple{"topic,partition,offset,value", "orders,0", "pay,0"},
                 std::tuple{"partition,offset,value", "orders-0", "pay-0"});
    auto const list = [heading = heading, orders = orders, pay = pay](std::string_view rows) {
        return fmt::format(fmt::runtime(rows), heading, orders, pay);
    };
    std::string const sent = list("{0}|{1},0,apple|{1},1,pear|{1},2,plum|{2},50,fig|{2},51,kiwi");

    CHECK(findings_of_text(sent, list("{0}|{1},0,apple|{1},1,pear|{2},50,fig|{2},51,kiwi")) ==
          one_is_unseen);
    CHECK(findings_of_text(sent, "0 0 apple|0 1 pear|0 50 fig|0 51 kiwi") == one_is_unseen);
    CHECK(findings_of_text(sent, "0 0 apple|0 2 plum|0 50 fig|0 51 kiwi") == one_is_lost);
    // The offsets of the topics overlap.
    CHECK(findings_of_text(list("{0}|{1},0,apple|{1},1,pear|{1},2,plum|{2},0,fig|{2},1,kiwi"),
                           list("{0}|{1},0,apple|{1},2,plum|{2},0,fig|{2},1,kiwi")) == one_is_lost);
}

}  // namespace brokersim::reports
