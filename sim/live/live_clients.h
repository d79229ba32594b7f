// LiveClients: the producers and consumers of a live run, as clients of librdkafka.
//
// The scenario determines their number and settings, as in a simulated run. librdkafka uses threads
// of its own; the code here runs only in the thread of LiveWorld, which calls work().
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/setting.h"
#include "sim/live/kafka.h"
#include "sim/live/live_run.h"
#include "sim/live/observations.h"

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

class LiveMembers;

/// The settings of librdkafka for a producer with this transactional id.
KafkaSettings transactional_settings(ProducerConfig config, Duration timeout,
                                     const std::string& id);

/// One producer, with a backlog of the messages that do not fit into librdkafka's queue yet.
class LiveProducer final : public KafkaReports {
public:
    LiveProducer(const Setting& setting, std::uint32_t number, const ProducerConfig& config,
                 const Distribution& payload, const LiveStage& stage, std::uint32_t client,
                 Observations& observations);

    void send(std::uint32_t partition);
    void work();
    /// Abandons all unanswered messages; their delivery reports follow in work().
    void give_up();
    [[nodiscard]] bool has_unanswered() const;
    [[nodiscard]] bool awaits(std::uint32_t partition) const { return open_[partition] > 0; }
    [[nodiscard]] bool has_stored(std::uint32_t partition) const { return stored_[partition] > 0; }
    [[nodiscard]] std::uint64_t acknowledged_in(std::uint32_t partition) const {
        return config_.acks == ProducerAcks::none ? 0 : stored_[partition];
    }
    /// Messages given up after their delivery timeout, since the last call.
    std::uint64_t take_expired() { return std::exchange(expired_, 0); }
    /// Messages that a broker has acknowledged since the last call; always 0 with acks=0.
    std::uint64_t take_acknowledged() { return std::exchange(acknowledged_, 0); }
    [[nodiscard]] const SendCounts& counts() const { return counts_; }
    /// The error after which librdkafka refuses all further messages; empty if there is none.
    [[nodiscard]] std::string fatal_error() const;
    [[nodiscard]] ProducerAcks acks() const { return config_.acks; }

    // KafkaReports
    void delivered(const rd_kafka_message_t& message) override;
    void counted(const ProducerStatistics& statistics) override {
        observations_.counted(number_, statistics);
    }

private:
    void hand_over(std::uint32_t partition);
    void on_failure(rd_kafka_resp_err_t error);

    Setting setting_;
    std::uint32_t number_;  // 0-based
    ProducerConfig config_;
    const std::vector<BrokerAddress>& brokers_;
    Distribution payload_;
    Observations& observations_;
    broker::Random payload_random_;
    broker::Random age_random_;
    KafkaClient client_;
    std::vector<KafkaTopic> topics_;
    std::deque<std::uint32_t> waiting_;  // the backlog: the partition of each message
    std::vector<std::uint64_t> open_;    // unanswered messages, by partition
    std::vector<std::uint64_t> stored_;  // messages that succeeded, by partition
    std::uint32_t next_sequence_ = 0;
    std::uint64_t expired_ = 0;
    std::uint64_t acknowledged_ = 0;
    SendCounts counts_;
    rd_kafka_resp_err_t last_error_ = RD_KAFKA_RESP_ERR_NO_ERROR;
};

/// Reads every partition from its beginning, and again when retention has overtaken it.
class LiveConsumer {
public:
    LiveConsumer(const Setting& setting, const KafkaAccess& access, std::uint32_t client,
                 Observations& observations);
    LiveConsumer(const LiveConsumer&) = delete;
    LiveConsumer& operator=(const LiveConsumer&) = delete;
    ~LiveConsumer();
    void work();

private:
    void take(const rd_kafka_message_t& message);

    Setting setting_;
    std::uint32_t client_number_;
    Observations& observations_;
    KafkaClient client_;
    std::vector<KafkaTopic> topics_;
    KafkaQueue queue_;
    struct Position {
        std::int64_t offset = -1;  // the offset of the last record read
        bool is_reset = false;     // the consumer has restarted at the log start since that record
    };
    std::vector<Position> positions_;  // by partition
};

class LiveClients final : public ClientControl {
public:
    /// members: they take the messages of transactional producers, which are processes.
    LiveClients(const Setting& setting, const LiveStage& stage, Observations& observations,
                LiveMembers& members);

    void work();
    [[nodiscard]] bool has_unanswered() const;
    /// Whether a message to this partition has no answer yet.
    [[nodiscard]] bool awaits(std::uint32_t partition) const {
        return first_awaiting(partition) != 0;
    }
    /// The number (from 1) of the first producer with an unanswered message to this partition; 0:
    /// none.
    [[nodiscard]] std::uint32_t first_awaiting(std::uint32_t partition) const;
    [[nodiscard]] std::uint64_t acknowledged_in(std::uint32_t partition) const;
    /// Abandons the unanswered messages of all producers.
    void give_up();
    /// The harness's own producer, which writes to each partition after the faults. It is numbered
    /// after the workload's producers.
    [[nodiscard]] LiveProducer& settler() { return *producers_.back(); }
    /// The fatal error of the first producer that has one; empty if none has.
    [[nodiscard]] std::string fatal_error() const;
    void stop_consumers() { consumers_.clear(); }

    // ClientControl
    void send_next(std::uint32_t producer, std::uint32_t partition) override;
    [[nodiscard]] SendCounts counts() const override;
    [[nodiscard]] std::uint32_t count() const override;
    [[nodiscard]] std::uint32_t producers_count() const override {
        return static_cast<std::uint32_t>(setting_.config.producers.size());
    }
    std::uint32_t break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                    broker::Random& random) override;

private:
    Setting setting_;
    LiveMembers& members_;
    Proxies* proxies_;  // nullptr: clients reach the brokers directly
    /// The workload's producers, then the harness's own, which writes after the faults.
    std::vector<std::unique_ptr<LiveProducer>> producers_;
    std::vector<std::unique_ptr<LiveConsumer>> consumers_;
};

}  // namespace brokersim
