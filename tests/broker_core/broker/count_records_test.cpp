// Offsets count records: in new logs from 0 on, in logs of the first release from the next term on.
#include "broker_core/broker/partition_state.h"
#include "tests/broker_core/broker/cluster_bench.h"

using namespace broker;
using test::batch_of;
using test::ClusterBench;
using Offsets = std::vector<std::int64_t>;

namespace {

/// Brokers whose log has the record 1 behind a no-op that took offset 0, as in the first release.
struct OldCluster : ClusterBench {
    explicit OldCluster(std::uint32_t brokers, const Tuning& tuning = test::immediate_groups())
        : ClusterBench{brokers, tuning} {
        Bytes batch = batch_of(1);
        store_be(batch.data(), std::int64_t{1});
        for (std::uint32_t number = 1; number <= brokers; ++number) {
            wal::DiskIdentity const identity{ClusterId{9}, BrokerId{number}, DiskUuid{number}};
            kill(number);
            write_log(identity, disk(number), batch);
            boot(number);
        }
    }

    static void write_log(const wal::DiskIdentity& identity, test::ScriptedDisk& disk,
                          const Bytes& batch) {
        OpIds ops;
        Probes probes;
        wal::Wal log{WalTuning{}, identity, test::orders, disk, ops, probes};
        auto const settle = [&] {
            while (!disk.pending().empty()) {
                log.on_disk_done(Time{}, disk.complete_at(0));
            }
        };
        REQUIRE(log.boot().has_value());
        settle();
        log.store(HardState{Term{5}, BrokerId{1}});
        log.append(Time{}, LogIndex{1}, Term{5}, true, Bytes{});
        log.append(Time{}, LogIndex{2}, Term{5}, false, batch);
        log.flush();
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
}

TEST_CASE("count records: a new log begins at 0 although a member is silent", "[broker]") {
    ClusterBench bench{3};
    bench.cut(3);
    bench.elect(1);
    bench.settle();

    bench.produce(batch_of(1));
    bench.settle();

    CHECK(bench.take_produced().offset == 0);
}

TEST_CASE("count records: an old log keeps its offsets, and changes with the next term",
          "[broker]") {
    OldCluster bench{3};
    CHECK_FALSE(bench.replica().offsets().counts_records());

    bench.transfer_to(1);

    CHECK(bench.probe(Probe::offsets_changed) == 1);
    for (std::uint32_t number = 1; number <= 3; ++number) {
        CHECK(bench.replica(number).offsets().counts_records());
        CHECK(bench.replica(number).offsets().log_end() == Offset{2});
    }
    bench.send(2);
    bench.transfer_to(2);
    bench.transfer_to(1);
    bench.send(3);
    CHECK(bench.fetched().offsets == Offsets{1, 2, 3});
    CHECK(bench.fetched().watermark == 4);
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
    Tuning tuning = test::immediate_groups();
    tuning.raft.snapshot_threshold = 1;
    tuning.raft.trailing = 0;
    OldCluster bench{1, tuning};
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

    CHECK(bench.replica().offsets().counts_records());
    CHECK(bench.replica().offsets().log_end() == end);
}
