// The assignors divide the partitions as Kafka's do, and their messages survive the wire.
#include "sim/clients/group/assignors.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

using Assignments = std::map<std::string, PartitionSet>;

/// orders has the partitions 0 to 3, refunds the partition 4.
const broker::Topics& two_topics() {
    static const broker::Topics topics{{{"orders", 4}, {"refunds", 1}}, 1};
    return topics;
}

}  // namespace

TEST_CASE("eager assignors give each partition to one of its subscribers", "[sim]") {
    std::map<std::string, Subscription> const members{{"a", {{"orders"}}},
                                                      {"b", {{"orders", "refunds", "missing"}}}};

    CHECK(assign(Assignor::range, members, two_topics()) ==
          Assignments{{"a", {0, 1}}, {"b", {2, 3, 4}}});
    CHECK(assign(Assignor::round_robin, members, two_topics()) ==
          Assignments{{"a", {0, 2}}, {"b", {1, 3, 4}}});
}

TEST_CASE("the cooperative assignor moves a partition in two rounds", "[sim]") {
    Assignments const first =
        assign(Assignor::cooperative, {{"a", {{"orders"}, {0, 1, 2, 3}, 7}}, {"b", {{"orders"}}}},
               two_topics());
    REQUIRE(first == Assignments{{"a", {2, 3}}, {"b", {}}});

    CHECK(assign(Assignor::cooperative,
                 {{"a", {{"orders"}, first.at("a"), 8}}, {"b", {{"orders"}, {}, 8}}},
                 two_topics()) == Assignments{{"a", {2, 3}}, {"b", {0, 1}}});
}

TEST_CASE("the cooperative assignor ignores the claims of a much older generation", "[sim]") {
    // So a group whose generations begin again hands out partitions that a member still reads.
    Assignments const assignments =
        assign(Assignor::cooperative,
               {{"a", {{"orders"}, {0, 1, 2, 3}, 1}}, {"b", {{"orders"}, {}, 7}}}, two_topics());

    CHECK(assignments.at("b").size() == 2);
}

TEST_CASE("subscriptions and assignments are decoded as they were encoded", "[sim]") {
    Subscription const sent{{"orders", "missing"}, {1, 4}, 3};
    broker::Bytes bytes = encode_subscription(sent, two_topics());
    Subscription const read = decode_subscription(bytes, two_topics());

    CHECK(std::tie(read.topics, read.owned, read.generation) ==
          std::tie(sent.topics, sent.owned, sent.generation));
    CHECK(decode_assignment(encode_assignment({0, 4}, two_topics()), two_topics()) ==
          PartitionSet{0, 4});
    bytes.pop_back();
    CHECK(decode_subscription(bytes, two_topics()).topics.empty());
}

}  // namespace brokersim
