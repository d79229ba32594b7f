// Tests of the rules about messages between brokers: each fires on a message that may not be sent
// yet, and not once it may.
#include "sim/oracle/invariants/link_counters.h"
#include "sim/oracle/invariants/quorum_contact.h"
#include "sim/oracle/invariants/successors.h"
#include "sim/oracle/invariants/vote_rules.h"
#include "tests/sim/clients/answering.h"

namespace brokersim {
namespace {

using broker::BrokerId;
using broker::raft::Message;
using broker::raft::MessageKind;
using test::Answering;
using test::WatchedCluster;

Bytes datagram(Message message) {
    Bytes bytes;
    broker::append_le(bytes, std::uint64_t{1});
    broker::append_le(bytes, std::uint32_t{0});
    message.from = BrokerId{1};
    broker::raft::encode(bytes, message, broker::raft::Log{});
    return bytes;
}

void leaves(WatchedCluster& cluster, std::uint32_t node, Message message) {
    message.to = std::max(message.to, BrokerId{1});
    cluster.stream.on_datagram(node, datagram(message));
}

/// n1 leads, and n3 lacks its last entry. The counters see only what a test tells them.
struct Counted : WatchedCluster {
    Counted() : WatchedCluster{3, 0, 3} {
        elect(1);
        cut(3);
        produce(1, "a");
        settle();
    }
    template <MessageKind kind>
    void send(std::uint32_t to, std::uint64_t round, Time now = {}) {
        broker::raft::Received const sent{.message = {.to = BrokerId{to}, .round = round}};
        counters.on(MessageSent<kind>{{at(1, now), sent.message, sent}});
    }
    void answer_heartbeat(std::uint64_t round) {
        Message const reply{.from = BrokerId{3}, .from_disk = truth.disk_of(3), .round = round};
        counters.on(ReplyHandled<MessageKind::heartbeat_reply>{{at(1), reply}});
    }
    LinkCounters counters{evidence()};
};

}  // namespace

TEST_CASE("R16: a message names a term that is not durable; a pre-vote may", "[sim]") {
    WatchedCluster cluster{0, 1, 1};
    cluster.elect(1);
    leaves(cluster, 1, {.kind = MessageKind::heartbeat, .term = Term{1}});
    leaves(cluster, 1,
           {.kind = MessageKind::pre_vote,
            .term = Term{2},
            .index = LogIndex{1},
            .log_term = Term{1}});
    leaves(cluster, 1, {.kind = MessageKind::pre_vote_reply, .term = Term{2}});
    CHECK(cluster.fired_all().empty());

    leaves(cluster, 1, {.kind = MessageKind::heartbeat, .term = Term{2}});

    CHECK(cluster.fired("R16"));
}

TEST_CASE("R16: a granted vote that is not durable; a rejected one need not be", "[sim]") {
    WatchedCluster cluster{0, 2, 1};
    cluster.elect(1);  // its own vote of term 1 is durable
    leaves(cluster, 1, {.kind = MessageKind::vote, .term = Term{1}, .force = true});
    Message vote{.kind = MessageKind::vote_reply, .to = BrokerId{1}, .term = Term{1}};
    leaves(cluster, 1, vote);
    vote.to = BrokerId{2};
    vote.reject = true;
    leaves(cluster, 1, vote);
    CHECK(cluster.fired_all().empty());

    vote.reject = false;
    leaves(cluster, 1, vote);

    CHECK(cluster.fired("R16"));
}

TEST_CASE("R11: a vote for a candidate whose log is behind the voter's", "[sim]") {
    for (bool const behind : {false, true}) {
        WatchedCluster cluster{0, 2, 1};
        cluster.elect(1);
        cluster.elect(2);
        Message ask{.kind = MessageKind::vote, .term = Term{2}};
        if (!behind) {
            ask.index = LogIndex{1};
            ask.log_term = Term{1};
        }
        leaves(cluster, 1, ask);
        CHECK_FALSE(cluster.fired("R11"));

        leaves(cluster, 2, {.kind = MessageKind::vote_reply, .to = BrokerId{1}, .term = Term{2}});

        CHECK(cluster.fired("R11") == behind);
    }
}

TEST_CASE("R11: a vote is refused to a candidate whose log is long enough", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    cluster.settle();
    // With `force`, the node takes the new term although it hears its leader.
    Message ask{.kind = MessageKind::vote, .to = BrokerId{2}, .term = Term{9}, .force = true};
    ask.to_disk = cluster.truth.disk_of(2);
    Bytes const bytes = datagram(ask);
    cluster.step(2, broker::DatagramReceived{BrokerId{1}, bytes});
    REQUIRE(cluster.replica(2).raft().term() == Term{9});
    REQUIRE(cluster.replica(2).raft().ballot().hard_state().vote == BrokerId{});

    VoteRules{cluster.evidence()}.on(MessageHandled<MessageKind::vote>{cluster.at(2), ask});
    CHECK(cluster.fired_all().empty());  // that log was empty

    ask.index = LogIndex{1};
    ask.log_term = Term{1};
    VoteRules{cluster.evidence()}.on(MessageHandled<MessageKind::vote>{cluster.at(2), ask});

    CHECK(cluster.fired("R11"));
}

TEST_CASE("R16: an answer to a heartbeat names an end of the log that is not synced", "[sim]") {
    WatchedCluster cluster{0, 1, 1};
    cluster.elect(1);
    cluster.settle();
    cluster.produce(1, "a");  // entry 2 waits for the disk
    Message answer{.kind = MessageKind::heartbeat_reply, .term = Term{1}, .index = LogIndex{1}};
    leaves(cluster, 1, answer);
    CHECK(cluster.fired_all().empty());

    answer.index = LogIndex{2};
    leaves(cluster, 1, answer);

    CHECK(cluster.fired("R16"));
}

TEST_CASE("R26: a leader goes on though no quorum answers it", "[sim]") {
    for (bool const is_heard : {true, false}) {
        WatchedCluster cluster{3, 0, 3};
        QuorumContact contact{cluster.evidence()};
        cluster.elect(1);
        constexpr int beats = 40;  // more than three election timeouts
        for (int i = 0; i < beats; ++i) {
            cluster.heartbeat(1);
            if (is_heard) {
                Message reply{.from = BrokerId{2}};
                reply.from_disk = cluster.truth.disk_of(2);
                contact.on(AnyReplyHandled{{cluster.at(1), reply}});
            } else {
                contact.on(LeaderStepped{cluster.at(1), false});
            }
        }

        CHECK(cluster.fired("R26") == !is_heard);
    }
}

TEST_CASE("R18: two brokers send messages as leader of the same term", "[sim]") {
    WatchedCluster cluster{0, 2, 1};
    cluster.elect(1);
    cluster.elect(2);
    CHECK_FALSE(cluster.fired("R18"));
    leaves(cluster, 1, {.kind = MessageKind::heartbeat, .term = Term{1}});
    CHECK_FALSE(cluster.fired("R18"));

    leaves(cluster, 2, {.kind = MessageKind::append, .term = Term{1}});

    CHECK(cluster.fired("R18"));
}

TEST_CASE("R16: an append success for an entry that is only written", "[sim]") {
    Answering bench;
    Message success{.kind = MessageKind::append_reply, .term = Term{1}, .index = LogIndex{2}};
    leaves(bench, 1, success);
    CHECK(bench.fired_all().empty());
    bench.complete_one(1);  // the write of "b"

    success.index = LogIndex{3};
    leaves(bench, 1, success);
    CHECK(bench.fired("R16"));

    Answering synced;
    synced.settle();
    leaves(synced, 1, success);
    CHECK(synced.fired_all().empty());
}

TEST_CASE("R16: a vote request that names an entry which may be lost", "[sim]") {
    Answering bench;
    Message vote{
        .kind = MessageKind::vote, .term = Term{1}, .index = LogIndex{2}, .log_term = Term{1}};
    leaves(bench, 1, vote);
    CHECK(bench.fired_all().empty());

    vote.index = LogIndex{3};
    leaves(bench, 1, vote);

    CHECK(bench.fired("R16"));
}

TEST_CASE("R16: bytes that are not a message", "[sim]") {
    WatchedCluster cluster{0, 1, 1};

    cluster.stream.on_datagram(1, Bytes(5));

    CHECK(cluster.fired("R16"));
}

TEST_CASE_METHOD(Counted, "L9: a lagging follower answers heartbeats, and gets nothing", "[sim]") {
    enum class Then : std::uint8_t { starved, served, early };
    Then const then = GENERATE(Then::starved, Then::served, Then::early);
    send<MessageKind::heartbeat>(3, 100);
    for (std::uint64_t round = 1; round <= 40; ++round) {
        answer_heartbeat(then == Then::early ? round : 100 + round);
        if (then == Then::served && round % 10 == 0) {
            send<MessageKind::append>(3, 0);
            send<MessageKind::heartbeat>(3, 100 + round);
        }
    }
    CHECK(fired("L9") == (then == Then::starved));
}

TEST_CASE_METHOD(Counted, "L9: a member hears of its leader once per election timeout", "[sim]") {
    Duration const timeout = broker::Tuning{}.raft.election_timeout;
    std::int64_t const every = GENERATE(4, 5);  // quarters of it
    for (std::int64_t quarter = 1; quarter <= 20; ++quarter) {
        Time const now = Time{} + timeout * quarter / 4;
        counters.on(LeaderStepped{at(1, now), true});
        send<MessageKind::heartbeat>(2, 1, now);
        if (quarter % (every + 1) == 0) {
            send<MessageKind::heartbeat>(3, 1, now);
        }
    }
    CHECK(fired("L9") == (every == 5));
}

TEST_CASE("R26: a leader tells a node to campaign that lacks its last entry", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    cluster.settle();
    Message order{.kind = MessageKind::timeout_now,
                  .to = BrokerId{3},
                  .term = Term{1},
                  .index = LogIndex{1},
                  .log_term = Term{1}};
    order.to_disk = cluster.truth.disk_of(3);

    SECTION("which is what it did not send there") {
        leaves(cluster, 1, order);
        CHECK(cluster.fired_all().empty());
        cluster.cut(3);
        cluster.produce(1, "a");
        cluster.settle();

        leaves(cluster, 1, order);

        CHECK(cluster.fired("R26"));
    }
    SECTION("but not for an entry of the leader that it follows by now") {
        cluster.cut(3);
        cluster.elect(2);
        cluster.settle();

        leaves(cluster, 1, order);

        CHECK_FALSE(cluster.fired("R26"));
    }
    SECTION("and leads again in a term that it had not stored before it crashed") {
        cluster.produce(1, "a");
        cluster.settle();
        Successors rule{cluster.evidence()};
        rule.on(SteppingDown{cluster.at(1), Term{1}});
        rule.on(ProcessEnded{1});
        cluster.cut(3);
        cluster.produce(1, "b");
        cluster.settle();

        rule.on(MessageSent<MessageKind::timeout_now>{{cluster.at(1), order, {}}});

        CHECK(cluster.fired("R26"));
    }
}

TEST_CASE("R26: a leader without the votes of a quorum", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    CHECK_FALSE(cluster.fired("R26"));

    VoteRules without_votes{cluster.evidence()};
    without_votes.on(BecameLeader{cluster.at(1)});

    CHECK(cluster.fired("R26"));
}

TEST_CASE("L5: each reply permits one window of bytes, in messages of bounded size", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    broker::Tuning tuning;
    tuning.raft.max_inflight_bytes = 250;
    tuning.raft.max_append_bytes = 150;
    tuning.raft.snapshot_chunk = 99;
    LinkCounters rule{cluster.evidence(tuning)};
    Bytes const payload(100);
    broker::raft::Received sent;
    sent.message = Message{
        .kind = MessageKind::append, .from = BrokerId{1}, .to = BrokerId{2}, .term = Term{1}};
    auto const send = [&](std::size_t entries) {
        sent.entries.assign(entries, {Term{1}, false, payload});
        rule.on(MessageSent<MessageKind::append>{{cluster.at(1), sent.message, sent}});
    };
    send(2);
    send(2);
    rule.on(DatagramArrived{1, {BrokerId{2}, datagram({})}, Time{}});
    send(2);
    CHECK(cluster.fired_all().empty());

    SECTION("beyond the window") {
        send(1);
        send(1);
    }
    SECTION("a large append") {
        send(3);
    }
    SECTION("a large chunk") {
        sent.chunk = payload;
        send(0);
    }
    CHECK(cluster.fired("L5"));
}

}  // namespace brokersim
