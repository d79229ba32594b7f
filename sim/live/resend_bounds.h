// ResendBounds: how often one producer of librdkafka can have sent each of its messages.
//
// librdkafka resends messages without reporting it. Its statistics count all transmissions of the
// producer and name its epoch, and each delivery report has the message's latency. The bounds that
// follow from these are never too low, so a copy beyond them is the cluster's fault.
#pragma once

#include "broker_core/base/time.h"
#include "reports/history.h"

#include <cstdint>
#include <vector>

namespace brokersim {

/// Counts since the start of the producer.
struct ProducerStatistics {
    std::uint64_t transmissions = 0;  // messages in produce requests, resent ones included
    std::int64_t ids_assigned = 0;    // producer ids
    std::int64_t epoch = -1;          // the epoch of the latest producer id; -1: none at present
};

/// The outcome of a message according to librdkafka.
struct DeliveryReport {
    enum class Result : std::uint8_t {
        acknowledged,
        unknown,
        /// librdkafka reports the message as not stored, but an attempt may have failed with
        /// NOT_LEADER_OR_FOLLOWER or KAFKA_STORAGE_ERROR, which a broker also returns for batches
        /// that it has appended.
        given_up,
        /// The client rejected the message at once, or a broker did not append the last attempt.
        refused,
    };
    Result result = Result::unknown;
    broker::Duration latency;  // from the produce call to the delivery report
    bool partition_vanished = false;
};

/// Messages are numbered from 0 in the order of on_send().
class ResendBounds {
public:
    explicit ResendBounds(broker::Duration retry_backoff) : retry_backoff_{retry_backoff} {}

    void on_send();
    void on_delivery(std::uint32_t message, const DeliveryReport& delivery);
    void on_statistics(const ProducerStatistics& statistics);

    /// Whether librdkafka's statistics include every delivery so far, as the bounds below require.
    [[nodiscard]] bool is_current() const { return changes_.size() >= reports_needed_; }
    /// An upper bound on the transmissions of all messages together. It is far lower than the sum
    /// of their attempts_max().
    [[nodiscard]] std::uint64_t transmissions_max() const {
        return has_lost_count_ ? UINT64_MAX : latest_.transmissions;
    }
    [[nodiscard]] std::uint32_t attempts_max(std::uint32_t message) const;
    /// An upper bound on the pairs of producer id and epoch under which the message was sent.
    /// Brokers recognise a retry only under the same pair (scenario t18-naive-epoch-bump).
    [[nodiscard]] std::uint32_t epochs_max(std::uint32_t message) const;
    /// The outcome for the history: ok if acknowledged, fail if no attempt can have been appended,
    /// else info (unknown).
    [[nodiscard]] reports::OpType outcome(std::uint32_t message) const;

private:
    struct Message {
        DeliveryReport delivery{.latency = broker::Duration{INT64_MAX}};
        // How many statistics reports had arrived before the message was sent, and how many must
        // arrive until one includes its delivery.
        std::uint32_t reports_before = 0;
        std::uint32_t reports_after = UINT32_MAX;
    };

    /// An upper bound on resends: all transmissions minus one for each acknowledged message.
    [[nodiscard]] std::uint64_t total_resends_max() const;
    /// How often the producer had changed its id or epoch, according to the first `reports`
    /// statistics reports.
    [[nodiscard]] std::int64_t changes_by(std::size_t reports) const;

    broker::Duration retry_backoff_;
    std::vector<Message> messages_;
    /// For each statistics report: how often the producer had changed its id or epoch by then.
    std::vector<std::int64_t> changes_;
    ProducerStatistics latest_;
    std::size_t reports_needed_ = 0;
    std::uint64_t acknowledged_ = 0;
    /// Whether librdkafka's count of transmissions is too low, as happens once metadata has lacked
    /// a partition.
    bool has_lost_count_ = false;
};

}  // namespace brokersim
