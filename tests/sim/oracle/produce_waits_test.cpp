// Tests of B20, produce requests that wait for replicas.
#include "sim/oracle/invariants/produce_waits.h"

#include "tests/sim/clients/answering.h"

namespace brokersim {
namespace {

using test::Answering;

/// The broker of Answering owes an answer to a produce request with acks=all.
struct Waited : Answering {
    Scheduler scheduler{1};
    VirtualNetwork network{
        1, 1, 1, Distribution::fixed(100'000), Distribution::fixed(100'000), scheduler};
    Duration const longest{1'000'000'000};  // as the broker allows
    ProduceWaits waits{evidence({.broker = {.request_timeout = longest}}, &network)};
    Time const arrived{3600'000'000'000};

    void arrive(Duration max_wait, std::int16_t acks = -1) {
        settle();
        RequestTag tag{RequestKind::produce, 1, 7, 0, acks};
        tag.max_wait = max_wait;
        tag.wait_ends = arrived + max_wait;
        network.connections().open(0, 0);
        Connection& connection = network.connections().at(0);
        connection.expected.push_back(tag);
        ++connection.arrived;
        waits.on(RequestArrived{{1, node(1), {}}, 0, tag});
    }
    void step_over(Time clock, bool has_woken) {
        broker::Event const cause =
            has_woken ? broker::Event{broker::DeadlineReached{}} : broker::ConnectionClosed{};
        waits.on(StepEnded{{1, node(1), clock}, cause});
    }
};

}  // namespace

TEST_CASE("B20: a produce request waits longer than its producer allows", "[sim]") {
    Waited bench;
    Duration const wait{150'000'000};
    bench.arrive(wait);
    bench.step_over(bench.arrived, false);
    CHECK(bench.fired_all().empty());  // the broker wakes up in time

    bench.step_over(bench.arrived + budgets::lateness + wait - Duration{1}, true);
    CHECK(bench.fired_all().empty());
    bench.step_over(bench.arrived + budgets::lateness + wait, false);
    CHECK(bench.fired_all().empty());  // its timers come next

    bench.step_over(bench.arrived + budgets::lateness + wait, true);

    CHECK(bench.fired_all() == "B20");
}

TEST_CASE("B20: a produce request waits as long as the broker allows, not longer", "[sim]") {
    Waited bench;
    bench.arrive(bench.longest * 30);
    bench.step_over(bench.arrived + budgets::lateness + bench.longest - Duration{1}, true);
    CHECK(bench.fired_all().empty());

    bench.step_over(bench.arrived + budgets::lateness + bench.longest, true);

    CHECK(bench.fired_all() == "B20");
}

TEST_CASE("B20: a request with acks=1 waits for the disk alone", "[sim]") {
    Waited bench;
    bench.arrive(Duration{1}, 1);

    bench.step_over(bench.arrived + budgets::lateness + bench.longest, true);

    CHECK(bench.fired_all().empty());
}

}  // namespace brokersim
