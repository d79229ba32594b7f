// The limit of `--rate`.
#include "sim/live/send_limit.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("send limit: a late message does not lift the limit for the next one", "[live]") {
    constexpr std::int64_t ms = 1'000'000;
    SendLimit limit{2};
    limit.count(broker::Time{0});
    CHECK(limit.next() == broker::Time{});
    limit.count(broker::Time{2 * ms});
    CHECK(limit.next() == broker::Time{1000 * ms});

    limit.count(broker::Time{1005 * ms});

    CHECK(limit.next() == broker::Time{1002 * ms});
}

}  // namespace brokersim
