// ProducerOrder: what is committed of each idempotent producer.
//
// When a batch commits, the model expires every other producer that has been idle for
// idle_limit_ms() on the producer clock.
//
// The model shares nothing with the broker's table of producers but the numbers in the batches. It
// is folded along the committed log, one batch at a time, when an entry is first reported as
// committed. It remembers the state of each producer after each of its batches, so that the table
// in a snapshot can be compared with it (R22).
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/partition/producer_state.h"
#include "broker_core/partition/record_batch.h"
#include "sim/oracle/model/info_log.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace brokersim {

/// The numbers of one data batch. producer -1: of no idempotent producer; records 0: no batch.
struct ProducerNumbers {
    std::int64_t producer = -1;
    std::int16_t epoch = 0;
    std::int32_t first_sequence = 0;
    std::int32_t records = 0;
    std::int64_t clock_ms = 0;  // the marks of the producer clock before the batch, added up

    friend bool operator==(const ProducerNumbers&, const ProducerNumbers&) = default;
};

/// The marked time after which an idle producer expires: the expiry and an eighth of it, which is
/// as far as the marks may lag behind. In whole milliseconds, each at least one.
[[nodiscard]] std::int64_t idle_limit_ms(broker::Duration expiry);

[[nodiscard]] ProducerNumbers producer_numbers(const InfoLog& log, LogIndex index);

class ProducerOrder {
public:
    explicit ProducerOrder(const broker::partition::ProducerStateOptions& options);

    /// Says what the batch should have been, if it may not come next; else empty.
    [[nodiscard]] std::string disorder(const ProducerNumbers& batch) const;
    /// Takes the next committed entry.
    void commit(LogIndex index, const ProducerNumbers& batch);
    /// Begins anew with this log.
    void rewind(const InfoLog& committed);
    /// A producer whose state in a broker's table, folded up to entry `index`, differs from the
    /// committed log up to there; nothing: none does.
    [[nodiscard]] std::optional<std::int64_t> differing(
        broker::LogIndex index, const broker::partition::ProducerState& table) const;
    void spill(SpillFile& file) const;

private:
    /// A producer after one of its batches.
    struct Producer {
        broker::LogIndex index;  // of the batch
        std::int16_t epoch = 0;
        std::int32_t next = 0;         // sequence of the record that must come next
        std::int64_t last_use_ms = 0;  // the producer clock at its last batch

        friend bool operator==(const Producer&, const Producer&) = default;
    };

    bool strict_;           // an unknown producer begins at sequence 0
    bool keeps_epochs_;     // also of producers that have expired
    std::size_t idle_max_;  // expired producers whose batches a table keeps
    std::size_t retired_max_;
    std::int64_t idle_limit_ms_;
    std::int64_t clock_ms_ = 0;                              // the producer clock at the last batch
    std::map<std::int64_t, SharedLog<Producer>> producers_;  // by id, then ascending
};

}  // namespace brokersim
