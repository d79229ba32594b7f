// SendHistory: writes into the history of a run what one producer sent and which outcomes it saw.
//
// The history also says how many copies of a message may legally be stored. That is one, except
// where the broker cannot recognise the retry of a batch.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/time.h"
#include "reports/history/history.h"
#include "scenarios/src/draw/run_config.h"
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
    of_first,  // those that were in flight with the one of sequence 0
    of_any,
};

/// What a producer needs to encode a message.
struct ProducerMessage {
    std::uint32_t sequence = 0;  // among all of its producer
    std::uint32_t payload_bytes = 0;
    broker::Duration age;  // when its batch is formed
};

/// Messages that a producer sends together.
struct ProducerBatch {
    enum class State : std::uint8_t { ready, in_flight, backing_off };

    std::uint64_t cookie = 0;  // finds the batch of a request
    std::vector<ProducerMessage> messages;
    broker::Bytes records;  // encoded once; every attempt sends these bytes
    std::uint32_t crc = 0;
    Time formed;  // its records are as old, or older
    State state = State::ready;
    Time retry_at;
    Time expires;
    std::uint32_t attempts = 0;
    std::uint32_t leader = 0;              // 0-based broker of the last attempt
    std::uint32_t attempts_at_leader = 0;  // in a row
    bool maybe_appended = false;           // some attempt ended with an unknown fate
    bool is_outlived = false;              // of an instance that another one has replaced
    std::int64_t pid = -1;
    // Its name: brokers recognise a batch by producer id, epoch and base sequence.
    std::int16_t epoch = 0;
    std::int32_t base_sequence = -1;
    std::int64_t unwrapped = -1;           // the sequence without the wrap, for the history
    bool maybe_under_name = false;         // an attempt under this name has an unknown fate
    std::uint32_t names_maybe_stored = 1;  // the present name, and earlier ones of that kind
    std::uint32_t ordinal = 0;             // of its name, among those of its partition
    bool may_be_copied = false;            // see allow_copies_with_first()
    bool may_straggle = false;  // of sequence 0: an attempt may arrive after the producer expired
};

/// The batches of one partition that have no outcome yet, oldest first. Their cookies ascend.
using OpenBatches = broker::Fifo<ProducerBatch>;

/// A broker lets an expired producer begin anew at sequence 0, even if it remembers that producer.
/// So it stores the batch of sequence 0 again once five later ones have pushed it out of its
/// window, and then the retries that continue it. Marks all open batches of a partition.
void allow_copies_with_first(OpenBatches& open);
/// The same if the last batch is at least the fifth behind an open one of sequence 0.
void allow_copies_if_overtaken(OpenBatches& open);

class SendHistory {
public:
    /// client: its number among all clients. producer: among producers, from 1.
    SendHistory(Recorder& recorder, const ProducerConfig& config, std::uint32_t client,
                std::uint32_t producer)
        : recorder_{recorder}, config_{config}, client_{client}, producer_{producer} {}

    /// From here on these batches may legally be stored as often as they were sent, although the
    /// producer is idempotent.
    void allow_copies(Copies copies) { copies_ = copies; }
    void on_send(Time now, std::uint32_t partition, const ProducerBatch& batch);
    /// base_offset: of a batch that was stored, if the broker said so; else -1.
    void on_outcome(Time now, std::uint32_t partition, const ProducerBatch& batch,
                    reports::OpType outcome, std::int64_t base_offset);

private:
    /// Whether delayed attempts can store the batch again behind a straggler of sequence 0. They
    /// cannot skip a batch that had a single attempt. Call once for each outcome.
    bool track_straggler(std::uint32_t partition, const ProducerBatch& batch);
    /// A broker that forgets a producer forgets its epoch, too. It then accepts a straggler of an
    /// earlier epoch, and the delayed attempts that continue it. So the sequence of an abandoned
    /// batch of that epoch proves no order. Call after track_straggler().
    [[nodiscard]] bool may_follow_later_epoch(std::uint32_t partition,
                                              const ProducerBatch& batch) const;
    /// base_offset: -1, or where the first message is stored. Valid until the next call.
    [[nodiscard]] std::span<const reports::SendMop> messages_of(std::uint32_t partition,
                                                                const ProducerBatch& batch,
                                                                std::int64_t base_offset);

    Recorder& recorder_;
    const ProducerConfig& config_;
    std::uint32_t client_;
    std::uint32_t producer_;
    Copies copies_ = Copies::of_none;
    /// A batch of sequence 0 of which an attempt may arrive after its producer has expired.
    struct Straggler {
        /// The lowest ordinal, of its epoch, of a batch with a single attempt.
        std::uint32_t first_unrepeated = UINT32_MAX;
    };
    /// By partition, producer id and epoch.
    std::map<std::tuple<std::uint32_t, std::int64_t, std::int16_t>, Straggler> stragglers_;
    std::vector<reports::SendMop> messages_;  // of one batch, kept for its memory
};

}  // namespace brokersim
