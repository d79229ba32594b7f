// Programs outside include these headers by these names; each stands alone.
#include "broker_core/env/disk.h"
#include "broker_core/env/instant.h"
#include "broker_core/env/network.h"
#include "reports/check.h"
#include "reports/finding.h"
#include "reports/history.h"
#include "reports/judge.h"
#include "scenarios/parser.h"
#include "scenarios/writer.h"
#include "sim/harness/temporary_file.h"
#include "sim/observer.h"
#include "sim/run.h"
#include "sim/trace.h"
#include "sim/world.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

class Counter final : public RunObserver {
public:
    void on_event(std::uint64_t /*number*/, Time /*time*/, const Work& /*work*/) override {
        ++events;
    }
    std::uint64_t events = 0;
};

class Lines final : public TraceSink {
public:
    void line(std::uint64_t /*event*/, broker::Time /*time*/, std::string_view /*text*/) override {
        ++lines;
    }
    std::uint64_t lines = 0;
};

TEST_CASE("released headers: a program observes a run through them") {
    Scenario const scenario;
    Counter counter;
    Lines lines;
    RunOptions options;
    options.observer = &counter;
    options.sink = &lines;
    RunResult const result = run_once(scenario, 1, options);
    CHECK(counter.events == result.events);
    CHECK(lines.lines > 0);
}

TEST_CASE("released headers: fields that a program fills by position keep their places") {
    broker::TopicConfig const topic{"orders", 2, 3, 1, 4096, broker::Duration{5}, true};
    CHECK(topic.created_later);
    std::vector<std::uint64_t> disk_events;
    std::string history;
    RunOptions const options{{},      true, false,   nullptr,      nullptr, true,    false,
                             nullptr, {},   nullptr, &disk_events, nullptr, &history};
    CHECK(options.disk_events == &disk_events);
    CHECK(options.history_json == &history);
}

}  // namespace
}  // namespace brokersim
