// The order of one producer's batches along the committed log.
#include "sim/oracle/invariants/producer_order.h"

#include "scenarios/src/format/run_config.h"
#include "sim/oracle/search_from_end.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

constexpr std::int64_t sequences = std::int64_t{1} << 31U;  // they wrap behind 2^31-1

/// In which way a batch fails to continue a producer of this epoch that expects `next`.
Mechanism step_from(std::int16_t epoch, std::int64_t next, const ProducerNumbers& batch) {
    if (batch.epoch != epoch) {
        return batch.epoch < epoch ? Mechanism::old_epoch_accepted : Mechanism::epoch_begins_late;
    }
    std::int64_t const back = (next - batch.first_sequence + sequences) % sequences;
    return back > sequences / 2    ? Mechanism::sequence_skipped
           : back == batch.records ? Mechanism::last_batch_repeated
                                   : Mechanism::earlier_batch_repeated;
}

}  // namespace

std::int64_t idle_limit_ms(broker::Duration expiry) {
    std::int64_t const whole_ms = (expiry.nanoseconds() - 1) / 1'000'000 + 1;
    return whole_ms + std::max<std::int64_t>(whole_ms / 8, 1);
}

ProducerNumbers producer_numbers(broker::partition::RecordBatchView batch, std::int64_t clock_ms) {
    ProducerNumbers numbers;
    numbers.clock_ms = clock_ms;
    if (batch.has_producer()) {
        numbers.producer = batch.producer_id().value();
        numbers.epoch = batch.producer_epoch().value();
        numbers.first_sequence = batch.base_sequence().value();
        numbers.records = batch.records_count();
    }
    return numbers;
}

ProducerOrder::ProducerOrder(const broker::partition::ProducerStateOptions& options)
    : strict_{options.unknown_producer == broker::partition::UnknownProducer::strict &&
              (options.idle_max == 0 || options.idle_max >= producers_of_a_run_max)},
      keeps_epochs_{options.idle_max >= producers_of_a_run_max},
      idle_max_{options.idle_max},
      idle_limit_ms_{idle_limit_ms(options.expiry)} {}

std::optional<ProducerOrder::Disorder> ProducerOrder::commit(broker::LogIndex index,
                                                             const ProducerNumbers& batch) {
    std::int64_t const clock_before_ms = clock_ms_;
    clock_ms_ = batch.clock_ms;
    if (batch.producer < 0) {
        return std::nullopt;
    }
    SharedLog<Producer>& steps = producers_[batch.producer];
    bool const fresh = steps.empty();
    Producer const before = fresh ? Producer{} : steps.back();
    steps.push_back(Producer{
        index, batch.epoch,
        static_cast<std::int32_t>((std::int64_t{batch.first_sequence} + batch.records) % sequences),
        clock_ms_});
    bool const begins = batch.first_sequence == 0;
    // An earlier batch expired it. This one does not: it is a use of its producer.
    bool const expired = !fresh && clock_before_ms - before.last_use_ms >= idle_limit_ms_;
    bool const continues =
        !fresh && batch.epoch == before.epoch && batch.first_sequence == before.next;
    bool const unknown = fresh || expired;
    bool const fenced = !fresh && keeps_epochs_ && batch.epoch < before.epoch;
    bool const begins_anew =
        (unknown && !fenced && (begins || !strict_)) || (begins && batch.epoch > before.epoch);
    if (continues || begins_anew) {
        return std::nullopt;
    }
    return Disorder{
        fmt::format("producer {} epoch {} continues with sequence {} for {} records; {}",
                    batch.producer, batch.epoch, batch.first_sequence, batch.records,
                    fresh ? std::string{"it has no earlier batch"}
                          : fmt::format("expected was {} of epoch {}", before.next, before.epoch)),
        fresh ? Mechanism::first_batch_skipped : step_from(before.epoch, before.next, batch)};
}

std::optional<std::int64_t> ProducerOrder::differing(
    broker::LogIndex index, const broker::partition::ProducerState& table) const {
    for (const auto& [id, entry] : table.producers()) {
        if (!producers_.contains(id.value())) {
            return id.value();
        }
    }
    std::int64_t least_told_ms = INT64_MAX;
    std::pair<std::int64_t, std::int64_t> last_forgotten{INT64_MIN, -1};  // use and id
    for (const auto& [id, steps] : producers_) {
        std::size_t const behind = partition_position_from_end(
            steps, [index](const Producer& step) { return step.index <= index; });
        auto const found = table.producers().find(broker::ProducerId{id});
        bool const told = found != table.producers().end();
        if (behind == 0) {
            if (told) {
                return id;
            }
            continue;
        }
        const Producer& last = steps[behind - 1];
        // It may have expired before the clock reached its present value. A table forgets
        // only what exceeds its limit, and records that it did.
        bool const may_lack = clock_ms_ - last.last_use_ms >= idle_limit_ms_ &&
                              table.has_forgotten() && table.producers().size() >= idle_max_;
        bool const same =
            told && found->second.epoch().value() == last.epoch &&
            (std::int64_t{found->second.last().last_sequence.value()} + 1) % sequences == last.next;
        if (told ? !same : !may_lack) {
            return id;
        }
        if (told) {
            least_told_ms = std::min(least_told_ms, last.last_use_ms);
        } else {
            last_forgotten = std::max(last_forgotten, std::pair{last.last_use_ms, id});
        }
    }
    // Of the expired ones, those idle for the longest time are forgotten first.
    return last_forgotten.first > least_told_ms ? std::optional{last_forgotten.second}
                                                : std::nullopt;
}

void ProducerOrder::spill(SpillFile& file) const {
    for (const auto& [id, steps] : producers_) {
        steps.spill(file);
    }
}

}  // namespace brokersim
