// The efficiency rules: one budget for each counter, and for each wait.
//
// A budget is either a limit that the operator has configured, or far above what any sensible
// policy needs. It never describes how the broker decides. The tests of broker_core/, above all the
// dialogues in tests/datadriven/raft/, pin the policies themselves.
#pragma once

#include "broker_core/base/tuning.h"
#include "sim/rules/report.h"

namespace brokersim {

struct CounterBudget {
    RuleId id;
    const char* text;  // {0}: the count; {1}: the partition
    std::uint64_t (*limit)(const broker::Tuning& tuning);
};

namespace budgets {

inline std::uint64_t milliseconds(broker::Duration duration) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(duration.nanoseconds(), 0)) /
           1'000'000;
}

// clang-format off
#define BUDGET(name, id, limit, text)                                                              \
    inline constexpr CounterBudget name{                                                           \
        id, text,                                                                                  \
        []([[maybe_unused]] const broker::Tuning& tuning) { return std::uint64_t{limit}; }};

// Replication: invariants/link_counters.h. The last entry of an append, and the last append of a
// window, may exceed their limits.
BUDGET(chunk_bytes, "L5.bytes", tuning.raft.snapshot_chunk,
       "sends {0} bytes of {1} in one chunk of a snapshot")
BUDGET(append_bytes, "L5.bytes", tuning.raft.max_append_bytes,
       "sends more than {0} bytes of {1} in one append")
BUDGET(window_bytes, "L5.bytes", tuning.raft.max_inflight_bytes,
       "sends a follower more than {0} bytes of {1} without a reply")
BUDGET(silence_ms, "L9.silent", milliseconds(tuning.raft.election_timeout),
       "leads {1} and has sent a member nothing for {0} ms")
BUDGET(unserved_replies, "L9.starved", 16,
       "leads {1} and sends a lagging follower nothing, though it has answered {0} heartbeats")

// Memory: invariants/backlog_counters.h and producer_expiry.h; host_rules.cpp. A single
// request or batch may exceed a limit of bytes.
BUDGET(admitted_bytes, "L8.admission", tuning.broker.admission_bytes,
       "has {0} bytes of batches in flight")
BUDGET(leaked_bytes, "L8.admission", 0,
       "has no batch in flight, and counts {0} bytes of them")
BUDGET(uncommitted_bytes, "L8.window", tuning.raft.max_uncommitted_bytes,
       "has {0} bytes of uncommitted batches in {1}")
BUDGET(unstored_batches, "L8.window", tuning.wal.queue_max,
       "has {0} batches of {1} that it has not stored")
BUDGET(payload_bytes, "L8.memory", 1,  // for each byte of the replica's share
       "keeps {0} bytes of payloads of {1} in memory")
BUDGET(undo_records, "L8.undo", 0,
       "keeps {0} undo records for committed entries of {1}")
BUDGET(connections, "L8.connections", 1,  // for each open one
       "keeps the state of {0} connections")
BUDGET(open_requests, "L8.connections", 1,  // for each response that it owes
       "counts {0} requests as unanswered")
BUDGET(idle_connection_bytes, "L8.connections", 0,
       "counts {0} bytes for connections without a request")
BUDGET(expired_producers, "L8.producers", tuning.broker.idle_producers,
       "keeps {0} expired producers of {1}")
BUDGET(retired_producers, "L8.producers", tuning.broker.retired_producers,
       "keeps {0} retired producers of {1}")

// Disk space: invariants/backlog_counters.h and retention_rules.h; host_rules.cpp. Three
// segments are the one in use, the next one, and one that is about to be removed.
BUDGET(backlog_doublings, "L8.backlog", 1,
       "has seen {0} doublings of the deleted entries of {1} while a snapshot was due")
BUDGET(deleted_tail_ms, "L8.deleted", milliseconds(tuning.raft.election_timeout * 20),
       "keeps the records of {1} in its log, {0} ms after the last one was deleted")
BUDGET(appends_over_retention, "B11.busy", 8,
       "has appended to {1} {0} times beyond its retention, and deletes nothing")
BUDGET(replaced_segments, "L8.replaced", 3,
       "keeps {0} segments of {1} that a snapshot has replaced")
BUDGET(obsolete_files, "L8.files", 3,
       "keeps {0} snapshots or indexes of removed segments of {1}")
BUDGET(abandoned_files, "L8.files", 3,
       "keeps {0} temporary files or abandoned segments of {1}")
BUDGET(unused_bytes, "L8", 3 * tuning.wal.segment_bytes,  // for each partition
       "holds {0} bytes of disk space that it allocated and does not use")

// The work of a whole run: host_rules.cpp.
BUDGET(elections, "L5", 1,  // for each timeout and transfer that may cause one
       "{1} had {0} leaders")
BUDGET(snapshots_sent, "L5.snapshots", 1,  // for each broker and compaction, election or restart
       "leaders sent {0} snapshots")
BUDGET(events, "L5.work", 1,  // for each one that usual_events() expects
       "brokers and clients handled {0} events")
#undef BUDGET
// clang-format on

/// How long a broker may take to act on what is due. It may gather work, or round its timers.
inline constexpr broker::Duration lateness{50'000'000};

/// How long a coordinator may wait for further members, once all that it knows have joined.
inline broker::Duration wait_for_members(const broker::GroupTuning& tuning,
                                         broker::Duration rebalance_timeout) {
    return tuning.initial_delay * 2 + rebalance_timeout / 2;
}

/// How long a leader may keep a partition that its preferred replica could lead. A broker that has
/// handed over before may suspect that replica, and back off.
inline broker::Duration wait_for_hand_back(const broker::Tuning& tuning, bool has_handed_over) {
    broker::Duration const wait =
        tuning.broker.preferred_leader_after + tuning.raft.election_timeout;
    return has_handed_over ? (wait + tuning.raft.stall_timeout + tuning.wal.group_window) * 16
                           : wait * 2;
}

/// How long a leader may keep records beyond their retention time.
inline broker::Duration wait_for_retention(const broker::Tuning& tuning) {
    return (tuning.raft.election_timeout + broker::Duration{1'000'000'000}) * 2;
}

/// How long a follower may lag and still count as in sync: four times the documented lag.
inline broker::Duration lag_in_sync(const broker::Tuning& tuning) {
    return tuning.raft.election_timeout * 4;
}

}  // namespace budgets

/// The reading of a counter.
struct Usage {
    std::uint64_t count = 0;
    std::uint32_t node = 0;           // 0: the cluster
    std::string_view partition = {};  // its name
    std::uint64_t units = 1;          // multiplies the budget
};

[[gnu::cold, gnu::noinline]] inline void report_overrun(Violations& violations,
                                                        const CounterBudget& budget, Usage usage,
                                                        std::uint64_t limit) {
    require(violations, budget.id, false, usage.node, "{}; the budget is {}",
            fmt::format(fmt::runtime(budget.text), usage.count, usage.partition), limit);
}

/// Returns whether the usage is within the budget.
inline bool charge(Violations& violations, const broker::Tuning& tuning,
                   const CounterBudget& budget, const Usage& usage) {
    std::uint64_t const limit = budget.limit(tuning) * usage.units;
    violations.checked(budget.id.rule);
    if (usage.count > limit) [[unlikely]] {
        report_overrun(violations, budget, usage, limit);
    }
    return usage.count <= limit;
}

}  // namespace brokersim
