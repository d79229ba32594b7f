// SendHistory: writes into the history of a run what one producer sent and which outcomes it saw.
//
// The history also says how many copies of a message may legally be stored. That is one, except
// where the broker cannot recognise the retry of a batch.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/time.h"
#include "reports/history.h"
#include "scenarios/src/format/run_config.h"
#include "sim/clients/recorder.h"

#include <cstdint>
#include <map>
#include <span>
#include <tuple>
#include <vector>

namespace brokersim {

using broker::Time;

/// Which batches of an idempotent producer may legally be stored twice.
enum class Copies : std::uint8_t {
    of_none,
    of_first,               // batches that were in flight together with the batch of sequence 0
    of_first_in_any_epoch,  // the same, and also behind the batches of a later epoch
    of_any,
};

/// The data from which a producer encodes one message.
struct ProducerMessage {
    std::uint32_t sequence = 0;  // counts all messages of its producer, from 0
    std::uint32_t payload_bytes = 0;
    broker::Duration age;  // how far the message's timestamp predates the forming of its batch
};

/// Messages that a producer sends together.
struct ProducerBatch {
    enum class State : std::uint8_t { ready, in_flight, backing_off };

    std::uint64_t cookie = 0;  // unique in its producer; links a response to the batch
    std::vector<ProducerMessage> messages;
    broker::Bytes records;  // encoded once; every attempt sends these bytes
    std::uint32_t crc = 0;
    Time formed;  // when the batch was formed
    State state = State::ready;
    Time retry_at;
    Time expires;
    std::uint32_t attempts = 0;
    std::uint32_t leader = 0;              // 0-based broker of the last attempt
    std::uint32_t attempts_at_leader = 0;  // consecutive attempts at the same leader
    bool maybe_appended = false;           // some attempt had an unknown outcome
    bool was_oldest = false;               // no earlier batch was open at the last attempt
    bool is_zombie = false;                // belongs to an instance that was replaced
    std::int64_t pid = -1;
    // The batch's identity: brokers recognise a batch by producer id, epoch and base sequence.
    std::int16_t epoch = 0;
    std::int32_t base_sequence = -1;
    std::int64_t unwrapped = -1;  // base_sequence without wrap-around, for the history
    /// Whether a send with the current producer id, epoch and sequence had an unknown outcome.
    bool identity_maybe_stored = false;
    /// The number of identities (producer id, epoch, sequence) under which the batch may be stored,
    /// including the current one.
    std::uint32_t identities_maybe_stored = 1;
    std::uint32_t ordinal = 0;   // counts the identities given out in its partition
    bool may_be_copied = false;  // see allow_copies_with_first()
    /// For a batch of sequence 0: whether a delayed request with the batch may arrive after the
    /// broker has expired the producer's state.
    bool may_straggle = false;
};

/// The batches of one partition that have no outcome yet, oldest first. Their cookies ascend.
using OpenBatches = broker::Fifo<ProducerBatch>;

/// Marks all open batches of a partition as legally duplicable. A broker lets an expired producer
/// restart at sequence 0, even if it remembers that producer. So it stores the batch of sequence 0
/// again once five later batches have pushed it out of the deduplication window, and then also the
/// retries that follow it.
void allow_copies_with_first(OpenBatches& open);
/// Calls allow_copies_with_first() if the newest batch is five or more batches after an open batch
/// of sequence 0.
void allow_copies_if_overtaken(OpenBatches& open);

class SendHistory {
public:
    /// client: the index among all clients. producer: the number among producers, from 1.
    SendHistory(Recorder& recorder, const ProducerConfig& config, std::uint32_t client,
                std::uint32_t producer)
        : recorder_{recorder}, config_{config}, client_{client}, producer_{producer} {}

    /// Declares which batches may legally be stored once per attempt, although the producer is
    /// idempotent.
    void allow_copies(Copies copies) { copies_ = copies; }
    /// Declares that a broker lets an unknown producer begin at any sequence.
    void allow_overtaking(bool is_allowed) { may_overtake_ = is_allowed; }
    void on_send(Time now, std::uint32_t partition, const ProducerBatch& batch);
    /// base_offset: where the batch was stored, if the broker said so; else -1.
    void on_outcome(Time now, std::uint32_t partition, const ProducerBatch& batch,
                    reports::OpType outcome, std::int64_t base_offset);

private:
    /// Whether delayed requests can store this batch again after a late batch of sequence 0 (a
    /// Straggler) has restarted the producer's sequence at the broker. Such a replay stops at the
    /// first batch that was never retried. Call once for each outcome.
    bool track_straggler(std::uint32_t partition, const ProducerBatch& batch,
                         reports::OpType outcome);
    /// Whether a Straggler and the delayed attempts that follow it may be stored after later
    /// batches, so that their sequences prove no order. That takes a broker that has forgotten the
    /// producer's epoch, or that lets a later batch come first. Call after track_straggler().
    [[nodiscard]] bool may_follow_later_batches(std::uint32_t partition,
                                                const ProducerBatch& batch) const;
    /// The messages of a batch as history operations; valid until the next call. base_offset: the
    /// offset of the first message, or -1.
    [[nodiscard]] std::span<const reports::SendMop> messages_of(std::uint32_t partition,
                                                                const ProducerBatch& batch,
                                                                std::int64_t base_offset);

    Recorder& recorder_;
    const ProducerConfig& config_;
    std::uint32_t client_;
    std::uint32_t producer_;
    Copies copies_ = Copies::of_none;
    bool may_overtake_ = false;
    /// A batch of sequence 0 in a delayed request, which may arrive after the broker has expired
    /// the producer's state.
    struct Straggler {
        bool is_acknowledged = false;
        /// The ordinal of the first batch of this epoch that was never retried.
        std::uint32_t first_unretried = UINT32_MAX;
    };
    /// By partition, producer id and epoch.
    std::map<std::tuple<std::uint32_t, std::int64_t, std::int16_t>, Straggler> stragglers_;
    std::vector<reports::SendMop> messages_;  // scratch buffer of messages_of()
};

}  // namespace brokersim
