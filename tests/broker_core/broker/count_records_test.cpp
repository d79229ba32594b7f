// Offsets count records: in new logs from 0 on, in logs of the first release once all members can.
#include "broker_core/broker/partition_state.h"
#include "tests/broker_core/broker/cluster_bench.h"

using namespace broker;
using test::batch_of;
using test::ClusterBench;
using Offsets = std::vector<std::int64_t>;

namespace {

/// Three brokers whose log has the record 1 behind a no-op that took offset 0, as in the first
/// release.
struct OldCluster : ClusterBench {
    explicit OldCluster(Tuning old = test::immediate_groups()) : ClusterBench{3, as_released(old)} {
        elect(1);
        settle();
        send(1);
    }

    static Tuning as_released(Tuning tuning) {
        tuning.broker.count_records = false;
        return tuning;
    }
    /// The broker returns with a version that can count records.
    void upgrade(std::uint32_t number) {
        kill(number);
        tuning().broker.count_records = true;
        boot(number);
        advance(50_ms);
        settle();
    }
    void send(std::int64_t expected) {
        produce(batch_of(1));
        settle();
        CHECK(take_produced().offset == expected);
    }
    Fetched fetched() {
        fetch(Offset{0});
        return take_fetched();
    }
    void transfer_to(std::uint32_t number) {
        elect(number);
        settle();
    }
};

}  // namespace

TEST_CASE("count records: elections take no offset, and the last offset is a record", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.settle();
    bench.produce(batch_of(2));
    bench.settle();
    CHECK(bench.take_produced().offset == 0);

    bench.elect(2);
    bench.elect(1);
    bench.settle();
    bench.produce(batch_of(1));
    bench.settle();

    CHECK(bench.take_produced().offset == 2);
    bench.fetch(Offset{0});
    auto const all = bench.take_fetched();
    CHECK(all.offsets == Offsets{0, 1, 2});
    CHECK(all.watermark == 3);
    bench.fetch(Offset{2});
    CHECK(bench.take_fetched().offsets == Offsets{2});
    CHECK(bench.probe(Probe::offsets_changed) == 0);
}

TEST_CASE("count records: a new log begins at 0 although a member is silent", "[broker]") {
    ClusterBench bench{3};
    bench.cut(3);
    bench.elect(1);
    bench.settle();

    bench.produce(batch_of(1));
    raft::Received received;
    REQUIRE(bench.datagrams(1) > 0);
    ByteSpan const append = bench.in_flight(1).front().second;
    REQUIRE(raft::decode(append.subspan(datagram_header_bytes), received));
    CHECK(received.message.needs_counting);  // in case the silent one runs the first release
    bench.settle();

    CHECK(bench.take_produced().offset == 0);
}

TEST_CASE("count records: a new log does not count them while a member says that it cannot",
          "[broker]") {
    ClusterBench bench{3};
    bench.kill(3);
    bench.tuning().broker.count_records = false;
    bench.boot(3);
    bench.elect(1);
    bench.settle();

    bench.produce(batch_of(1));
    bench.settle();

    CHECK(bench.take_produced().offset == 1);
}

TEST_CASE("count records: an old log keeps its offsets, and changes once all members can",
          "[broker]") {
    OldCluster bench;
    bench.upgrade(1);
    bench.transfer_to(1);
    bench.send(3);  // behind the no-op of that election
    bench.upgrade(2);
    CHECK(bench.probe(Probe::offsets_changed) == 0);
    CHECK_FALSE(bench.replica().offsets().counts_records());

    bench.upgrade(3);

    CHECK(bench.probe(Probe::offsets_changed) == 1);
    for (std::uint32_t number = 1; number <= 3; ++number) {
        CHECK(bench.replica(number).offsets().counts_records());
        CHECK(bench.replica(number).offsets().log_end() == Offset{4});
    }
    bench.send(4);
    bench.transfer_to(2);
    bench.transfer_to(1);
    bench.send(5);
    CHECK(bench.fetched().offsets == Offsets{1, 3, 4, 5});
    CHECK(bench.fetched().watermark == 6);
}

TEST_CASE("count records: a change that is truncated did not happen", "[broker]") {
    OldCluster bench;
    bench.upgrade(1);
    bench.transfer_to(1);
    bench.upgrade(2);
    bench.cut(3);
    bench.upgrade(3);
    Offset const end = bench.replica().offsets().log_end();
    bench.cut(1);  // the others get none of its entries

    bench.transfer_to(2);
    CHECK(bench.replica(2).offsets().log_end() >= end);
    bench.cut(0);
    bench.advance(200_ms);
    bench.settle();

    for (std::uint32_t number = 1; number <= 3; ++number) {
        CHECK(bench.replica(number).offsets().counts_records());
        CHECK(bench.replica(number).offsets().log_end() == bench.replica(2).offsets().log_end());
    }
}

TEST_CASE("count records: a snapshot remembers it, and one of the first release does not say it",
          "[broker]") {
    partition::ProducerStateOptions const options;
    PartitionState state{Offset{3}, Offset{7}, false, partition::ProducerState{options}};
    Bytes const format_1 = encode_partition_state(state);
    state.counts_records = true;
    Bytes const format_2 = encode_partition_state(state);

    CHECK(format_1.size() + 8 == format_2.size());
    for (bool const counts : {false, true}) {
        Result<PartitionState> const read =
            decode_partition_state(counts ? format_2 : format_1, LogIndex{9}, options);
        REQUIRE(read.has_value());
        CHECK(read->counts_records == counts);
        CHECK(read->log_start == Offset{3});
        CHECK(read->next == Offset{7});
        CHECK(read->producers.last_index() == LogIndex{9});
    }
    for (std::size_t size = 1; size < format_2.size(); ++size) {
        Bytes const cut{format_2.begin(), format_2.begin() + static_cast<std::ptrdiff_t>(size)};
        CHECK_FALSE(decode_partition_state(cut, LogIndex{9}, options).has_value());
    }
}

TEST_CASE("count records: a compacted log goes on counting as before", "[broker]") {
    bool const counts = GENERATE(true, false);
    Tuning tuning = test::immediate_groups();
    tuning.raft.snapshot_threshold = 1;
    tuning.raft.trailing = 0;
    tuning.broker.count_records = counts;
    ClusterBench bench{1, tuning};
    bench.elect(1);
    for (int i = 0; i < 3; ++i) {
        bench.produce(batch_of(1));
        bench.settle();
    }
    Offset const end = bench.replica().offsets().log_end();
    bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
    bench.settle();
    REQUIRE(bench.replica().raft().log().start() > LogIndex{1});

    bench.kill(1);
    bench.boot(1);

    CHECK(bench.replica().offsets().counts_records() == counts);
    CHECK(bench.replica().offsets().log_end() >= end);
    CHECK((bench.replica().offsets().log_end() == end) == counts);
}
