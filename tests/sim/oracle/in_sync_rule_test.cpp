// Tests of B19 where clients and brokers ask which replicas are in sync.
#include "sim/oracle/invariants/in_sync_rule.h"

#include "broker_core/broker/notice_timing.h"
#include "sim/oracle/invariants/relayed_sync.h"
#include "sim/oracle/invariants/response_rules.h"
#include "tests/sim/clients/answering.h"

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using broker::BrokerId;
using broker::raft::Message;
using broker::raft::MessageKind;
using test::WatchedCluster;

/// A part of an answer to a metadata request: n1 leads n2 and n3.
protocol::MetadataPartition names_in_sync(std::initializer_list<std::int32_t> nodes) {
    protocol::MetadataPartition partition;
    partition.leader_id = 1;
    partition.replica_nodes = {1, 2, 3};
    partition.isr_nodes = nodes;
    return partition;
}

template <class Subscriber>
void answer_metadata(Subscriber& rule, WatchedCluster& cluster, std::uint32_t node,
                     const RequestTag& request, const protocol::MetadataPartition& named,
                     Time now) {
    rule.on(MetadataAnswered{
        {node, cluster.node(node), now}, request, {}, {}, named, &cluster.partition()});
}

void deliver_notice(RelayedSync& rule, const broker::OutOfSync& notice, Time now) {
    Bytes const bytes = broker::encode_sync_notice(broker::ClusterId{1}, {&notice, 1});
    rule.on(DatagramArrived{2, {BrokerId{1}, bytes}, now});
}

/// n1 leads; the rule sees the replies of n2 and none of n3.
struct LedByOne {
    LedByOne() {
        cluster.elect(1);
        cluster.settle();
        tag.arrived_at = Time{} + Duration{3600'000'000'000};
    }
    /// n2 confirms the whole log every half period.
    void confirm(std::int64_t times) {
        Message reply{.kind = MessageKind::append_reply, .from = BrokerId{2}, .to = BrokerId{1}};
        reply.from_disk = cluster.truth.disk_of(2);
        reply.index = cluster.replica(1).raft().log().last_index();
        for (std::int64_t i = 0; i < times; ++i) {
            now = now + tuning.raft.election_timeout / 2;
            rule.on(AnyReplyHandled{{cluster.at(1, now), reply}});
        }
    }

    WatchedCluster cluster{3, 0, 3};
    broker::Tuning tuning;
    InSyncRule rule{cluster.evidence(tuning)};
    RequestTag tag;
    Time now;
};

}  // namespace

TEST_CASE("B19: a leader names a replica as in sync that has long lacked entries", "[sim]") {
    LedByOne at;
    bool const is_late = GENERATE(true, false);
    at.confirm(is_late ? 12 : 2);

    answer_metadata(at.rule, at.cluster, 1, at.tag, names_in_sync({1, 2}), at.now);
    CHECK(at.cluster.fired_all().empty());
    answer_metadata(at.rule, at.cluster, 1, at.tag, names_in_sync({1, 2, 3}), at.now);

    CHECK(at.cluster.fired("B19") == is_late);
}

TEST_CASE("B19: a leader omits a voter within half a period of its confirmation", "[sim]") {
    LedByOne at;
    at.confirm(2);
    bool const is_soon = GENERATE(true, false);
    Time const then = at.now + at.tuning.raft.election_timeout / (is_soon ? 4 : 2);

    SECTION("for a client") {
        answer_metadata(at.rule, at.cluster, 1, at.tag, names_in_sync({1}), then);
    }
    SECTION("for another broker") {
        at.rule.on(SyncNoticeSent{
            1, {PartitionId{}, at.cluster.replica(1).raft().term(), 1, {BrokerId{2}}}, then});
    }

    CHECK(at.cluster.fired("B19") == is_soon);
}

TEST_CASE("B19: only the leader of a term sends notices for it", "[sim]") {
    LedByOne at;
    at.confirm(1);
    Term const led = at.cluster.replica(1).raft().term();

    at.rule.on(SyncNoticeSent{1, {PartitionId{}, led, 1, {BrokerId{3}}}, at.now});
    CHECK(at.cluster.fired_all().empty());
    at.rule.on(SyncNoticeSent{1, {PartitionId{}, led.next(), 2, {BrokerId{3}}}, at.now});

    CHECK(at.cluster.fired("B19"));
}

TEST_CASE("B19: another broker omits a voter only while the newest notice names it", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    broker::Tuning const tuning;
    RelayedSync rule{cluster.evidence(tuning)};
    auto const period = [&](std::int64_t number) {
        return Time{} + tuning.raft.election_timeout * number;
    };
    auto const notice = [&](std::uint64_t number, std::vector<BrokerId> voters, Time now) {
        deliver_notice(rule, {PartitionId{}, Term{1}, number, std::move(voters)}, now);
    };
    notice(1, {}, period(0));
    notice(5, {BrokerId{3}}, period(4));
    Time asked = period(5);
    bool is_wrong = true;

    SECTION("the notice counts") {
        is_wrong = false;
    }
    SECTION("an older all-clear overtakes nothing") {
        notice(4, {}, period(4));
        is_wrong = false;
    }
    SECTION("a newer all-clear ends it") {
        notice(6, {}, period(4));
    }
    SECTION("it has expired") {
        asked = period(4 + broker::notice_counts_for);
    }
    SECTION("a broker that has just started may have missed one") {
        rule.on(ProcessEnded{2});
        notice(6, {}, period(4));
        is_wrong = false;
    }
    RequestTag tag;
    tag.arrived_at = Time{} + Duration{3600'000'000'000};
    cluster.violations.at(1, tag.arrived_at);
    answer_metadata(rule, cluster, 2, tag, names_in_sync({1, 2}), asked);

    CHECK(cluster.fired("B19") == is_wrong);
}

TEST_CASE("B19: another broker omits a voter that the notice of its leader names", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    broker::Tuning const tuning;
    RelayedSync rule{cluster.evidence(tuning)};
    bool const follows = GENERATE(false, true);  // n2 follows n1 in term 1
    if (follows) {
        cluster.elect(1);
    }
    broker::OutOfSync const notice{PartitionId{}, GENERATE(Term{1}, Term{2}), 1, {BrokerId{3}}};
    Time const now = Time{} + tuning.raft.election_timeout * 4;
    for (Time const at : {Time{}, now}) {
        deliver_notice(rule, notice, at);
    }
    RequestTag tag;
    tag.arrived_at = now;
    cluster.violations.at(1, now);

    answer_metadata(rule, cluster, 2, tag, names_in_sync({1, 2, 3}), now);

    CHECK(cluster.fired("B19") == (follows && notice.term == Term{1}));
}

TEST_CASE("B13: the parts of a metadata response agree", "[sim]") {
    protocol::MetadataResponse answer;
    auto const is_flawed = [&](const protocol::MetadataPartition& named) {
        return !ResponseRules::flaw_of(answer, named, 2).empty();
    };
    CHECK(is_flawed(names_in_sync({1})));
    answer.brokers.add() = {.node_id = 1, .host = "n1", .port = 9092};
    CHECK_FALSE(is_flawed(names_in_sync({1})));
    CHECK(is_flawed(names_in_sync({1, 4})));
    for (std::int32_t const in_sync : {1, 2}) {
        protocol::MetadataPartition leaderless = names_in_sync({in_sync});
        leaderless.error = protocol::KafkaError::leader_not_available;
        CHECK(is_flawed(leaderless) == (in_sync != 2));
    }
}

}  // namespace brokersim
