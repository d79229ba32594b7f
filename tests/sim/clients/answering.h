// A broker whose responses a test composes, checked by the invariants as they are sent.
#pragma once

#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/produce.h"
#include "tests/sim/oracle/watched_cluster.h"

namespace brokersim::test {

namespace protocol = broker::protocol;

/// An answer as it leaves a broker, without its length.
template <class Response>
Bytes payload_of(Response const& response, std::int16_t version, std::int32_t correlation = 1) {
    Bytes frame;
    protocol::append_response(frame, correlation, response, version);
    return Bytes{frame.begin() + 4, frame.end()};
}

/// One node that leads alone. Offset 0 is its no-op; "a" at 1 is committed, "b" at 2 is not.
struct Answering : WatchedCluster {
    Answering() : WatchedCluster{0, 1, 1} {
        elect(1);
        crc_a = produce(1, "a");
        settle();
        crc_b = produce(1, "b");
        REQUIRE(fired_all().empty());
    }
    void tell_fate(broker::Fate fate) {
        broker::Fact fact{broker::FactKind::fate};
        fact.number = 1;
        fact.fate = fate;
        stream.publish(AttemptReported{1, fact});
    }
    void acknowledge(std::int16_t acks, std::int64_t offset, std::uint32_t crc,
                     protocol::KafkaError error = protocol::KafkaError::none) {
        protocol::ProduceResponse response;
        protocol::ProduceTopicResponse& topic = response.topics.add();
        topic.name = "orders";
        topic.partitions.push_back(
            {.index = 0, .error = error, .base_offset = broker::Offset{offset}});
        RequestTag tag{RequestKind::produce, 1, 7, 0, acks, crc, 1};
        tell_fate(acks == 1 ? broker::Fate::appended : broker::Fate::committed);
        stream.on_response(1, node(1), tag, payload_of(response, 7));
    }
    void show_watermark(std::int64_t watermark, RequestTag tag = {}, ByteSpan records = {}) {
        protocol::FetchResponse response;
        protocol::FetchTopicResponse& topic = response.topics.add();
        topic.name = "orders";
        topic.partitions.push_back({.index = 0,
                                    .high_watermark = broker::Offset{watermark},
                                    .last_stable_offset = broker::Offset{watermark},
                                    .log_start_offset = broker::Offset{log_start},
                                    .records = records});
        tag.kind = RequestKind::fetch;
        tag.correlation_id = 1;
        tag.version = 11;
        tag.fetch_bytes = tag.fetch_bytes == 0 ? 1 << 20 : tag.fetch_bytes;
        if (!records.empty() && tag.fetch_offset == 0) {
            tag.fetch_offset = broker::partition::RecordBatchView{records}.base_offset().value();
        }
        stream.on_response(1, node(1), tag, payload_of(response, 11));
    }
    Bytes batch_at(std::uint64_t index) {
        return replica(1).raft().log().at(LogIndex{index}).payload;
    }

    std::int64_t log_start = 0;  // as fetches show it
    std::uint32_t crc_a = 0;
    std::uint32_t crc_b = 0;
};

}  // namespace brokersim::test
