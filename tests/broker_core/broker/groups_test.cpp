// Tests of brokers that serve consumer groups: who does, and what becomes of committed offsets.
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/describe_configs.h"
#include "tests/broker_core/broker/group_bench.h"

namespace broker {

using protocol::KafkaError;
using test::ClusterBench;
using test::GroupBench;
using test::offsets_partition;

TEST_CASE("groups: any broker names the one that serves them", "[broker]") {
    GroupBench bench;
    bench.serve_groups(2);
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        protocol::FindCoordinatorResponse const found =
            bench.ask(number, protocol::FindCoordinatorRequest{"g"}, 2,
                      protocol::decode<protocol::FindCoordinatorResponse>);
        CHECK(found.error == KafkaError::none);
        CHECK(found.node_id == 2);
        CHECK(found.host == "n2");
    }
    CHECK(bench.commit(1, 5) == KafkaError::not_coordinator);
}

TEST_CASE("groups: a transactional producer gets an error that ends its attempts", "[broker]") {
    GroupBench bench;
    auto const found =
        bench.ask(1, protocol::FindCoordinatorRequest{"t", protocol::coordinator_of_transactions},
                  2, protocol::decode<protocol::FindCoordinatorResponse>);
    CHECK(found.error == KafkaError::transactional_id_authorization_failed);
    CHECK(found.error_message.value_or("").find("no transactions") != std::string_view::npos);
}

TEST_CASE("groups: another broker hangs up on any client's OffsetFetch", "[broker]") {
    GroupBench bench;
    bench.serve_groups(2);
    CHECK(bench.committed(2).error == KafkaError::none);

    bench.request(1, 1, GroupBench::to_fetch("g"), 5);

    CHECK(bench.take(1).frame.empty());
    CHECK(bench.node(1).metrics().requests_unanswered == 0);
}

TEST_CASE("groups: another broker lists none only while it hears the coordinator", "[broker]") {
    GroupBench bench;
    bench.serve_groups(2);
    bool const is_dead = GENERATE(false, true);
    if (is_dead) {
        bench.kill(2);
    }

    bench.request(1, 1, protocol::ListGroupsRequest{}, 2);
    CHECK(bench.answers(1) == 0);
    bench.pass(is_dead ? 5_s : 100_ms);

    CHECK(bench.take_response(1, 2, protocol::decode<protocol::ListGroupsResponse>).error ==
          (is_dead ? KafkaError::coordinator_not_available : KafkaError::none));
}

TEST_CASE("groups: their coordinator stays while other leaderships are handed back", "[broker]") {
    GroupBench bench;
    bench.serve_groups(2);  // "orders" prefers broker 1, and the offsets broker 3
    REQUIRE(bench.replica(2).leads());
    for (int second = 0; second < 35; ++second) {
        bench.pass(1_s);
    }
    CHECK(bench.replica(1).leads());
    CHECK(bench.node(2).coordinator() != nullptr);
}

TEST_CASE("groups: without the topic for their offsets, clients learn why", "[broker]") {
    ClusterBench bench{1};
    bench.elect(1);
    bench.request(1, 1, protocol::FindCoordinatorRequest{"g"}, 1);
    test::Sent const sent = bench.take(1);
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    auto const found = protocol::decode<protocol::FindCoordinatorResponse>(frame->body, 1);
    REQUIRE(found.has_value());
    CHECK(found->error == KafkaError::invalid_request);
    REQUIRE(found->error_message.has_value());
    CHECK(found->error_message->find("--topic __consumer_offsets") != std::string_view::npos);
}

TEST_CASE("groups: committed offsets outlive the broker that took them", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    CHECK(bench.committed(1).offset == Offset{-1});
    REQUIRE(bench.commit(1, 5) == KafkaError::none);
    REQUIRE(bench.commit(1, 7) == KafkaError::none);
    REQUIRE(bench.commit(1, 3, "h") == KafkaError::none);
    CHECK(bench.committed(1).offset == Offset{7});

    bench.kill(1);
    bench.serve_groups(2);

    protocol::FetchedOffset const found = bench.committed(2);
    CHECK(found.error == KafkaError::none);
    CHECK(found.offset == Offset{7});
    CHECK(found.metadata == "note");
    CHECK(bench.committed(2, "h").offset == Offset{3});
}

TEST_CASE("groups: a new leader reads offsets that memory no longer holds", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = 0;
    GroupBench bench{tuning};
    bench.serve_groups(1);
    for (std::int64_t offset = 0; offset < 20; ++offset) {
        REQUIRE(bench.commit(1, offset) == KafkaError::none);
    }
    bench.kill(1);
    bench.serve_groups(2);
    bench.settle();
    CHECK(bench.committed(2).offset == Offset{19});
}

TEST_CASE("groups: a commit without a quorum is not acknowledged", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    REQUIRE(bench.commit(1, 5) == KafkaError::none);
    bench.cut(1);
    bench.send_commit(1, 6);
    bench.settle();
    CHECK(bench.answers(1) == 0);
    // It steps down, and cannot tell any more.
    bench.pass(5_s);
    REQUIRE(bench.answers(1) == 1);
    CHECK(bench.take_committed(1) == KafkaError::coordinator_not_available);
}

TEST_CASE("groups: a commit with too few copies fails within a session timeout", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.request_timeout = 1_ms;  // limits only produce requests
    GroupBench bench{tuning, 3};
    bench.serve_groups(1);
    REQUIRE(bench.commit(1, 5) == KafkaError::none);
    bench.kill(3);
    bench.send_commit(1, 6);
    bench.pass(4_s);
    CHECK(bench.answers(1) == 0);

    bench.pass(2_s);

    CHECK(bench.take_committed(1) == KafkaError::coordinator_not_available);
}

TEST_CASE("groups: commits leave the reserve of a full follower alone", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.wal.segment_bytes = 4096;
    GroupBench bench{tuning};
    bench.serve_groups(1);
    bench.kill(3);
    bench.disk(2).full = true;
    bench.disk(2).reserve = 1 << 20;
    const Replica& replica = *bench.node(1).replica(offsets_partition);
    for (int offset = 0; !rejects_records(replica); ++offset) {
        REQUIRE(offset < 500);
        bench.send_commit(1, offset);
        bench.pass(500_ms);
        REQUIRE(bench.take_committed(1) == KafkaError::none);
    }
    LogIndex const last = replica.wal().progress().last_index();

    CHECK(bench.commit(1, 500) == KafkaError::coordinator_not_available);
    CHECK(replica.wal().progress().last_index() == last);
}

TEST_CASE("groups: the log of offsets stays short, and keeps each last one", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    std::string const long_note(4000, 'x');
    std::int64_t offset = 0;
    while (bench.probe(Probe::group_offsets_rewritten) < 2) {
        ++offset;
        REQUIRE(bench.commit(1, offset, "g", long_note) == KafkaError::none);
        REQUIRE(offset < 1000);
    }
    REQUIRE(bench.commit(1, offset + 1, "h") == KafkaError::none);
    const Replica& replica = *bench.node(1).replica(offsets_partition);
    CHECK(replica.records().log_start() > Offset{offset / 2});

    bench.kill(1);
    bench.serve_groups(3);
    CHECK(bench.committed(3).offset == Offset{offset});
    CHECK(bench.committed(3, "h").offset == Offset{offset + 1});
}

TEST_CASE("groups: bursts of commits that memory cannot hold survive rewrites", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = GENERATE(0U, 20'000U);
    GroupBench bench{tuning};
    bench.serve_groups(1);
    std::string const long_note(4000, 'x');
    constexpr std::int64_t burst = 40;
    std::int64_t sent = 0;
    while (bench.probe(Probe::group_offsets_rewritten) < 3) {
        REQUIRE(sent < 10'000);
        // Every tenth commit is the only one of its group.
        for (std::int64_t i = 0; i < burst; ++i, ++sent) {
            std::string const group = sent % 10 == 0 ? std::to_string(sent) : "busy";
            bench.request(1, 2, GroupBench::to_commit(sent, group, long_note), 6);
        }
        bench.settle();
        for (std::int64_t i = 0; i < burst; ++i) {
            REQUIRE(bench.take_committed(1) == KafkaError::none);
        }
        CHECK(bench.committed(1, "busy").offset == Offset{sent - 1});
    }

    bench.kill(1);
    bench.serve_groups(2);
    bench.settle();

    for (std::int64_t offset = 0; offset < sent; offset += 10) {
        CHECK(bench.committed(2, std::to_string(offset)).offset == Offset{offset});
    }
}

TEST_CASE("groups: an acknowledged offset is visible without a read of the disk", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = 0;
    GroupBench bench{tuning};
    bench.serve_groups(1);
    bench.send_commit(1, 5);
    // The leader's own disk comes first, so that its log can drop the payload at the commit.
    bench.complete_disk(1);
    auto const exchange_until_answered = [&] {
        for (int round = 0; round < 10 && bench.answers(1) == 0; ++round) {
            bench.deliver_from(1);
            bench.complete_disk(2);
            bench.deliver_from(2);
        }
    };
    exchange_until_answered();
    REQUIRE(bench.take_committed(1) == KafkaError::none);

    bench.request(1, 1, GroupBench::to_fetch("g"), 5);
    exchange_until_answered();

    CHECK(bench.take_response(1, 5, protocol::decode<protocol::OffsetFetchResponse>)
              .topics[0]
              .partitions[0]
              .offset == Offset{5});
}

TEST_CASE("groups: a fetch of offsets right behind a commit reads that commit", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    REQUIRE(bench.commit(1, 4) == KafkaError::none);

    bench.send_commit(1, 5);
    bench.request(1, 1, GroupBench::to_fetch("g"), 5);
    // The followers confirm the leadership before any disk has stored the commit.
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        bench.deliver_from(number);
    }
    bench.settle();

    CHECK(bench.take_committed(1) == KafkaError::none);
    CHECK(bench.take_response(1, 5, protocol::decode<protocol::OffsetFetchResponse>)
              .topics[0]
              .partitions[0]
              .offset == Offset{5});
}

TEST_CASE("groups: a broker that leads again gives no member id twice", "[broker]") {
    GroupBench bench;
    protocol::JoinGroupRequest join;
    join.session_timeout_ms = 10'000;
    join.protocol_type = "consumer";
    join.protocols.push_back({"range", as_bytes("m")});
    std::set<std::string> ids;
    for (std::string_view const group : {"g", "h"}) {
        join.group = group;
        bench.serve_groups(1);
        bench.request(1, 1, join, 3);
        bench.pass(1_s);
        auto const joined =
            bench.take_response(1, 3, protocol::decode<protocol::JoinGroupResponse>);
        REQUIRE(joined.error == KafkaError::none);
        CHECK(ids.emplace(joined.member).second);
        for (std::uint32_t const number : {1U, 2U, 3U}) {
            bench.kill(number);
            bench.boot(number);
        }
    }
}

TEST_CASE("groups: no acknowledged offset is lost, whichever broker fails", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = 200;  // a new leader reads most offsets from the disk
    for (std::uint64_t seed = 0; seed < 30; ++seed) {
        INFO("seed " << seed);
        GroupBench bench{tuning};
        Random random{seed, "groups_test"};
        std::int64_t acknowledged = -1;
        std::int64_t tried = -1;
        std::uint32_t down = 0;
        for (int round = 0; round < 10; ++round) {
            std::uint32_t const leader = bench.next_leader(down);
            protocol::FetchedOffset const found = bench.committed(leader);
            REQUIRE(found.error == KafkaError::none);
            CHECK(found.offset >= Offset{acknowledged});
            CHECK(found.offset <= Offset{tried});
            for (std::int64_t commits = random.between(std::int64_t{0}, 5); commits > 0;
                 --commits) {
                ++tried;
                REQUIRE(bench.commit(leader, tried) == KafkaError::none);
                acknowledged = tried;
            }
            // One more, of which the others may have heard.
            ++tried;
            bench.send_commit(leader, tried);
            if (random.below(2) == 0) {
                bench.deliver_from(leader);
            }
            if (down != 0) {
                bench.boot(down);
            }
            down = leader;
            bench.kill(leader);
        }
    }
}

TEST_CASE("groups: their topic reports that nothing expires in it", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.retention_time = 60_s;
    GroupBench bench{tuning};
    bench.serve_groups(1);
    protocol::DescribeConfigsRequest wanted;
    wanted.resources.push_back({protocol::resource_topic, groups::offsets_topic, std::nullopt});
    auto const described =
        bench.ask(1, wanted, 2, protocol::decode<protocol::DescribeConfigsResponse>);
    const auto& settings = described.resources[0].settings;
    auto const retention = std::find_if(settings.begin(), settings.end(), [](const auto& each) {
        return each.name == "retention.ms";
    });
    REQUIRE(retention != settings.end());
    CHECK(retention->value == "-1");
}

TEST_CASE("groups: only brokers write to the topic of offsets", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    bench.produce(test::batch_of(1), -1, 0, groups::offsets_topic);
    bench.settle();
    CHECK(bench.take_produced().error == KafkaError::invalid_topic);
}

TEST_CASE("groups: administrators list, describe and delete them", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    REQUIRE(bench.commit(1, 5) == KafkaError::none);
    protocol::ListGroupsResponse const listed = bench.ask(
        1, protocol::ListGroupsRequest{}, 2, protocol::decode<protocol::ListGroupsResponse>);
    REQUIRE(listed.groups.size() == 1);
    CHECK(listed.groups[0].group == "g");
    protocol::DescribeGroupsResponse const described =
        bench.ask(1, protocol::DescribeGroupsRequest{{"g", "none"}}, 2,
                  protocol::decode<protocol::DescribeGroupsResponse>);
    CHECK(described.groups[0].state == "Empty");
    CHECK(described.groups[0].protocol_type == listed.groups[0].protocol_type);
    CHECK(described.groups[1].state == "Dead");
    protocol::DeleteGroupsRequest const deletion{{"g", "none"}};
    protocol::DeleteGroupsResponse const deleted =
        bench.ask(1, deletion, 1, protocol::decode<protocol::DeleteGroupsResponse>);
    CHECK(deleted.groups[0].error == KafkaError::none);
    CHECK(deleted.groups[1].error == KafkaError::group_id_not_found);
    CHECK(bench.committed(1).offset == Offset{-1});
}

TEST_CASE("groups: a name that a request repeats is answered once", "[broker]") {
    test::GroupBench bench;
    bench.serve_groups(1);
    REQUIRE(bench.commit(1, 7) == KafkaError::none);
    protocol::OffsetFetchRequest fetch = test::GroupBench::to_fetch("g");
    (*fetch.topics)[0].partitions.push_back(0);
    protocol::DescribeGroupsRequest const describe{{"g", "h", "g"}};
    protocol::MetadataRequest metadata;
    metadata.topics = {"orders", "orders"};

    CHECK(bench.ask(1, fetch, 5, protocol::decode<protocol::OffsetFetchResponse>)
              .topics[0]
              .partitions.size() == 1);
    CHECK(bench.ask(1, describe, 1, protocol::decode<protocol::DescribeGroupsResponse>)
              .groups.size() == 2);
    CHECK(bench.ask(1, metadata, 4, protocol::decode<protocol::MetadataResponse>).topics.size() ==
          1);
}

TEST_CASE("groups: a deletion also removes offsets that still wait for the log", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    bench.send_commit(1, 5);
    bench.request(1, 1, protocol::DeleteGroupsRequest{{"g"}}, 1);
    bench.settle();

    CHECK(bench.take_committed(1) == KafkaError::none);
    CHECK(bench.take_response(1, 1, protocol::decode<protocol::DeleteGroupsResponse>)
              .groups[0]
              .error == KafkaError::none);
    CHECK(bench.committed(1).offset == Offset{-1});
}

TEST_CASE("groups: a partition that a commit names many times is stored once", "[broker]") {
    GroupBench bench;
    bench.serve_groups(1);
    protocol::OffsetCommitRequest commit = GroupBench::to_commit(0);
    for (std::int64_t offset = 1; offset <= 100; ++offset) {
        commit.topics[0].partitions.push_back({0, Offset{offset}, -1, ""});
    }
    const Replica& replica = *bench.node(1).replica(offsets_partition);
    Offset const before = replica.offsets().log_end();

    bench.ask(1, commit, 6, protocol::decode<protocol::OffsetCommitResponse>);

    CHECK(replica.offsets().log_end().value() == before.value() + 1);
    CHECK(bench.committed(1).offset == Offset{100});
}

}  // namespace broker
