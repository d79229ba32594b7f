// Writes scenarios, section by section, according to the table of keys.
#include "scenarios/src/format/writer.h"

#include "broker_core/base/hash.h"
#include "scenarios/src/format/object_writer.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/write_faults.h"

#include <fmt/format.h>

#include <filesystem>

namespace brokersim {
namespace {

/// Omits default values of keys that were added after the first release of the format from the
/// hashed text, so that old scenarios keep their hash.
bool is_default(const Distribution& value, std::int64_t fallback = 0) {
    return value.kind() == Distribution::Kind::fixed && value.smallest() == fallback;
}

std::string write_cluster(const ClusterSpec& cluster, bool everything) {
    ObjectWriter object{"cluster"};
    object.drawn("brokers", cluster.brokers);
    object.drawn("durability", cluster.durability);
    object.drawn("strict_unknown_producer", cluster.strict_unknown_producer);
    if (!cluster.image.empty()) {
        object.text("image", std::filesystem::path{cluster.image}.filename().string());
    }
    std::string topics;
    for (const TopicSpec& spec : cluster.topics) {
        ObjectWriter topic{"cluster.topics[]"};
        topic.text("name", spec.name);
        topic.drawn("partitions", spec.partitions);
        if (spec.replication_factor) {
            topic.drawn("replication_factor", *spec.replication_factor);
        }
        topic.drawn("min_insync_replicas", spec.min_insync_replicas);
        topic.drawn("retention_bytes", spec.retention_bytes);
        topic.drawn("retention_time", spec.retention_time);
        if (everything || !is_default(spec.first_offset)) {
            topic.drawn("first_offset", spec.first_offset);
        }
        topics += (topics.empty() ? "" : ", ") + topic.json();
    }
    object.raw("topics", "[" + topics + "]");
    ObjectWriter network{"cluster.network"};
    network.drawn("latency", cluster.latency);
    network.drawn("client_latency", cluster.client_latency);
    if (everything || !is_default(cluster.queue_capacity)) {
        network.drawn("queue_capacity", cluster.queue_capacity);
    }
    object.raw("network", network.json());
    ObjectWriter disk{"cluster.disk"};
    disk.drawn("write", cluster.disk_write);
    disk.drawn("sync", cluster.disk_sync);
    if (cluster.disk_read) {
        disk.drawn("read", *cluster.disk_read);
    }
    if (everything || !is_default(cluster.disk_sector)) {
        disk.drawn("sector", cluster.disk_sector);
    }
    disk.drawn("profile", cluster.disk_profile);
    disk.drawn("capacity", cluster.disk_capacity);
    if (cluster.disk_reserve) {
        disk.drawn("reserve", *cluster.disk_reserve);
    }
    disk.drawn("mixed", cluster.disk_mixed);
    object.raw("disk", disk.json());
    ObjectWriter clocks{"cluster.clocks"};
    clocks.drawn("offset", cluster.clock_offset);
    clocks.drawn("drift_ppm", cluster.clock_drift_ppm);
    object.raw("clocks", clocks.json());
    ObjectWriter start{"cluster.start"};
    start.number("order", cluster.start_any_order ? 1 : 0);
    start.drawn("stagger", cluster.start_stagger);
    object.raw("start", start.json());
    return object.json();
}

std::string write_step(const StepSpec& spec) {
    ObjectWriter step{"workload.steps[]"};
    step.text("id", spec.id);
    if (spec.at) {
        write_field(step, "at", ElementField::at, spec.at->nanoseconds(), spec.drawn);
    }
    if (spec.when) {
        step.raw("when", write_when(*spec.when, spec.drawn));
    }
    step.drawn("messages", spec.messages);
    if (spec.rate_mhz != 0) {
        step.number("rate", spec.rate_mhz);
    }
    if (spec.via) {
        step.text("via", spec.via->text);
    }
    return step.json();
}

std::string write_workload(const WorkloadSpec& workload, bool everything) {
    ObjectWriter object{"workload"};
    object.drawn("producers", workload.producers);
    object.drawn("consumers", workload.consumers);
    object.drawn("acks", workload.acks);
    // Without acks=all, the parser accepts idempotence only as the default (SCN208).
    if (!everything || workload.idempotent.largest() == 0 ||
        workload.acks.largest() == static_cast<int>(ProducerAcks::all)) {
        object.drawn("idempotent", workload.idempotent);
    }
    object.drawn("messages", workload.messages);
    object.drawn("rate", workload.rate_mhz);
    object.drawn("payload", workload.payload);
    object.drawn("payload_content", workload.payload_content);
    object.drawn("batch_records", workload.batch_records);
    object.drawn("linger", workload.linger);
    object.drawn("max_in_flight", workload.max_in_flight);
    if (everything || !is_default(workload.partitions_per_request, 1)) {
        object.drawn("partitions_per_request", workload.partitions_per_request);
    }
    object.drawn("first_sequence", workload.first_sequence);
    if (everything || !is_default(workload.flavour)) {
        object.drawn("flavour", workload.flavour);
    }
    if (everything || !is_default(workload.timestamps)) {
        object.drawn("timestamps", workload.timestamps);
    }
    if (everything || !is_default(workload.record_age)) {
        object.drawn("record_age", workload.record_age);
    }
    if (everything || !is_default(workload.compression)) {
        object.drawn("compression", workload.compression);
    }
    if (everything || !is_default(workload.pause_for)) {
        object.drawn("pause_for", workload.pause_for);
    }
    object.drawn("retry_backoff", workload.retry_backoff);
    object.drawn("retry_attempts", workload.retry_attempts);
    if (everything || !is_default(workload.retry_budget)) {
        object.drawn("retry_budget", workload.retry_budget);
    }
    object.drawn("request_timeout", workload.request_timeout);
    if (everything || !is_default(workload.ack_timeout)) {
        object.drawn("ack_timeout", workload.ack_timeout);
    }
    object.drawn("delivery_timeout", workload.delivery_timeout);
    object.drawn("fetch_bytes", workload.fetch_bytes);
    if (everything || !is_default(workload.fetch_min_bytes, 1)) {
        object.drawn("fetch_min_bytes", workload.fetch_min_bytes);
    }
    object.drawn("reread_after", workload.reread_after);
    if (everything || !is_default(workload.lookup_every)) {
        object.drawn("lookup_every", workload.lookup_every);
    }
    if (workload.read_via) {
        object.text("read_via", workload.read_via->text);
    }
    if (workload.reader_stops_at) {
        object.number("reader_stops_at", *workload.reader_stops_at);
    }
    std::string steps;
    for (const StepSpec& step : workload.steps) {
        steps += (steps.empty() ? "" : ",\n    ") + write_step(step);
    }
    if (!steps.empty()) {
        object.raw("steps", "[\n    " + steps + "]");
    }
    return object.json();
}

std::string write_tuning(const TuningSpec& tuning) {
    ObjectWriter object{"tuning"};
    object.number("swarm", tuning.swarm ? 1 : 0);
    for (const TuningSpec::Knob& knob : tuning.knobs) {
        object.drawn(knob.name, knob.value);
    }
    return object.json();
}

std::string write_run(const RunSpec& run, bool everything) {
    ObjectWriter object{"run"};
    object.drawn("warm_up", run.warm_up);
    object.drawn("virtual_time", run.virtual_time);
    object.number("settle", run.settle ? run.settle->nanoseconds() : -1);
    object.number("max_events", static_cast<std::int64_t>(run.max_events));
    if (everything) {
        object.duration("wall_limit", run.wall_limit);
        ObjectWriter seeds{"run.seeds"};
        if (run.seed_list.empty()) {
            seeds.number("count", static_cast<std::int64_t>(run.seed_count));
        } else {
            std::string list;
            for (std::uint64_t const seed : run.seed_list) {
                list += (list.empty() ? "" : ", ") + fmt::format("\"{:#x}\"", seed);
            }
            seeds.raw("list", "[" + list + "]");
        }
        object.raw("seeds", seeds.json());
    }
    return object.json();
}

/// share: whether to write `in_seeds`, which is not allowed in a file with a list of seeds.
std::string write_expect(const ExpectSpec& expect, bool share) {
    ObjectWriter object{"expect"};
    switch (expect.kind) {
        case ExpectSpec::Kind::holds:
            object.texts("holds", expect.holds);
            break;
        case ExpectSpec::Kind::violates: {
            object.text("violates", expect.violates);
            ObjectWriter in_seeds{"expect.in_seeds"};
            in_seeds.number("at_least", static_cast<std::int64_t>(expect.in_seeds_at_least_ppb));
            if (expect.in_seeds_of > 0) {
                in_seeds.number("of", static_cast<std::int64_t>(expect.in_seeds_of));
            }
            if (share) {
                object.raw("in_seeds", in_seeds.json());
            }
            break;
        }
        case ExpectSpec::Kind::voids:
            if (expect.voids != VoidReason::none) {
                object.number("voids", static_cast<std::int64_t>(expect.voids) - 1);
            }
            break;
    }
    object.texts("reaches", expect.reaches);
    object.texts("sometimes", expect.sometimes);
    return object.json();
}

std::string write_regressions(const Scenario& scenario) {
    std::filesystem::path const folder = std::filesystem::path{scenario.path}.parent_path();
    std::string list;
    for (const Regression& one : scenario.regressions) {
        ObjectWriter object{"regressions[]"};
        object.text("seed", fmt::format("{:#x}", one.seed));
        auto const text = [&](std::string_view key, const std::string& value) {
            if (!value.empty()) {
                object.text(key, value);
            }
        };
        text("violated", one.violated);
        text("signature", one.signature);
        text("commit", one.commit);
        text("issue", one.issue);
        text("found", one.found);
        if (!one.repro.empty()) {
            object.text(
                "repro",
                std::filesystem::path{one.repro}.lexically_relative(folder).generic_string());
        }
        list += (list.empty() ? "" : ", ") + object.json();
    }
    return "[" + list + "]";
}

/// everything: also names, texts and settings that do not affect a run.
std::string write(const Scenario& scenario, bool everything) {
    std::string text = "{\n  \"format\": 1";
    auto const section = [&text](std::string_view key, const std::string& json) {
        text += ",\n  " + quote_json(key) + ": " + json;
    };
    if (everything) {
        // A child of a matrix is written with the name of its file.
        section("name", quote_json(scenario.name.substr(0, scenario.name.find('@'))));
        section("why", quote_json(scenario.why));
        ObjectWriter lists{""};
        lists.texts("covers", scenario.covers);
        lists.texts("tags", scenario.tags);
        std::string const json = lists.json();
        if (!lists.empty()) {
            text += ",\n  " + json.substr(1, json.size() - 2);
        }
    }
    section("cluster", write_cluster(scenario.cluster, everything));
    section("workload", write_workload(scenario.workload, everything));
    section("tuning", write_tuning(scenario.tuning));
    if (!scenario.plant.empty()) {
        section("plant", "[" + quote_json(scenario.plant) + "]");
    }
    section("faults", write_faults(scenario.faults));
    section("run", write_run(scenario.run, everything));
    section("expect", write_expect(scenario.expect, !everything || scenario.run.seed_list.empty()));
    if (everything && !scenario.regressions.empty()) {
        section("regressions", write_regressions(scenario));
    }
    return text + "\n}\n";
}

}  // namespace

std::string write_scenario(const Scenario& scenario) {
    return write(scenario, true);
}

std::uint64_t hash_scenario(const Scenario& scenario) {
    return broker::hash_text(write(scenario, false));
}

}  // namespace brokersim
