// Observations: what the clients of a live run saw, in the order in which they saw it.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/clients/recorder.h"
#include "sim/live/earlier_rounds.h"
#include "sim/live/resend_bounds.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace brokersim {

/// A crash, restart or leader change, to be recorded in the history for the judge.
struct LiveEvent {
    enum class Kind : std::uint8_t { crash, restart, leader } kind;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;  // the broker's number, from 1
    std::uint32_t partition = 0;
    bool is_only_replica = false;  // for Kind::leader: the partition has no other replica
};

/// Buffers the clients' observations until the run ends. Only then is it known how often a client
/// may have resent a message, which decides how many copies are legal.
class Observations {
public:
    Observations(Recorder& recorder, const EarlierRounds& earlier)
        : recorder_{recorder}, earlier_{earlier} {}

    /// Takes the reports that other processes have sent so far. An answer to this process may be
    /// the effect of a request in one of them, so it is called before an answer is recorded.
    std::function<void()> catch_up = [] {};

    /// Producers are numbered from 0, in the order of these calls.
    void add_producer(const ProducerConfig& config);
    /// A message, numbered from 0 among those of its producer.
    struct Message {
        std::uint32_t producer;
        std::uint32_t partition;
        std::uint32_t sequence;
    };
    void sent(std::int64_t time_ns, const Message& message);
    /// Records a delivery report. offset: where the message was stored, if known. host: the broker
    /// that acknowledged it.
    void done(std::int64_t time_ns, const Message& message, const DeliveryReport& report,
              std::int64_t offset = -1, std::optional<std::uint32_t> host = {});
    void counted(std::uint32_t producer, const ProducerStatistics& statistics);
    /// Records a record that a consumer received. value: nullptr if its checksum was wrong.
    void read(std::int64_t time_ns, std::uint32_t client, std::uint32_t partition,
              std::int64_t offset, const broker::ByteSpan* value, bool reads_uncommitted);
    /// Records that the consumer restarted at the log start.
    void sought(std::int64_t time_ns, std::uint32_t client, std::uint32_t partition);
    /// The event waits for take_events(), so that it follows the answers that clients have received
    /// before it, but not yet reported.
    void happened(const LiveEvent& event) { events_.push_back(event); }
    void take_events();
    /// Record an op of a member or an administrator of a group. They copy its lists.
    void of_group(std::int64_t time_ns, reports::ProcessId process, const reports::GroupOp& op) {
        of_group(reserve(time_ns), process, op);
    }
    /// A place in the history for an op that is known only later. It may stay empty.
    struct Place {
        std::int64_t time_ns;
        std::size_t index;
    };
    Place reserve(std::int64_t time_ns);
    void of_group(Place place, reports::ProcessId process, const reports::GroupOp& op);
    /// Records what `write` adds to the history.
    void add(std::function<void(reports::History&)> write) { writes_.push_back(std::move(write)); }
    void polled(std::int64_t time_ns, reports::ProcessId process, const reports::PollPart& part);

    /// Whether every producer has reported statistics that include all of its deliveries.
    [[nodiscard]] bool is_current() const;
    /// B4: no producer has more records in the logs than it has transmitted. Requires:
    /// is_current().
    void check_totals(std::uint64_t run_id, const FinalLogs& logs, Violations& violations) const;
    /// Writes all observations into the recorder's history. If is_current() is still false, legal
    /// duplicates may be judged as violations.
    void record();

private:
    struct Producer {
        reports::Acks acks;
        bool idempotent;
        bool is_transactional;  // then processes send its messages
        ResendBounds bounds;
    };
    struct Leadership {
        std::uint32_t node = 0;  // the leader according to the cluster's metadata
        bool is_only_replica = false;
        /// For each broker that acknowledged a message although the metadata named another leader:
        /// the index in `writes_` of the leader change that was recorded as its step-down.
        std::map<std::uint32_t, std::size_t> deposed;
    };

    void on_acks1_ack(std::int64_t time_ns, std::uint32_t partition, std::uint32_t node);
    void on_leader(const LiveEvent& event);
    void on_crash(const LiveEvent& event);
    void add_leader(std::int64_t time_ns, std::uint32_t partition, std::uint32_t node);
    [[nodiscard]] reports::SendFields fields_of(const Message& sent) const;

    Recorder& recorder_;
    const EarlierRounds& earlier_;
    /// Each adds one op to the history, unless it is empty.
    std::vector<std::function<void(reports::History&)>> writes_;
    std::vector<LiveEvent> events_;
    std::vector<Producer> producers_;
    std::map<std::uint32_t, Leadership> leaderships_;  // by partition
};

}  // namespace brokersim
