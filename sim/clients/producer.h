// Producer: sends messages in batches, retries, and records the responses.
//
// Per partition the unanswered batches stand in a queue in sequence order. A batch that failed with
// a retriable code, or whose fate is unknown, is sent again; with an idempotent producer no later
// batch overtakes one that waits for its retry. A batch is given up once its delivery time,
// its attempts or the retry budget are used up: failed if every attempt was definitely not
// appended, else of unknown fate. After giving up a batch that may have been appended, an
// idempotent producer takes a new producer id, or (flavour bump) the next epoch of the one it has,
// so that no sequence number ever names two batches. It uses the new id or epoch once every batch
// of the old one has an outcome.
//
// A request carries the next batches of several partitions that one broker leads, if the producer
// may name so many (partitions_per_request). As in Kafka's, the first one that is due takes the
// others along, whatever their linger time.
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
// A producer of flavour naive_bump does what KIP-360 forbids: as soon as the fate of a batch is
// unknown, or its sequence is refused, it raises its epoch and sends everything unanswered again
// under new sequences. Brokers cannot recognise those batches as retries, so each may be stored
// once for every name under which it was sent. That many copies, and only of those batches, are
// declared legal (T18).
//
// A producer may pause now and then, also for longer than brokers remember it (pause_for). Or, with
// flavour bump, another instance takes over meanwhile: it raises the epoch and goes on, and the
// first instance returns with a batch of the old epoch, which brokers must refuse once they have
// one of the new epoch. Sources: KIP-98, KIP-91 (delivery timeout), KIP-360, KAFKA-5494 (retries
// with several in flight).
#pragma once

#include "broker_core/protocol/produce.h"
#include "reports/history/history.h"
#include "scenarios/src/draw/run_config.h"
#include "sim/clients/client.h"
#include "sim/clients/producer_pauses.h"
#include "sim/clients/recorder.h"
#include "sim/clients/retry_budget.h"
#include "sim/clients/retry_queue.h"
#include "sim/clients/send_history.h"
#include "sim/engine/index_set.h"

#include <deque>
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
    /// Batches that count as stored without a response that says so.
    std::uint64_t implicit_acks = 0;
};

/// What brokers remember of a producer, as far as the producer relies on it.
struct BrokerMemory {
    Copies copies = Copies::of_none;  // see SendHistory::allow_copies()
    /// An unknown producer may begin at any sequence.
    bool accepts_any_sequence = false;
    /// Epochs are never forgotten, so another instance may take over while this one pauses.
    bool keeps_epochs = false;
    // It may expire between two attempts of a batch, or even while one is under way: see
    // allow_copies_with_first().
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
    }
    /// The faults are over: the producer returns from its pause, and begins no other one.
    void end_pauses();
    void on_deleted(std::uint32_t partition) override;
    /// Nothing is queued or unanswered.
    [[nodiscard]] bool idle() const { return open_messages_ == 0; }
    /// The end of the run: batches without an outcome get an unknown fate, or "failed" if that is
    /// certain.
    void give_up();
    /// The same of one partition only.
    void give_up(std::uint32_t partition);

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
        std::int64_t next_unwrapped = 0;  // the same without the wrap, for the history
        std::int64_t pid = -1;            // the id its next batch will carry
        std::int16_t epoch = 0;
        std::uint32_t next_ordinal = 0;
        bool raises_epoch = false;  // with its next batch
        bool is_known = false;      // the log has a batch of this id

        [[nodiscard]] bool is_idle() const { return queued.empty() && batches.empty(); }
    };

    void work() override;
    void answered(const Request& request, ByteSpan body) override;
    void unanswered(const Request& request) override;
    bool wants_metadata() const override { return open_messages_ > 0; }
    [[nodiscard]] Time own_deadline() const override;

    void ask_producer_id();
    void expire(std::uint32_t partition);
    void work_on(std::uint32_t partition);
    enum class Linger : std::uint8_t { holds, is_over };
    bool form_batch(std::uint32_t partition, Linger linger);
    /// The batch of the partition that the caller must send now; nullptr: none.
    Batch* next_batch(std::uint32_t partition, Linger linger);
    /// Gives a batch the next sequences of its partition.
    void name_batch(Partition& state, Batch& batch) const;
    void encode_batch(std::uint32_t partition, Batch& batch);
    /// naive_bump: new names for all that is unanswered.
    void bump_epoch(std::uint32_t partition);
    /// An attempt of the batch may have been appended, or not.
    void on_unknown_fate(std::uint32_t partition, Batch& batch);
    /// One partition of a request, with the batch that is sent to it.
    struct Part {
        std::uint32_t partition;
        Batch* batch;
    };
    /// The part, and those of other partitions that can travel with it.
    [[nodiscard]] std::vector<Part> with_others(const Part& first, std::uint32_t broker);
    void send_batches(std::span<const Part> parts, std::uint32_t broker);
    /// part: of the answer; nullptr: it says nothing about this batch.
    void on_part(const RequestTag& tag, const broker::protocol::ProducePartitionResponse* part);
    void retry(std::uint32_t partition, Batch& batch);
    void finish(std::uint32_t partition, std::uint64_t cookie, reports::OpType outcome,
                std::int64_t base_offset);
    /// No further batch of the partition continues the present sequence.
    void begin_anew(std::uint32_t partition);
    /// Another instance takes over, while this one keeps the messages that wait in the partition.
    /// Returns whether it could.
    bool hand_over(std::uint32_t partition);

    ProducerConfig producer_;
    std::uint32_t number_;
    Distribution payload_;
    SendHistory history_;
    std::uint64_t run_id_;
    RecordTimes& times_;
    broker::Bytes value_;  // of the record that is encoded, kept for its memory
    broker::Random payload_random_;
    broker::Random age_random_;
    broker::Random request_random_;
    ProducerPauses pauses_;
    RetryBudget retry_budget_;
    std::vector<Partition> partitions_;
    IndexSet busy_;                    // Invariant: holds every partition that is not idle.
    std::uint32_t next_sequence_ = 0;  // of messages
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
