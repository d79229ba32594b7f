// Which times `--stretch` multiplies.
#include "sim/live/stretch.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

TEST_CASE("a stretched run keeps the proportions of faults, workload and timeouts") {
    RunConfig config;
    Element& fault = config.plan.emplace_back(Element{.kind = fault_kind("delay")});
    fault.set(arg::by, Duration{20});
    fault.trigger.at = Duration{2};
    fault.trigger.not_after = Duration{4};
    fault.lasts = Duration{6};
    config.steps.push_back(
        {.trigger = {.after = Duration{8}}, .messages = 3, .interval = Duration{10}});
    config.producers.push_back({.request_timeout = Duration{12}, .delivery_timeout = Duration{14}});
    config.topics.push_back({.retention_time = Duration{16}});
    config.virtual_time = Duration{18};

    stretch(config, 2.5);

    CHECK(fault.trigger.at == Duration{5});
    CHECK(fault.trigger.not_after == Duration{10});
    CHECK(fault.lasts == Duration{15});
    CHECK(fault[arg::by] == Duration{50});
    CHECK(config.steps[0].trigger.after == Duration{20});
    CHECK(config.steps[0].interval == Duration{25});
    CHECK(config.steps[0].messages == 3);
    CHECK(config.producers[0].request_timeout == Duration{30});
    CHECK(config.producers[0].delivery_timeout == Duration{35});
    CHECK(config.topics[0].retention_time == Duration{40});
    CHECK(config.virtual_time == Duration{45});
}

TEST_CASE("stretching keeps times that are not given or unlimited, and does not overflow") {
    constexpr Duration year{365LL * 24 * 3600 * 1'000'000'000};
    RunConfig config;
    const Element& fault = config.plan.emplace_back(Element{.kind = fault_kind("shutdown")});
    config.topics.push_back({.retention_time = broker::TopicConfig::unlimited_time});
    config.virtual_time = year;

    stretch(config, 1000);

    CHECK(fault.number(*fault.kind->argument("grace")) == -1);
    CHECK_FALSE(fault.lasts.has_value());
    CHECK(config.topics[0].retention_time == broker::TopicConfig::unlimited_time);
    CHECK(config.virtual_time == year * 10);
}

}  // namespace
}  // namespace brokersim
