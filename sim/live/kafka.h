// RAII handles and helpers for the parts of librdkafka that live runs use.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/live/resend_bounds.h"

#include <cstdint>
#include <expected>
#include <librdkafka/rdkafka.h>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

struct KafkaClose {
    void operator()(rd_kafka_t* client) const;
    void operator()(rd_kafka_topic_t* topic) const { rd_kafka_topic_destroy(topic); }
    void operator()(rd_kafka_queue_t* queue) const { rd_kafka_queue_destroy(queue); }
    void operator()(rd_kafka_message_t* message) const { rd_kafka_message_destroy(message); }
    void operator()(const rd_kafka_metadata_t* answer) const { rd_kafka_metadata_destroy(answer); }
};
/// Destroying a client drops the messages that it still holds.
using KafkaClient = std::unique_ptr<rd_kafka_t, KafkaClose>;
using KafkaTopic = std::unique_ptr<rd_kafka_topic_t, KafkaClose>;
using KafkaQueue = std::unique_ptr<rd_kafka_queue_t, KafkaClose>;
using KafkaMessage = std::unique_ptr<rd_kafka_message_t, KafkaClose>;
using KafkaMetadata =
    std::expected<std::unique_ptr<const rd_kafka_metadata_t, KafkaClose>, rd_kafka_resp_err_t>;

/// The items of a list of librdkafka.
template <class T>
std::span<const T> listed(const T* first, int count) {
    return {first, static_cast<std::size_t>(count)};
}

using KafkaSettings = std::vector<std::pair<const char*, std::string>>;

/// Receives librdkafka's callbacks, while the client is polled.
class KafkaReports {
public:
    KafkaReports() = default;
    KafkaReports(const KafkaReports&) = delete;
    KafkaReports& operator=(const KafkaReports&) = delete;
    virtual ~KafkaReports() = default;
    /// The delivery report of a message.
    virtual void delivered(const rd_kafka_message_t& message) { (void)message; }
    /// The producer's statistics, every `statistics.interval.ms`.
    virtual void counted(const ProducerStatistics& statistics) { (void)statistics; }
    /// A connection failed for this reason; the client reconnects by itself.
    virtual void troubled(const char* why) { (void)why; }
    /// A coordinator has answered a JoinGroup request. Called at once, by a thread of librdkafka.
    virtual void join_answered() {}
    /// The rebalance callback of a group member, which must change the client's assignment.
    virtual void rebalanced(rd_kafka_resp_err_t what, const rd_kafka_topic_partition_list_t& list) {
        (void)what;
        (void)list;
    }
};

/// brokers: HOST:PORT, separated by commas. name: its client id. Throws CommandError if librdkafka
/// does not accept a setting.
KafkaClient connect_kafka(rd_kafka_type_t type, const std::string& brokers, const std::string& name,
                          const KafkaSettings& settings, KafkaReports* reports = nullptr);

/// One handle per topic of the run, in the order of their numbers.
std::vector<KafkaTopic> topics_of(rd_kafka_t* client, const broker::Topics& topics);

struct LogEnds {
    /// The offsets are valid only without an error.
    rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
    std::int64_t start = -1;
    std::int64_t end = -1;
};
/// Asks the partition's leader for its start and end offsets. Blocks for at most `timeout_ms` for
/// each.
LogEnds ask_ends(rd_kafka_t* client, const std::string& topic, std::int32_t partition,
                 int timeout_ms);

/// Fetches the metadata of a topic; if `topic` is empty, of those that have a handle. Blocks for at
/// most `timeout_ms`.
KafkaMetadata ask_metadata(rd_kafka_t* client, const std::string& topic, int timeout_ms);

/// Formats a duration as whole milliseconds, at least 1, for a setting of librdkafka.
std::string milliseconds(std::int64_t nanoseconds);

}  // namespace brokersim
