// Tests of B18, fetches that wait for records, and of B13 where a request names several partitions.
#include "sim/oracle/invariants/long_polls.h"

#include "tests/sim/clients/answering.h"

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using test::Answering;
using test::payload_of;

/// The broker of Answering owes one answer: to a fetch that may wait for 500 ms.
struct Polled : Answering {
    Scheduler scheduler{1};
    VirtualNetwork network{
        1, 1, 1, Distribution::fixed(100'000), Distribution::fixed(100'000), scheduler};
    LongPolls polls{evidence({}, &network)};
    RequestTag tag;

    explicit Polled(std::int64_t from) {
        tag.kind = RequestKind::fetch;
        tag.max_wait = Duration{500'000'000};
        tag.wait_ends = Time{} + Duration{3600'000'000'000};
        network.connections().open(0, 0);
        arrive(from);
    }
    Connection& connection() { return network.connections().at(0); }
    void arrive(std::int64_t from) {
        ++tag.correlation_id;
        tag.fetch_offset = from;
        connection().expected.push_back(tag);
        ++connection().arrived;
        polls.on(RequestArrived{{1, node(1), {}}, 0, tag});
    }
    void answer_first() {
        connection().expected.pop_front();
        --connection().arrived;
    }
    void step_over(Time clock) {
        polls.on(StepEnded{{1, node(1), clock}, broker::DeadlineReached{}});
    }
    void answer(std::uint64_t bytes, Time clock) {
        polls.on(FetchEnded{{1, node(1), clock}, tag, {}, bytes, false});
    }
};

protocol::ProduceResponse two_parts(protocol::KafkaError second) {
    protocol::ProduceResponse response;
    protocol::ProduceTopicResponse& topic = response.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({.index = 0, .base_offset = broker::Offset{1}});
    topic.partitions.push_back({.index = 1, .error = second});
    return response;
}

}  // namespace

TEST_CASE("B18: a fetch waits although a record for it is committed", "[sim]") {
    Polled behind{1};  // offset 1 is committed
    Time const now = Time{} + Duration{1'000'000'000};
    behind.step_over(now);
    behind.step_over(now + budgets::lateness);
    CHECK(behind.fired_all() == "B18");

    Polled at_the_end{2};
    at_the_end.step_over(Time{} + Duration{1'000'000'000});
    CHECK(at_the_end.fired_all().empty());
}

TEST_CASE("B18: a fetch needs proof of leadership while another is answered first", "[sim]") {
    Polled bench{2};
    bench.arrive(4);  // beyond the end of the log
    Time const now = Time{} + Duration{1'000'000'000};
    bench.step_over(now);
    bench.answer_first();
    bench.produce(1, "c");
    bench.produce(1, "d");
    bench.settle();  // offset 4 is committed, and the broker may still wait for the proof

    bench.step_over(now);
    bench.step_over(now + budgets::lateness);

    CHECK(bench.fired_all().empty());
}

TEST_CASE("B18: a fetch waits although its time is over", "[sim]") {
    Polled bench{2};
    Time const due = bench.tag.wait_ends + budgets::lateness;
    bench.step_over(due - Duration{1});
    CHECK(bench.fired_all().empty());

    bench.step_over(due);

    CHECK(bench.fired_all() == "B18");
}

TEST_CASE("B18: an answer without a record comes before the time is over", "[sim]") {
    Polled bench{2};
    bench.answer(0, bench.tag.wait_ends);
    CHECK(bench.fired_all().empty());

    bench.answer(0, bench.tag.wait_ends - Duration{1});

    CHECK(bench.fired_all() == "B18");
}

TEST_CASE("B18: a fetch that waits for many bytes", "[sim]") {
    Polled bench{1};  // offset 1 is committed
    Time const now = Time{} + Duration{1'000'000'000};
    bench.tag.min_bytes = 4096;
    bench.connection().expected.front().min_bytes = 4096;
    bench.step_over(now);
    CHECK(bench.fired_all().empty());

    constexpr std::uint64_t few = 1000;  // more than the record has: it is all that there is
    SECTION("is not to be answered with few") {
        bench.answer(few, now);
        CHECK(bench.fired_all() == "B18");
    }
    SECTION("unless its time is over") {
        bench.answer(few, bench.tag.wait_ends);
        CHECK(bench.fired_all().empty());
    }
    SECTION("or more is there than one answer holds") {
        bench.answer(1, now);
        CHECK(bench.fired_all().empty());
    }
}

TEST_CASE("B18: a leader that missed the deletion of its partition serves a fetch", "[sim]") {
    Polled bench{1};  // offset 1 is committed, as far as the oracle followed the log
    Time const now = Time{} + Duration{1'000'000'000};
    bench.partition().has_ended = true;

    SECTION("its records are not counted") {
        bench.step_over(now);
        bench.tag.min_bytes = 4096;
        bench.answer(1000, now);
        CHECK(bench.fired_all().empty());
    }
    SECTION("its time is still checked") {
        bench.step_over(bench.tag.wait_ends + budgets::lateness);
        CHECK(bench.fired_all() == "B18");
    }
}

TEST_CASE("B13: each partition of a request has its own part in the answer", "[sim]") {
    using protocol::KafkaError;
    for (KafkaError const second : {KafkaError::unknown_topic_or_partition, KafkaError::none}) {
        Answering bench;
        RequestTag tag{RequestKind::produce, 1, 7, 0, -1, bench.crc_a, 1};
        tag.missing_at = 1;  // partition 1 does not exist
        bench.tell_fate(broker::Fate::committed);

        bench.stream.on_response(1, bench.node(1), tag, payload_of(two_parts(second), 7));

        CHECK(bench.fired("B13") == (second == KafkaError::none));
    }
    Answering bench;
    RequestTag const tag{RequestKind::produce, 1, 7, 0, -1, bench.crc_a, 1};
    bench.stream.on_response(1, bench.node(1), tag, payload_of(two_parts(KafkaError::none), 7));
    CHECK(bench.fired_all() == "B13");
}

TEST_CASE("B13: a broker says that a partition does not exist, which it leads", "[sim]") {
    Answering bench;
    RequestTag tag{RequestKind::produce, 1, 7, 0, -1, bench.crc_a, 1};
    tag.arrival_epoch = static_cast<std::int64_t>(bench.replica(1).raft().term().value());
    protocol::ProduceResponse response;
    protocol::ProduceTopicResponse& topic = response.topics.add();
    topic.name = "orders";
    topic.partitions.push_back(
        {.index = 0, .error = protocol::KafkaError::unknown_topic_or_partition});
    bench.tell_fate(broker::Fate::not_appended);

    bench.stream.on_response(1, bench.node(1), tag, payload_of(response, 7));

    CHECK(bench.fired_all() == "B13");
}

TEST_CASE("B13: a leader may learn from others that its partition is deleted", "[sim]") {
    for (bool const is_deleted : {false, true}) {
        Answering bench;
        RequestTag tag{RequestKind::produce, 1, 7, 0, -1, bench.crc_a, 1};
        tag.arrival_epoch = static_cast<std::int64_t>(bench.replica(1).raft().term().value());
        if (is_deleted) {
            bench.partition().has_ended = true;
        }
        protocol::ProduceResponse response;
        protocol::ProduceTopicResponse& topic = response.topics.add();
        topic.name = "orders";
        topic.partitions.push_back(
            {.index = 0, .error = protocol::KafkaError::unknown_topic_or_partition});

        bench.stream.on_response(1, bench.node(1), tag, payload_of(response, 7));

        CHECK(bench.fired("B13") != is_deleted);
    }
}

}  // namespace brokersim
