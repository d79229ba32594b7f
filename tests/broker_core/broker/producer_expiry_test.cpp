// Tests of the expiry of idempotent producers: by the clocks of leaders, never by those of clients.
#include "tests/broker_core/broker/cluster_bench.h"

#include <initializer_list>
#include <utility>

namespace broker {
namespace {

using protocol::KafkaError;
using test::ClusterBench;

/// One record of producer `pid`, whose clock shows `time_ms`.
Bytes stamped(std::int64_t pid, std::int32_t sequence, std::int64_t time_ms = 1000) {
    std::vector<partition::Record> const records{
        partition::Record{.value = as_bytes("value"), .timestamp_ms = time_ms}};
    Bytes bytes;
    partition::encode_batch(
        bytes, partition::BatchProducer{ProducerId{pid}, ProducerEpoch{0}, Sequence{sequence}},
        records);
    return bytes;
}

/// idle_producers: 0 shows at once that a producer has expired, since none retires either.
Tuning with_expiry(Duration expiry, std::uint32_t idle_producers) {
    Tuning tuning = test::immediate_groups();
    tuning.broker.producer_expiry = expiry;
    tuning.broker.idle_producers = idle_producers;
    tuning.broker.retired_producers = 4 * idle_producers;
    tuning.raft.snapshot_threshold = 1;
    tuning.raft.trailing = 0;
    return tuning;
}

struct Cluster : ClusterBench {
    explicit Cluster(std::uint32_t brokers, Duration expiry = 86'400_s,
                     std::uint32_t idle_producers = 0)
        : ClusterBench{brokers, with_expiry(expiry, idle_producers)} {
        elect(1);
        settle();
    }

    /// Sends one batch to the leader and returns its answer.
    Answer send(Bytes const& batch, std::int16_t acks = -1) {
        for (std::uint32_t number = 1;; ++number) {
            if (node_runs(number) && replica(number).leads()) {
                protocol::ProduceRequest message;
                message.acks = acks;
                message.timeout_ms = 30'000;
                protocol::ProduceTopic& target = message.topics.add();
                target.name = "orders";
                target.partitions.push_back({0, batch});
                request(number, 1, message, 7);
                settle();
                return take_produced(number);
            }
        }
    }
    /// Time passes while all brokers exchange messages.
    void live(Duration duration) {
        Time const end = now() + duration;
        while (now() < end) {
            advance(std::min(10_ms, end - now()));
            settle();
        }
    }
    void stop(std::uint32_t number) {
        kill(number);
        stopped_.insert(number);
    }
    void start(std::uint32_t number) {
        boot(number);
        stopped_.erase(number);
    }
    [[nodiscard]] bool node_runs(std::uint32_t number) { return !stopped_.contains(number); }

    [[nodiscard]] std::uint64_t marks(std::uint32_t number = 1) {
        return probe(Probe::producer_clock_marked, number);
    }
    /// The sum of the marks in its log.
    [[nodiscard]] std::int64_t marked_ms(std::uint32_t number = 1) {
        return replica(number).records().producers().log_time_ms() - partition::log_time_begin_ms;
    }

private:
    std::set<std::uint32_t> stopped_;
};

}  // namespace

TEST_CASE("producer expiry: a client with a wrong clock expires no producer", "[broker]") {
    constexpr std::int64_t now_ms = 1'800'000'000'000;
    for (std::int64_t const wrong_ms :
         {now_ms * 1000, now_ms + 2 * 86'400'000, INT64_MAX, std::int64_t{-1}, INT64_MIN}) {
        INFO("a record stamped with " << wrong_ms);
        Cluster bench{3};
        CHECK(bench.send(stamped(5, 0, now_ms)).offset == 0);
        CHECK(bench.send(stamped(6, 0, wrong_ms)).offset == 1);

        // Its response was lost, so the batch comes again: here, ..
        CHECK(bench.send(stamped(5, 0, now_ms)).offset == 0);
        // .. to a new leader, ..
        bench.elect(2);
        CHECK(bench.send(stamped(5, 0, now_ms)).offset == 0);
        // .. and to one that has it from a snapshot, after a restart.
        bench.step(2, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
        bench.settle();
        REQUIRE(bench.replica(2).raft().log().start() > LogIndex{});
        for (std::uint32_t const number : {1U, 2U, 3U}) {
            bench.stop(number);
        }
        for (std::uint32_t const number : {1U, 2U, 3U}) {
            bench.start(number);
        }
        bench.elect(2);
        CHECK(bench.send(stamped(5, 0, now_ms)).offset == 0);

        // The producer continues its sequence.
        CHECK(bench.send(stamped(5, 1, now_ms)).error == KafkaError::none);
        CHECK(bench.replica(1).records().producers().hash() ==
              bench.replica(2).records().producers().hash());
    }
}

TEST_CASE("producer expiry: an idle producer expires by the leader's clock, never too early",
          "[broker]") {
    Cluster bench{1, 1_s};
    CHECK(bench.send(stamped(5, 0)).offset == 0);
    Time const used = bench.now();

    std::int32_t others = 0;
    while (bench.replica().records().producers().producers().contains(ProducerId{5})) {
        REQUIRE(bench.now() - used < 1'300_ms);
        bench.live(7_ms);
        CHECK(bench.send(stamped(6, others)).error == KafkaError::none);
        ++others;
    }

    CHECK(bench.now() - used > 1_s);
    CHECK(bench.send(stamped(5, 1)).error == KafkaError::out_of_order_sequence_number);
    CHECK(bench.send(stamped(5, 0)).error == KafkaError::none);
}

TEST_CASE("producer expiry: the first producer to return after a long silence continues",
          "[broker]") {
    Cluster bench{1, 1_s};
    CHECK(bench.send(stamped(5, 0)).offset == 0);
    CHECK(bench.send(stamped(6, 0)).offset == 1);

    bench.live(5_s);

    CHECK(bench.send(stamped(5, 0)).offset == 0);  // a late retry
    CHECK(bench.marks() == 0);                     // appends nothing
    CHECK(bench.send(stamped(5, 1)).offset == 2);  // a mark takes no offset
    CHECK(bench.marks() == 1);
    CHECK(bench.send(stamped(5, 0)).offset == 0);
    CHECK(bench.send(stamped(6, 1)).error == KafkaError::out_of_order_sequence_number);
}

TEST_CASE("producer expiry: a batch behind a mark is answered with its own offset", "[broker]") {
    for (std::int16_t const acks : {std::int16_t{1}, std::int16_t{-1}}) {
        Cluster bench{3, 1_s};
        CHECK(bench.send(stamped(5, 0), acks).offset == 0);
        CHECK(bench.send(stamped(6, 0), acks).offset == 1);
        bench.live(200_ms);

        CHECK(bench.send(stamped(6, 1), acks).offset == 2);

        CHECK(bench.marks() == 1);
        const raft::Log& log = bench.replica().raft().log();
        CHECK(raft::control_kind(log.at(LogIndex{4}).payload) == raft::ControlKind::producer_clock);
        CHECK(partition::RecordBatchView{log.at(LogIndex{5}).payload}.base_offset() == Offset{2});
        CHECK(bench.replica().high_watermark() == Offset{3});
        CHECK(bench.replica(2).offsets().log_end() == Offset{3});
        bench.fetch(Offset{0});
        CHECK(bench.take_fetched().offsets == std::vector<std::int64_t>{0, 1, 2});
    }
}

TEST_CASE("producer expiry: marks are written only where they matter", "[broker]") {
    SECTION("not without a producer") {
        Cluster bench{1, 1_s};
        for (int i = 0; i < 20; ++i) {
            bench.live(200_ms);
            CHECK(bench.send(test::batch_of(1)).error == KafkaError::none);
        }
        CHECK(bench.marks() == 0);
    }
    SECTION("not for the only producer") {
        Cluster bench{1, 1_s};
        for (int i = 0; i < 20; ++i) {
            bench.live(200_ms);
            CHECK(bench.send(stamped(5, i)).error == KafkaError::none);
        }
        CHECK(bench.marks() == 0);
        // Time before the second producer arrived does not count against the first.
        CHECK(bench.send(stamped(6, 0)).error == KafkaError::none);
        CHECK(bench.marked_ms() == 0);
    }
    SECTION("once per interval of use, and not while no client writes") {
        Cluster bench{1, 8_s};
        bench.send(stamped(5, 0));
        for (int i = 0; i < 40; ++i) {
            bench.live(100_ms);
            bench.send(stamped(6, i));
        }
        CHECK(bench.marks() == 4);
        Offset const end = bench.replica().offsets().log_end();
        bench.live(20_s);
        CHECK(bench.replica().offsets().log_end() == end);
    }
}

TEST_CASE("producer expiry: time before a leadership is not counted", "[broker]") {
    Cluster bench{3, 1_s};
    CHECK(bench.send(stamped(5, 0)).offset == 0);
    CHECK(bench.send(stamped(6, 0)).offset == 1);
    bench.live(900_ms);
    bench.elect(2);
    Time const elected = bench.now();

    bench.live(300_ms);
    CHECK(bench.send(stamped(6, 1)).error == KafkaError::none);

    CHECK(bench.marks(2) == 1);
    CHECK(bench.marked_ms(2) >= 300);
    CHECK(bench.marked_ms(2) <= (bench.now() - elected).nanoseconds() / 1'000'000 + 10);
    CHECK(bench.send(stamped(5, 0)).offset == 0);
}

TEST_CASE("producer expiry: a mark that is cut takes its time back", "[broker]") {
    Cluster bench{3, 100_ms};
    CHECK(bench.send(stamped(5, 0)).offset == 0);
    CHECK(bench.send(stamped(6, 0)).offset == 1);
    std::uint64_t const before = bench.replica().records().producers().hash();

    bench.cut(1);
    bench.advance(130_ms);
    REQUIRE(bench.replica().leads());
    bench.produce(stamped(6, 1));
    bench.complete_disk(1);
    CHECK(bench.marks() == 1);
    CHECK(bench.marked_ms() >= 130);
    CHECK_FALSE(bench.replica().records().producers().producers().contains(ProducerId{5}));
    bench.elect(2);
    bench.cut(0);
    bench.live(200_ms);

    REQUIRE_FALSE(bench.replica().leads());
    CHECK(bench.replica().records().producers().hash() == before);
    CHECK(bench.replica(2).records().producers().hash() == before);
    CHECK(bench.send(stamped(5, 0)).offset == 0);
}

TEST_CASE("producer expiry: a snapshot holds the time of the marks before it", "[broker]") {
    Cluster bench{3, 1_s};
    bench.stop(3);
    for (int i = 0; i < 8; ++i) {
        CHECK(bench.send(stamped(5 + i % 2, i / 2)).error == KafkaError::none);
        bench.live(130_ms);
    }
    bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
    bench.settle();
    REQUIRE(bench.replica().raft().log().start() > LogIndex{4});
    std::int64_t const time_ms = bench.marked_ms();
    CHECK(time_ms >= 7 * 130 - 130);

    bench.start(3);
    bench.live(500_ms);

    CHECK(bench.replica(3).raft().log().start() > LogIndex{4});
    CHECK(bench.marked_ms(3) == time_ms);
    CHECK(bench.replica(3).records().producers().hash() ==
          bench.replica().records().producers().hash());
}

TEST_CASE("producer expiry: a producer goes on after it was idle, a few of them at least",
          "[broker]") {
    Cluster bench{3, 1_s, 1};
    CHECK(bench.send(stamped(5, 0)).offset == 0);
    CHECK(bench.send(stamped(6, 0)).offset == 1);
    CHECK(bench.send(stamped(7, 1)).error == KafkaError::out_of_order_sequence_number);

    bench.live(2_s);
    CHECK(bench.send(stamped(6, 1)).offset == 2);
    CHECK(bench.send(stamped(5, 0)).offset == 0);  // a very late retry
    bench.elect(2);
    bench.live(200_ms);  // a use that log time tells from that of producer 6
    CHECK(bench.send(stamped(5, 1)).offset == 3);

    // The second of two expired ones retires, and goes on nevertheless.
    bench.live(2_s);
    CHECK(bench.send(stamped(7, 0)).offset == 4);
    CHECK_FALSE(bench.replica(2).records().producers().producers().contains(ProducerId{6}));
    CHECK(bench.send(stamped(6, 2)).offset == 5);
    CHECK(bench.send(stamped(5, 2)).offset == 6);
}

TEST_CASE("producer expiry: no batch overtakes another once producers were forgotten", "[broker]") {
    Cluster bench{3, 10_s, 1};
    auto const retire_all_but_two = [&](std::int64_t other) {
        bench.live(2_s);
        bench.send(stamped(other, 0));
        bench.live(12_s);
        bench.send(stamped(other + 1, 0));
    };
    auto const is_refused = [&](std::int64_t pid, std::int32_t sequence) {
        return bench.send(stamped(pid, sequence)).error == KafkaError::out_of_order_sequence_number;
    };
    bench.send(stamped(1, 0));
    retire_all_but_two(2);

    SECTION("a new producer begins at 0, however often it retries") {
        for (int attempt = 0; attempt < 3; ++attempt) {
            CHECK(is_refused(9, 1));
        }
        CHECK(bench.send(stamped(9, 0)).offset == 3);
        CHECK(bench.send(stamped(9, 1)).offset == 4);
    }
    SECTION("a retired one goes on where it stopped, also after a snapshot and a restart") {
        bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
        bench.settle();
        bench.stop(2);
        bench.start(2);
        bench.elect(2);
        REQUIRE(bench.replica(2).raft().log().start() > LogIndex{});
        CHECK(is_refused(1, 2));
        CHECK(is_refused(1, 2));
        CHECK(bench.send(stamped(1, 1)).offset == 3);
        CHECK(bench.send(stamped(1, 2)).offset == 4);
    }
    SECTION("a forgotten one has to begin anew") {
        retire_all_but_two(4);
        retire_all_but_two(6);
        CHECK(is_refused(1, 1));
        CHECK(bench.send(stamped(1, 0)).error == KafkaError::none);
    }
}

TEST_CASE("producer expiry: the producer that wrote last is kept, whatever its id", "[broker]") {
    Cluster bench{1, 1_s, 1};
    for (int const producer : {7, 5, 9, 6}) {
        bench.send(stamped(producer, 0));
    }
    REQUIRE(bench.marks() == 0);

    bench.live(2_s);
    bench.send(stamped(8, 0));

    CHECK(bench.replica().records().producers().producers().size() == 2);
    CHECK(bench.send(stamped(6, 0)).offset == 3);
}

TEST_CASE("producer expiry: log time lags by less than a minute", "[broker]") {
    Cluster bench{1};
    bench.send(stamped(5, 0));
    bench.live(60_s);
    bench.send(stamped(6, 0));
    CHECK(bench.marked_ms() >= 60'000);
}

}  // namespace broker
