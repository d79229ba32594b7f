// Tests of the look-up of partitions by the name of their topic.
#include "broker_core/broker/topics.h"

#include <catch2/catch.hpp>

namespace broker {

TEST_CASE("topics: a name finds its own partitions among any number of topics", "[broker]") {
    std::uint32_t const count = GENERATE(0U, 1U, 2U, 300U);
    std::vector<TopicConfig> configs(count);
    for (std::uint32_t i = 0; i < count; ++i) {
        configs[i] = {.name = std::to_string(i), .partitions = 2};
    }
    Topics const topics{configs, 1};

    for (std::uint32_t i = 0; i < count; ++i) {
        CHECK(topics.find(configs[i].name, 1) == PartitionId{2 * i + 1});
        CHECK_FALSE(topics.find(configs[i].name, 2));
        CHECK_FALSE(topics.find(configs[i].name, -1));
    }
    CHECK_FALSE(topics.find("", 0));
    CHECK_FALSE(topics.find(std::to_string(count), 0));
}

TEST_CASE("topics: replicas are spread over zones as evenly as these allow", "[broker]") {
    using Zones = std::vector<std::uint32_t>;
    Zones const zones = GENERATE(Zones{0, 0, 1, 1, 2}, Zones{0, 0, 0, 1, 1},
                                 Zones{0, 1, 0, 1, 2, 2}, Zones{0, 0, 0, 0, 1});
    auto const brokers = static_cast<std::uint32_t>(zones.size());
    std::uint32_t const count = GENERATE_COPY(range(1U, brokers + 1));
    Topics const topics{{{.name = "t",
                          .partitions = 2 * brokers,
                          .replication_factor = count,
                          .replicas = spread_over_zones(zones, count)}},
                        brokers};

    for (const PartitionInfo& info : topics.partitions()) {
        CHECK(std::ranges::adjacent_find(info.replicas) == info.replicas.end());
        CHECK(topics.preferred(info.id, info.replicas).value() == info.id.value() % brokers + 1);
        auto const in_zone = [&](std::uint32_t zone) {
            return std::ranges::count(info.replicas, zone,
                                      [&](BrokerId id) { return zones[id.value() - 1]; });
        };
        for (std::uint32_t const one : zones) {
            for (std::uint32_t const other : zones) {
                CHECK((in_zone(one) <= in_zone(other) + 1 ||
                       in_zone(other) == std::ranges::count(zones, other)));
            }
        }
    }
}

}  // namespace broker
