// Tests of the limit on the memory of connections, without sockets.
#include "broker_core/posix/connection_memory.h"

#include <catch2/catch.hpp>

namespace broker::posix {
namespace {

constexpr std::size_t mib = 1 << 20;
using Ids = std::vector<ConnectionId>;

/// Half of it, 4 MiB, is for claims.
struct Memory : ConnectionMemory {
    Memory() : ConnectionMemory{8 * mib} {}

    /// A connection claims so many bytes, and holds them if it may.
    bool take(std::uint64_t number, std::size_t bytes) {
        ConnectionId const id{number};
        count(id, {});
        bool const is_granted = claim(id, bytes);
        count(id, {.claimable_bytes = is_granted ? bytes : 0});
        return is_granted;
    }
    void release(std::uint64_t number) {
        count(ConnectionId{number}, {});
        settle(ConnectionId{number});
    }
    Ids close_stalled(Duration passed) {
        Ids closed = suspects_after(passed);
        std::erase_if(closed, [this](ConnectionId id) { return !has_stalled(id); });
        for (ConnectionId const id : closed) {
            forget(id);
        }
        return closed;
    }
};

TEST_CASE("connection memory: claims are granted in order of arrival", "[posix]") {
    Memory memory;
    REQUIRE((memory.take(1, 2 * mib) && memory.take(2, mib)));
    CHECK_FALSE(memory.take(3, 2 * mib));
    CHECK_FALSE(memory.take(4, mib));  // although it would fit
    CHECK(memory.take(5, 16 * mib));
    CHECK_FALSE(memory.take(6, 3 * mib));
    CHECK_FALSE(memory.take_turn());

    memory.release(1);

    CHECK(memory.take_turn() == ConnectionId{3});
    CHECK(memory.take(3, 2 * mib));
    CHECK(memory.take_turn() == ConnectionId{4});
    CHECK(memory.take(4, mib));
    CHECK_FALSE(memory.take_turn());
    memory.forget(ConnectionId{5});
    CHECK(memory.take_turn() == ConnectionId{6});
    CHECK(memory.excess().empty());
}

TEST_CASE("connection memory: a connection stalls only while it keeps others waiting", "[posix]") {
    Memory memory;
    for (std::uint64_t number = 1; number <= 4; ++number) {
        REQUIRE(memory.take(number, mib));
    }
    CHECK(memory.close_stalled(60_s).empty());
    memory.on_moved(ConnectionId{1}, 64 << 10);
    memory.on_moved(ConnectionId{2}, 1000);
    memory.count(ConnectionId{3}, {.claimable_bytes = mib, .awaits_broker = true});
    REQUIRE_FALSE(memory.take(5, mib));

    CHECK(memory.close_stalled(1_s) == Ids{ConnectionId{2}, ConnectionId{4}});
}

TEST_CASE("connection memory: a thousand stalled connections leave within seconds", "[posix]") {
    Memory memory;
    for (std::uint64_t number = 1; number <= 1000; ++number) {
        memory.take(number, mib);
    }
    Duration passed;
    for (; memory.has_waiters() && passed < 60_s; passed += 10_ms) {
        memory.close_stalled(10_ms);
        while (std::optional<ConnectionId> const next = memory.take_turn()) {
            REQUIRE(memory.take(next->value(), mib));
        }
    }
    CHECK(passed > 2_s);
    CHECK(passed < 12_s);
}

TEST_CASE("connection memory: those go that hold the most without a claim", "[posix]") {
    Memory memory;
    REQUIRE(memory.take(1, 2 * mib));
    memory.count(ConnectionId{2}, {.other_bytes = mib});
    memory.count(ConnectionId{3}, {.claimable_bytes = mib, .other_bytes = mib / 2});
    memory.count(ConnectionId{4}, {.claimable_bytes = 90 * mib});  // the one large response
    CHECK(memory.excess().empty());

    memory.count(ConnectionId{5}, {.other_bytes = mib});
    memory.count(ConnectionId{6}, {.other_bytes = mib / 2});

    CHECK(memory.excess() == Ids{ConnectionId{3}});
}

}  // namespace
}  // namespace broker::posix
