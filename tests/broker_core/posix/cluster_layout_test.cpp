// Tests of the notice by which brokers compare their lists of topics.
#include "broker_core/posix/cluster_layout.h"

#include <catch2/catch.hpp>

namespace broker::posix {

TEST_CASE("cluster layout: a notice carries it, and a cut one is no notice", "[posix]") {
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

TEST_CASE("cluster layout: brokers may differ only by appended topics", "[posix]") {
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

}  // namespace broker::posix
