// R30 and R31 fire on made-up notices and answers that break them, and not on the nearest legal
// ones.
#include "broker_core/protocol/topic_admin.h"
#include "sim/oracle/invariants/admin_answers.h"
#include "sim/oracle/invariants/newest_move.h"
#include "tests/sim/oracle/watched_cluster.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using broker::BrokerId;
using broker::Reassignment;
using protocol::KafkaError;

constexpr PartitionId orders{0};
const std::vector<BrokerId> all = {BrokerId{1}, BrokerId{2}, BrokerId{3}};
const std::vector<BrokerId> first_two = {BrokerId{1}, BrokerId{2}};
const std::vector<BrokerId> last_two = {BrokerId{2}, BrokerId{3}};

std::string broken_by(const Violations& violations) {
    return violations.empty()
               ? ""
               : violations.list().front().id + "." + violations.list().front().detail;
}

Evidence with_calls(test::WatchedCluster& cluster, const std::deque<AdminCall>& calls) {
    Evidence evidence = cluster.evidence();
    evidence.calls = &calls;
    return evidence;
}

/// Feeds R30 the steps of brokers whose wall clocks show 100.
struct Moves {
    test::WatchedCluster cluster{3, 0, 3};
    std::deque<AdminCall> calls;
    NewestMove rule{with_calls(cluster, calls)};
    Time now;

    static Bytes datagram_of(const Reassignment& notice) {
        return broker::encode_reassignments(broker::ClusterId{1}, {&notice, 1});
    }
    void begin(std::uint32_t node, const broker::Event& event = broker::DeadlineReached{}) {
        AtBroker const at{node, cluster.node(node), now};
        rule.on(StepBegan{at, {}});
        rule.on(StepHandled{at, event, Time{100}, broker::NodeState::running});
    }
    void hear(std::uint32_t node, const Reassignment& notice) {
        Bytes const datagram = datagram_of(notice);
        begin(node, broker::DatagramReceived{BrokerId{3}, datagram});
        rule.on(StepEnded{{node, cluster.node(node), now}, broker::DeadlineReached{}});
    }
    void announce(std::uint32_t node, const Reassignment& notice) {
        begin(node);
        rule.on(MoveAnnounced{node, notice});
    }
    void accept(std::uint32_t node, const Reassignment& notice) {
        begin(node);
        rule.accept({orders, notice.to});
        rule.on(MoveAnnounced{node, notice});
        rule.on(StepEnded{{node, cluster.node(node), now}, broker::DeadlineReached{}});
    }
    [[nodiscard]] std::string broken() const { return broken_by(cluster.violations); }
};

/// Feeds R31 the reactions of n1 to a request to delete a missing topic.
struct Answers {
    test::WatchedCluster cluster{1, 0, 1};
    std::deque<AdminCall> calls{
        AdminCall{.api = protocol::ApiKey::delete_topics,
                  .parts = {{{"gone", 0, KafkaError::unknown_topic_or_partition}}}}};
    AdminAnswers rule{with_calls(cluster, calls)};
    AtBroker at{1, cluster.node(1), {}};
    RequestTag tag{.kind = RequestKind::admin};
    Connection connection;

    Answers() {
        connection.expected.push_back(tag);
        rule.on(RequestArrived{at, 0, tag});
    }
    void answer(const protocol::DeleteTopicsResponse& response) {
        Bytes frame;
        protocol::append_response(frame, 0, response, 0);
        rule.on(Answered{at, tag, ByteSpan{frame}.subspan(protocol::frame_length_size_bytes), {}});
    }
    [[nodiscard]] std::string broken() const { return broken_by(cluster.violations); }
};

}  // namespace

TEST_CASE_METHOD(Moves, "R30: a request outranks those that its broker knows", "[oracle]") {
    Reassignment const older{orders, 5000, all, first_two};
    accept(3, older);
    hear(2, older);

    SECTION("a higher number does") {
        accept(2, {orders, 5001, all, last_two});
        CHECK(broken().empty());
    }
    SECTION("the time of a slow clock does not") {
        accept(2, {orders, 100, all, last_two});
        CHECK(broken() == "R30.order");
    }
    SECTION("a broker that has not heard of it goes by its clock") {
        accept(1, {orders, 100, all, last_two});
        CHECK(broken().empty());
    }
    SECTION("so does one that has restarted") {
        rule.on(ProcessEnded{2});
        accept(2, {orders, 100, all, last_two});
        CHECK(broken().empty());
    }
    SECTION("and one that may have forgotten it") {
        now = now + broker::Tuning{}.raft.election_timeout * 8;
        accept(2, {orders, 100, all, last_two});
        CHECK(broken().empty());
    }
    SECTION("the older one must not overtake it when a leader adapts it") {
        accept(2, {orders, 5001, all, last_two});
        announce(3, {orders, 5002, last_two, first_two});
        CHECK(broken() == "R30.order");
    }
}

TEST_CASE_METHOD(Moves, "R30: brokers announce exactly the requests that they accept", "[oracle]") {
    SECTION("none is made up") {
        announce(2, {orders, 100, all, last_two});
        CHECK(broken() == "R30.unasked");
    }
    SECTION("none is kept secret") {
        begin(2);
        rule.accept({orders, last_two});
        rule.on(StepEnded{{2, cluster.node(2), now}, broker::DeadlineReached{}});
        CHECK(broken() == "R30.unsent");
    }
}

TEST_CASE_METHOD(Moves, "R30: a leader pursues a request for its present voters", "[oracle]") {
    cluster.elect(1);  // the real node never gets the notice, so it drops every request
    bool const is_current = GENERATE(true, false);
    Reassignment const notice{orders, 100, is_current ? all : first_two, last_two};
    accept(2, notice);

    hear(1, notice);

    CHECK(broken() == (is_current ? "R30.dropped" : ""));
}

TEST_CASE_METHOD(Answers, "R31: an answer has exactly the expected parts", "[oracle]") {
    protocol::TopicResult const right{"gone", KafkaError::unknown_topic_or_partition};
    SECTION("right") {
        answer({.topics = {right}});
        CHECK(broken().empty());
    }
    SECTION("another error, no part, or one too many") {
        answer(GENERATE_COPY(protocol::DeleteTopicsResponse{.topics = {{"gone"}}},
                             protocol::DeleteTopicsResponse{},
                             protocol::DeleteTopicsResponse{.topics = {right, right}}));
        CHECK(broken() == "R31.answer");
    }
}

TEST_CASE_METHOD(Answers, "R31: only an unreadable request ends its connection", "[oracle]") {
    SECTION("a readable one keeps it") {
        rule.on(ConnectionClosing{at, 0, connection});
        CHECK(broken() == "R31.closed");
    }
    SECTION("an unreadable one") {
        calls.front().reaction = AdminCall::Reaction::close;
        SECTION("ends it") {
            rule.on(ConnectionClosing{at, 0, connection});
            connection.closed_by_broker = true;
            rule.on(AdminRequestRead{connection, &cluster.node(1)});
            CHECK(broken().empty());
        }
        SECTION("is not ignored") {
            rule.on(AdminRequestRead{connection, &cluster.node(1)});
            CHECK(broken() == "R31.served");
        }
        SECTION("ends no other") {
            rule.on(ConnectionClosing{at, 0, Connection{}});
            CHECK(broken() == "R31.harm");
        }
    }
}

}  // namespace brokersim
