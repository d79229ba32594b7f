// A cluster with the topic of committed offsets, and the requests of its consumers.
#pragma once

#include "broker_core/groups/offset_table.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_membership.h"
#include "broker_core/protocol/group_offsets.h"
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker::test {

inline constexpr PartitionId offsets_partition{2};  // after those of "orders" and "audit"

struct GroupBench : ClusterBench {
    explicit GroupBench(Tuning const& tuning = immediate_groups(), std::uint32_t min_insync = 0)
        : ClusterBench{3,
                       tuning,
                       {},
                       0,
                       false,
                       {TopicConfig{.name = std::string{groups::offsets_topic},
                                    .replication_factor = 3,
                                    .min_insync_replicas = min_insync}}} {}

    template <class Decode>
    auto take_response(std::uint32_t number, std::int16_t version, Decode decode) {
        Sent const sent = take(number);
        auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
        frames_.push_back(Bytes{frame->body.begin(), frame->body.end()});
        auto const response = decode(frames_.back(), version);
        REQUIRE(response.has_value());
        return *response;
    }
    template <class Request, class Decode>
    auto ask(std::uint32_t number, const Request& wanted, std::int16_t version, Decode decode) {
        request(number, 1, wanted, version);
        settle();
        return take_response(number, version, decode);
    }

    static protocol::OffsetCommitRequest to_commit(std::int64_t offset,
                                                   std::string_view group = "g",
                                                   std::string_view note = "note") {
        protocol::OffsetCommitRequest wanted;
        wanted.group = group;
        protocol::CommittedTopic& topic = wanted.topics.add();
        topic.name = "orders";
        topic.partitions.push_back({0, Offset{offset}, -1, note});
        return wanted;
    }
    /// Without waiting for the answer.
    void send_commit(std::uint32_t number, std::int64_t offset) {
        request(number, 1, to_commit(offset), 6);
    }
    protocol::KafkaError commit(std::uint32_t number, std::int64_t offset,
                                std::string_view group = "g", std::string_view note = "note") {
        request(number, 1, to_commit(offset, group, note), 6);
        settle();
        return take_committed(number);
    }
    protocol::KafkaError take_committed(std::uint32_t number) {
        return take_response(number, 6, protocol::decode<protocol::OffsetCommitResponse>)
            .topics[0]
            .partitions[0]
            .error;
    }
    static protocol::OffsetFetchRequest to_fetch(std::string_view group) {
        protocol::OffsetFetchRequest wanted;
        wanted.group = group;
        protocol::PartitionsOfTopic& topic = wanted.topics.emplace().add();
        topic.name = "orders";
        topic.partitions.push_back(0);
        return wanted;
    }
    protocol::FetchedOffset committed(std::uint32_t number, std::string_view group = "g") {
        return ask(number, to_fetch(group), 5, protocol::decode<protocol::OffsetFetchResponse>)
            .topics[0]
            .partitions[0];
    }

    /// This broker leads the partition of offsets, too.
    void serve_groups(std::uint32_t number) {
        elect(number);
        for (int i = 0; i < 100 && !node(number).replica(offsets_partition)->leads(); ++i) {
            tick(number);
            settle();
        }
        REQUIRE(node(number).replica(offsets_partition)->leads());
    }

    /// Time passes until one of the brokers that run leads the partition of offsets.
    std::uint32_t next_leader(std::uint32_t down) {
        for (int i = 0; i < 100; ++i) {
            pass(200_ms);
            for (std::uint32_t const number : {1U, 2U, 3U}) {
                const Replica* const held =
                    number == down ? nullptr : node(number).replica(offsets_partition);
                if (held != nullptr && held->watermark_known()) {
                    return number;
                }
            }
        }
        FAIL("no leader");
        return 0;
    }

private:
    std::deque<Bytes> frames_;  // responses refer to them
};

}  // namespace broker::test
