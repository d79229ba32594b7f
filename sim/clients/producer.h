// Producer: sends messages in batches, retries, and records the responses.
//
// The unanswered batches of each partition are queued in sequence order. A batch that failed with a
// retriable code, or whose outcome is unknown, is sent again; with an idempotent producer no later
// batch overtakes one that waits for its retry. A batch is given up once its delivery time, its
// attempts or the retry budget are used up, or if it is out of order although no earlier batch is
// open. It then counts as failed if no attempt can have been appended, else as unknown. After
// giving up a batch, an idempotent producer takes a new producer id, or (flavours bump and
// implicit_ack) its next epoch, so that no two batches share a sequence number. It uses the new id
// or epoch once every batch of the old one has an outcome.
//
// A request carries the next batches of up to partitions_per_request partitions that one broker
// leads. As in Kafka's producer, the first batch that is due takes the others along, whatever their
// linger time.
//
// A broker that is not strict accepts an unknown producer at any sequence (as Kafka does since 2.5,
// KIP-360). If it rejected the first batch before the append and accepted the second, the two would
// be stored in the wrong order. With such brokers the producer therefore sends its first batch
// alone and waits for the acknowledgement.
//
// A producer of flavour implicit_ack trusts brokers to store sequences in order, as librdkafka
// does. It never sends its first batch alone, and an acknowledgement counts for all earlier
// batches, too. A first attempt may overtake requests to a former leader; a retry waits for them.
//
// A producer of flavour naive_bump does what KIP-360 forbids: as soon as the outcome of a batch is
// unknown, or its sequence is refused, it raises its epoch and sends everything unanswered again
// under new sequences. Brokers cannot recognise those batches as retries, so each may be stored
// once for every epoch in which it was sent. That many copies, and only of those batches, are
// declared legal (T18).
//
// A producer may pause now and then, even for longer than brokers remember it (pause_for). With
// flavour bump, another instance may take over meanwhile and raise the epoch. The first instance
// then returns as a zombie with a batch of the old epoch, which brokers must refuse once they have
// seen the new epoch. Sources: KIP-98, KIP-91 (delivery timeout), KIP-360, KAFKA-5494 (retries with
// several in flight).
#pragma once

#include "broker_core/protocol/produce.h"
#include "reports/history.h"
#include "scenarios/src/format/run_config.h"
#include "sim/clients/client.h"
#include "sim/clients/partition_turns.h"
#include "sim/clients/producer_pauses.h"
#include "sim/clients/recorder.h"
#include "sim/clients/retry_budget.h"
#include "sim/clients/retry_queue.h"
#include "sim/clients/send_history.h"

#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace brokersim {

/// Outcomes of a producer's messages that the history does not contain.
struct ProducerCounts {
    /// Messages that expired before their first request: not in the history.
    std::uint64_t never_sent = 0;
    std::uint64_t failed = 0;     // messages that were sent, and certainly not stored
    std::uint64_t too_large = 0;  // batches that a broker refused for their size
    std::uint64_t retries = 0;
    /// Responses that reported a batch as stored after the producer had given it up.
    std::uint64_t late_successes = 0;
    /// The number of batches that the producer treats as stored, although no response said so.
    std::uint64_t implicit_acks = 0;
};

/// How brokers keep and expire producer state, as far as it affects what a producer may expect.
struct BrokerMemory {
    Copies copies = Copies::of_none;  // see SendHistory::allow_copies()
    /// Whether a broker lets a producer that it does not know begin at any sequence number.
    bool accepts_any_sequence = false;
    /// Whether brokers remember producer epochs forever. Only then may a new instance of the
    /// producer take over while the old instance pauses.
    bool keeps_epochs = false;
    // Whether a broker may expire the producer's state between two attempts to send a batch, and
    // even during one attempt. See allow_copies_with_first().
    bool expires_during_retries = false;
    bool expires_during_attempt = false;
};

class Producer final : public Client {
public:
    Producer(const ClientConfig& config, const ProducerConfig& producer, std::uint32_t number,
             const Distribution& payload, const broker::Topics& topics, ClientPort& port,
             Recorder& recorder);

    /// Accepts one more message, to be sent to `partition`.
    void produce(std::uint32_t partition);
    void rely_on(const BrokerMemory& memory) {
        memory_ = memory;
        history_.allow_copies(memory.copies);
        history_.allow_overtaking(memory.accepts_any_sequence);
    }
    /// Ends the current pause and disables further ones. Called when the faults are over.
    void end_pauses();
    void on_deleted(std::uint32_t partition) override;
    /// Whether no message is queued or unanswered.
    [[nodiscard]] bool idle() const { return open_messages_ == 0; }
    /// Whether it has such a message for a partition that `counts`.
    [[nodiscard]] bool has_messages_for(const std::function<bool(std::uint32_t)>& counts) const;
    /// Finishes all open batches at the end of the run: as failed if that is certain, else as
    /// unknown.
    void give_up();
    /// Like give_up(), for one partition.
    void give_up(std::uint32_t partition);

    /// The offset of the last batch that was acknowledged with one.
    [[nodiscard]] std::optional<std::int64_t> last_offset(std::uint32_t partition) const {
        return partitions_[partition].last_offset;
    }
    [[nodiscard]] const ProducerCounts& counts() const { return counts_; }

private:
    using Batch = ProducerBatch;
    using BatchState = ProducerBatch::State;
    struct Queued {
        ProducerMessage message;
        Time accepted;
    };
    struct Partition {
        std::deque<Queued> queued;
        OpenBatches batches;
        RetryQueue retries;               // empty with idempotence, which keeps `batches` short
        std::int32_t next_sequence = 0;   // of the idempotent producer; wraps to 0
        std::int64_t next_unwrapped = 0;  // next_sequence without wrap-around, for the history
        std::int64_t pid = -1;            // the producer id of its current sequence
        std::int16_t epoch = 0;
        std::uint32_t next_ordinal = 0;
        std::optional<std::int64_t> last_offset;
        bool raises_epoch = false;  // the next batch begins a new epoch
        bool is_known = false;      // a batch of this producer id was acknowledged

        [[nodiscard]] bool is_idle() const { return queued.empty() && batches.empty(); }
    };

    void work() override;
    void answered(const Request& request, ByteSpan body) override;
    void unanswered(const Request& request) override;
    bool wants_metadata() const override { return open_messages_ > 0; }
    [[nodiscard]] Time own_deadline() const override;

    void ask_producer_id();
    void expire(std::uint32_t partition);
    void work_on(std::uint32_t partition, std::uint32_t broker);
    enum class Linger : std::uint8_t { holds, is_over };
    bool form_batch(std::uint32_t partition, Linger linger);
    /// The batch of the partition that the caller must send now; nullptr: none.
    Batch* next_batch(std::uint32_t partition, Linger linger);
    /// Gives a batch the next sequences of its partition.
    void assign_sequence(Partition& state, Batch& batch) const;
    void encode_batch(std::uint32_t partition, Batch& batch);
    /// For the naive_bump option: raises the epoch, and renumbers and resends all unfinished
    /// batches.
    void bump_epoch(std::uint32_t partition);
    /// Handles an attempt that may or may not have been appended.
    void on_unknown_fate(std::uint32_t partition, Batch& batch);
    /// One partition of a request, with the batch that is sent to it.
    struct Part {
        std::uint32_t partition;
        Batch* batch;
    };
    /// Returns `first` and the batches of other partitions that can share its request to `broker`.
    [[nodiscard]] std::vector<Part> with_others(const Part& first, std::uint32_t broker);
    void send_batches(std::span<const Part> parts, std::uint32_t broker);
    /// Handles the response for one batch. part: nullptr if the response omits its partition.
    void on_part(const RequestTag& tag, const broker::protocol::ProducePartitionResponse* part);
    void retry(std::uint32_t partition, Batch& batch);
    void finish(std::uint32_t partition, std::uint64_t cookie, reports::OpType outcome,
                std::int64_t base_offset);
    /// Makes the next batch of the partition start at sequence 0, with a new epoch or producer id.
    void restart_sequence(std::uint32_t partition);
    /// Lets a new instance of the producer take over. The old instance keeps the queued messages as
    /// a zombie batch, which it sends late. Returns whether a takeover was possible.
    bool hand_over(std::uint32_t partition);

    ProducerConfig producer_;
    std::uint32_t number_;
    Distribution payload_;
    SendHistory history_;
    std::uint64_t run_id_;
    RecordTimes& times_;
    broker::Bytes value_;  // scratch buffer for the value of one record
    broker::Random payload_random_;
    broker::Random age_random_;
    broker::Random request_random_;
    ProducerPauses pauses_;
    RetryBudget retry_budget_;
    std::vector<Partition> partitions_;
    PartitionTurns busy_;              // Invariant: holds every partition that is not idle.
    std::uint32_t next_sequence_ = 0;  // numbers the messages; not a Kafka sequence number
    std::uint64_t next_cookie_ = 0;
    std::uint64_t open_messages_ = 0;
    ProducerCounts counts_;
    std::int64_t pid_ = -1;
    struct {
        bool is_asked = false;
        Time retry_at;
    } pid_request_;
    BrokerMemory memory_;
};

}  // namespace brokersim
