// A table of patches' `needs` tags: what each demands of a scenario, and the JSON that provides it.
#include "sim/mutants/needs.h"

#include "faults/fault_type.h"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace brokersim {
namespace {

using Json = nlohmann::ordered_json;

struct NeedRow {
    std::string_view tag;
    std::string_view kinds;  // fault kinds; the scenario must have all of them
    std::string_view knob;   // a tuning knob that the scenario must set
    std::string_view
        overlay_json;  // scenario JSON that provides the need; empty: this build cannot
};

constexpr NeedRow rows[] = {
    {"four", "", "",
     R"({"cluster": {"brokers": 4, "topics":
         [{"name": "orders", "partitions": {"choice": [1, 2]}, "replication_factor": 4}]}})"},
    {"five", "", "",
     R"({"cluster": {"brokers": 5, "topics":
         [{"name": "orders", "partitions": {"choice": [1, 2]}, "replication_factor": 5}]}})"},
    {"dup", "duplicate", "", R"({"faults": {"random": {"duplicate": {"probability": 0.1}}}})"},
    {"reorder", "reorder", "",
     R"({"faults": {"random": {"reorder": {"probability": 0.1, "args": {"by": "50ms"}}}}})"},
    {"async", "slow_disk", "wal.max_inflight_writes",
     R"({"tuning": {"wal.max_inflight_writes": 4, "wal.max_inflight_syncs": 2},
         "faults": {"random": {"slow_disk":
         {"every": "1s", "for": "500ms", "target": "one", "args": {"factor": 20}}}}})"},
    {"slow_disk", "slow_disk", "",
     R"({"faults": {"random": {"slow_disk":
         {"every": "1s", "for": "500ms", "target": "one", "args": {"factor": 20}}}}})"},
    {"roll", "", "wal.segment_bytes",
     R"({"tuning": {"wal.segment_bytes": {"choice": ["4KiB", "8KiB"]}}})"},
    {"tiny", "", "raft.max_append_bytes", R"({"tuning": {"raft.max_append_bytes": "1B"}})"},
    {"snap", "crash", "raft.snapshot_threshold",
     R"({"tuning": {"raft.snapshot_threshold": {"choice": [1, 10]},
         "raft.trailing": {"choice": [0, 5]}, "partition.retention_bytes": "2KiB"},
         "faults": {"random": {"crash":
         {"every": "2s", "for": {"choice": ["300ms", "3s"]}, "target": "one"}}}})"},
    {"joint", "joint_change", "", R"({"faults": {"random": {"joint_change": {"every": "1s"}}}})"},
    {"idem", "reset", "",
     R"({"workload": {"acks": "all", "idempotent": true, "max_in_flight": 5},
         "faults": {"random": {"reset":
         {"every": "400ms", "target": "clients", "args": {"point": "after"}}}}})"},
    {"reset", "reset", "",
     R"({"faults": {"random": {"reset":
         {"every": "400ms", "target": "clients", "args": {"point": "after"}}}}})"},
    {"acks1", "", "", R"({"workload": {"acks": {"choice": ["0", "1"]}, "idempotent": false}})"},
    {"stop", "shutdown", "",
     R"({"faults": {"random": {"shutdown": {"every": "1s", "for": "300ms", "target": "one",
         "args": {"grace": {"choice": ["2ms", "10s"]}}}}}})"},
    {"eio", "sync_error write_error", "",
     R"({"faults": {"random": {
         "sync_error": {"every": "2s", "for": "200ms", "target": "one"},
         "write_error": {"every": "2s", "for": "200ms", "target": "one"}}}})"},
    {"full", "disk_full", "",
     R"({"faults": {"random": {"disk_full": {"every": "2s", "for": "200ms", "target": "one"}}}})"},
    {"tear", "crash", "",
     R"({"faults": {"random": {"crash":
         {"every": "1s", "for": "300ms", "target": "one", "args": {"kind": "power"}}}}})"},
    {"stp", "crash", "",
     R"({"faults": {"random": {"crash":
         {"every": "1s", "for": "300ms", "target": "one",
         "args": {"kind": "serve_then_power"}}}}})"},
    {"nested", "crash_loop", "",
     R"({"faults": {"random": {"crash_loop":
         {"every": "2s", "target": "one", "args": {"kind": "power", "times": 3}}}}})"},
    {"tight", "", "broker.admission_bytes",
     R"({"tuning": {"broker.admission_bytes": "1B",
         "broker.request_timeout": {"uniform": ["1ms", "50ms"]}}})"},
    {"rot", "bit_rot", "",
     R"({"faults": {"random": {"bit_rot": {"every": "1s", "for": "300ms", "target": "one"}}}})"},
    {"misdirect", "misdirected_write", "",
     R"({"faults": {"random": {
         "misdirected_write": {"every": "1s", "for": "300ms", "target": "one"}}}})"},
    {"wipe", "wipe", "", R"({"faults": {"random": {"wipe": {"every": "2s", "target": "one"}}}})"},
    // No scenario can meet this need: topics are not created or deleted while a broker runs.
    {"topics", "", "", ""},
};

const NeedRow* find_row(std::string_view tag) {
    auto const* const at = std::find_if(std::begin(rows), std::end(rows),
                                        [&](const NeedRow& row) { return row.tag == tag; });
    return at == std::end(rows) ? nullptr : at;
}

bool has_kind(const FaultSpec& faults, FaultKind kind) {
    auto const is_it = [kind](const auto& one) { return one.kind == kind; };
    return faults.swarm || std::any_of(faults.random.begin(), faults.random.end(), is_it) ||
           std::any_of(faults.script.begin(), faults.script.end(), is_it);
}

bool has_kinds(const FaultSpec& faults, std::string_view kinds) {
    for (FaultKind const kind : fault_kinds()) {
        if (has_word(kinds, name_of(kind)) && !has_kind(faults, kind)) {
            return false;
        }
    }
    return true;
}

bool sets_knob(const TuningSpec& tuning, std::string_view knob) {
    return tuning.swarm ||
           std::any_of(tuning.knobs.begin(), tuning.knobs.end(),
                       [&](const TuningSpec::Knob& one) { return one.name == knob; });
}

/// Whether every run has a topic with at least `count` replicas.
bool has_voters(const Scenario& scenario, std::int64_t count) {
    return scenario.cluster.brokers.smallest() >= count &&
           std::any_of(scenario.cluster.topics.begin(), scenario.cluster.topics.end(),
                       [count](const TopicSpec& topic) {
                           return topic.replication_factor &&
                                  topic.replication_factor->smallest() >= count;
                       });
}

/// The `expect` section of a generated scenario with a planted bug; it replaces the inherited one.
Json expectation(const Overlay& overlay) {
    Json expect = {{"violates", overlay.violates}};
    // In a scenario that extends another, null removes an inherited key.
    if (!overlay.under->expect.holds.empty()) {
        expect["holds"] = nullptr;
    }
    if (!overlay.under->expect.sometimes.empty()) {
        expect["sometimes"] = nullptr;
    }
    return expect;
}

}  // namespace

bool is_need(std::string_view tag) {
    return find_row(tag) != nullptr;
}

bool can_provide(std::string_view tag) {
    const NeedRow* const row = find_row(tag);
    return row != nullptr && !row->overlay_json.empty();
}

bool meets(const Scenario& scenario, std::string_view tag) {
    const NeedRow* const row = find_row(tag);
    if (row == nullptr || row->overlay_json.empty()) {
        return false;
    }
    if (tag == "four" || tag == "five") {
        return has_voters(scenario, tag == "four" ? 4 : 5);
    }
    if (tag == "acks1") {
        return scenario.workload.acks.smallest() < static_cast<int>(ProducerAcks::all);
    }
    if (tag == "idem" && scenario.workload.idempotent.largest() == 0) {
        return false;
    }
    return has_kinds(scenario.faults, row->kinds) &&
           (row->knob.empty() || sets_knob(scenario.tuning, row->knob));
}

std::string overlay_text(const Overlay& overlay) {
    Json file = {{"format", 1},
                 {"name", overlay.name},
                 {"why", "Written by `brokersim mutants run`, to repeat what it measured."},
                 {"extends", overlay.base}};
    for (const std::string& tag : overlay.needs) {
        if (const NeedRow* const row = find_row(tag);
            row != nullptr && !row->overlay_json.empty()) {
            file.merge_patch(Json::parse(row->overlay_json));
        }
    }
    if (!overlay.plant.empty()) {
        file["plant"] = Json::array({overlay.plant});
        file["expect"] = expectation(overlay);
    }
    return file.dump(2) + "\n";
}

}  // namespace brokersim
