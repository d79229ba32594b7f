// Conditions compare a measurement or a piece of state with a value, with another measurement, or
// with its own past: "lag(billing) <= 100", "received == acked", "throughput >= 80% of before".
//
// An expectation says when a condition must hold, and a trigger waits until one does.
#pragma once

#include "faults/fault.h"

#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

struct TopicSpec;
struct ValueError;

enum class Measure : std::uint8_t {
    // From the sends and reads in the history.
    latency,
    queue_time,
    delivery_time,
    ack_gap,
    throughput,
    ack_rate,
    acked,
    failed,
    failed_share,
    lost,
    duplicates,
    // From the operations of consumers in the history.
    lag,
    lag_time,
    received,
    skipped,
    redelivered,
    resets,
    commit_lag,
    commit_rewinds,
    revoked,
    rebalances,
    unowned,
    members,
    // From the cluster, as its metadata shows it.
    elections,
    leader,
    voters,
    leaderships,
    up,
    // From inside the nodes.
    self_leaders,
    in_sync,
    in_sync_shrinks,
    under_replicated,
    learners,
    replica_lag,
    disk_use,
    disk_written,
    disk_busy,
    bytes_from_clients,
    bytes_to_clients,
    bytes_from_peers,
    bytes_to_peers,
    event,  // how often a probe or an event of the simulation has happened
    own,    // a value of a user's system
};
constexpr bool is_in_history(Measure measure) {
    return measure <= Measure::members;
}
constexpr bool is_seen_by_clients(Measure measure) {
    return measure <= Measure::up;
}

/// The values are nanoseconds, bytes, messages per 1000 s, parts per billion, or a bit per broker.
enum class MeasureUnit : std::uint8_t { count, duration, size, rate, share, brokers };

struct MeasureRow {
    enum class Kind : std::uint8_t {
        level,    // has a value at each moment
        total,    // grows from the start of its window
        summary,  // is known only at the end of the run
    };
    /// The subject in brackets behind the name. messages: a partition, a step or a producer.
    enum class Of : std::uint8_t { nothing, partition, messages, group, broker, any };

    std::string_view name;
    Measure measure;
    Kind kind;
    MeasureUnit unit;
    Of of;
    std::string_view text;
    std::uint32_t per_mille = 0;  // of a quantile
};
/// All but the events and the values of systems.
std::span<const MeasureRow> measure_table();

enum class Relation : std::uint8_t { at_most, at_least, equal, differs, below, above, in, has };

struct Condition {
    std::string text;  // as written
    const MeasureRow* row = nullptr;
    std::string name;
    // The parts of the subject, which stands in brackets. Each may be missing.
    std::string logs;                        // a topic or a partition
    std::optional<std::uint32_t> partition;  // if `logs` is one
    std::optional<Target> broker;
    std::optional<Target> producer;
    std::string group;
    std::string step;
    std::string error_code;
    bool is_each = false;  // it must hold for each partition, or each broker

    Relation relation = Relation::at_most;
    std::int64_t bound = 0;
    /// Instead of `bound`. Without it, a set of brokers counts as its size.
    std::optional<std::vector<Target>> brokers;
    /// The measurement on the right, if any. `bound` is then its factor, in parts per billion.
    std::shared_ptr<const Condition> other;
    bool is_against_before = false;  // `other` is this measurement, before the window

    [[nodiscard]] MeasureUnit unit() const {
        return row->unit == MeasureUnit::brokers && !brokers ? MeasureUnit::count : row->unit;
    }
    [[nodiscard]] bool is_upper_bound() const {
        return relation == Relation::at_most || relation == Relation::below;
    }
    /// The name with its subject: "lag(billing, orders/0)".
    [[nodiscard]] std::string full_name() const;
    /// Whether the measurement on either side is known only at the end of the run.
    [[nodiscard]] bool is_summary() const {
        return row->kind == MeasureRow::Kind::summary || (other && other->is_summary());
    }
    /// Requires is_summary(). Returns the name of that measurement.
    [[nodiscard]] const std::string& last_known() const {
        return row->kind == MeasureRow::Kind::summary ? name : other->name;
    }
    /// Whether one side comes from the history, and the other from the cluster.
    [[nodiscard]] bool is_mixed() const {
        return other && is_in_history(row->measure) != is_in_history(other->row->measure);
    }
};

/// Whether the event of a trigger is meant as a condition.
inline bool is_condition(std::string_view event) {
    return event.find_first_of("<>= ") != std::string_view::npos;
}
std::expected<Condition, ValueError> parse_condition(std::string_view text,
                                                     const std::vector<TopicSpec>& topics);
/// A value as a condition would state it, rounded up: "12.345ms".
std::string value_text(MeasureUnit unit, std::int64_t value);

/// A moment of a run: "ID" or "end(ID)" of a fault or step, or when a condition first holds.
struct Cue {
    std::string text = {};  // as written; empty: there is none
    std::string id = {};
    bool is_end = false;
    std::optional<Condition> condition = {};
};

/// One item of expect.that.
struct Expectation {
    enum class When : std::uint8_t { at_end, always, never, once };

    When when = When::at_end;
    Condition condition;
    Cue after = {};  // the window counts from it; without one, from the start of the run phase
    Cue then = {};   // the window counts from its first moment after `after`
    Duration from;
    std::optional<Duration> until;
    Cue until_cue = {};                  // instead of `until`
    std::optional<Duration> every = {};  // cuts the window into slices, each judged by itself
    Probability in_seeds{1'000'000'000};
    bool is_for_whole_run = false;  // for max_ack_gap: the settle phase counts, too
    bool only_measures = false;     // for `scenario preview`

    /// In words: `always "lag <= 100" from 1s after crash`.
    [[nodiscard]] std::string text() const;
};

}  // namespace brokersim
