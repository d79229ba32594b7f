// Topic administration through librdkafka. All calls block until the cluster answers.
#include "sim/live/foreign_topics.h"

#include "sim/live/kafka.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <thread>

namespace brokersim {
namespace {

constexpr int timeout_ms = 30'000;

struct TopicClose {
    void operator()(rd_kafka_NewTopic_t* topic) const { rd_kafka_NewTopic_destroy(topic); }
    void operator()(rd_kafka_DeleteTopic_t* topic) const { rd_kafka_DeleteTopic_destroy(topic); }
};

/// Waits for the answer of an administrative request.
KafkaEvent answer_of(rd_kafka_queue_t* queue) {
    KafkaEvent event{rd_kafka_queue_poll(queue, timeout_ms + 5'000)};
    if (event == nullptr) {
        fail_with(ExitCode::environment,
                  "the cluster did not create or delete topics in time; --topic names one "
                  "that exists");
    }
    if (rd_kafka_event_error(event.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) {
        fail_with(ExitCode::environment, "{}", rd_kafka_event_error_string(event.get()));
    }
    return event;
}

void check(const rd_kafka_topic_result_t* const* results, std::size_t count, const char* what,
           rd_kafka_resp_err_t harmless = RD_KAFKA_RESP_ERR_NO_ERROR) {
    for (std::size_t i = 0; i < count; ++i) {
        rd_kafka_resp_err_t const error = rd_kafka_topic_result_error(results[i]);
        if (error != RD_KAFKA_RESP_ERR_NO_ERROR && error != harmless) {
            const char* const why = rd_kafka_topic_result_error_string(results[i]);
            fail_with(ExitCode::environment, "topic {} cannot be {}: {}",
                      rd_kafka_topic_result_name(results[i]), what,
                      why == nullptr ? "no reason given" : why);
        }
    }
}

/// The command with which an administrator creates one topic that can stand in for all.
std::string creation_by_hand(const std::vector<broker::TopicConfig>& topics,
                             std::uint64_t segment_bytes) {
    std::uint32_t partitions = 0;
    for (const broker::TopicConfig& topic : topics) {
        partitions += topic.partitions;
    }
    std::string command = fmt::format(
        "kafka-topics.sh --bootstrap-server HOST:PORT --create --topic brokersim-test "
        "--partitions {} --replication-factor {}",
        partitions, topics.front().replication_factor);
    for (const auto& [name, value] : kafka_settings(topics.front(), segment_bytes)) {
        command += fmt::format(" --config {}={}", name, value);
    }
    return command;
}

/// Repeats a request while its error says that an election is under way. Returns the last error.
template <class Request>
rd_kafka_resp_err_t await_leader(const Request& request) {
    using namespace std::chrono;
    auto const until = steady_clock::now() + std::chrono::milliseconds{timeout_ms};
    for (;; std::this_thread::sleep_for(100ms)) {
        rd_kafka_resp_err_t const error = request();
        bool const is_transient = error == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE ||
                                  error == RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION ||
                                  error == RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE;
        if (!is_transient || steady_clock::now() > until) {
            return error;
        }
    }
}

int count_partitions(rd_kafka_t* client, const std::string& topic) {
    int partitions = 0;
    rd_kafka_resp_err_t const error = await_leader([&] {
        KafkaMetadata const answer = ask_metadata(client, topic, timeout_ms);
        if (!answer || (*answer)->topic_cnt != 1) {
            return answer.error_or(RD_KAFKA_RESP_ERR_NO_ERROR);
        }
        partitions = (*answer)->topics->partition_cnt;
        return (*answer)->topics->err;
    });
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR && error != RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART &&
        error != RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION) {
        fail_with(ExitCode::environment, "the cluster does not describe topic {}: {}", topic,
                  rd_kafka_err2str(error));
    }
    if (partitions == 0) {
        fail_with(ExitCode::usage, "the cluster has no topic {}", topic);
    }
    return partitions;
}

/// The offset of the first record from `start` on; nullopt: there is none. Control records, which
/// brokers write for themselves, take offsets, too.
std::optional<std::int64_t> first_record(const KafkaAccess& cluster, const std::string& topic,
                                         std::int32_t partition, std::int64_t start) {
    KafkaClient const client = connect_kafka(RD_KAFKA_CONSUMER, cluster, "brokersim-admin",
                                             {{"enable.partition.eof", "true"}});
    KafkaTopic const handle{rd_kafka_topic_new(client.get(), topic.c_str(), nullptr)};
    rd_kafka_consume_start(handle.get(), partition, start);
    KafkaMessage const message{rd_kafka_consume(handle.get(), partition, timeout_ms)};
    rd_kafka_consume_stop(handle.get(), partition);
    if (message == nullptr || (message->err != RD_KAFKA_RESP_ERR_NO_ERROR &&
                               message->err != RD_KAFKA_RESP_ERR__PARTITION_EOF)) {
        fail_with(ExitCode::environment, "{}/{} cannot be read: {}", topic, partition,
                  message == nullptr ? "no answer in time" : rd_kafka_err2str(message->err));
    }
    return message->err == RD_KAFKA_RESP_ERR_NO_ERROR ? std::optional{message->offset}
                                                      : std::nullopt;
}

}  // namespace

std::map<std::string, std::int64_t> kafka_settings(const broker::TopicConfig& topic,
                                                   std::uint64_t segment_bytes) {
    constexpr std::uint64_t segment_bytes_min = 1U << 20U;  // the least that Kafka 4 accepts
    constexpr std::int64_t segment_ms_min = 1'000;
    constexpr std::int64_t ns_per_ms = 1'000'000;
    constexpr std::int64_t unlimited = -1;
    std::map<std::string, std::int64_t> settings;
    // Require a majority of replicas, as Raft does. By default, Kafka acknowledges what the leader
    // alone stores.
    settings["min.insync.replicas"] =
        std::max(topic.min_insync_replicas, topic.replication_factor / 2 + 1);
    // Make segments roll sooner: Kafka's retention deletes only whole segments, which by default
    // hold 1 GiB or a week.
    if (topic.retention_bytes == broker::TopicConfig::unlimited_bytes) {
        settings["retention.bytes"] = unlimited;
    } else if (topic.retention_bytes > 0) {
        settings["retention.bytes"] = static_cast<std::int64_t>(topic.retention_bytes);
        segment_bytes = std::min(segment_bytes, topic.retention_bytes);
    }
    settings["segment.bytes"] =
        static_cast<std::int64_t>(std::max(segment_bytes, segment_bytes_min));
    if (topic.retention_time == broker::TopicConfig::unlimited_time) {
        settings["retention.ms"] = unlimited;
    } else if (topic.retention_time > broker::Duration{}) {
        std::int64_t const ms = (topic.retention_time.nanoseconds() - 1) / ns_per_ms + 1;
        settings["retention.ms"] = ms;
        settings["segment.ms"] = std::max(ms, segment_ms_min);
    }
    if (topic.retention_bytes > 0 && topic.retention_bytes < segment_bytes_min) {
        // Roll by time: a full segment would exceed retention.bytes.
        settings["segment.ms"] = segment_ms_min;
    }
    return settings;
}

void create_topics(const KafkaAccess& cluster, const std::vector<broker::TopicConfig>& topics,
                   std::uint64_t segment_bytes) {
    KafkaClient const client = connect_kafka(RD_KAFKA_PRODUCER, cluster, "brokersim-admin", {});
    KafkaQueue const queue{rd_kafka_queue_new(client.get())};
    std::vector<std::unique_ptr<rd_kafka_NewTopic_t, TopicClose>> wanted;
    std::vector<rd_kafka_NewTopic_t*> pointers;
    for (const broker::TopicConfig& topic : topics) {
        std::array<char, 256> why{};
        wanted.emplace_back(rd_kafka_NewTopic_new(
            topic.name.c_str(), static_cast<int>(topic.partitions),
            static_cast<int>(topic.replication_factor), why.data(), why.size()));
        if (wanted.back() == nullptr) {
            fail_with(ExitCode::usage, "{}", why.data());
        }
        for (const auto& [name, value] : kafka_settings(topic, segment_bytes)) {
            rd_kafka_NewTopic_set_config(wanted.back().get(), name.c_str(),
                                         std::to_string(value).c_str());
        }
        pointers.push_back(wanted.back().get());
    }
    rd_kafka_CreateTopics(client.get(), pointers.data(), pointers.size(), nullptr, queue.get());
    auto const event = answer_of(queue.get());
    std::size_t count = 0;
    const rd_kafka_topic_result_t** const results = rd_kafka_CreateTopics_result_topics(
        rd_kafka_event_CreateTopics_result(event.get()), &count);
    for (const rd_kafka_topic_result_t* const result : std::span{results, count}) {
        rd_kafka_resp_err_t const error = rd_kafka_topic_result_error(result);
        if (error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ||
            error == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED) {
            fail_with(
                ExitCode::environment,
                "the user lacks the right to create the topic {}. Have this one created, with "
                "the rights to read and write it, and add --topic brokersim-test:\n  {}",
                rd_kafka_topic_result_name(result), creation_by_hand(topics, segment_bytes));
        }
    }
    check(results, count, "created (--topic names one that exists)");
}

void delete_topics(const KafkaAccess& cluster, const std::vector<broker::TopicConfig>& topics) {
    KafkaClient const client = connect_kafka(RD_KAFKA_PRODUCER, cluster, "brokersim-admin", {});
    KafkaQueue const queue{rd_kafka_queue_new(client.get())};
    std::vector<std::unique_ptr<rd_kafka_DeleteTopic_t, TopicClose>> wanted;
    std::vector<rd_kafka_DeleteTopic_t*> pointers;
    for (const broker::TopicConfig& topic : topics) {
        wanted.emplace_back(rd_kafka_DeleteTopic_new(topic.name.c_str()));
        pointers.push_back(wanted.back().get());
    }
    rd_kafka_DeleteTopics(client.get(), pointers.data(), pointers.size(), nullptr, queue.get());
    auto const event = answer_of(queue.get());
    std::size_t count = 0;
    const rd_kafka_topic_result_t** const results = rd_kafka_DeleteTopics_result_topics(
        rd_kafka_event_DeleteTopics_result(event.get()), &count);
    check(results, count, "deleted", RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
}

std::vector<std::int64_t> ends_of_empty(const KafkaAccess& cluster, const std::string& topic) {
    KafkaClient const client = connect_kafka(RD_KAFKA_PRODUCER, cluster, "brokersim-admin", {});
    int const partitions = count_partitions(client.get(), topic);
    std::vector<std::int64_t> ends;
    for (std::int32_t partition = 0; partition < partitions; ++partition) {
        LogEnds log;
        rd_kafka_resp_err_t const error = await_leader([&] {
            log = ask_ends(client.get(), topic, partition, timeout_ms);
            return log.error;
        });
        if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
            fail_with(ExitCode::environment, "{}/{} has no leader that names its offsets: {}",
                      topic, partition, rd_kafka_err2str(error));
        }
        std::optional<std::int64_t> const record =
            log.end > log.start ? first_record(cluster, topic, partition, log.start) : std::nullopt;
        if (record) {
            fail_with(ExitCode::usage,
                      "topic {} is not empty: {}/{} holds a record at offset {}; "
                      "nothing was written to it",
                      topic, topic, partition, *record);
        }
        ends.push_back(log.end);
    }
    return ends;
}

}  // namespace brokersim
