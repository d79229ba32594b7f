// Tests of producing again what may be in the log: duplicates, and sequences out of order.
#include "tests/broker_core/broker/leading_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::batch_of;
using test::ClusterBench;
using test::LeaderOfThree;
using test::SingleLeader;
using Kind = ClusterBench::Kind;

}  // namespace

TEST_CASE("produce: a duplicate gets the original offset, and nothing is appended", "[broker]") {
    SingleLeader bench;
    bench.produce(batch_of(2, 5, 0), -1, 1);
    bench.produce(batch_of(1, 5, 2), -1, 2);
    bench.settle();
    bench.take_produced();
    bench.take_produced();

    bench.produce(batch_of(2, 5, 0), -1, 3);

    auto const answer = bench.take_produced();
    CHECK(answer.error == KafkaError::none);
    CHECK(answer.offset == 0);
    CHECK(bench.replica().offsets().log_end() == Offset{3});
    CHECK(bench.probe(Probe::duplicate_answered) == 1);
}

TEST_CASE("produce: a duplicate of a batch in flight waits for the same outcome", "[broker]") {
    LeaderOfThree bench;
    bench.produce(batch_of(2, 5, 0), -1, 1);

    bench.produce(batch_of(2, 5, 0), -1, 2);
    bench.complete_disk(1);
    CHECK(bench.answers() == 0);
    bench.settle();

    CHECK(bench.take_produced().offset == 0);
    CHECK(bench.take_produced().offset == 0);
    CHECK(bench.replica().offsets().log_end() == Offset{2});
    CHECK(bench.probe(Probe::duplicate_in_flight) == 1);
}

TEST_CASE("produce: a duplicate with acks=1 waits for the write of its original", "[broker]") {
    SingleLeader bench;
    bench.produce(batch_of(1, 5, 0), 0);

    bench.produce(batch_of(1, 5, 0), 1);
    CHECK(bench.answers() == 0);
    bench.complete(1, Kind::write);

    CHECK(bench.take_produced().offset == 0);
}

TEST_CASE("produce: sequences out of order are rejected, each with its code", "[broker]") {
    SingleLeader bench;
    for (std::int32_t first = 0; first < 7; ++first) {
        bench.produce(batch_of(1, 5, first));
    }
    bench.settle();
    while (bench.answers() > 0) {
        bench.take();
    }

    bench.produce(batch_of(1, 5, 9));
    CHECK(bench.take_produced().error == KafkaError::out_of_order_sequence_number);
    bench.produce(batch_of(1, 5, 0));  // older than the five that are remembered
    CHECK(bench.take_produced().error == KafkaError::duplicate_sequence_number);
    bench.produce(batch_of(1, 6, 3));
    CHECK(bench.take_produced().error == KafkaError::out_of_order_sequence_number);
}

TEST_CASE("produce: a refused sequence is answered with the log start offset", "[broker]") {
    SingleLeader bench;
    bench.produce(batch_of(3, 5, 0));
    bench.settle();
    bench.take_produced();
    bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{2}}});
    bench.settle();

    // A client that knows an earlier offset concludes that its records were deleted, not lost.
    bench.produce(batch_of(1, 6, 3));
    auto const unknown = bench.take_produced();
    CHECK(unknown.error == KafkaError::out_of_order_sequence_number);
    CHECK(unknown.log_start == 2);
    bench.produce(batch_of(1, 5, 9));
    CHECK(bench.take_produced().log_start == 2);
    bench.produce(batch_of(1, 6, 0));  // and begins anew
    bench.settle();

    CHECK(bench.take_produced().error == KafkaError::none);
}

TEST_CASE("produce: a permissive broker lets an unknown producer begin anywhere", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.strict_unknown_producer = false;
    ClusterBench bench{3, tuning};
    bench.elect(1);
    auto const answer_to = [&](const Bytes& batch) {
        bench.produce(batch);
        bench.settle();
        return bench.take_produced().error;
    };

    CHECK(answer_to(batch_of(1, 6, 7)) == KafkaError::none);
    CHECK(answer_to(batch_of(1, 6, 9)) == KafkaError::out_of_order_sequence_number);
    CHECK(answer_to(batch_of(1, 6, 6)) == KafkaError::out_of_order_sequence_number);
}

TEST_CASE("produce: producer state survives a restart, and so does the answer to a retry",
          "[broker]") {
    SingleLeader bench;
    bench.produce(batch_of(2, 5, 0));
    bench.settle();
    CHECK(bench.take_produced().offset == 0);

    bench.kill(1);
    bench.boot(1);
    bench.elect(1);
    bench.produce(batch_of(2, 5, 0));

    CHECK(bench.take_produced().offset == 0);
}

TEST_CASE("produce: a restarted broker can undo only a short tail, and still truncates any",
          "[broker]") {
    constexpr std::int32_t committed = 10;
    constexpr std::uint32_t undoable = 4;
    Tuning tuning = test::immediate_groups();
    tuning.raft.max_inflight = 1;
    for (std::int32_t uncommitted = 1; uncommitted <= 7; ++uncommitted) {
        CAPTURE(uncommitted);
        LeaderOfThree bench{tuning};
        for (std::int32_t first = 0; first < committed + uncommitted; ++first) {
            bench.cut(first < committed ? 0 : 1);
            bench.produce(batch_of(1, 5, first));
            bench.settle();
        }
        bench.kill(1);
        bench.pass(2_s);
        bench.boot(1);
        REQUIRE(bench.replica(1).offsets().log_end() == Offset{committed + uncommitted});
        CHECK(bench.replica(1).records().producers().undo_size() == undoable);

        bench.cut(0);
        bench.pass(1_s);

        REQUIRE(bench.replica(1).offsets().log_end() == Offset{committed});
        CHECK(bench.replica(1).records().producers() == bench.replica(2).records().producers());
        CHECK(bench.replica(1)
                  .records()
                  .producers()
                  .producers()
                  .at(ProducerId{5})
                  .last()
                  .last_sequence == Sequence{committed - 1});
    }
}

}  // namespace broker
