// RAII handles and helpers for the parts of librdkafka that live runs use.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/live/kafka_access.h"
#include "sim/live/resend_bounds.h"

#include <cstdint>
#include <expected>
#include <librdkafka/rdkafka.h>
#include <memory>
#include <span>
#include <string>
#include <sys/socket.h>
#include <utility>
#include <vector>

namespace brokersim {

struct KafkaClose {
    void operator()(rd_kafka_t* client) const;
    void operator()(rd_kafka_topic_t* topic) const { rd_kafka_topic_destroy(topic); }
    void operator()(rd_kafka_queue_t* queue) const { rd_kafka_queue_destroy(queue); }
    void operator()(rd_kafka_message_t* message) const { rd_kafka_message_destroy(message); }
    void operator()(const rd_kafka_metadata_t* answer) const { rd_kafka_metadata_destroy(answer); }
    void operator()(rd_kafka_event_t* event) const { rd_kafka_event_destroy(event); }
    void operator()(rd_kafka_error_t* error) const { rd_kafka_error_destroy(error); }
    void operator()(rd_kafka_topic_partition_list_t* list) const {
        rd_kafka_topic_partition_list_destroy(list);
    }
    void operator()(rd_kafka_consumer_group_metadata_t* group) const {
        rd_kafka_consumer_group_metadata_destroy(group);
    }
};
/// Destroying a client drops the messages that it still holds.
using KafkaClient = std::unique_ptr<rd_kafka_t, KafkaClose>;
using KafkaTopic = std::unique_ptr<rd_kafka_topic_t, KafkaClose>;
using KafkaQueue = std::unique_ptr<rd_kafka_queue_t, KafkaClose>;
using KafkaMessage = std::unique_ptr<rd_kafka_message_t, KafkaClose>;
using KafkaEvent = std::unique_ptr<rd_kafka_event_t, KafkaClose>;
using KafkaFailure = std::unique_ptr<rd_kafka_error_t, KafkaClose>;
using KafkaList = std::unique_ptr<rd_kafka_topic_partition_list_t, KafkaClose>;
using KafkaGroup = std::unique_ptr<rd_kafka_consumer_group_metadata_t, KafkaClose>;
using KafkaMetadata =
    std::expected<std::unique_ptr<const rd_kafka_metadata_t, KafkaClose>, rd_kafka_resp_err_t>;

/// The items of a list of librdkafka.
template <class T>
std::span<const T> listed(const T* first, int count) {
    return {first, static_cast<std::size_t>(count)};
}

/// The error of a request, or else that of the first partition that has one.
rd_kafka_resp_err_t error_of(rd_kafka_resp_err_t error,
                             const rd_kafka_topic_partition_list_t& list);

/// The keys of the requests that live runs watch for.
enum class KafkaApi : std::int16_t {
    offset_commit = 8,
    join_group = 11,
    add_partitions_to_txn = 24,
    add_offsets_to_txn = 25,
    end_txn = 26,
    delete_groups = 42,
};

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
    virtual void troubled(rd_kafka_resp_err_t /*error*/, const char* /*why*/) {}
    /// The HOST:PORT of the group's coordinator, every `statistics.interval.ms`; empty: it has
    /// none.
    virtual void coordinated(std::string_view /*address*/) {}
    /// The rebalance callback of a group member, which must change the client's assignment.
    virtual void rebalanced(rd_kafka_resp_err_t what, const rd_kafka_topic_partition_list_t& list) {
        (void)what;
        (void)list;
    }

    // Threads of librdkafka call these at once.
    /// Begins to connect to the broker at HOST:PORT `name`. Returns an errno, or 0.
    virtual int connect(int socket, const sockaddr* address, socklen_t size, std::string_view name);
    virtual void closing(int /*socket*/) {}
    /// The request has been written.
    virtual void requested(KafkaApi /*api*/, int /*socket*/) {}
    virtual void answered(KafkaApi /*api*/) {}
};

/// name: its client id. Throws CommandError if librdkafka does not accept a setting.
KafkaClient connect_kafka(rd_kafka_type_t type, const KafkaAccess& access, const std::string& name,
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

/// Throws CommandError if the error says that the user lacks a right. action: "read" or "write".
void fail_if_forbidden(rd_kafka_resp_err_t error, std::string_view action);

/// Formats a duration as whole milliseconds, at least 1, for a setting of librdkafka.
std::string milliseconds(std::int64_t nanoseconds);

}  // namespace brokersim
