// Tests of what faults do to links: held, slowed, queued and refused.
#include "sim/devices/virtual_network.h"

#include <catch2/catch.hpp>

#include <string>

namespace brokersim {
namespace {

/// Brokers 0 and 1, client 0; everything takes a millisecond.
struct LinkBench {
    Scheduler scheduler{1};
    VirtualNetwork network{
        1, 2, 1, Distribution::fixed(1'000'000), Distribution::fixed(1'000'000), scheduler};

    MessageFault fault(LinkEffect kind, std::uint32_t element = 7) const {
        MessageFault made;
        made.element = element;
        made.stream = element;
        made.kind = kind;
        return made;
    }
    void send(char c, std::size_t size = 1) {
        network.datagrams().send(0, 1, Bytes(size, static_cast<std::byte>(c)));
    }
    /// Returns how many datagrams arrived.
    int deliver_until(Time end) {
        int arrived = 0;
        while (!scheduler.empty() && scheduler.next_time() <= end) {
            DatagramInFlight const datagram = network.datagrams().take(scheduler.pop().payload);
            if (!datagram.evicted) {
                network.datagrams().delivered(datagram);
                ++arrived;
            }
        }
        return arrived;
    }
    bool struck() { return network.links().take_effective() == std::vector<std::uint32_t>{7}; }
};

}  // namespace

TEST_CASE("links: a clog holds every datagram until it ends", "[sim]") {
    LinkBench links;
    links.network.links().begin(links.fault(LinkEffect::clog));
    links.send('a');
    links.send('b');

    CHECK(links.scheduler.empty());
    CHECK(links.struck());
    CHECK(links.network.links().chances(7) == 2);
    links.network.end(7);
    CHECK_FALSE(links.scheduler.empty());
    links.scheduler.pop();
    links.scheduler.pop();
    CHECK(links.scheduler.empty());
}

TEST_CASE("links: a slow link takes a multiple of its time, for clients too", "[sim]") {
    LinkBench links;
    MessageFault slow = links.fault(LinkEffect::slow_link);
    slow.factor = 20;
    links.network.links().begin(slow);
    links.send('a');

    links.scheduler.pop();
    CHECK(links.scheduler.now() == Time{20'000'000});
    CHECK(links.struck());
    links.network.connections().open(0, 0);
    links.scheduler.pop();
    CHECK(links.scheduler.now() == Time{40'000'000});
}

TEST_CASE("links: a delay of zero had its chance and no effect", "[sim]") {
    LinkBench links;
    links.network.links().begin(links.fault(LinkEffect::delay));
    links.send('a');

    CHECK_FALSE(links.struck());
    CHECK(links.network.links().chances(7) == 1);
}

TEST_CASE("links: a duplicate had its chance once the first copy arrived", "[sim]") {
    LinkBench links;
    MessageFault copies = links.fault(LinkEffect::duplicate);
    copies.probability = Probability{1'000'000'000};
    links.network.links().begin(copies);
    links.send('a');
    links.scheduler.pop();
    links.scheduler.pop();
    CHECK(links.network.links().chances(7) == 0);

    links.send('b');
    links.network.datagrams().delivered(
        links.network.datagrams().take(links.scheduler.pop().payload));
    CHECK(links.network.links().chances(7) == 1);
    CHECK_FALSE(links.struck());
    links.network.datagrams().delivered(
        links.network.datagrams().take(links.scheduler.pop().payload));
    CHECK(links.struck());
}

TEST_CASE("links: datagrams on a narrow link are sent one after another", "[sim]") {
    LinkBench links;
    MessageFault narrow = links.fault(LinkEffect::bandwidth);
    narrow.bytes_per_second = 1'000;
    narrow.queue_max = 10;
    links.network.links().begin(narrow);
    links.send('a', 100);
    CHECK_FALSE(links.struck());
    links.send('b', 100);

    links.scheduler.pop();
    CHECK(links.scheduler.now() == Time{101'000'000});
    links.scheduler.pop();
    CHECK(links.scheduler.now() == Time{201'000'000});
    CHECK(links.struck());
    CHECK(links.network.links().chances(7) == 1);
}

TEST_CASE("links: datagrams beyond the queue limit are lost, the others arrive", "[sim]") {
    LinkBench links;
    MessageFault narrow = links.fault(LinkEffect::bandwidth);
    narrow.bytes_per_second = 1'000;
    narrow.queue_max = 3;
    links.network.links().begin(narrow);
    for (int i = 0; i < 10; ++i) {
        links.send('a', 100);
    }

    CHECK(links.deliver_until(Time::never()) == 3);
}

TEST_CASE("links: an overloaded link carries its whole bandwidth", "[sim]") {
    LinkBench links;
    MessageFault narrow = links.fault(LinkEffect::bandwidth);
    narrow.bytes_per_second = 1'000;
    narrow.queue_max = 2;
    links.network.links().begin(narrow);
    int arrived = 0;
    for (Time now; now <= Time{10'010'000'000}; now = now + Duration{10'000'000}) {
        arrived += links.deliver_until(now);
        links.scheduler.pass_to(now);
        links.send('a', 100);
    }

    CHECK(arrived == 100);
    CHECK(links.deliver_until(Time::never()) == 2);
    CHECK(links.scheduler.now() == Time{10'201'000'000});
}

TEST_CASE("links: a datagram waits for the last of two clogs", "[sim]") {
    std::uint32_t const ends_first = GENERATE(1U, 2U);
    LinkBench links;
    links.network.links().begin(links.fault(LinkEffect::clog, 1));
    links.send('a');
    links.network.links().begin(links.fault(LinkEffect::clog, 2));
    links.send('b');
    CHECK(links.network.links().take_effective().size() == 2);

    links.network.end(ends_first);
    CHECK(links.scheduler.empty());
    links.network.end(3 - ends_first);
    CHECK(links.deliver_until(Time::never()) == 2);
}

TEST_CASE("links: a queue of one hides no other fault, and no clog hides it", "[sim]") {
    LinkEffect const other =
        GENERATE(LinkEffect::duplicate, LinkEffect::clog, LinkEffect::bandwidth);
    LinkBench links;
    for (MessageFault fault : {links.fault(other, 1), links.fault(LinkEffect::bandwidth, 2)}) {
        fault.probability = Probability{1'000'000'000};
        fault.bytes_per_second = 1'000;
        fault.queue_max = 1;
        links.network.links().begin(fault);
    }
    links.send('a');
    links.send('b');

    CHECK(links.network.links().take_effective().size() == 2);
}

TEST_CASE("links: two faults of one kind both act, and both are credited", "[sim]") {
    LinkEffect const kind =
        GENERATE(LinkEffect::duplicate, LinkEffect::reorder, LinkEffect::refuse);
    LinkBench links;
    for (std::uint32_t const element : {1U, 2U}) {
        MessageFault fault = links.fault(kind, element);
        fault.probability = Probability{1'000'000'000};
        fault.by = Duration{1'000'000};
        links.network.links().begin(fault);
    }
    for (int i = 0; i < 10; ++i) {
        links.send('a');
    }

    CHECK(links.deliver_until(Time::never()) == (kind == LinkEffect::duplicate ? 30 : 10));
    links.network.connections().open(0, 1);
    CHECK(links.network.links().take_effective().size() == 2);
}

TEST_CASE("links: a broker can refuse new connections, and the client is notified", "[sim]") {
    LinkBench links;
    links.network.links().begin(links.fault(LinkEffect::refuse));
    std::uint32_t const id = links.network.connections().open(0, 1);

    CHECK(links.scheduler.pop().kind == WorkKind::refused);
    CHECK(links.struck());
    CHECK_FALSE(links.network.connections().at(id).connected);
    links.network.end(7);
    links.network.connections().open(0, 1);
    CHECK(links.scheduler.pop().kind == WorkKind::connected);
}

TEST_CASE("links: the state of a link depends on its faults and the allowed delay", "[sim]") {
    struct Row {
        LinkEffect kind;
        std::uint32_t parts_per_billion;
        std::int64_t by_ms;
        std::uint32_t brokers;
        LinkState expected;
    };
    auto const row = GENERATE(Row{LinkEffect::drop, 62'500'000, 0, 3, LinkState::loses},
                              Row{LinkEffect::drop, 62'500'001, 0, 3, LinkState::fails},
                              Row{LinkEffect::drop, 1'000'000'000, 0, 4, LinkState::carries},
                              Row{LinkEffect::duplicate, 1'000'000'000, 0, 3, LinkState::carries},
                              Row{LinkEffect::delay, 0, 9, 3, LinkState::carries},
                              Row{LinkEffect::delay, 0, 10, 3, LinkState::fails},
                              Row{LinkEffect::reorder, 0, 1, 3, LinkState::fails},
                              Row{LinkEffect::clog, 0, 0, 1, LinkState::fails});
    LinkBench links;
    MessageFault fault = links.fault(row.kind);
    fault.probability.parts_per_billion = row.parts_per_billion;
    fault.by = broker::Duration{row.by_ms * 1'000'000};
    fault.brokers = row.brokers;
    links.network.links().begin(fault);

    CHECK(links.network.state_of(0, 1, broker::Duration{10'000'000}) == row.expected);

    links.network.end(7);
    links.network.links().block(0, 1, 7);
    CHECK(links.network.state_of(0, 1, broker::Duration{10'000'000}) == LinkState::fails);
    CHECK(links.network.state_of(1, 0, broker::Duration{10'000'000}) == LinkState::carries);
}

}  // namespace brokersim
