// Tests of counting in forked processes.
#include "sim/process/on_all_cores.h"

#include <catch2/catch.hpp>

#include <unistd.h>

namespace brokersim {

TEST_CASE("all cores: every number is counted once", "[sim]") {
    for (std::uint64_t const count : {0U, 1U, 2U, 7U, 1000U}) {
        CHECK(sum_on_all_cores(count, [](std::uint64_t) { return true; }) == count);
        CHECK(sum_on_all_cores(count, [](std::uint64_t n) { return n + 1; }) ==
              count * (count + 1) / 2);
    }
}

TEST_CASE("all cores: the share of a process that dies is counted here", "[sim]") {
    pid_t const parent = getpid();
    auto const dies_elsewhere = [parent](std::uint64_t) {
        if (getpid() != parent) {
            _exit(1);
        }
        return true;
    };

    CHECK(sum_on_all_cores(100, dies_elsewhere) == 100);
}

}  // namespace brokersim
