// The order of one producer's batches along the committed log.
#include "sim/oracle/model/producer_order.h"

#include "scenarios/src/format/run_config.h"
#include "sim/oracle/search_from_end.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

constexpr std::int64_t sequences = std::int64_t{1} << 31U;  // they wrap behind 2^31-1

}  // namespace

std::int64_t idle_limit_ms(broker::Duration expiry) {
    std::int64_t const whole_ms = (expiry.nanoseconds() - 1) / 1'000'000 + 1;
    return whole_ms + std::max<std::int64_t>(whole_ms / 8, 1);
}

ProducerNumbers producer_numbers(const InfoLog& log, LogIndex index) {
    const EntryInfo& entry = log[index];
    auto const records =
        static_cast<std::int32_t>(entry.end_offset - log[index.previous()].end_offset);
    return {entry.producer, entry.producer_epoch, entry.first_sequence, entry.control ? 0 : records,
            entry.clock_ms};
}

ProducerOrder::ProducerOrder(const broker::partition::ProducerStateOptions& options)
    : strict_{options.unknown_producer == broker::partition::UnknownProducer::strict},
      keeps_epochs_{!may_forget_producers(options.idle_max, options.retired_max)},
      idle_max_{options.idle_max},
      retired_max_{options.retired_max},
      idle_limit_ms_{idle_limit_ms(options.expiry)} {}

std::string ProducerOrder::disorder(const ProducerNumbers& batch) const {
    auto const known = producers_.find(batch.producer);
    bool const begins = batch.first_sequence == 0;
    if (known == producers_.end()) {
        return batch.producer < 0 || begins || !strict_ ? "" : "it has no earlier batch";
    }
    const Producer& before = known->second.back();
    // An earlier batch expired it. This one does not: it is a use of its producer.
    bool const expired = clock_ms_ - before.last_use_ms >= idle_limit_ms_;
    bool const fenced = keeps_epochs_ && batch.epoch < before.epoch;
    bool const continues = batch.epoch == before.epoch && batch.first_sequence == before.next;
    bool const begins_anew = (expired && !fenced && (begins || (!strict_ && !keeps_epochs_))) ||
                             (begins && batch.epoch > before.epoch);
    return continues || begins_anew
               ? ""
               : fmt::format("expected was {} of epoch {}", before.next, before.epoch);
}

void ProducerOrder::commit(LogIndex index, const ProducerNumbers& batch) {
    clock_ms_ = batch.records > 0 ? batch.clock_ms : clock_ms_;
    if (batch.producer >= 0) {
        std::int64_t const next = (std::int64_t{batch.first_sequence} + batch.records) % sequences;
        producers_[batch.producer].push_back(
            {index, batch.epoch, static_cast<std::int32_t>(next), clock_ms_});
    }
}

void ProducerOrder::rewind(const InfoLog& committed) {
    producers_.clear();
    clock_ms_ = 0;
    for (LogIndex index{1}; index <= committed.last_index(); ++index) {
        commit(index, producer_numbers(committed, index));
    }
}

std::optional<std::int64_t> ProducerOrder::differing(
    broker::LogIndex index, const broker::partition::ProducerState& table) const {
    for (const auto& [id, entry] : table.producers()) {
        if (!producers_.contains(id.value())) {
            return id.value();
        }
    }
    std::int64_t least_told_ms = INT64_MAX;
    std::pair<std::int64_t, std::int64_t> last_retired{INT64_MIN, -1};  // use and id
    for (const auto& [id, steps] : producers_) {
        std::size_t const behind = partition_position_from_end(
            steps, [index](const Producer& step) { return step.index <= index; });
        auto const position = table.position_of(broker::ProducerId{id});
        if (behind == 0) {
            if (position) {
                return id;
            }
            continue;
        }
        const Producer& last = steps[behind - 1];
        // It may have expired before the clock reached its present value. A table retires and
        // forgets only what exceeds its limits.
        bool const told = table.producers().contains(broker::ProducerId{id});
        bool const may_retire =
            clock_ms_ - last.last_use_ms >= idle_limit_ms_ && table.producers().size() >= idle_max_;
        bool const is_right =
            position
                ? position->epoch.value() == last.epoch &&
                      (std::int64_t{position->last_sequence.value()} + 1) % sequences == last.next
                : table.retired().size() >= retired_max_;
        if (!is_right || !(told || may_retire)) {
            return id;
        }
        if (told) {
            least_told_ms = std::min(least_told_ms, last.last_use_ms);
        } else {
            last_retired = std::max(last_retired, std::pair{last.last_use_ms, id});
        }
    }
    // Of the expired ones, those idle for the longest time retire first.
    return last_retired.first > least_told_ms ? std::optional{last_retired.second} : std::nullopt;
}

void ProducerOrder::spill(SpillFile& file) const {
    for (const auto& [id, steps] : producers_) {
        steps.spill(file);
    }
}

}  // namespace brokersim
