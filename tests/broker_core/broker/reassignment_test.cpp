// Tests of reassignments: clients move a partition between brokers.
#include "broker_core/broker/reassignment.h"

#include "broker_core/protocol/reassignments.h"
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::ClusterBench;
using Ids = std::vector<std::int32_t>;

constexpr PartitionId moved{0};

/// Partition 0 has replicas on the first three of four brokers, and one record.
struct FourBrokers : ClusterBench {
    FourBrokers() : ClusterBench{4, test::immediate_groups(), {}, 3, true} {
        elect(1);
        produce(test::batch_of(1));
        settle();
        REQUIRE(take_produced().error == KafkaError::none);
    }

    /// Asks a broker for these replicas; none: cancels.
    KafkaError alter(std::uint32_t number, std::optional<Ids> const& replicas,
                     std::string_view topic = "orders", std::int32_t index = 0,
                     bool may_change_count = true) {
        protocol::AlterReassignmentsRequest request;
        request.allow_replication_factor_change = may_change_count;
        protocol::ReassignedTopic& asked = request.topics.add();
        asked.name = topic;
        protocol::ReassignedPartition& wanted = asked.partitions.add();
        wanted.index = index;
        if (replicas) {
            wanted.replicas.emplace();
            for (std::int32_t const id : *replicas) {
                wanted.replicas->push_back(id);
            }
        }
        this->request(number, 1, request, 1);
        test::Sent const sent = take(number);
        auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
        auto const response =
            protocol::decode<protocol::AlterReassignmentsResponse>(frame->body.subspan(1), 1);
        REQUIRE(response.has_value());
        return response->topics[0].partitions[0].error;
    }

    struct Ongoing {
        Ids replicas, adding, removing;
        friend bool operator==(const Ongoing&, const Ongoing&) = default;
    };
    std::vector<Ongoing> list(std::uint32_t number, std::optional<std::string_view> topic = {}) {
        protocol::ListReassignmentsRequest request;
        if (topic) {
            request.topics.emplace().add() = {.name = *topic, .partitions = {0}};
        }
        this->request(number, 1, request, 0);
        test::Sent const sent = take(number);
        auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
        auto const response =
            protocol::decode<protocol::ListReassignmentsResponse>(frame->body.subspan(1), 0);
        REQUIRE(response.has_value());
        std::vector<Ongoing> found;
        for (const auto& of_topic : response->topics) {
            for (const protocol::OngoingReassignment& each : of_topic.partitions) {
                found.push_back({{each.replicas.begin(), each.replicas.end()},
                                 {each.adding.begin(), each.adding.end()},
                                 {each.removing.begin(), each.removing.end()}});
            }
        }
        return found;
    }
    Ids voters(std::uint32_t number) {
        Ids ids;
        for (const Member& voter : replica(number).raft().configuration().voters) {
            ids.push_back(static_cast<std::int32_t>(voter.id.value()));
        }
        return ids;
    }
};

}  // namespace

TEST_CASE("reassignment: any broker moves a partition to a broker that had none", "[broker]") {
    FourBrokers bench;
    std::uint32_t const asked = GENERATE(1U, 3U, 4U);
    REQUIRE(bench.node(4).replica(moved) == nullptr);

    CHECK(bench.alter(asked, Ids{4, 1, 2}) == KafkaError::none);
    CHECK(bench.list(asked) == std::vector<FourBrokers::Ongoing>{{{1, 2, 3, 4}, {4}, {3}}});
    CHECK(bench.list(asked, "audit").empty());
    bench.pass(3_s);

    CHECK(bench.voters(1) == Ids{1, 2, 4});
    CHECK(bench.voters(4) == Ids{1, 2, 4});
    CHECK(bench.replica(4).raft().commit() == bench.replica(1).raft().commit());
    CHECK(bench.list(asked).empty());
    // The partition needs broker 3 no more.
    bench.kill(3);
    bench.kill(2);
    bench.produce(test::batch_of(1));
    bench.settle();
    CHECK(bench.take_produced().error == KafkaError::none);
}

TEST_CASE("reassignment: it survives the broker that was asked, and the leader", "[broker]") {
    FourBrokers bench;
    bool const leader_dies = GENERATE(false, true);
    bench.cut(4);  // the new replica cannot learn the log yet
    REQUIRE(bench.alter(2, Ids{1, 2, 3, 4}) == KafkaError::none);
    bench.pass(1_s);
    REQUIRE(bench.voters(3) == Ids{1, 2, 3});

    bench.kill(leader_dies ? 1 : 2);
    bench.cut(0);
    bench.pass(4_s);

    CHECK(bench.voters(3) == Ids{1, 2, 3, 4});
    CHECK(bench.voters(4) == Ids{1, 2, 3, 4});
}

TEST_CASE("reassignment: it can be cancelled, and another one replaces it", "[broker]") {
    FourBrokers bench;
    bench.cut(4);
    REQUIRE(bench.alter(2, Ids{1, 2, 4}) == KafkaError::none);
    bench.pass(500_ms);
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        CHECK(bench.list(number).size() == 1);  // every broker has heard of it
    }

    CHECK(bench.alter(3, std::nullopt) == KafkaError::none);
    bench.cut(0);
    bench.pass(4_s);
    CHECK(bench.voters(1) == Ids{1, 2, 3});
    CHECK(bench.replica(1).raft().configuration().learners.empty());
    CHECK(bench.alter(3, std::nullopt) == KafkaError::no_reassignment_in_progress);

    bench.cut(4);
    REQUIRE(bench.alter(2, Ids{1, 2, 4}) == KafkaError::none);
    bench.pass(500_ms);
    REQUIRE(bench.alter(1, Ids{1, 2}) == KafkaError::none);
    bench.cut(0);
    bench.pass(4_s);
    CHECK(bench.voters(1) == Ids{1, 2});
}

TEST_CASE("reassignment: it waits for a live majority of the wanted replicas", "[broker]") {
    FourBrokers bench;
    Ids const wanted = GENERATE(Ids{1, 3}, Ids{3}, Ids{3, 4});
    bool const cancels = GENERATE(false, true);
    bench.kill(3);  // the leader has just heard it
    REQUIRE(bench.alter(1, wanted) == KafkaError::none);
    bench.pass(4_s);

    CHECK(bench.voters(1) == Ids{1, 2, 3});
    CHECK(bench.list(2).size() == 1);
    bench.produce(test::batch_of(1));
    bench.settle();
    CHECK(bench.take_produced().error == KafkaError::none);

    if (cancels) {
        CHECK(bench.alter(2, std::nullopt) == KafkaError::none);
        bench.pass(100_ms);
    }
    bench.boot(3);
    bench.pass(4_s);
    CHECK(bench.voters(3) == (cancels ? Ids{1, 2, 3} : wanted));
}

TEST_CASE("reassignment: a voter that dies while a learner catches up counts no more", "[broker]") {
    FourBrokers bench;
    bench.cut(4);
    REQUIRE(bench.alter(1, Ids{3, 4}) == KafkaError::none);
    bench.pass(2_s);
    bench.kill(3);
    bench.cut(0);
    bench.pass(4_s);
    CHECK(bench.voters(1) == Ids{1, 2, 3});
    CHECK(bench.replica(1).leads());
}

TEST_CASE("reassignment: the newest request counts, also at a broker with an old view",
          "[broker]") {
    FourBrokers bench;
    Ids const last = GENERATE(Ids{1, 2, 3}, Ids{1}, Ids{1, 3});
    REQUIRE(bench.alter(4, Ids{1, 2}) == KafkaError::none);
    bench.pass(20_ms);
    REQUIRE(bench.voters(1) == Ids{1, 2});
    REQUIRE(bench.list(4).size() == 1);  // it has not heard of the end

    REQUIRE(bench.alter(4, last) == KafkaError::none);
    bench.pass(4_s);
    CHECK(bench.voters(1) == last);
}

TEST_CASE("reassignment: a broker that catches up refuses a request", "[broker]") {
    FourBrokers bench;
    bool const is_cut_off = GENERATE(false, true);
    is_cut_off ? bench.cut(3) : bench.kill(3);
    REQUIRE(bench.alter(1, Ids{1, 3, 4}) == KafkaError::none);
    bench.pass(20_s);  // the leader forgets that request
    is_cut_off ? bench.cut(0) : bench.boot(3);
    bench.pause(bench.tuning().raft.heartbeat);
    bench.step(1, DeadlineReached{});
    bench.deliver_from(1);
    REQUIRE(bench.replica(3).leader() == BrokerId{1});
    REQUIRE(bench.voters(3) == Ids{1, 2, 3});

    CHECK(bench.alter(3, Ids{1, 2, 4}) == KafkaError::leader_not_available);
    ReassignPartition const by_event{{BrokerId{1}, BrokerId{2}, BrokerId{4}}};
    bench.step(3, AdminRequested{1, PartitionId{0}, by_event});
    CHECK(bench.node(3).facts().back().kind == FactKind::admin_refused);

    bench.pass(1_s);
    CHECK(bench.alter(3, Ids{1, 2, 4}) == KafkaError::none);
    bench.pass(4_s);
    CHECK(bench.voters(1) == Ids{1, 2, 4});
}

TEST_CASE("reassignment: asking for the present replicas removes a leftover learner", "[broker]") {
    FourBrokers bench;
    bench.cut(4);
    REQUIRE(bench.alter(1, Ids{4}) == KafkaError::none);
    bench.pass(500_ms);
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        bench.kill(number);
    }
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        bench.boot(number);
    }
    bench.pass(3_s);
    REQUIRE(bench.replica(1).raft().configuration().learners.size() == 1);

    REQUIRE(bench.alter(1, Ids{1, 2, 3}) == KafkaError::none);
    bench.pass(1_s);
    CHECK(bench.replica(1).raft().configuration().learners.empty());
}

TEST_CASE("reassignment: without a leader, a broker goes by the last voters that it heard of",
          "[broker]") {
    FourBrokers bench;
    REQUIRE(bench.alter(1, Ids{1}) == KafkaError::none);
    bench.pass(3_s);
    bench.kill(1);
    bench.pass(10_s);
    // With the three first replicas in mind, it would refuse another number of them.
    CHECK(bench.alter(4, Ids{2}, "orders", 0, false) == KafkaError::leader_not_available);
}

TEST_CASE("reassignment: the next leader carries out a request made with an old view", "[broker]") {
    FourBrokers bench;
    REQUIRE(bench.alter(4, Ids{1, 2}) == KafkaError::none);
    bench.pass(20_ms);
    bench.kill(1);
    REQUIRE(bench.alter(4, Ids{2, 4}) == KafkaError::none);
    bench.pass(300_ms);
    bench.boot(1);
    bench.elect(2);
    bench.pass(4_s);
    CHECK(bench.voters(2) == Ids{2, 4});
}

TEST_CASE("reassignment: a wish outlasts a long time without a leader", "[broker]") {
    FourBrokers bench;
    bench.kill(3);
    REQUIRE(bench.alter(4, Ids{3}) == KafkaError::none);
    bench.pass(1_s);
    bench.kill(2);
    bench.pass(30_s);
    CHECK_FALSE(bench.list(4).empty());

    bench.boot(2);
    bench.boot(3);
    bench.pass(10_s);

    CHECK(bench.voters(3) == Ids{3});
    CHECK(bench.list(4).empty());
}

TEST_CASE("reassignment: a move completes after a long pause", "[broker]") {
    FourBrokers bench;
    REQUIRE(bench.alter(1, Ids{1}) == KafkaError::none);  // a lone voter leads through a pause
    bench.pass(3_s);
    bench.cut(4);
    REQUIRE(bench.alter(1, Ids{4}) == KafkaError::none);
    bench.pass(500_ms);
    bench.pause(60_s);
    bench.pass(10_ms);
    REQUIRE_FALSE(bench.list(1).empty());

    bench.cut(0);
    bench.pass(4_s);
    CHECK(bench.voters(4) == Ids{4});
}

TEST_CASE("reassignment: without a leader, a broker knows whether it is still a voter",
          "[broker]") {
    FourBrokers bench;
    bool const rejoins = GENERATE(false, true);
    bench.kill(3);
    REQUIRE(bench.alter(1, Ids{1, 2}) == KafkaError::none);
    bench.pass(3_s);
    bench.boot(3);
    bench.pass(3_s);
    if (rejoins) {
        REQUIRE(bench.alter(1, Ids{1, 2, 3}) == KafkaError::none);
        bench.pass(3_s);
    }
    bench.kill(1);
    bench.kill(2);
    bench.pass(10_s);
    // The broker checks the number of replicas before it looks for a leader.
    CHECK(bench.alter(3, rejoins ? Ids{2, 3, 4} : Ids{3, 4}, "orders", 0, false) ==
          KafkaError::leader_not_available);
}

TEST_CASE("reassignment: wrong requests are refused, each with its error", "[broker]") {
    FourBrokers bench;
    CHECK(bench.alter(1, Ids{1, 2, 3}) == KafkaError::none);  // as it is
    CHECK(bench.list(1).empty());
    CHECK(bench.alter(1, Ids{1}, "nothing") == KafkaError::unknown_topic_or_partition);
    CHECK(bench.alter(1, Ids{1}, "orders", 1) == KafkaError::unknown_topic_or_partition);
    CHECK(bench.alter(1, Ids{1}, "orders", -1) == KafkaError::unknown_topic_or_partition);
    for (Ids const& wrong : {Ids{}, Ids{1, 1}, Ids{1, 5}, Ids{0}, Ids{-1}}) {
        CHECK(bench.alter(1, wrong) == KafkaError::invalid_replica_assignment);
    }
    CHECK(bench.alter(1, Ids{1, 2}, "orders", 0, false) == KafkaError::invalid_replication_factor);
    CHECK(bench.alter(1, std::nullopt) == KafkaError::no_reassignment_in_progress);
    bench.kill(1);
    bench.kill(2);
    bench.pass(2_s);
    CHECK(bench.alter(3, Ids{1, 2, 4}) == KafkaError::leader_not_available);
}

TEST_CASE("reassignment: a notice comes back as it was sent, and no part of it does", "[broker]") {
    std::vector<Reassignment> const wishes{{moved, 7, {BrokerId{1}, BrokerId{2}}, {BrokerId{3}}},
                                           {PartitionId{5}, 9, {}, {BrokerId{1}}}};
    Bytes const datagram = encode_reassignments(ClusterId{9}, wishes);
    REQUIRE(is_notice(datagram, NoticeKind::reassignment));
    REQUIRE(decode_reassignments(datagram).has_value());
    CHECK(*decode_reassignments(datagram) == wishes);

    FourBrokers bench;
    std::size_t const first_bytes = datagram_header_bytes + 1 + 4 + 8 + 1 + 2 * 4 + 1 + 4;
    for (std::size_t size = 0; size < datagram.size(); ++size) {
        Bytes const cut{datagram.begin(), datagram.begin() + static_cast<std::ptrdiff_t>(size)};
        bool const is_whole = size == datagram_header_bytes + 1 || size == first_bytes;
        if (is_notice(cut, NoticeKind::reassignment)) {
            CHECK(decode_reassignments(cut).has_value() == is_whole);
        }
        bench.step(1, DatagramReceived{BrokerId{2}, cut});
    }
    Reassignment nowhere{moved, 9, {BrokerId{1}, BrokerId{2}, BrokerId{3}}, {}};
    CHECK_FALSE(
        decode_reassignments(encode_reassignments(ClusterId{9}, {&nowhere, 1})).has_value());
    nowhere.to = {BrokerId{2}, BrokerId{1}};  // not ascending
    CHECK_FALSE(
        decode_reassignments(encode_reassignments(ClusterId{9}, {&nowhere, 1})).has_value());
    bench.pass(1_s);
    CHECK(bench.voters(1) == Ids{1, 2, 3});
}

TEST_CASE("reassignment: of two wishes the newer one counts", "[broker]") {
    std::vector<BrokerId> const from{BrokerId{1}};
    Reassignment const older{moved, 1, from, {BrokerId{2}}};
    Reassignment const newer{moved, 2, from, {BrokerId{3}}};
    using Heard = Reassignments::Heard;
    Reassignments known{1_s, {}};

    CHECK(known.hear(Time{1}, newer) == Heard::news);
    CHECK(known.hear(Time{1}, older) == Heard::outdated);
    CHECK(known.hear(Time{2}, newer) == Heard::known);
    CHECK(*known.find(moved) == newer);
    known.ask(Time{3}, older);  // by a client, on a broker whose clock is behind

    CHECK(known.find(moved)->to == older.to);
    Reassignments leader{1_s, {}};  // has not heard of the client's request yet
    leader.hear(Time{1}, older);
    leader.hear(Time{1}, newer);
    leader.rebase(moved, older.to);
    REQUIRE(*leader.find(moved) != newer);
    CHECK(known.find(moved)->number > leader.find(moved)->number);
}

TEST_CASE("reassignment: brokers agree on one of two wishes of the same time", "[broker]") {
    std::vector<BrokerId> const from{BrokerId{1}, BrokerId{2}};
    Reassignment const one{moved, 7, from, {BrokerId{1}, BrokerId{3}}};
    Reassignment const other{moved, 7, from, {BrokerId{1}, BrokerId{4}}};
    Reassignments first{1_s, {}};
    Reassignments second{1_s, {}};
    first.ask(Time{}, one);
    second.ask(Time{}, other);

    // Each hears of the other's. Were both outdated, their answers to that would never end.
    CHECK(first.hear(Time{}, other) == Reassignments::Heard::news);
    CHECK(second.hear(Time{}, one) == Reassignments::Heard::outdated);
    CHECK(*first.find(moved) == *second.find(moved));
}

}  // namespace broker
