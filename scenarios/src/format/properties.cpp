// The tables of properties, anomalies, events and notes.
#include "scenarios/src/format/properties.h"

#include "broker_core/base/probes.h"
#include "faults/fault_type.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

namespace brokersim {
namespace {

/// The kinds after which a broker may recover from its disk.
std::string_view restarts() {
    static std::string const names = [] {
        std::string all;
        for (FaultKind const kind : fault_kinds()) {
            if (kind->downs != Downs::none) {
                all.append(all.empty() ? "" : " ").append(kind->name);
            }
        }
        return all;
    }();
    return names;
}

// The rules of a property name it in reports/terms/rule_table.h.
const PropertyRow without_rules[] = {
    {"no_lost_acks", {}, false, "", "every acknowledged message can be read"},
    {"no_duplicates", {}, false, "", "no message is stored twice"},
    {"no_phantoms", {}, false, "", "consumers read only messages that were sent"},
    {"no_reorder", {}, false, "", "messages of a producer keep their order"},
    {"offsets_consistent", {}, false, "", "an offset always refers to the same record"},
    {"bytes_intact",
     {},
     false,
     "",
     "consumers read complete batches, with the bytes that were sent"},
    {"high_watermark_sound",
     {},
     false,
     "",
     "consumers read only committed records, and the high watermark never falls"},
    {"ack_is_durable",
     {},
     false,
     "",
     "an ack is sent only after the syncs that cover the record, on as many brokers as demanded"},
    {"election_safety", {}, false, "", "one leader per term, one vote per term, terms only rise"},
    {"log_matching",
     {},
     false,
     "",
     "logs with an entry of the same index and term are identical up to it"},
    {"commit_safety", {}, false, "", "a committed entry stays committed, on every broker"},
    {"raft_state_sound",
     {},
     false,
     "",
     "the Raft state of each broker is consistent after every step"},
    {"persist_before_send",
     {},
     false,
     "",
     "a vote, ack or append reply is sent only after the sync that covers it"},
    {"recovery_sound",
     {},
     false,
     "restarts",
     "a restart finds everything the broker confirmed, and nothing that was truncated"},
    {"operations_safe",
     {},
     false,
     "drill",
     "a broker refuses a wrong directory or peer, and a repair loses only what the manual says"},
    {"requests_sound",
     {},
     false,
     "request add_voter remove_voter replace_voter joint_change force_leader",
     "the newest accepted reassignment wins, and administrative or wrong requests get the "
     "documented reaction"},
    {"dedup_sound", {}, false, "", "the producer table matches the log"},
    {"retention_sound",
     {},
     false,
     "",
     "retention and deletion remove only records that they may remove"},
    {"lookups_sound",
     {},
     false,
     "",
     "ListOffsets returns the right offset, also for a time within a compressed batch"},
    {"polls_answered",
     {},
     false,
     "",
     "a waiting fetch is answered when a record comes, or when its time is over"},
    {"groups_sound",
     {},
     false,
     "",
     "a partition has one owner per generation, former members cannot commit, and rebalances have "
     "causes"},
    {"commits_survive", {}, false, "", "acknowledged offsets and deletions of groups survive"},
    {"clean_shutdown",
     {},
     false,
     "shutdown rolling_restart",
     "after a graceful stop everything the broker accepted is durable"},
    {"recovers", {}, true, "", "after the faults every partition has a leader and makes progress"},
    {"all_requests_answered", {}, true, "", "every request gets an answer in time"},
    {"progress_during_faults",
     {},
     true,
     "",
     "during the faults healthy quorums keep committing, followers catch up, leaderships "
     "return to the preferred replicas, and graceful stops end"},
    {"acks_continue",
     {},
     true,
     "",
     "no partition leaves its producers without an acknowledgement for longer than "
     "expect.max_ack_gap, and the conditions of expect.that hold"},
    {"groups_progress",
     {},
     true,
     "",
     "after the faults every consumer group becomes stable and reads its partitions to the end"},
    {"space_returned",
     {},
     true,
     "",
     "brokers give back the disk space that they do not use, also on a full disk"},
    {"replicas_identical",
     {},
     true,
     "",
     "after the faults all replicas of a partition are identical"},
    {"checks_hold", {"CHECK"}, false, "", "no assertion of the broker fails"},
};

/// Each rule with its properties, which blanks separate.
constexpr std::pair<std::string_view, std::string_view> rules[] = {
#define JUDGE_RULE(id, kind, properties, ...) {id, " " properties " "},
#define RULE(name, id, kind, properties, ...) {id, " " properties " "},
#include "reports/terms/rule_table.h"
};

std::vector<PropertyRow> with_rules() {
    std::vector<PropertyRow> rows{std::begin(without_rules), std::end(without_rules)};
    for (PropertyRow& row : rows) {
        row.threats = row.threats == "restarts" ? restarts() : row.threats;
        for (const auto& [id, properties] : rules) {
            if (properties.find(" " + std::string{row.name} + " ") != std::string_view::npos) {
                row.ids.push_back(id);
            }
        }
    }
    return rows;
}

constexpr std::array<std::string_view, 34> anomalies = {
    "LOST_ACKED",          "DUPLICATE",        "ABORTED_READ",         "PHANTOM",
    "WRONG_PARTITION",     "READ_BEFORE_SEND", "CORRUPT_RECORD",       "INCONSISTENT_OFFSET",
    "ACK_OFFSET_MISMATCH", "REALTIME_REORDER", "PRODUCER_REORDER",     "POLL_NONMONOTONIC",
    "POLL_SKIP",           "OFFSET_GAP",       "READ_THEN_LOST",       "READ_ABOVE_HW",
    "HW_REGRESSION",       "HW_AHEAD",         "ACK_BEFORE_DURABLE",   "REPLICA_DIVERGENCE",
    "COMMITTED_TRUNCATED", "TORN_BATCH",       "ACKED_AFTER_DELETION", "GROUP_SKIP",
    "COMMIT_LOST",         "DELETION_LOST",    "PHANTOM_OFFSET",       "TWO_OWNERS",
    "ZOMBIE_COMMIT",       "UNCOMMITTED_READ", "TORN_TRANSACTION",     "FENCED_COMMIT",
    "INPUT_SKIPPED",       "INPUT_REPEATED",
};

struct EventRow {
    std::string_view name;
    std::string_view meaning;
};

// Events of the simulation; the probes of the broker are events, too.
constexpr EventRow event_rows[] = {
    {"node_up", "a broker starts"},
    {"node_down", "a broker's process ends"},
    {"node_recovered", "a broker has read all its logs, and serves"},
    {"fault_started", "a fault begins"},
    {"fault_ended", "a fault ends"},
    {"step_done", "a step of the workload has passed all its messages to the producers"},
    {"wal_sync_failed", "a sync reported an error"},
    {"response_lost", "a response to a client was lost"},
    {"first_reply_after_restart", "a restarted broker sends its first reply"},
    {"produce_error", "a producer receives an error code for a batch"},
    {"fetch_error", "a consumer receives an error code for a partition"},
    {"commit_error", "a member receives an error code for its commit"},
    {"producer_retry", "a producer retries a batch"},
    {"producer_expired", "a producer gives up a batch after its delivery timeout"},
    {"member_joining", "a member begins to join its group; the broker is the coordinator"},
    {"member_assigned", "a member has its assignment; the broker is the coordinator"},
    {"offsets_committed", "a member's commit is acknowledged; the broker is the coordinator"},
    {"rare_probe", "a broker reaches a probe that no broker has reached for half a second"}};

constexpr auto events = [] {
    std::array<std::string_view, std::size(event_rows)> names;
    std::ranges::transform(event_rows, names.begin(), &EventRow::name);
    return names;
}();

constexpr std::array<std::string_view, 7> of_partitions = {
    "leader_elected",     "leader_stepped_down", "log_truncated",    "raft_committed",
    "snapshot_installed", "log_compacted",       "log_start_applied"};

constexpr std::array<std::string_view, 13> notes = {
    "judge.duplicate_allowed",   "judge.lost_excused",
    "judge.recovered",           "judge.unseen",
    "judge.committed_unhandled", "judge.skipped_by_reset",
    "judge.skipped_by_admin",    "judge.expired_unhandled",
    "judge.not_reached",         "judge.repeated_uncommitted",
    "judge.repeated_by_zombie",  "judge.repeated_by_reset",
    "judge.repeated_by_rewind"};

}  // namespace

std::span<const PropertyRow> property_table() {
    static const std::vector<PropertyRow> rows = with_rules();
    return rows;
}
std::span<const std::string_view> anomaly_codes() {
    return anomalies;
}
std::span<const std::string_view> world_events() {
    return events;
}
std::string_view meaning_of_event(std::string_view name) {
    if (std::optional<broker::Probe> const probe = broker::probe_named(name)) {
        return broker::probe_meanings[static_cast<std::size_t>(*probe)];
    }
    const auto* const row = std::ranges::find(event_rows, name, &EventRow::name);
    return row == std::end(event_rows) ? "" : row->meaning;
}
std::span<const std::string_view> partition_events() {
    return of_partitions;
}
std::span<const std::string_view> judge_notes() {
    return notes;
}

bool is_invariant(std::string_view id) {
    return std::ranges::any_of(property_table(), [&](const PropertyRow& row) {
        return std::find(row.ids.begin(), row.ids.end(), id) != row.ids.end();
    });
}

std::optional<std::string_view> threats_of(std::string_view name) {
    // Unlike the other rules of recovery_sound, these two can fail without a restart: a leader that
    // sends a snapshot or truncates a follower's log suffices.
    if (name == "R22" || name == "R25") {
        return "";
    }
    for (const PropertyRow& row : property_table()) {
        if (row.name == name || std::ranges::count(row.ids, name) > 0) {
            return row.threats;
        }
    }
    return std::nullopt;
}

bool threatens(FaultKind kind, std::string_view threats) {
    return !kind->has(Trait::undoes) && (threats.empty() || has_word(threats, kind->name));
}

std::vector<std::string_view> ids_of_property(std::string_view name) {
    std::vector<std::string_view> ids;
    bool const group = name == "safety" || name == "liveness";
    for (const PropertyRow& row : property_table()) {
        bool const member = name == any_property || (group && row.liveness == (name == "liveness"));
        if (row.name == name || member) {
            ids.insert(ids.end(), row.ids.begin(), row.ids.end());
        }
        for (std::string_view const id : row.ids) {
            if (id == name && ids.empty()) {
                ids.push_back(id);
            }
        }
    }
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    return ids;
}

}  // namespace brokersim
