// ProducerExpiry: compares the marks of the producer clock with the leader's own clock. All other
// rules about idempotent producers believe those marks.
//
//   B10.clock     a mark counts time that has not passed, or that passed before the leadership or
//                 long before the last batch. Active producers expire, and retries are stored
//                 twice. Or the clock of the table is not the sum of the marks
//   L8.clock      a leader with several producers writes no mark, so none of them ever expires
//   L8.producers  after a batch, the table holds more expired or retired producers than it may
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class ProducerExpiry : Checker {
public:
    using Checker::Checker;

    void on(const BecameLeader& e) { clocks_[e] = Clock{e.now, e.now}; }

    void on(const LeaderAppended& e) {
        const broker::partition::ProducerState& table = e.replica.records().producers();
        Clock& clock = clocks_[e];
        for (LogIndex index = e.fact.index; index <= std::min(e.fact.last, e.log().last_index());
             ++index) {
            if (e.log()[index].control) {
                check_mark(e, e.log()[index].clock_ms - e.log()[index.previous()].clock_ms);
                continue;
            }
            clock.counted = std::max(clock.counted, e.now - lag_max_);
            if (!std::exchange(clock.needs_marks, table.producers().size() > 1)) {
                clock.unmarked_since = e.now;
            }
            require("L8.clock", e.now - clock.unmarked_since <= lag_max_, e.node,
                    "has not advanced the producer clock of {} for {}", e.model.name,
                    e.now - clock.unmarked_since);
            if (index == table.last_index() && std::exchange(clock.has_advanced, false)) {
                check_table(e, table);
            }
        }
    }

private:
    struct Clock {
        Time counted;               // the next mark may count only the time after this
        Time unmarked_since;        // the last mark, or the last batch that needed none
        bool needs_marks = false;   // the table had several producers after the last batch
        bool has_advanced = false;  // since the table was checked
    };

    void check_mark(const AtPartition& e, std::int64_t elapsed_ms) {
        if (elapsed_ms == 0) {
            return;  // another kind of control entry
        }
        Clock& clock = clocks_[e];
        std::int64_t const passed_ms = (e.now - clock.counted).nanoseconds() / 1'000'000;
        require("B10.clock", elapsed_ms <= passed_ms, e.node,
                "advances the producer clock of {} by {} ms, and may count at most {} ms",
                e.model.name, elapsed_ms, passed_ms);
        clock.counted = clock.counted + Duration{std::min(elapsed_ms, passed_ms) * 1'000'000};
        clock.unmarked_since = e.now;
        clock.has_advanced = true;
    }

    void check_table(const AtPartition& e, const broker::partition::ProducerState& table) {
        std::int64_t const marked_ms = e.log()[table.last_index()].clock_ms;
        std::int64_t const clock_ms = table.log_time_ms() - broker::partition::log_time_begin_ms;
        require("B10.clock", clock_ms == marked_ms, e.node,
                "has the producer clock of {} at {} ms; its log has marked {} ms", e.model.name,
                clock_ms, marked_ms);
        charge(budgets::retired_producers, table.retired().size(), e);
        auto const is_expired = [&](const auto& producer) {
            return producer.second.last_use_ms() <= table.log_time_ms() - idle_limit_ms_;
        };
        if (table.producers().size() > budgets::expired_producers.limit(tuning_)) {
            auto const expired = std::ranges::count_if(table.producers(), is_expired);
            charge(budgets::expired_producers, static_cast<std::uint64_t>(expired), e);
        }
    }

    std::int64_t idle_limit_ms_ = idle_limit_ms(tuning_.broker.producer_expiry);
    /// The longest that the time marks may lag behind a batch.
    Duration lag_max_ = Duration{idle_limit_ms_ * 1'000'000} - tuning_.broker.producer_expiry;
    PerReplica<Clock> clocks_{topics_};
};

}  // namespace brokersim
