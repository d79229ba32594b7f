// Tests of B17: which answers to ListOffsets are right, and until when an outdated one is legal.
#include "sim/clients/record_times.h"
#include "tests/sim/clients/answering.h"

#include <array>
#include <initializer_list>
#include <vector>

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using broker::Offset;
using protocol::timestamp_earliest;
using protocol::timestamp_latest;
using test::payload_of;
using test::WatchedCluster;

/// Offset 0 is the no-op of host 1, the leader. Records at 1 to 3 are one batch, with timestamps
/// 10, 30 and 20; the record at 4 has timestamp 40. All of them are committed.
struct LookedUp : WatchedCluster {
    explicit LookedUp(std::uint32_t brokers = 1) : WatchedCluster{brokers, 0, brokers} {
        times.keep();
        elect(1);
        write({10, 30, 20});
        settle();
        before_last = replica(1).raft().commit();
        write({40});
        settle();
    }
    void write(std::initializer_list<std::int64_t> stamps) {
        std::vector<broker::partition::Record> records;
        for (std::int64_t const stamp : stamps) {
            records.push_back({.value = broker::as_bytes("x"), .timestamp_ms = stamp});
        }
        times.add(0, produce(1, records), stamps);
    }
    void delete_before(std::int64_t offset) {
        broker::AdminRequested request{};
        request.partition = PartitionId{0};
        request.what = broker::DeleteRecords{Offset{offset}};
        step(1, request);
        settle();
    }
    /// Whether B17 accepts this answer to a request that arrived now, unless the tag says
    /// otherwise.
    bool accepts(std::int64_t asked_ms, std::int64_t offset, std::int64_t timestamp_ms,
                 RequestTag tag = {}, std::uint32_t host = 1) {
        tag.kind = RequestKind::list_offsets;
        tag.correlation_id = 1;
        tag.version = epoch ? 4 : 2;
        tag.timestamp_ms = asked_ms;
        if (tag.arrival_commit == LogIndex{}) {
            tag.arrival_commit = replica(host).raft().commit();
        }
        protocol::ListOffsetsResponse response;
        protocol::ListOffsetsTopicResponse& topic = response.topics.add();
        topic.name = "orders";
        topic.partitions.push_back(
            {0, protocol::KafkaError::none, timestamp_ms, Offset{offset}, epoch.value_or(-1)});
        Violations own;
        broker::Tuning const tuning;
        EventStream{{topics(), tuning, model, own, nullptr, &times}, model}.on_response(
            host, node(host), tag, payload_of(response, tag.version));
        return std::none_of(own.list().begin(), own.list().end(),
                            [](Violation const& one) { return one.id == "B17"; });
    }

    RecordTimes times{1};
    LogIndex before_last;
    std::optional<std::int32_t> epoch;  // that the answers name
};

}  // namespace

TEST_CASE("B17: only the first record at or after a time is right", "[sim]") {
    struct Row {
        std::int64_t asked_ms;
        std::int64_t offset;
        std::int64_t timestamp_ms;
    };
    constexpr std::array right = {Row{timestamp_earliest, 1, -1},
                                  Row{timestamp_latest, 5, -1},
                                  Row{0, 1, 10},
                                  Row{10, 1, 10},
                                  Row{11, 2, 30},
                                  Row{20, 2, 30},
                                  Row{30, 2, 30},
                                  Row{31, 4, 40},
                                  Row{41, -1, -1}};
    LookedUp cluster;
    for (Row const& asked : right) {
        for (Row const& told : right) {
            INFO("asked for " << asked.asked_ms << ", told " << told.offset);
            bool const is_right =
                told.offset == asked.offset && told.timestamp_ms == asked.timestamp_ms;
            CHECK(cluster.accepts(asked.asked_ms, told.offset, told.timestamp_ms) == is_right);
        }
    }
    CHECK_FALSE(cluster.accepts(20, 3, 20));  // late enough, but not the first
    CHECK_FALSE(cluster.accepts(10, 1, 30));  // the timestamp of another record
    CHECK(cluster.fired_all().empty());
}

TEST_CASE("B17: a deleted record is right only if the request came before", "[sim]") {
    LookedUp cluster;
    RequestTag earlier;
    earlier.arrival_commit = cluster.replica(1).raft().commit();

    cluster.delete_before(3);  // within the first batch

    CHECK(cluster.accepts(timestamp_earliest, 3, -1));
    CHECK(cluster.accepts(0, 3, 20));
    CHECK(cluster.accepts(21, 4, 40));
    CHECK_FALSE(cluster.accepts(timestamp_earliest, 1, -1));
    CHECK_FALSE(cluster.accepts(0, 1, 10));
    CHECK_FALSE(cluster.accepts(21, 2, 30));
    CHECK(cluster.accepts(timestamp_earliest, 1, -1, earlier));
    CHECK(cluster.accepts(0, 1, 10, earlier));
    CHECK(cluster.accepts(0, 3, 20, earlier));
    CHECK_FALSE(cluster.accepts(0, 2, 30, earlier));
}

TEST_CASE("B17: a record is missing only if the request came before its commit", "[sim]") {
    LookedUp cluster;
    RequestTag earlier;
    earlier.arrival_commit = cluster.before_last;

    CHECK(cluster.accepts(31, -1, -1, earlier));
    CHECK(cluster.accepts(31, 4, 40, earlier));
    CHECK(cluster.accepts(timestamp_latest, 4, -1, earlier));
    CHECK_FALSE(cluster.accepts(31, -1, -1));
    CHECK_FALSE(cluster.accepts(timestamp_latest, 4, -1));
    CHECK_FALSE(cluster.accepts(timestamp_latest, 3, -1, earlier));

    // Its producer had the acknowledgement before anybody asked.
    earlier.acked_floor = 5;
    earlier.acked_epoch = 1;
    CHECK_FALSE(cluster.accepts(31, -1, -1, earlier));
}

TEST_CASE("B17: a replaced leader may answer by what it knew, unless it has to ask", "[sim]") {
    LookedUp cluster{3};
    cluster.cut(3);
    cluster.write({50});
    cluster.settle();
    RequestTag tag;
    tag.acked_floor = 6;
    tag.acked_epoch = 9;  // of a later leader than the one that answers

    CHECK_FALSE(cluster.accepts(41, 4, 40, tag, 3));
    CHECK_FALSE(cluster.accepts(41, -1, -1, tag, 3));
    CHECK(cluster.accepts(41, 5, 50, tag, 3));
}

TEST_CASE("B17: nothing is said of records whose timestamps are unknown", "[sim]") {
    LookedUp cluster;
    cluster.produce(1, "of no producer");
    cluster.settle();

    CHECK(cluster.accepts(41, 77, 77));
    CHECK_FALSE(cluster.accepts(31, 77, 77));  // found before that record
}

TEST_CASE("B17: an offset has the epoch of its record, and the end that of the leader", "[sim]") {
    LookedUp log;
    log.restart(1);
    log.elect(1);
    REQUIRE(log.replica(1).raft().term() == Term{2});
    log.epoch = GENERATE(-1, 1, 2, 3);

    CHECK(log.accepts(40, 4, 40) == (log.epoch == 1));
    CHECK(log.accepts(timestamp_earliest, 1, -1) == (log.epoch == 1));
    CHECK(log.accepts(timestamp_latest, log.replica(1).high_watermark().value(), -1) ==
          (log.epoch == 2));
    CHECK(log.accepts(41, -1, -1) == (log.epoch == -1));
}

}  // namespace brokersim
