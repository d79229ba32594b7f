// Tests of the notices by which brokers compare their flags.
#include "broker_core/server/cluster_layout.h"

#include "broker_core/broker/notice.h"
#include "broker_core/server/peer_notice.h"

#include <catch2/catch.hpp>

namespace broker::server {

TEST_CASE("cluster layout: a notice carries it, and a cut one is no notice", "[server]") {
    ClusterLayout const layout{ClusterId{7}, 3, {"orders:3:3", "audit:1:3"}};
    Bytes const notice = encode_layout_notice(layout);

    std::optional<ClusterLayout> const decoded = decode_layout_notice(notice);

    REQUIRE(decoded.has_value());
    CHECK(decoded->cluster == layout.cluster);
    CHECK(decoded->brokers == 3);
    CHECK(decoded->topics == layout.topics);
    for (std::size_t size = 0; size < notice.size(); ++size) {
        // Only a cut between topics leaves a shorter list, which contradicts nothing.
        std::optional<ClusterLayout> const cut = decode_layout_notice(ByteSpan{notice}.first(size));
        CHECK((!cut || !contradiction(layout, *cut)));
    }
}

TEST_CASE("cluster layout: brokers may differ only by appended topics", "[server]") {
    ClusterLayout const own{ClusterId{7}, 3, {"a:1:3", "b:1:3"}};
    auto const how = [&](const ClusterLayout& peer) {
        return contradiction(own, peer).value_or(Contradiction{}).how;
    };
    CHECK_FALSE(contradiction(own, own));
    CHECK_FALSE(contradiction(own, {own.cluster, 3, {"a:1:3"}}));
    CHECK_FALSE(contradiction(own, {own.cluster, 3, {"a:1:3", "b:1:3", "c:1:3"}}));

    CHECK(how({own.cluster, 3, {"a:1:3", "c:1:3", "b:1:3"}}) ==
          "its topic number 2 is c:1:3, and here it is b:1:3");
    CHECK(how({own.cluster, 3, {"a:2:3"}}) == "its topic number 1 is a:2:3, and here it is a:1:3");
    CHECK(how({own.cluster, 5, own.topics}) == "it names 5 brokers, and this one 3");
    CHECK(how({ClusterId{8}, 3, own.topics}) == "it has another --cluster");
}

TEST_CASE("cluster layout: notices lose the partitions on which brokers disagree", "[server]") {
    Topics const topics{{{.name = "a"}, {.name = "b"}}, 3};
    Contradiction const found{"", 1};
    auto const check_notice = [&](auto agreed, auto encode) {
        auto other = agreed;
        other.partition = PartitionId{1};
        ClusterId const cluster{7};
        CHECK(found.agreed_part(encode(cluster, std::vector{other, agreed}), topics) ==
              encode(cluster, std::vector{agreed}));
        CHECK(found.agreed_part(encode(cluster, std::vector{other}), topics).empty());
    };
    std::vector const brokers{BrokerId{1}};
    check_notice(LedPartition{PartitionId{0}, Term{1}, brokers}, encode_leader_notice);
    check_notice(OutOfSync{PartitionId{0}, Term{1}, 1, brokers}, encode_sync_notice);
    check_notice(Reassignment{PartitionId{0}, 1, brokers, brokers}, encode_reassignments);
}

TEST_CASE("peer notice: it decodes as it was encoded, unless it is cut", "[server]") {
    PeerNotice const notice{
        BrokerId{2}, DiskUuid{9}, {{BrokerId{1}, 11}, {BrokerId{2}, 12}}, {{-1, 60'000, 2}}};
    Bytes const datagram = encode_peer_notice(ClusterId{7}, notice);

    CHECK(decode_peer_notice(datagram) == notice);
    CHECK_FALSE(decode_layout_notice(datagram));
    for (std::size_t size = 0; size < datagram.size(); ++size) {
        std::optional<PeerNotice> const cut = decode_peer_notice(ByteSpan{datagram}.first(size));
        CHECK((!cut || cut->topics.empty()));
    }
}

}  // namespace broker::server
