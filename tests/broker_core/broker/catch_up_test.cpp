// Tests of followers that need entries whose payloads their leader no longer has in memory.
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using test::batch_of;
using test::ClusterBench;
using Kind = ClusterBench::Kind;
using Offsets = std::vector<std::int64_t>;

Tuning with_memory(std::uint64_t bytes) {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = bytes;
    return tuning;
}

/// Node 1 leads and has offsets 0..7 in 8 batches; node 3 was down meanwhile and has restarted.
struct Returned : ClusterBench {
    explicit Returned(Tuning const& tuning = with_memory(0)) : ClusterBench{3, tuning} {
        elect(1);
        kill(3);
        for (int i = 0; i < 8; ++i) {
            produce(batch_of(1));
            settle();
            take();
        }
        boot(3);
        complete_disk(3);
    }

    /// Time passes and datagrams arrive, until node 1 reads for node 3.
    void until_it_reads() {
        for (int i = 0; i < 20 && disk().count(Kind::read) == 0; ++i) {
            exchange();
        }
        REQUIRE(disk().count(Kind::read) == 1);
    }
    void exchange() {
        tick(1);
        deliver_from(1);
        complete_disk(2);
        complete_disk(3);
        deliver_from(2);
        deliver_from(3);
    }
};

}  // namespace

TEST_CASE("catch up: entries that the leader has only on disk are read back", "[broker]") {
    Tuning tuning = with_memory(GENERATE(as<std::uint64_t>{}, 0, 200));
    tuning.raft.max_append_bytes = GENERATE(as<std::uint64_t>{}, 1, 1 << 16);
    Returned bench{tuning};

    for (int i = 0; i < 20; ++i) {
        bench.exchange();
        bench.settle();
    }
    CHECK(bench.replica(3).offsets().log_end() == bench.replica().offsets().log_end());
    CHECK(bench.probe(Probe::log_payload_read_back) > 0);

    bench.elect(3);
    bench.settle();
    protocol::FetchRequest message;
    protocol::FetchTopic& topic = message.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({.index = 0, .fetch_offset = Offset{0}, .max_bytes = 1 << 20});
    Offsets found;
    while (found.size() < 8) {
        topic.partitions[0].fetch_offset = Offset{static_cast<std::int64_t>(found.size())};
        bench.request(3, 1, message, 11);
        bench.complete_disk(3);
        Offsets const some = bench.take_fetched(3).offsets;
        REQUIRE_FALSE(some.empty());
        found.insert(found.end(), some.begin(), some.end());
    }
    CHECK(found == Offsets{0, 1, 2, 3, 4, 5, 6, 7});
}

TEST_CASE("catch up: a follower that missed a full window is back within a few heartbeats",
          "[broker]") {
    Tuning tuning = with_memory(GENERATE(as<std::uint64_t>{}, 0, 1 << 20));
    tuning.raft.max_inflight = 4;
    tuning.raft.max_append_bytes = 1;
    ClusterBench bench{3, tuning};
    bench.elect(1);
    bench.settle();
    bench.kill(3);
    for (int i = 0; i < 100; ++i) {
        bench.produce(batch_of(1));
        bench.settle();
    }
    bench.boot(3);

    bench.pass(tuning.raft.heartbeat * 4);

    CHECK(bench.replica(3).offsets().log_end() == Offset{100});
}

TEST_CASE("catch up: one read at a time for each follower", "[broker]") {
    Returned bench;
    bench.until_it_reads();

    for (int i = 0; i < 5; ++i) {
        bench.exchange();
    }

    CHECK(bench.disk().count(Kind::read) == 1);
}

TEST_CASE("catch up: entries that were read for an old leadership are not sent", "[broker]") {
    Returned bench;
    bench.until_it_reads();
    bench.cut(1);
    bench.advance(1_s);
    REQUIRE_FALSE(bench.replica().leads());

    bench.complete(1, Kind::read);

    CHECK(bench.probe(Probe::log_payload_read_back) == 0);
    CHECK(bench.node().state() == NodeState::running);
}

TEST_CASE("catch up: a leader that cannot read back its log stops", "[broker]") {
    Returned bench;
    bench.until_it_reads();

    while (!bench.node().over()) {
        bench.complete(1, Kind::read, DiskOutcome::io_error);
    }

    CHECK(bench.node().state() == NodeState::failed);
    CHECK(bench.replica(3).offsets().log_end() == Offset{0});
}

TEST_CASE("catch up: the memory of a log does not grow with its records", "[broker]") {
    std::uint64_t const limit = 4 * batch_of(10).size();
    ClusterBench bench{3, with_memory(limit)};
    bench.elect(1);

    for (int i = 0; i < 100; ++i) {
        bench.produce(batch_of(10));
        bench.settle();
        bench.take();
        CHECK(bench.replica().raft().log().whole_bytes() <= limit);
    }

    raft::Log const& log = bench.replica().raft().log();
    std::uint64_t bytes = 0;
    for (LogIndex index = log.first_index(); index <= log.last_index(); ++index) {
        bytes += log.at(index).payload.capacity();
    }
    CHECK(log.last_index() > LogIndex{100});
    CHECK(bytes <= limit + 100 * partition::batch_header_size_bytes);
}

}  // namespace broker
