// The rules about groups fire on made-up states and answers that break them, and not on the nearest
// legal ones.
#include "sim/clients/group/member_offsets.h"
#include "sim/oracle/groups/generation_rules.h"
#include "sim/oracle/groups/group_answers.h"
#include "sim/oracle/groups/rebalance_rules.h"
#include "sim/oracle/groups/resumed_groups.h"
#include "tests/sim/oracle/watched_cluster.h"

#include <catch2/catch.hpp>

#include <deque>

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using namespace broker::literals;
using broker::Term;
using protocol::KafkaError;
using Outcome = CommitLedger::Outcome;

const std::string billing = "billing";

MemberView member_called(std::string id) {
    return {.id = std::move(id),
            .client = "app",
            .host = "/host",
            .session_timeout = 1_s,
            .rebalance_timeout = 3_s,
            .protocols = {{"range", {}}}};
}

GroupView group_of(GroupState state, std::int32_t generation, const std::vector<std::string>& ids) {
    GroupView group{state, generation, "consumer", "range", ids.empty() ? "" : ids.front()};
    group.has_record = true;
    for (const std::string& id : ids) {
        group.members.push_back(member_called(id));
    }
    return group;
}

/// Makes requests that reach n1 in term 1, each on a connection of its own.
struct Groups {
    test::WatchedCluster cluster{1, 0, 1};
    CommitLedger commits{cluster.evidence(), PartitionId{0}};
    std::deque<GroupCall> calls;
    std::uint64_t clock = 0;

    static CoordinatorView serving(const GroupView& group, std::uint64_t term = 1) {
        return {.term = Term{term}, .groups = {{billing, group}}};
    }
    LogPlace next_place(std::uint64_t term = 1) { return {0, Term{term}, ++clock}; }

    template <class Message>
    GroupCall& arrive(const Message& request, const GroupView& group = {}) {
        Bytes frame;
        auto const version =
            protocol::find_api(static_cast<std::int16_t>(Message::api))->version_max;
        protocol::append_request(frame, {version, 1, "app"}, request);
        GroupCall& call = calls.emplace_back(
            1, broker::RequestReceived{broker::ConnectionId{calls.size() + 1},
                                       ByteSpan{frame}.subspan(sizeof(std::int32_t)), "host"});
        call.place = next_place();
        call.views.push_back(std::make_shared<CoordinatorView>(serving(group)));
        commits.on_arrival(call);
        return call;
    }
    GroupCall& commit(std::int64_t offset, const GroupView& group = {},
                      std::string_view member = "", std::int32_t generation = -1) {
        protocol::OffsetCommitRequest request{billing, generation, member};
        request.topics.push_back({"orders", {{0, broker::Offset{offset}, -1, ""}}});
        return arrive(request, group);
    }
    void end(const GroupCall& call, Outcome outcome = Outcome::acknowledged) {
        commits.on_outcome(call, billing, outcome, ++clock);
    }
    GroupCall& fetch() { return arrive(protocol::OffsetFetchRequest{billing}); }
    void show(const GroupCall& call, std::int64_t offset) {
        protocol::OffsetFetchResponse response;
        response.topics.push_back({"orders", {{0, broker::Offset{offset}}}});
        commits.on_fetched(call, response, ++clock);
    }
    [[nodiscard]] std::string broken() const {
        const std::vector<Violation>& list = cluster.violations.list();
        return list.empty() ? "" : list.front().id + "." + list.front().detail;
    }
};

struct Generations : Groups {
    GenerationRules rules{cluster.evidence(), commits};

    /// Forms a generation, and tells its leader.
    void form(std::int32_t number, const std::vector<std::string>& ids) {
        rules.on_change(1, next_place(), billing, group_of(GroupState::preparing, 0, ids),
                        group_of(GroupState::completing, number, ids), nullptr);
        rules.on_joined(arrive(protocol::JoinGroupRequest{.group = billing}),
                        {.generation = number, .member = ids.front()});
    }
    void assign(std::string_view member, std::int32_t generation) {
        rules.on_synced(arrive(protocol::SyncGroupRequest{billing, generation, member}),
                        encode_assignment({0}, cluster.topics()));
    }
};

/// Generation 1 of the members a and b is stable at time 0.
struct Rebalances : Groups {
    GroupView stable = group_of(GroupState::stable, 1, {"a", "b"});
    RebalanceRules rules{cluster.evidence(), {}, 1, billing, stable, Time{}};

    void beat(std::string_view member, Duration at) {
        rules.on_step(stable, stable, &arrive(protocol::HeartbeatRequest{billing, 1, member}),
                      Time{} + at);
    }
    const GroupCall* join(std::string_view member) {
        return &arrive(
            protocol::JoinGroupRequest{billing, 1000, 3000, member, "consumer", {{"range", {}}}});
    }
};

}  // namespace

TEST_CASE_METHOD(Generations, "G1: a partition has one owner in a generation", "[oracle]") {
    form(1, {"a", "b"});
    assign("a", 1);
    assign("a", 1);
    form(2, {"a", "b"});
    assign("b", 2);
    CHECK(broken().empty());

    assign("a", 2);
    CHECK(broken() == "G1.owners");
}

TEST_CASE_METHOD(Generations, "G1: only a group without offsets begins anew", "[oracle]") {
    bool const has_offsets = GENERATE(false, true);
    form(1, {"a"});
    if (has_offsets) {
        end(commit(5));
    }
    rules.on_change(1, next_place(), billing, group_of(GroupState::stable, 1, {"a"}), {}, nullptr);

    form(1, {"b"});

    CHECK(broken() == (has_offsets ? "G1.repeated" : ""));
}

TEST_CASE_METHOD(Generations, "G2: only a member of the generation commits", "[oracle]") {
    auto const [state, member, generation, is_legal] = GENERATE(
        table<GroupState, std::string, std::int32_t, bool>({{GroupState::stable, "a", 2, true},
                                                            {GroupState::preparing, "a", 2, true},
                                                            {GroupState::completing, "a", 2, false},
                                                            {GroupState::stable, "a", 1, false},
                                                            {GroupState::stable, "b", 2, false},
                                                            {GroupState::stable, "", -1, false}}));

    rules.on_committed(commit(5, group_of(state, 2, {"a"}), member, generation));

    CHECK(broken() == (is_legal ? "" : "G2.commit"));
}

TEST_CASE_METHOD(Generations, "G2: no coordinator resumes a member that has left", "[oracle]") {
    GroupView const group = group_of(GroupState::stable, 1, {"a", "b"});
    form(1, {"a", "b"});
    rules.on_resumed(1, serving(group, 2), next_place(2));
    CHECK(broken().empty());

    rules.on_left(arrive(protocol::LeaveGroupRequest{billing}, group), {.id = "b"});
    rules.on_resumed(1, serving(group, 3), next_place(3));
    CHECK(broken() == "G2.revived");
}

TEST_CASE_METHOD(Groups, "G3: an answer shows the last confirmed commit or a later one",
                 "[oracle]") {
    end(commit(3));
    end(commit(5));
    commit(7);  // its outcome is unknown
    end(commit(9), Outcome::refused);
    auto const [shown, rule] = GENERATE(table<std::int64_t, std::string>(
        {{-1, "G3.older"}, {3, "G3.older"}, {5, ""}, {7, ""}, {9, "G3.foreign"}}));

    show(fetch(), shown);

    CHECK(broken() == rule);
}

TEST_CASE_METHOD(Groups, "G3: an answer confirms a commit for later requests only", "[oracle]") {
    end(commit(3));
    commit(5);
    const GroupCall& earlier = fetch();
    show(fetch(), 5);
    show(earlier, 3);
    CHECK(broken().empty());

    show(fetch(), 3);
    CHECK(broken() == "G3.older");
}

TEST_CASE_METHOD(Groups, "G3: a commit is acknowledged once its entry is committed", "[oracle]") {
    std::uint64_t const entry = GENERATE(1U, 2U);
    cluster.elect(1);
    GroupCall& call = commit(3);
    call.place.term = cluster.replica(1).raft().term();
    call.first_entry = LogIndex{entry};

    end(call);

    CHECK(broken() == (entry == 1 ? "" : "G3.early"));
}

TEST_CASE_METHOD(Groups, "G3: a deletion holds until a legal loss", "[oracle]") {
    bool const is_lost = GENERATE(false, true);
    end(commit(3));
    end(arrive(protocol::DeleteGroupsRequest{{billing}}));
    if (is_lost) {
        commits.on_loss();
    }

    show(fetch(), 3);

    CHECK(broken() == (is_lost ? "" : "G3.deleted"));
}

TEST_CASE_METHOD(Groups, "G3: an offset that has expired does not return", "[oracle]") {
    end(commit(5));
    commits.allow_expiry(billing, next_place(), [](std::string_view) { return true; });
    show(fetch(), 5);
    show(fetch(), -1);
    CHECK(broken().empty());
    show(fetch(), 5);
    CHECK(broken() == "G3.deleted");
}

TEST_CASE_METHOD(Groups, "G3: the expiry of an offset does not excuse the next one", "[oracle]") {
    end(commit(5));
    commits.allow_expiry(billing, next_place(), [](std::string_view) { return true; });
    end(commit(6));
    show(fetch(), -1);
    CHECK(broken() == "G3.older");
}

TEST_CASE_METHOD(Rebalances, "G5: a member goes when its session ends", "[oracle]") {
    beat("b", 300_ms);
    beat("a", 900_ms);
    GroupView const without = group_of(GroupState::preparing, 1, {"a"});
    auto const [at, removes, rule] =
        GENERATE(table<Duration, bool, std::string>({{1299_ms, true, "G5.removed"},
                                                     {1299_ms, false, ""},
                                                     {1300_ms, true, ""},
                                                     {1350_ms, false, ""},
                                                     {1351_ms, false, "G5.kept"}}));

    rules.on_step(stable, removes ? without : stable, nullptr, Time{} + at);

    CHECK(broken() == rule);
}

TEST_CASE_METHOD(Rebalances, "G5: of unchanged members only the leader causes a rebalance",
                 "[oracle]") {
    GroupView const preparing = group_of(GroupState::preparing, 1, {"a", "b"});
    auto const [member, rebalances, rule] =
        GENERATE(table<std::string, bool, std::string>({{"a", true, ""},
                                                        {"a", false, "G5.missing"},
                                                        {"b", true, "G5.needless"},
                                                        {"b", false, ""}}));

    rules.on_step(stable, rebalances ? preparing : stable, join(member), Time{});

    CHECK(broken() == rule);
}

TEST_CASE_METHOD(Rebalances, "G5: a coordinator waits for more members within a budget",
                 "[oracle]") {
    GroupView const preparing = group_of(GroupState::preparing, 1, {"a", "b"});
    rules.on_step(stable, preparing, join("a"), Time{});
    rules.on_step(preparing, preparing, join("b"), Time{});
    Duration const timeout = preparing.members.front().rebalance_timeout;

    rules.on_step(preparing, preparing, nullptr, Time{} + timeout / 2);
    CHECK(broken().empty());
    rules.on_step(preparing, preparing, nullptr, Time{} + timeout + 51_ms);
    CHECK(broken() == "G5.late");
}

TEST_CASE_METHOD(Rebalances, "G5: a generation forms when all have joined", "[oracle]") {
    GroupView const preparing = group_of(GroupState::preparing, 1, {"a", "b"});
    GroupView const formed = group_of(GroupState::completing, 2, {"a", "b"});
    rules.on_step(stable, preparing, join("a"), Time{});
    auto const [joins, forms, rule] = GENERATE(table<bool, bool, std::string>(
        {{true, true, ""}, {true, false, ""}, {false, true, "G5.early"}}));

    rules.on_step(preparing, forms ? formed : preparing, joins ? join("b") : nullptr,
                  Time{} + 10_ms);

    CHECK(broken() == rule);
}

TEST_CASE_METHOD(Groups, "G5: a new coordinator keeps an assigned generation", "[oracle]") {
    ResumedGroups rules{cluster.evidence(), {}};
    rules.on_change(next_place(), billing, group_of(GroupState::completing, 1, {"a"}));
    rules.on_change(next_place(), billing, group_of(GroupState::stable, 1, {"a"}));
    rules.on_told(arrive(protocol::JoinGroupRequest{.group = billing}), "a", 1);
    CoordinatorView const without_assignment =
        serving(group_of(GroupState::preparing, 1, {"a"}), 2);
    rules.on_resumed(1, without_assignment);
    CHECK(broken().empty());

    rules.on_told(arrive(protocol::SyncGroupRequest{billing, 1, "a"}), "a", 1);
    rules.on_resumed(1, without_assignment);
    CHECK(broken() == "G5.resumed");
}

TEST_CASE_METHOD(Groups, "G6: a heartbeat gets the answer of the group's state", "[oracle]") {
    auto const [state, member, generation, right] =
        GENERATE(table<GroupState, std::string, std::int32_t, KafkaError>(
            {{GroupState::stable, "a", 2, KafkaError::none},
             {GroupState::preparing, "a", 2, KafkaError::rebalance_in_progress},
             {GroupState::stable, "a", 1, KafkaError::illegal_generation},
             {GroupState::stable, "b", 2, KafkaError::unknown_member_id}}));
    const GroupCall& call =
        arrive(protocol::HeartbeatRequest{billing, generation, member}, group_of(state, 2, {"a"}));

    for (KafkaError const error : {KafkaError::none, KafkaError::rebalance_in_progress,
                                   KafkaError::unknown_member_id, KafkaError::not_coordinator}) {
        CHECK(wrong_in(call, protocol::HeartbeatResponse{.error = error}).empty() ==
              (error == right));
    }
}

}  // namespace brokersim
