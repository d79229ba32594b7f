// Tests of the rules about messages between brokers: each fires on a message that may not be sent
// yet, and not once it may.
#include "sim/oracle/event_stream.h"
#include "sim/oracle/invariants/append_bytes.h"
#include "sim/oracle/invariants/quorum_contact.h"
#include "sim/oracle/invariants/repeated_appends.h"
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
    message.from = BrokerId{1};
    cluster.messages.on(AnyMessageSent{node, PartitionId{0}, message, Time{}});
}

/// n1 sends it to n2 in term 1.
template <MessageKind kind>
void leader_sends(RepeatedAppends& appends, std::uint64_t index, std::uint32_t count, Time now) {
    Message const message{.kind = kind,
                          .from = BrokerId{1},
                          .to = BrokerId{2},
                          .term = Term{1},
                          .index = LogIndex{index},
                          .count = count};
    appends.on(MessageSent<kind>{{1, PartitionId{0}, message, now}});
}

void follower_replies(RepeatedAppends& appends, const broker::Replica& leader, std::uint64_t index,
                      bool reject, Time now) {
    Message const reply{.kind = MessageKind::append_reply,
                        .from = BrokerId{2},
                        .to = BrokerId{1},
                        .term = Term{1},
                        .reject = reject,
                        .index = LogIndex{index}};
    appends.on(ReplyHandled<MessageKind::append_reply>{{1, leader, reply, now}});
}

/// The appends of one leader to one follower, and the replies.
struct Follower {
    WatchedCluster cluster{0, 1, 1};
    RepeatedAppends appends{cluster.evidence(), broker::Tuning{}};
    Duration const patience = broker::Tuning{}.raft.heartbeat / 2;
    Time now{1};

    void append(std::uint64_t behind, std::uint32_t count) {
        leader_sends<MessageKind::append>(appends, behind, count, now);
    }
    void reply(std::uint64_t index, bool reject) {
        follower_replies(appends, cluster.replica(1), index, reject, now);
    }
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
    WatchedCluster cluster{0, 1, 1};
    cluster.elect(1);  // its own vote of term 1 is durable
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

    cluster.messages.on(
        MessageHandled<MessageKind::vote>{2, cluster.replica(2), {.message = ask}, Time{}});
    CHECK(cluster.fired_all().empty());  // that log was empty

    ask.index = LogIndex{1};
    ask.log_term = Term{1};
    cluster.messages.on(
        MessageHandled<MessageKind::vote>{2, cluster.replica(2), {.message = ask}, Time{}});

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
                contact.on(AnyReplyHandled{1, cluster.replica(1), reply, Time{}});
            } else {
                contact.on(LeaderStepped{1, cluster.replica(1)});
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

    EventStream{cluster.evidence(), broker::Tuning{}, cluster.raft}.on_datagram(1, Bytes(5));

    CHECK(cluster.fired("R16"));
}

TEST_CASE("L5: a leader repeats entries only for rejections that last", "[sim]") {
    Follower link;
    link.append(5, 1);
    link.append(5, 1);  // nothing is confirmed yet: the append may have been lost
    link.reply(6, false);
    link.append(6, 2);
    link.append(8, 2);
    link.reply(8, true);
    link.now = link.now + link.patience;
    link.append(6, 2);
    CHECK(link.cluster.fired_all().empty());
    link.reply(8, false);
    link.append(8, 2);

    SECTION("at the first rejection") {
        link.reply(9, true);
    }
    SECTION("without one") {}
    link.append(8, 2);

    CHECK(link.cluster.fired("L5"));
}

TEST_CASE("L5: a leader repeats the entries behind a snapshot", "[sim]") {
    Follower link;
    link.append(0, 2);
    link.reply(2, false);
    link.append(2, 6);
    bool const is_sent = GENERATE(true, false);
    if (is_sent) {
        leader_sends<MessageKind::snapshot>(link.appends, 4, 0, link.now);
        link.reply(4, false);
    }

    link.append(4, 4);

    CHECK(link.cluster.fired("L5") != is_sent);
}

TEST_CASE("L5: a leader sends old entries one by one, though several fit", "[sim]") {
    WatchedCluster cluster{0, 1, 1};
    cluster.elect(1);
    for (int i = 0; i < 16; ++i) {
        cluster.produce(1, "a");
    }
    bool const is_stored = GENERATE(false, true);  // else the leader cannot read them back
    cluster.settle_but(is_stored ? 0 : 1);
    // In 200 bytes there is room for two of these batches, but not for their frames.
    broker::Tuning tuning;
    tuning.raft.max_append_bytes = GENERATE(1U, 200U, 1000U);
    bool const fit = tuning.raft.max_append_bytes == 1000;
    RepeatedAppends appends{cluster.evidence(), tuning};
    follower_replies(appends, cluster.replica(1), 0, false, Time{1});
    for (std::uint64_t behind = 0; behind < 10; ++behind) {
        CHECK(cluster.fired_all().empty());
        leader_sends<MessageKind::append>(appends, behind, 1, Time{1});
        if (cluster.fired("L5")) {
            break;
        }
    }

    CHECK(cluster.fired("L5") == (fit && is_stored));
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
        broker::Fact stepped_down{broker::FactKind::stepped_down};
        stepped_down.term = Term{1};
        cluster.messages.on(SteppingDown{1, stepped_down});
        cluster.messages.on(ProcessEnded{1});
        cluster.cut(3);
        cluster.produce(1, "b");
        cluster.settle();

        leaves(cluster, 1, order);

        CHECK(cluster.fired("R26"));
    }
}

TEST_CASE("R26: a leader without the votes of a quorum", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    CHECK_FALSE(cluster.fired("R26"));

    MessageRules without_votes{cluster.evidence()};
    without_votes.on(BecameLeader{1, cluster.replica(1), Time{}});

    CHECK(cluster.fired("R26"));
}

TEST_CASE("L5: each reply permits one window of bytes, in messages of bounded size", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    broker::Tuning tuning;
    tuning.raft.max_inflight_bytes = 250;
    tuning.raft.max_append_bytes = 150;
    tuning.raft.snapshot_chunk = 99;
    AppendBytes rule{cluster.evidence(), tuning};
    Bytes const payload(100);
    broker::raft::Received sent;
    sent.message = Message{
        .kind = MessageKind::append, .from = BrokerId{1}, .to = BrokerId{2}, .term = Term{1}};
    auto const send = [&](std::size_t entries) {
        sent.entries.assign(entries, {Term{1}, false, payload});
        rule.on(PayloadSent{PartitionId{0}, sent});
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
