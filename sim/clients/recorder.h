// Recorder: writes the clients' history of a run, with the names of its messages, and keeps the
// timestamps of their records and the calls of the administrator.
#pragma once

#include "broker_core/broker/topics.h"
#include "reports/history.h"
#include "sim/clients/admin_call.h"
#include "sim/clients/payload.h"
#include "sim/clients/record_times.h"

#include <cstdint>
#include <deque>
#include <vector>

namespace brokersim {

class Recorder {
public:
    Recorder(std::uint64_t run_id, const broker::Topics& topics, std::uint32_t clients);

    [[nodiscard]] reports::History& history() { return history_; }
    [[nodiscard]] const reports::History& history() const { return history_; }
    [[nodiscard]] std::uint64_t run_id() const { return run_id_; }
    /// The timestamps of the produced records, which the history does not contain.
    [[nodiscard]] RecordTimes& times() { return times_; }
    /// By RequestTag::call.
    [[nodiscard]] std::deque<AdminCall>& calls() { return calls_; }
    [[nodiscard]] reports::KeyId key(std::uint32_t partition) const { return keys_[partition]; }
    [[nodiscard]] reports::ProcessId process(std::uint32_t client) const {
        return processes_[client];
    }
    /// The id under which the history lists one client's polls of one partition: (client + 1) *
    /// 1000 + partition. Each id may have only one operation in flight, but a reader polls several
    /// partitions at once.
    [[nodiscard]] reports::ProcessId poller(std::uint32_t client, std::uint32_t partition) const {
        return pollers_[client * keys_.size() + partition];
    }
    /// Tells the judge that records of the partition may be lost legally.
    void declare_loss(std::int64_t time, std::uint32_t partition, std::string_view reason);
    /// Counts the calls of declare_loss().
    [[nodiscard]] std::uint64_t losses(std::uint32_t partition) const {
        return losses_[partition].count;
    }
    /// Repeats the last declaration, so that it also covers a poll that has just returned records
    /// which were fetched before it.
    void repeat_loss(std::int64_t time, std::uint32_t partition) {
        history_.budget_exceeded(time, keys_[partition], losses_[partition].reason);
    }
    /// The id of a message of this run.
    reports::ValueId message(std::uint32_t producer, std::uint32_t sequence) {
        return history_.names.value(run_, producer, sequence);
    }
    /// The id of a value that was read: this run's message, another run's, or unknown bytes.
    reports::ValueId value_read(broker::ByteSpan value);
    /// The two cases of value_read(), for a reader in another process.
    reports::ValueId message(const MessageIdentity& identity);
    reports::ValueId unreadable(std::uint64_t hash, std::size_t size_bytes);

private:
    struct Losses {
        std::uint64_t count = 0;
        std::string reason;
    };

    std::uint64_t run_id_;
    reports::History history_;
    reports::RunId run_;
    RecordTimes times_;
    std::deque<AdminCall> calls_;
    std::vector<reports::KeyId> keys_;
    std::vector<Losses> losses_;  // by partition
    std::vector<reports::ProcessId> processes_;
    std::vector<reports::ProcessId> pollers_;  // by client, then partition
};

}  // namespace brokersim
