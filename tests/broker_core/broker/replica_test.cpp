// Tests of the order of disk and messages in a whole node: what waits for which sync.
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using test::batch_of;
using test::ClusterBench;
using Kind = ClusterBench::Kind;

/// Three brokers; 1 leads and no message is in flight.
struct ReplicaOfThree : ClusterBench {
    ReplicaOfThree() : ClusterBench{3} {
        elect(1);
        settle();
    }
};

}  // namespace

TEST_CASE("replica: a vote is requested and granted only after it is durable", "[broker]") {
    ClusterBench bench{3};
    bench.tick(1);
    bench.deliver_from(1);  // vote request
    bench.deliver_from(2);  // vote granted

    bench.complete(1, Kind::write);
    CHECK(bench.datagrams(1) == 0);
    bench.complete(1, Kind::sync);
    CHECK(bench.datagrams(1) == 2);
    bench.deliver_from(1);
    CHECK(bench.datagrams(2) == 0);
    bench.complete(2, Kind::write);
    CHECK(bench.datagrams(2) == 0);
    bench.complete(2, Kind::sync);

    CHECK(bench.datagrams(2) == 1);
}

TEST_CASE("replica: a leader sends an append before its own sync", "[broker]") {
    ReplicaOfThree bench;

    bench.produce(batch_of(1));

    CHECK(bench.datagrams(1) == 2);
    CHECK(bench.disk(1).count(Kind::write) == 1);
}

TEST_CASE("replica: a follower confirms an append after its sync", "[broker]") {
    ReplicaOfThree bench;
    bench.produce(batch_of(1));
    bench.deliver_from(1);

    CHECK(bench.datagrams(2) == 0);
    bench.complete(2, Kind::write);
    CHECK(bench.datagrams(2) == 0);
    bench.complete_sync(2);

    CHECK(bench.datagrams(2) == 1);
}

TEST_CASE("replica: datagrams of another cluster, unknown partition or invalid format are ignored",
          "[broker]") {
    ReplicaOfThree bench;
    Bytes foreign(12 + 54);
    store_le(foreign.data(), std::uint64_t{8});
    Bytes elsewhere(12 + 54);
    store_le(elsewhere.data(), std::uint64_t{9});
    store_le(elsewhere.data() + 8, std::uint32_t{7});
    Bytes senseless(20, std::byte{0xff});
    store_le(senseless.data(), std::uint64_t{9});
    store_le(senseless.data() + 8, std::uint32_t{0});

    for (Bytes const& bytes : {foreign, elsewhere, senseless, Bytes(3)}) {
        bench.step(1, DatagramReceived{BrokerId{2}, bytes});
    }

    CHECK(bench.node().facts().empty());
    CHECK(bench.replica().leads());
    CHECK(bench.datagrams(1) == 0);
}

TEST_CASE("replica: a restarted broker catches up and is counted again", "[broker]") {
    ReplicaOfThree bench;
    bench.kill(3);
    bench.produce(batch_of(2));
    bench.settle();
    CHECK(bench.take_produced().offset == 0);

    bench.boot(3);
    for (int round = 0; round < 3; ++round) {
        bench.advance(50_ms);
        bench.settle();
    }

    CHECK(bench.replica(3).offsets().log_end() == Offset{2});
    CHECK(bench.replica(3).high_watermark() == Offset{2});
}

}  // namespace broker
