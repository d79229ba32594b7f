// The settings of the topics that `live` creates on a cluster.
#include "sim/live/foreign_topics.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

using Settings = std::map<std::string, std::int64_t>;
constexpr std::int64_t mib = 1 << 20;

TEST_CASE("a created topic acknowledges what a majority stores, or more") {
    auto const min_insync = [](std::uint32_t replicas, std::uint32_t demanded) {
        return kafka_settings({.replication_factor = replicas, .min_insync_replicas = demanded},
                              mib)
            .at("min.insync.replicas");
    };
    CHECK(min_insync(1, 0) == 1);
    CHECK(min_insync(2, 0) == 2);
    CHECK(min_insync(3, 0) == 2);
    CHECK(min_insync(3, 1) == 2);
    CHECK(min_insync(3, 3) == 3);
    CHECK(min_insync(5, 2) == 3);
}

TEST_CASE("a created topic has segments that its retention can delete") {
    CHECK(kafka_settings({}, 4096) == Settings{{"min.insync.replicas", 1}, {"segment.bytes", mib}});
    CHECK(kafka_settings({}, 8 * mib).at("segment.bytes") == 8 * mib);
    CHECK(kafka_settings({.retention_bytes = 2 * mib}, 8 * mib) ==
          Settings{{"min.insync.replicas", 1},
                   {"retention.bytes", 2 * mib},
                   {"segment.bytes", 2 * mib}});
    CHECK(kafka_settings({.retention_bytes = 4096}, mib).at("segment.ms") == 1'000);

    Settings const by_time =
        kafka_settings({.retention_time = broker::Duration{5'000'000'001}}, mib);
    CHECK(by_time.at("retention.ms") == 5'001);
    CHECK(by_time.at("segment.ms") == 5'001);
}

TEST_CASE("a created topic without limits overrides those of the cluster") {
    CHECK(kafka_settings({.retention_bytes = broker::TopicConfig::unlimited_bytes,
                          .retention_time = broker::TopicConfig::unlimited_time},
                         mib) == Settings{{"min.insync.replicas", 1},
                                          {"retention.bytes", -1},
                                          {"retention.ms", -1},
                                          {"segment.bytes", mib}});
}

}  // namespace
}  // namespace brokersim
