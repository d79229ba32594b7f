// What a machine promises to a process, and how a run of a system ends.
#include "tests/sim/kernel/toy_system.h"

#include <catch2/catch.hpp>

#include <set>

namespace brokersim {
namespace {

using namespace std::chrono_literals;

std::string with_script(std::string_view fault) {
    return fmt::format(R"({} "faults": {{"script": [{{"id": "f", {}}}]}},)", toy::one_node, fault);
}

TEST_CASE("a seed of a system has one trace hash, and ends with the final read", "[kernel]") {
    auto const draws = [](sys::Machine& machine) {
        machine.send(1, std::to_string(machine.random(1000)));
    };
    toy::Run const first{{.on_append = draws}};
    CHECK(first.end == Simulation::End::complete);
    CHECK(first.simulation.is_drained());
    CHECK(toy::Run{{.on_append = draws}}.trace.hash() == first.trace.hash());
    CHECK(toy::Run{{}}.trace.hash() != first.trace.hash());
}

TEST_CASE("a system's own fault begins and ends in steps of its process", "[kernel]") {
    constexpr std::string_view throttle =
        R"("at": "200ms", "do": "toy.throttle", "target": "n1", "for": "300ms",
           "args": {"level": 5})";
    std::vector<std::pair<std::int64_t, sys::Duration>> calls;
    bool acts = true;
    toy::Behaviour const records{.on_throttle = [&](sys::Machine& machine, std::int64_t level) {
        calls.emplace_back(level, machine.now());
        return machine.disk().create("mark").has_value() && acts;  // it may block
    }};

    SECTION("it is effective if the system says so") {
        acts = GENERATE(true, false);
        toy::Run const run{records, with_script(throttle)};
        REQUIRE(calls.size() == 2);
        CHECK(calls[0].first == 5);
        CHECK(calls[1].first == 0);
        CHECK(std::chrono::round<std::chrono::milliseconds>(calls[1].second - calls[0].second) ==
              300ms);
        CHECK((run.simulation.faults.elements().at(0).fate == ElementFate::effective) == acts);
    }
    SECTION("a paused process learns of the end when it goes on") {
        toy::Run const run{records,
                           with_script(fmt::format(
                               R"({}}}, {{"id": "p", "at": "400ms", "do": "pause", "target": "n1",
                   "for": "400ms")",
                               throttle))};
        REQUIRE(calls.size() == 2);
        CHECK(calls[1].second - calls[0].second > 599ms);
    }
    SECTION("the next process is not told of the end") {
        toy::Run const run{records,
                           with_script(fmt::format(
                               R"({}}}, {{"id": "c", "at": "300ms", "do": "crash", "target": "n1",
                   "for": "10ms")",
                               throttle))};
        CHECK(calls.size() == 1);
    }
}

TEST_CASE("a system that acknowledges nothing after the faults breaks L2", "[kernel]") {
    toy::Run const run{{.answers = false}};
    REQUIRE(run.simulation.standstill());
    CHECK(run.simulation.standstill()->id == "L2");
}

TEST_CASE("a blocking call takes virtual time, in which its process gets no other event",
          "[kernel]") {
    bool is_blocked = false;
    int timers = 0;
    int interruptions = 0;
    sys::Duration longest{};
    toy::Run const run{{.on_append = [&](sys::Machine& machine) {
        machine.after(1ns, [&] { ++timers, interruptions += is_blocked ? 1 : 0; });
        sys::Duration const before = machine.now();
        is_blocked = true;
        std::ignore = machine.disk().create("file");
        is_blocked = false;
        longest = std::max(longest, machine.now() - before);
    }}};
    CHECK(longest >= 20us);
    CHECK(timers >= 5);
    CHECK(interruptions == 0);
}

TEST_CASE("a crash strikes inside a blocking call, and the rest of the step has no effect",
          "[kernel]") {
    int failed = 0;
    std::vector<std::string> files;
    toy::Run const run{
        {.on_start = [&](sys::Machine& machine) { files = machine.disk().list(); },
         .on_append =
             [&](sys::Machine& machine) {
                 sys::Disk& disk = machine.disk();
                 if (!disk.create("file") || !disk.write("file", 0, "x") || !disk.sync("file")) {
                     ++failed;
                     std::ignore = disk.create("ghost");
                     machine.broken("ghost", "a dead process speaks");
                 }
             }},
        with_script(R"("arm": {"on": "sync"}, "do": "crash", "target": "n1", "for": "10ms",
                                      "args": {"kind": "process"})")};
    CHECK(failed == 1);
    CHECK(files == std::vector<std::string>{"file"});
    CHECK(run.violation().empty());
}

TEST_CASE("a power loss may take a name until its directory is synced", "[kernel]") {
    auto const outcomes = [](bool syncs_directory) {
        std::set<std::string> found;
        for (std::uint64_t seed = 0; seed < 20; ++seed) {
            int starts = 0;
            toy::Run const run{
                {.on_start =
                     [&](sys::Machine& machine) {
                         sys::Disk& disk = machine.disk();
                         if (++starts > 1) {
                             found.insert(disk.read("file").value_or("gone"));
                         } else if (disk.create("file") && disk.write("file", 0, "kept") &&
                                    disk.sync("file") && syncs_directory) {
                             std::ignore = disk.sync_directory();
                         }
                     }},
                with_script(R"("at": "0s", "do": "crash", "target": "n1", "for": "10ms",
                                              "args": {"kind": "power"})"),
                seed};
        }
        return found;
    };
    CHECK(outcomes(false) == std::set<std::string>{"gone", "kept"});
    CHECK(outcomes(true) == std::set<std::string>{"kept"});
}

TEST_CASE("a datagram waits for a process whose start is late", "[kernel]") {
    int received = 0;
    std::function<void(sys::Machine&)> chatter = [&](sys::Machine& machine) {
        machine.send(3 - machine.id(), "hello");
        machine.after(1ms, [&] { chatter(machine); });
    };
    toy::Run const run{{.on_start = chatter, .on_datagram = [&](sys::Machine&) { ++received; }},
                       R"("cluster": {"brokers": 2}, "faults": {"script": [
        {"id": "late", "at": "0s", "do": "late_timer", "target": "n1", "for": "900ms",
         "args": {"by": "50ms"}},
        {"id": "crash", "at": "100ms", "do": "crash", "target": "n1", "for": "10ms"}]},)"};
    CHECK(run.violation().empty());
    CHECK(received > 1000);
}

TEST_CASE("a process gets its settings, and a fault can wait for its probe", "[kernel]") {
    std::int64_t size = 0;
    int starts = 0;
    toy::Behaviour const system{
        .on_start = [&](sys::Machine& machine) { ++starts, size = machine.setting("size"); },
        .on_append = [](sys::Machine& machine) { machine.reached("rotated"); }};
    toy::Run const plain{system};
    CHECK((size == 7 && starts == 1));
    toy::Run const aimed{system, R"("tuning": {"toy.size": 42},)" +
                                     with_script(R"("when": {"event": "toy.rotated"}, "do": "crash",
                                                    "target": "source", "for": "1ms")")};
    CHECK((size == 42 && starts == 3));
}

}  // namespace
}  // namespace brokersim
