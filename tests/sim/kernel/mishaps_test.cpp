// Foreign code that fails ends its own process, and the finding says how and where.
#include "tests/sim/kernel/toy_system.h"

#include <catch2/catch.hpp>

#include <cassert>
#include <csignal>

namespace foreign {

[[gnu::noinline]] void look_up(int key) {
    throw std::out_of_range{fmt::format("no key {}", key)};
}

[[gnu::noinline]] int descend(int depth) {
    std::array<volatile char, 1000> frame{};
    return depth < 0 ? 0 : descend(depth + 1) + frame[0];
}

}  // namespace foreign

namespace brokersim {
namespace {

using Catch::Contains;

std::string finding_of(std::function<void(sys::Machine&)> on_append) {
    return toy::Run{{.on_append = std::move(on_append)}}.violation();
}

TEST_CASE("an exception is a finding that names the function that threw it", "[kernel]") {
    CHECK_THAT(finding_of([](sys::Machine&) { foreign::look_up(3); }),
               Contains("CHECK exception_in_look_up: n1 throws std::out_of_range: no key 3") &&
                   Contains("\n    in foreign::look_up"));
}

TEST_CASE("signals and assertions end the process, and not the program", "[kernel]") {
    CHECK_THAT(finding_of([](sys::Machine&) { std::abort(); }), Contains("n1 aborts"));
    CHECK_THAT(finding_of([](sys::Machine& machine) { assert(machine.id() == 2); }),
               Contains("fails the assertion `machine.id() == 2`"));
    CHECK_THAT(finding_of([](sys::Machine&) { std::raise(SIGSEGV); }),
               Contains("segmentation fault"));
    CHECK_THAT(finding_of([](sys::Machine&) { std::ignore = foreign::descend(0); }),
               Contains("segfault_in_descend"));
    CHECK(finding_of([](sys::Machine&) {}).empty());
}

TEST_CASE("a step that never ends is a finding", "[kernel]") {
    CHECK_THAT(finding_of([](sys::Machine& machine) {
                   while (machine.now() > sys::Duration{}) {
                   }
               }),
               Contains("CHECK endless_loop: n1 has called its machine a million times"));
    CHECK_THAT(finding_of([](sys::Machine&) {
                   for (volatile bool spins = true; spins;) {
                   }
               }),
               Contains("CHECK endless_loop: n1 has computed for two seconds"));
}

TEST_CASE("timers that let no time pass are a livelock", "[kernel]") {
    std::function<void(sys::Machine&)> again = [&](sys::Machine& machine) {
        machine.after({}, [&] { again(machine); });
    };
    CHECK(toy::Run{{.on_append = again}}.end == Simulation::End::livelock);
}

TEST_CASE("an exit without a reason, a broken rule and a forbidden call are findings", "[kernel]") {
    CHECK_THAT(finding_of([](sys::Machine& machine) { machine.exit("tired"); }),
               Contains("R24") && Contains("tired"));
    CHECK_THAT(finding_of([](sys::Machine& machine) { machine.broken("is_sorted", "3 > 2"); }),
               Contains("CHECK is_sorted: n1 breaks the rule is_sorted: 3 > 2"));
    CHECK_THAT(finding_of([](sys::Machine& machine) { machine.send(2, "hello"); }),
               Contains("send() cannot take node 2"));
}

}  // namespace
}  // namespace brokersim
