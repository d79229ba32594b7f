// Tests of the simulated network: order on connections, none between datagrams, cuts and resets.
#include "sim/devices/virtual_network.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

/// Brokers 0 and 1, client 0.
struct NetworkBench {
    Scheduler scheduler{1};
    VirtualNetwork network{1,
                           2,
                           1,
                           Distribution::uniform(100'000, 5'000'000),
                           Distribution::uniform(100'000, 5'000'000),
                           scheduler};

    std::uint32_t connect() {
        std::uint32_t const id = network.connections().open(0, 0);
        while (!scheduler.empty()) {
            if (scheduler.pop().kind == WorkKind::connected) {
                network.connections().at(id).connected = true;
            }
        }
        return id;
    }
    /// First bytes of what arrives, in order; 'X' where a side is notified that it broke.
    std::string arrivals() {
        std::string text;
        while (!scheduler.empty()) {
            Work const work = scheduler.pop();
            if (work.kind == WorkKind::request || work.kind == WorkKind::response) {
                text += static_cast<char>(network.connections().take_frame(work.payload).bytes[0]);
            } else if (work.kind == WorkKind::datagram) {
                DatagramInFlight const datagram = network.datagrams().take(work.payload);
                network.datagrams().delivered(datagram);
                text += static_cast<char>(datagram.bytes[0]);
            } else {
                text += 'X';
            }
        }
        return text;
    }
    static Bytes frame(char c) { return Bytes{static_cast<std::byte>(c)}; }
};

}  // namespace

TEST_CASE("network: a connection is first in, first out, in both directions", "[sim]") {
    NetworkBench bench;
    std::uint32_t const id = bench.connect();

    for (char c = 'a'; c <= 'z'; ++c) {
        bench.network.connections().request(id, RequestTag{}, NetworkBench::frame(c));
    }
    CHECK(bench.arrivals() == "abcdefghijklmnopqrstuvwxyz");
    for (char c = 'a'; c <= 'z'; ++c) {
        bench.network.connections().respond(id, NetworkBench::frame(c), -1);
    }

    CHECK(bench.arrivals() == "abcdefghijklmnopqrstuvwxyz");
}

TEST_CASE("network: datagrams overtake each other and none is lost without a fault", "[sim]") {
    NetworkBench bench;

    for (char c = 'a'; c <= 'z'; ++c) {
        bench.network.datagrams().send(0, 1, NetworkBench::frame(c));
    }

    std::string arrived = bench.arrivals();
    CHECK(arrived != "abcdefghijklmnopqrstuvwxyz");
    std::sort(arrived.begin(), arrived.end());
    CHECK(arrived == "abcdefghijklmnopqrstuvwxyz");
}

TEST_CASE("network: a cut loses datagrams in its direction only, and names its fault", "[sim]") {
    NetworkBench bench;
    bench.network.links().block(0, 1, 7);

    bench.network.datagrams().send(0, 1, NetworkBench::frame('a'));
    bench.network.datagrams().send(1, 0, NetworkBench::frame('b'));

    CHECK(bench.arrivals() == "b");
    CHECK(bench.network.links().take_effective() == std::vector<std::uint32_t>{7});
    CHECK(bench.network.links().take_effective().empty());
}

TEST_CASE("network: blocks add up, and the last unblock opens", "[sim]") {
    NetworkBench bench;
    bench.network.links().block(0, 1, 7);
    bench.network.links().block(0, 1, 8);

    bench.network.links().unblock(0, 1, 7);
    CHECK(bench.network.links().cut(0, 1));
    bench.network.links().unblock(0, 1, 8);

    CHECK_FALSE(bench.network.links().cut(0, 1));
}

TEST_CASE("network: every fault that cuts a pair is credited, while it lasts", "[sim]") {
    NetworkBench bench;
    bench.network.links().block(0, 1, 7);
    bench.network.links().block(0, 1, 8);
    bench.network.datagrams().send(0, 1, NetworkBench::frame('a'));
    CHECK(bench.network.links().take_effective() == std::vector<std::uint32_t>{7, 8});

    bench.network.links().unblock(0, 1, 8);
    bench.network.datagrams().send(0, 1, NetworkBench::frame('b'));

    CHECK(bench.network.links().take_effective() == std::vector<std::uint32_t>{7});
}

TEST_CASE("network: datagrams in flight when a cut begins still arrive", "[sim]") {
    NetworkBench bench;
    bench.network.datagrams().send(0, 1, NetworkBench::frame('a'));

    bench.network.links().block(0, 1, 7);

    CHECK(bench.arrivals() == "a");
}

TEST_CASE("network: a request into a cut kills the connection silently and permanently", "[sim]") {
    NetworkBench bench;
    std::uint32_t const id = bench.connect();
    bench.network.links().block(bench.network.links().client_member(0), 0, 7);

    bench.network.connections().request(id, RequestTag{}, NetworkBench::frame('a'));
    bench.network.links().unblock(bench.network.links().client_member(0), 0, 7);
    bench.network.connections().request(id, RequestTag{}, NetworkBench::frame('b'));

    CHECK(bench.arrivals().empty());
    CHECK(bench.network.connections().at(id).dead);
}

TEST_CASE("network: a close by the broker arrives after earlier responses", "[sim]") {
    NetworkBench bench;
    std::uint32_t const id = bench.connect();

    for (char c = 'a'; c <= 'e'; ++c) {
        bench.network.connections().respond(id, NetworkBench::frame(c), -1);
    }
    bench.network.connections().close_by_broker(id);

    CHECK(bench.arrivals() == "abcdeX");
}

TEST_CASE("network: a reset notifies both sides, and reports whether a response was pending",
          "[sim]") {
    NetworkBench bench;
    std::uint32_t const idle = bench.connect();
    std::uint32_t const busy = bench.connect();
    bench.network.connections().request(busy, RequestTag{}, NetworkBench::frame('a'));

    CHECK_FALSE(bench.network.connections().reset(idle, false));
    CHECK(bench.network.connections().reset(busy, false));

    std::string arrived = bench.arrivals();
    std::sort(arrived.begin(), arrived.end());
    CHECK(arrived == "XXXXa");
}

TEST_CASE("network: faults on messages drop, double and delay, and name themselves", "[sim]") {
    NetworkBench bench;
    broker::Probability const always{1'000'000'000};
    bench.network.links().begin(MessageFault{1, LinkEffect::drop, always, {}});
    bench.network.datagrams().send(0, 1, NetworkBench::frame('a'));
    bench.network.end(1);
    bench.network.links().begin(MessageFault{2, LinkEffect::duplicate, always, {}});
    bench.network.datagrams().send(0, 1, NetworkBench::frame('b'));
    bench.network.end(2);
    bench.network.datagrams().send(0, 1, NetworkBench::frame('c'));

    std::string arrived = bench.arrivals();
    std::sort(arrived.begin(), arrived.end());
    CHECK(arrived == "bbc");
    CHECK(bench.network.links().take_effective() == std::vector<std::uint32_t>{1, 2});
    CHECK(bench.network.datagrams().lost() == 1);
}

TEST_CASE("network: a duplicate takes effect when it arrives, not when it is made", "[sim]") {
    NetworkBench bench;
    bench.network.links().begin(MessageFault{2, LinkEffect::duplicate, {1'000'000'000}, {}});
    bench.network.datagrams().send(0, 1, NetworkBench::frame('a'));

    DatagramInFlight const first = bench.network.datagrams().take(bench.scheduler.pop().payload);
    bench.network.datagrams().delivered(first);
    CHECK(bench.network.links().take_effective().empty());
    DatagramInFlight const second = bench.network.datagrams().take(bench.scheduler.pop().payload);
    bench.network.datagrams().delivered(second);

    CHECK(bench.network.links().take_effective() == std::vector<std::uint32_t>{2});
}

TEST_CASE("network: a late datagram takes effect when another one overtakes it", "[sim]") {
    Scheduler scheduler{1};
    auto const latency = Distribution::fixed(1'000'000);
    VirtualNetwork network{1, 2, 1, latency, latency, scheduler};
    auto const deliver = [&] {
        DatagramInFlight const datagram = network.datagrams().take(scheduler.pop().payload);
        network.datagrams().delivered(datagram);
        return static_cast<char>(datagram.bytes[0]);
    };
    network.links().begin(
        MessageFault{3, LinkEffect::reorder, {1'000'000'000}, Duration{50'000'000}});
    network.datagrams().send(0, 1, Bytes{std::byte{'a'}});
    CHECK(deliver() == 'a');
    CHECK(network.links().take_effective().empty());  // late, but no other datagram was in flight

    network.datagrams().send(0, 1, Bytes{std::byte{'b'}});
    network.end(3);
    network.datagrams().send(0, 1, Bytes{std::byte{'c'}});
    CHECK(deliver() == 'c');
    CHECK(network.links().take_effective().empty());
    CHECK(deliver() == 'b');

    CHECK(network.links().take_effective() == std::vector<std::uint32_t>{3});
}

TEST_CASE("network: a fault affects only the messages that it hits", "[sim]") {
    auto const arrivals = [](LinkEffect kind, std::uint32_t parts_per_billion) {
        NetworkBench bench;
        MessageFault always_there{1, LinkEffect::drop, {300'000'000}, {}};
        always_there.stream = 11;
        MessageFault fault{2, kind, {parts_per_billion}, {}};
        fault.stream = 12;
        bench.network.links().begin(fault);
        bench.network.links().begin(always_there);
        std::vector<std::pair<char, std::int64_t>> all;
        for (char c = 'a'; c <= 'z'; ++c) {
            bench.network.datagrams().send(0, 1, NetworkBench::frame(c));
        }
        while (!bench.scheduler.empty()) {
            Work const work = bench.scheduler.pop();
            all.emplace_back(
                static_cast<char>(bench.network.datagrams().take(work.payload).bytes[0]),
                bench.scheduler.now().nanoseconds());
        }
        std::sort(all.begin(), all.end());
        return all;
    };
    auto const without = arrivals(LinkEffect::drop, 0);
    auto const dropped = arrivals(LinkEffect::drop, 500'000'000);
    auto const doubled = arrivals(LinkEffect::duplicate, 500'000'000);

    CHECK(dropped.size() < without.size());
    CHECK(std::includes(without.begin(), without.end(), dropped.begin(), dropped.end()));
    CHECK(doubled.size() > without.size());
    CHECK(std::includes(doubled.begin(), doubled.end(), without.begin(), without.end()));
}

TEST_CASE("network: a fault on brokers affects only their own messages", "[sim]") {
    Scheduler scheduler{1};
    auto const latency = Distribution::fixed(1'000'000);
    VirtualNetwork network{1, 3, 1, latency, latency, scheduler};
    Probability const always{1'000'000'000};
    network.links().begin(MessageFault{0, LinkEffect::drop, always, Duration{}, 0b100});

    network.datagrams().send(0, 1, broker::Bytes{std::byte{'a'}});
    network.datagrams().send(0, 2, broker::Bytes{std::byte{'b'}});
    network.datagrams().send(2, 0, broker::Bytes{std::byte{'c'}});
    network.datagrams().send(1, 0, broker::Bytes{std::byte{'d'}});

    CHECK(network.datagrams().lost() == 2);
    CHECK(network.links().take_effective() == std::vector<std::uint32_t>{0});
    std::string arrived;
    while (!scheduler.empty()) {
        arrived += static_cast<char>(network.datagrams().take(scheduler.pop().payload).bytes[0]);
    }
    std::sort(arrived.begin(), arrived.end());
    CHECK(arrived == "ad");
}

TEST_CASE("network: a delay on brokers slows only their links", "[sim]") {
    Scheduler scheduler{1};
    auto const latency = Distribution::fixed(1'000'000);
    VirtualNetwork network{1, 3, 1, latency, latency, scheduler};
    network.links().begin(MessageFault{0, LinkEffect::delay, {}, Duration{50'000'000}, 0b001});

    network.datagrams().send(1, 2, broker::Bytes{std::byte{'a'}});
    network.datagrams().send(1, 0, broker::Bytes{std::byte{'b'}});

    scheduler.pop();
    CHECK(scheduler.now() == broker::Time{} + Duration{1'000'000});
    scheduler.pop();
    CHECK(scheduler.now() == broker::Time{} + Duration{51'000'000});
}

TEST_CASE("network: messages lost to a cut are no chance for other faults", "[sim]") {
    NetworkBench bench;
    bench.network.links().begin(MessageFault{1, LinkEffect::drop, broker::Probability{}, {}});
    bench.network.links().block(0, 1, 0);
    bench.network.datagrams().send(0, 1, NetworkBench::frame('a'));
    bench.network.links().unblock(0, 1, 0);
    bench.network.datagrams().send(0, 1, NetworkBench::frame('b'));
    CHECK(bench.network.links().chances(1) == 1);
    bench.network.end(1);
    CHECK(bench.network.links().chances(1) == 0);  // over already
}

}  // namespace brokersim
