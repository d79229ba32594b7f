// Follows the producer clock along the entries that a leader appends.
#include "sim/oracle/invariants/producer_expiry.h"

#include "sim/oracle/invariants/producer_order.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

ProducerExpiry::ProducerExpiry(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      options_{broker::producer_options(tuning.broker)},
      lag_max_{Duration{idle_limit_ms(options_.expiry) * 1'000'000} - options_.expiry},
      clocks_{topics_} {}

void ProducerExpiry::on(const LeaderAppended& event) {
    const auto& [node, leader, fact, now] = event;
    if (logs_.has_ended(fact.partition)) {
        return;
    }
    const broker::partition::ProducerState& table = leader.records().producers();
    const InfoLog& memory = logs_.memory(node, fact.partition);
    Clock& clock = clocks_.at(node, fact.partition);
    for (LogIndex index = fact.index; index <= std::min(fact.last, memory.last_index()); ++index) {
        if (const EntryInfo& entry = *memory.at(index); entry.control) {
            const EntryInfo* const before = memory.at(index.previous());
            if (before != nullptr && entry.clock_ms != before->clock_ms) {
                on_mark(node, fact.partition, entry.clock_ms - before->clock_ms, now);
            }
            continue;
        }
        clock.counted = std::max(clock.counted, now - lag_max_);
        if (!std::exchange(clock.needs_marks, table.producers().size() > 1)) {
            clock.unmarked_since = now;
        } else if (now - clock.unmarked_since > lag_max_) {
            violations_.add("L8.clock", node, [&] {
                return fmt::format("n{} has not advanced the producer clock of {} for {} ms", node,
                                   topics_.label(fact.partition),
                                   (now - clock.unmarked_since).nanoseconds() / 1'000'000);
            });
        }
        if (index == table.last_index() && std::exchange(clock.has_advanced, false)) {
            check_table(node, fact.partition, table);
        }
    }
}

void ProducerExpiry::on_mark(std::uint32_t node, PartitionId partition, std::int64_t elapsed_ms,
                             Time now) {
    Clock& clock = clocks_.at(node, partition);
    std::int64_t const passed_ms = (now - clock.counted).nanoseconds() / 1'000'000;
    violations_.checked(Rule::b10);
    if (elapsed_ms > passed_ms) {
        violations_.add("B10.clock", node, [&] {
            return fmt::format(
                "n{} advances the producer clock of {} by {} ms, and may count at most {} ms", node,
                topics_.label(partition), elapsed_ms, passed_ms);
        });
    }
    clock.counted = clock.counted + Duration{std::min(elapsed_ms, passed_ms) * 1'000'000};
    clock.unmarked_since = now;
    clock.has_advanced = true;
}

void ProducerExpiry::check_table(std::uint32_t node, PartitionId partition,
                                 const broker::partition::ProducerState& table) {
    std::int64_t const marked_ms = logs_.memory(node, partition).at(table.last_index())->clock_ms;
    violations_.checked(Rule::b10);
    std::int64_t const clock_ms = table.log_time_ms() - broker::partition::log_time_begin_ms;
    if (clock_ms != marked_ms) {
        violations_.add("B10.clock", node, [&] {
            return fmt::format(
                "n{} has the producer clock of {} at {} ms; its log has marked {} ms", node,
                topics_.label(partition), clock_ms, marked_ms);
        });
    }
    violations_.checked(Rule::l8);
    if (table.producers().size() <= options_.idle_max) {
        return;
    }
    std::int64_t const expired_at_ms = table.log_time_ms() - idle_limit_ms(options_.expiry);
    auto const expired = std::ranges::count_if(table.producers(), [&](const auto& producer) {
        return producer.second.last_use_ms() <= expired_at_ms;
    });
    if (expired > options_.idle_max) {
        violations_.add("L8.producers", node, [&] {
            return fmt::format("n{} keeps {} expired producers of {}; it may keep {}", node,
                               expired, topics_.label(partition), options_.idle_max);
        });
    }
}

}  // namespace brokersim
