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

}  // namespace broker
