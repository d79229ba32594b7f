// The keys of faults: scripts, random faults and limits. Times are in nanoseconds, sizes in bytes.
#include "scenarios/src/format/key_row.h"
#include "scenarios/src/format/key_sections.h"

namespace brokersim {
namespace {

using namespace key_row;
using enum ValueType;

// clang-format off
constexpr Row table[] = {
    key("faults", "script", list, "faults that happen once, each with its trigger"),
    key("faults", "random", object, "faults that happen repeatedly, by kind"),
    key("faults", "swarm", boolean,
        "true: draw the kinds of faults and their intensity; kinds given in random replace the "
        "drawn ones").or_else("false"),
    key("faults", "limits", object, "how many brokers may be affected at once"),
    key("faults", "heal", word,
        "all: all brokers heal when the fault phase ends; core: only a drawn set of brokers with "
        "a quorum of every partition heals, and the others stay down, paused or cut off")
        .of("all core").or_else("all").drawn(),
    key("faults", "comment", any, "free text, ignored"),

    key("faults.script[]", "id", text, "name of the fault, unique in the file").needed(),
    key("faults.script[]", "at", duration,
        "time from the start of the run phase; with arm: earliest time")
        .range(0, 24 * hour).drawn(),
    key("faults.script[]", "when", object, "trigger: an event"),
    key("faults.script[]", "arm", object, "trigger: work in flight, such as a write"),
    key("faults.script[]", "do", text, "kind of the fault").needed(),
    key("faults.script[]", "target", target, "brokers or clients that the fault affects"),
    key("faults.script[]", "for", duration,
        "duration; default: until a heal or the heal phase; a restart ends a downtime")
        .range(0, 24 * hour).drawn(),
    key("faults.script[]", "topology", any, "network partition: groups of brokers, or a shape"),
    key("faults.script[]", "direction", word,
        "direction that a network partition blocks, seen from its first group")
        .of("both in out").or_else("both"),
    key("faults.script[]", "only", texts, "message faults: affect only these kinds of messages")
        .of("votes appends append_replies heartbeats snapshot_chunks produce fetch responses"),
    key("faults.script[]", "args", object, "arguments of this kind of fault"),
    key("faults.script[]", "may_miss", boolean,
        "true: the fault may have no effect").or_else("false"),
    key("faults.script[]", "comment", any, "free text, ignored"),

    key("when", "event", text,
        "a probe, or an event of the simulation such as node_down or step_done")
        .needed(),
    key("when", "target", target, "broker on which the event happens"),
    key("when", "partition", text,
        "partition of the event, as topic/number; only for events that have one"),
    key("when", "id", text, "id of the fault, or for step_done of the step"),
    key("when", "nth", integer, "which occurrence, from 1").range(1, 1'000'000'000).or_else("1"),
    key("when", "not_before", duration, "earliest time, from the start of the run phase")
        .range(0, 24 * hour).or_else("0s").drawn(),
    key("when", "not_after", duration, "latest time of the event; default: none")
        .range(0, 24 * hour),
    key("when", "after", duration,
        "delay after the event").range(0, 24 * hour).or_else("0s").drawn(),
    key("when", "comment", any, "free text, ignored"),

    key("arm", "on", text, "work in flight").needed(),
    key("arm", "nth", integer, "io_submit, io_done: which operation, from 1")
        .range(1, 1'000'000'000).or_else("1"),
    key("arm", "comment", any, "free text, ignored"),

    key("args", "kind", word, "crash: what survives on the disk")
        .of("process power serve_then_power mixed").or_else("mixed"),
    key("args", "shape", word,
        "crash: which unsynced sectors survive a power loss; prefix: the first ones")
        .of("drawn drop_all keep_all prefix suffix_only all_but_one only_one random_subset")
        .or_else("drawn"),
    key("args", "grace", duration,
        "shutdown: time until the process is killed; it ends by itself after "
        "broker.shutdown_grace")
        .range(0, hour).drawn(),
    key("args", "probability", probability, "drop, duplicate, reorder: probability per message")
        .range(0, 1'000'000'000).or_else("1"),
    key("args", "by", duration,
        "delay: added time; reorder, late_timer: mean delay; slow_cpu: time per step; clock "
        "jumps: size of the jump; rolling_restart: time down; all_down, start_order: longest gap "
        "between starts, where 0 means one election timeout, for start_order five; flap: mean time "
        "of each state")
        .range(0, 24 * hour).drawn(),
    key("args", "offset", duration, "clock_skew: how far the wall clock is ahead")
        .range(-24 * hour, 24 * hour),
    key("args", "ppm", integer,
        "clock_drift, monotonic_drift: how much faster, in parts per million")
        .range(-500'000, 1'000'000),
    key("args", "times", integer, "crash_loop: number of crashes after the first one")
        .range(2, 100).or_else("3"),
    key("args", "counts_suspend", boolean,
        "suspend: whether the monotonic clock keeps running meanwhile")
        .or_else("false"),
    key("args", "graceful", boolean,
        "rolling_restart: whether brokers stop gracefully; else they crash").or_else("true"),
    key("args", "waits", boolean,
        "rolling_restart: whether each broker must serve again before the next one goes down")
        .or_else("true"),
    key("args", "retract", boolean,
        "crash: whether it comes in the middle of a step, whose last I/O then never happens")
        .or_else("false"),
    key("args", "factor", integer, "slow_disk, slow_link: how many times slower")
        .range(1, 1'000'000).or_else("10").drawn(),
    key("args", "bytes_per_second", integer, "bandwidth: limit for each direction of a link")
        .range(1, 1'000'000'000).or_else("100000"),
    key("args", "queue", integer, "bandwidth: maximum messages that wait; further ones are lost")
        .range(1, 1'000'000).or_else("8"),
    key("args", "point", word,
        "reset: requests in transit are lost (before), arrive (after), or arrive in part; pending "
        "responses are always lost")
        .of("before after any mid_frame").or_else("any"),
    key("args", "full_at", word, "disk_full: operation that fails; any: all but syncs")
        .of("any write sync create rename").or_else("any"),
    key("args", "error_at", word,
        "file_error: operation that fails, and may take effect anyway; any: drawn")
        .of("any create rename remove resize directory_sync").or_else("any"),
    key("args", "damage_at", word,
        "bit_rot, sector_error: what is damaged; any: drawn, but never index or mark")
        .of("any payload header segment hard_state snapshot length padding index mark")
        .or_else("any"),
    key("args", "lost_at", word,
        "lost_write: middle: a write that later frames prove; tail: the last write")
        .of("any middle tail").or_else("any"),
    key("args", "asks_early", boolean,
        "membership changes: whether to ask even a leader that has not committed an entry in its "
        "term")
        .or_else("false"),
    key("args", "reassigns", boolean,
        "changes of voters: whether a client asks any broker for a reassignment; else an operator "
        "orders the change from the leader")
        .or_else("false"),
    key("args", "gives_up", boolean,
        "delete_topic: whether the administrator stops asking once a leader has accepted; the next "
        "leader may then keep the partition")
        .or_else("false"),
    key("args", "while_up", boolean,
        "disk damage: whether the broker keeps running; it finds the damage when it reads its "
        "files or restarts")
        .or_else("false"),
    key("args", "bytes", size, "memory_limit: maximum bytes of produce requests in memory")
        .range(1, 1'073'741'824).or_else("4KiB"),
    key("args", "declared", boolean,
        "start_conflict: whether the failed start is declared; if not, it ends the run (only for "
        "demonstrations)")
        .or_else("true"),
    key("args", "then_power", boolean,
        "lost_fsync: whether the broker loses power when the fault ends")
        .or_else("false"),
    key("args", "keeps_identity", boolean,
        "wipe: whether the empty disk keeps the identity of the old one; needs limits.unsafe_wipe")
        .or_else("false"),
    key("args", "age", duration,
        "stale_image: age of the image that is restored; default: as `for`")
        .range(ms, hour),
    key("args", "strikes", word,
        "disk errors: once: only the next operation fails; all: every operation until the fault "
        "ends")
        .of("once all").or_else("once"),
    key("args", "during", word,
        "sync_error: whether the sync itself fails, or the writeback before it")
        .of("sync writeback").or_else("sync"),
    key("args", "nth", integer,
        "sync_error: which sync of a file fails, counted from the start of the fault")
        .range(1, 1'000'000).or_else("1"),
    key("args", "partition", text, "administration: partition, as topic/number; default: drawn, "
        "for force_reconfigure all that lack a quorum, for force_leader the first of them"),
    key("args", "percent", integer,
        "delete_records: share of the readable records to delete, in percent")
        .range(1, 100).or_else("50"),
    key("args", "topic", text,
        "create_topic: name of the topic, default: a new one; delete_topic: the topic to delete, "
        "default: drawn, but never the last one"),
    key("args", "fault", text, "heal: id of the fault to end; default: all"),
    key("args", "comment", any, "free text, ignored"),

    key("faults.random", "crash", object, "random faults of this kind"),
    key("faults.random", "shutdown", object, "random faults of this kind"),
    key("faults.random", "pause", object, "random faults of this kind"),
    key("faults.random", "partition", object, "random faults of this kind"),
    key("faults.random", "drop", object, "random faults of this kind"),
    key("faults.random", "duplicate", object, "random faults of this kind"),
    key("faults.random", "reorder", object, "random faults of this kind"),
    key("faults.random", "delay", object, "random faults of this kind"),
    key("faults.random", "reset", object, "random faults of this kind"),
    key("faults.random", "disk_stall", object, "random faults of this kind"),
    key("faults.random", "slow_disk", object, "random faults of this kind"),
    key("faults.random", "sync_error", object, "random faults of this kind"),
    key("faults.random", "write_error", object, "random faults of this kind"),
    key("faults.random", "file_error", object, "random faults of this kind"),
    key("faults.random", "read_error", object, "random faults of this kind"),
    key("faults.random", "short_write", object, "random faults of this kind"),
    key("faults.random", "short_read", object, "random faults of this kind"),
    key("faults.random", "disk_full", object, "random faults of this kind"),
    key("faults.random", "all_down", object, "random faults of this kind"),
    key("faults.random", "start_order", object, "random faults of this kind"),
    key("faults.random", "rolling_restart", object, "random faults of this kind"),
    key("faults.random", "crash_loop", object, "random faults of this kind"),
    key("faults.random", "suspend", object, "random faults of this kind"),
    key("faults.random", "slow_cpu", object, "random faults of this kind"),
    key("faults.random", "late_timer", object, "random faults of this kind"),
    key("faults.random", "memory_limit", object, "random faults of this kind"),
    key("faults.random", "start_conflict", object, "random faults of this kind"),
    key("faults.random", "clock_skew", object, "random faults of this kind"),
    key("faults.random", "clock_drift", object, "random faults of this kind"),
    key("faults.random", "clock_forward", object, "random faults of this kind"),
    key("faults.random", "clock_back", object, "random faults of this kind"),
    key("faults.random", "clock_freeze", object, "random faults of this kind"),
    key("faults.random", "monotonic_drift", object, "random faults of this kind"),
    key("faults.random", "clog", object, "random faults of this kind"),
    key("faults.random", "slow_link", object, "random faults of this kind"),
    key("faults.random", "bandwidth", object, "random faults of this kind"),
    key("faults.random", "flap", object, "random faults of this kind"),
    key("faults.random", "client_partition", object, "random faults of this kind"),
    key("faults.random", "half_open", object, "random faults of this kind"),
    key("faults.random", "refuse", object, "random faults of this kind"),
    key("faults.random", "bit_rot", object, "random faults of this kind"),
    key("faults.random", "sector_error", object, "random faults of this kind"),
    key("faults.random", "misdirected_write", object, "random faults of this kind"),
    key("faults.random", "lost_write", object, "random faults of this kind"),
    key("faults.random", "lost_file", object, "random faults of this kind"),
    key("faults.random", "cut_file", object, "random faults of this kind"),
    key("faults.random", "read_flip", object, "random faults of this kind"),
    key("faults.random", "misdirected_read", object, "random faults of this kind"),
    key("faults.random", "stale_read", object, "random faults of this kind"),
    key("faults.random", "lost_fsync", object, "random faults of this kind"),
    key("faults.random", "stale_image", object, "random faults of this kind"),
    key("faults.random", "wipe", object, "random faults of this kind"),
    key("faults.random", "replace", object, "random faults of this kind"),
    key("faults.random", "transfer_leader", object, "random faults of this kind"),
    key("faults.random", "add_voter", object, "random faults of this kind"),
    key("faults.random", "remove_voter", object, "random faults of this kind"),
    key("faults.random", "add_learner", object, "random faults of this kind"),
    key("faults.random", "promote", object, "random faults of this kind"),
    key("faults.random", "replace_voter", object, "random faults of this kind"),
    key("faults.random", "joint_change", object, "random faults of this kind"),
    key("faults.random", "delete_records", object, "random faults of this kind"),
    key("faults.random", "create_topic", object, "random faults of this kind"),
    key("faults.random", "delete_topic", object, "random faults of this kind"),
    key("faults.random", "force_reconfigure", object, "random faults of this kind"),
    key("faults.random", "force_leader", object, "random faults of this kind"),
    key("faults.random", "comment", any, "free text, ignored"),

    key("faults.random.KIND", "enabled", probability,
        "probability that a seed has this kind of fault")
        .range(0, 1'000'000'000).or_else("1"),
    key("faults.random.KIND", "every", duration,
        "time between two such faults; a run has at most 10,000, and 8 of create_topic")
        .range(0, 24 * hour).drawn(),
    key("faults.random.KIND", "probability", probability,
        "probability per message").range(0, 1'000'000'000),
    key("faults.random.KIND", "events", texts,
        "probes or events: each fault draws one, and waits for it until the time of the next "
        "fault; a fault that strikes brokers then has the default target source"),
    key("faults.random.KIND", "after", duration,
        "with events: delay after the event; default: none").range(0, 24 * hour).drawn(),
    key("faults.random.KIND", "for", duration,
        "duration of each fault").range(0, 24 * hour).drawn(),
    key("faults.random.KIND", "target", any,
        "brokers or clients that the fault affects; one of a list is drawn"),
    key("faults.random.KIND", "topology", any,
        "shape of the network partition; one of a list is drawn"),
    key("faults.random.KIND", "direction", word,
        "direction that a network partition blocks; any: drawn")
        .of("both in out any").or_else("both"),
    key("faults.random.KIND", "only", texts,
        "message faults: affect only these kinds of messages")
        .of("votes appends append_replies heartbeats snapshot_chunks produce fetch responses"),
    key("faults.random.KIND", "args", object, "arguments of this kind of fault"),
    key("faults.random.KIND", "comment", any, "free text, ignored"),

    key("faults.limits", "budget", word,
        "fault budget. strict: never more damage at once than a correct broker survives; beyond: "
        "more damage, and the loss it causes is excused")
        .of("strict beyond").or_else("strict"),
    key("faults.limits", "keep_quorum", boolean,
        "true: at most a minority of the brokers is down or cut off at a time")
        .or_else("false"),
    key("faults.limits", "max_down", integer,
        "maximum number of brokers down at a time").range(0, 9),
    key("faults.limits", "max_damaged", integer,
        "maximum number of brokers with a damaged or reverted disk at a time, whatever the budget")
        .range(0, 9),
    key("faults.limits", "unsafe_wipe", boolean,
        "true: a wiped disk may keep its identity, so its broker votes without remembering "
        "anything")
        .or_else("false"),
    key("faults.limits", "stop_before_end", duration,
        "length of the last part of the run phase, for which no random fault is drawn; one that "
        "waits for work in flight or for a target may still start in it")
        .range(0, 24 * hour).or_else("0s"),
    key("faults.limits", "comment", any, "free text, ignored"),
};
// clang-format on

constexpr auto rows = plain(table);

}  // namespace

std::span<const KeyRow> fault_keys() {
    return rows;
}

}  // namespace brokersim
