// Tests of what a broker may answer to a producer, and when: B1, B5, B9, B13, B14, R16.
#include "sim/oracle/invariants/attempt_fates.h"
#include "tests/sim/clients/answering.h"

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using test::Answering;
using test::payload_of;
using test::WatchedCluster;

}  // namespace

TEST_CASE("R16: acks=1 is a violation before its write completed, not after", "[sim]") {
    Answering early;
    early.acknowledge(1, 2, early.crc_b);
    CHECK(early.fired_all() == "R16");

    Answering written;
    written.complete_one(1);
    written.acknowledge(1, 2, written.crc_b);
    CHECK(written.fired_all().empty());
    CHECK(written.violations.checks().of(Rule::b5) == 1);
}

TEST_CASE("B1 and R16: acks=all is a violation before the entry committed, not after", "[sim]") {
    Answering early;
    early.acknowledge(-1, 1, early.crc_a);
    CHECK(early.fired_all().empty());
    early.acknowledge(-1, 2, early.crc_b);
    CHECK(early.fired_all() == "B1 R16");

    Answering committed;
    committed.settle();
    committed.acknowledge(-1, 2, committed.crc_b);
    CHECK(committed.fired_all().empty());
}

TEST_CASE("B9: a reported duplicate must be in the log, and stored as its acks require", "[sim]") {
    constexpr auto duplicate = protocol::KafkaError::duplicate_sequence_number;
    Answering bench;
    bench.acknowledge(-1, -1, bench.crc_a, duplicate);
    bench.acknowledge(1, -1, bench.crc_b, duplicate);
    CHECK(bench.fired_all().empty());
    bench.acknowledge(-1, -1, bench.crc_b, duplicate);
    CHECK(bench.fired_all() == "B9");

    Answering absent;
    absent.acknowledge(1, -1, absent.crc_a ^ 1U, duplicate);
    CHECK(absent.fired_all() == "B9");
}

TEST_CASE("R16: acks=all for a committed entry that no majority of disks has", "[sim]") {
    WatchedCluster cluster{0, 3, 3};
    cluster.elect(1);
    std::uint32_t const crc = cluster.produce(1, "a");
    cluster.settle();
    protocol::ProduceResponse response;
    protocol::ProduceTopicResponse& topic = response.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({.index = 0, .base_offset = broker::Offset{1}});

    cluster.stream.on_response(1, cluster.node(1),
                               RequestTag{RequestKind::produce, 1, 7, 0, -1, crc},
                               payload_of(response, 7));

    CHECK(cluster.fired("R16"));
    CHECK_FALSE(cluster.fired("B1"));
}

TEST_CASE("B5: an ack names the offset of another batch", "[sim]") {
    for (std::int16_t const acks : {std::int16_t{1}, std::int16_t{-1}}) {
        Answering bench;
        bench.acknowledge(acks, 1, bench.crc_a);
        CHECK_FALSE(bench.fired("B5"));

        bench.acknowledge(acks, 1, bench.crc_b);

        CHECK(bench.fired("B5"));
    }
}

TEST_CASE("B14: the response agrees with the outcome, and the outcome with the log", "[sim]") {
    using broker::Fate;
    using protocol::KafkaError;
    struct Row {
        bool is_accepted;
        std::optional<Fate> fate;
        std::int16_t acks;
        KafkaError error;
        bool is_legal;
    };
    auto const row =
        GENERATE(Row{false, Fate::not_appended, -1, KafkaError::not_enough_replicas, true},
                 Row{false, Fate::not_appended, -1, KafkaError::not_leader_or_follower, true},
                 Row{true, Fate::unknown, -1, KafkaError::not_leader_or_follower, true},
                 Row{true, Fate::unknown, -1, KafkaError::request_timed_out, true},
                 Row{true, Fate::committed, -1, KafkaError::none, true},
                 Row{false, Fate::committed, -1, KafkaError::duplicate_sequence_number, true},
                 Row{true, Fate::appended, 1, KafkaError::none, true},
                 // Outcomes that the broker must not report.
                 Row{true, Fate::unknown, -1, KafkaError::not_enough_replicas, false},
                 Row{false, Fate::unknown, -1, KafkaError::not_enough_replicas, false},
                 Row{true, Fate::not_appended, -1, KafkaError::not_leader_or_follower, false},
                 Row{true, std::nullopt, -1, KafkaError::corrupt_message, false},
                 Row{false, std::nullopt, -1, KafkaError::none, false},
                 Row{false, Fate::not_appended, -1, KafkaError::none, false},
                 Row{true, Fate::unknown, -1, KafkaError::none, false},
                 Row{true, Fate::appended, -1, KafkaError::none, false});
    INFO(protocol::name_of(row.error) << " acks " << row.acks);
    WatchedCluster cluster{0, 1, 1};
    const Violations& violations = cluster.violations;
    AttemptFates fates{cluster.evidence()};
    broker::Fact fact{broker::FactKind::accepted};
    fact.number = 7;
    if (row.is_accepted) {
        fates.on(AttemptReported{1, fact});
    }
    if (row.fate) {
        fact.kind = broker::FactKind::fate;
        fact.fate = *row.fate;
        fates.on(AttemptReported{1, fact});
    }
    RequestTag tag{RequestKind::produce};
    tag.acks = row.acks;
    tag.attempt = 7;

    fates.on(PartAnswered{cluster.at(1), cluster.node(1), tag, tag, row.error, 1});

    CHECK(violations.empty() == row.is_legal);
}

TEST_CASE("B13: a response with the id of another request", "[sim]") {
    Answering bench;
    protocol::ProduceResponse const response;
    RequestTag const tag{RequestKind::metadata, 5};
    bench.stream.on_response(1, bench.node(1), tag, payload_of(response, 7, 5));
    CHECK_FALSE(bench.fired("B13"));

    bench.stream.on_response(1, bench.node(1), tag, payload_of(response, 7, 6));

    CHECK(bench.fired("B13"));
}

TEST_CASE("B13: bytes that are not a response to the request", "[sim]") {
    for (RequestKind const kind :
         {RequestKind::produce, RequestKind::fetch, RequestKind::list_offsets}) {
        Answering bench;
        Bytes frame;
        broker::append_be(frame, std::int32_t{1});

        bench.stream.on_response(1, bench.node(1), RequestTag{kind, 1, 7}, frame);

        CHECK(bench.fired_all() == "B13");
    }
}

TEST_CASE("B14: a rejected attempt is appended after its response", "[sim]") {
    for (bool const refused : {false, true}) {
        WatchedCluster cluster{0, 1, 1};
        const Violations& violations = cluster.violations;
        AttemptFates fates{cluster.evidence()};
        broker::Fact fact{broker::FactKind::fate};
        fact.number = 7;
        fact.fate = refused ? broker::Fate::not_appended : broker::Fate::unknown;
        fates.on(AttemptReported{1, fact});
        RequestTag tag{RequestKind::produce};
        tag.acks = -1;
        tag.attempt = 7;
        fates.on(PartAnswered{cluster.at(1), cluster.node(1), tag, tag,
                              refused ? protocol::KafkaError::not_enough_replicas
                                      : protocol::KafkaError::request_timed_out,
                              1});
        CHECK(violations.empty());

        fact.kind = broker::FactKind::accepted;
        fates.on(AttemptReported{1, fact});

        CHECK(violations.empty() == !refused);
    }
}

}  // namespace brokersim
