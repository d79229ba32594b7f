// Checks topics, clients, disks and knobs for contradictions over all values that can be drawn.
#include "faults/disk_profile.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/scalar.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

/// Checks that the target which a client contacts first is a single broker.
void check_contact(Meaning& m, const Target& target, const std::string& at) {
    switch (target.kind) {
        case TargetKind::node:
        case TargetKind::one:
        case TargetKind::leader:
        case TargetKind::follower:
        case TargetKind::candidate:
        case TargetKind::learner:
        case TargetKind::lagging:
        case TargetKind::tiebreaker:
        case TargetKind::former_leader:
            check_target_exists(m, target, at);
            return;
        case TargetKind::minority:
        case TargetKind::minority_third:
        case TargetKind::majority:
        case TargetKind::all:
        case TargetKind::followers:
        case TargetKind::voters:
        case TargetKind::clients:
        case TargetKind::client:
        case TargetKind::same:
        case TargetKind::source:
        case TargetKind::rest:
            break;
    }
    m.error(at, "SCN224",
            fmt::format("the first contact of a client is one broker, not \"{}\"", target.text),
            "write \"n1\" or \"leader(orders/0)\"");
}

void check_segments(Meaning& m, const Distribution& size, const std::string& pointer) {
    bool const range = size.kind() == Distribution::Kind::uniform ||
                       size.kind() == Distribution::Kind::log_uniform;
    std::vector<std::int64_t> values = size.values();
    values.push_back(size.smallest());
    bool const whole = std::all_of(values.begin(), values.end(),
                                   [](std::int64_t bytes) { return bytes % 512 == 0; });
    if (!range && !whole) {  // values drawn from a range are rounded down
        m.error(pointer, "SCN218", "wal.segment_bytes must be a multiple of 512B");
    }
}

}  // namespace

void check_disks(Meaning& m) {
    auto const can_be = [](const Distribution& words, std::int64_t word) {
        return words.kind() == Distribution::Kind::fixed
                   ? words.smallest() == word
                   : std::find(words.values().begin(), words.values().end(), word) !=
                         words.values().end();
    };
    const ClusterSpec& cluster = m.scenario.cluster;
    constexpr std::int64_t large = 1;
    if (m.good({"/cluster/disk"}) && can_be(cluster.disk_sector, large) &&
        can_be(cluster.disk_profile, static_cast<std::int64_t>(DiskProfile::nopsow))) {
        m.error("/cluster/disk/sector", "SCN233",
                "profile nopsow damages whole sectors, so sectors must be 512 bytes",
                R"(write "sector": "512B", or leave nopsow out)");
    }
}

void check_topics(Meaning& m) {
    if (!m.good({"/cluster/brokers"})) {
        return;
    }
    for (std::size_t i = 0; i < m.scenario.cluster.topics.size(); ++i) {
        const TopicSpec& topic = m.scenario.cluster.topics[i];
        std::string const at = pointer_to("/cluster/topics", i);
        std::int64_t const fewest = m.fewest_brokers();
        std::string const factor_at = at + "/replication_factor";
        if (!m.good({at})) {
            continue;
        }
        // A run caps a drawn replication factor at its number of brokers, so only a fixed one can
        // be too large.
        if (topic.replication_factor && topic.replication_factor->largest() > fewest &&
            topic.replication_factor->smallest() == topic.replication_factor->largest()) {
            m.error(factor_at, "SCN201",
                    fmt::format("replication_factor {} is larger than the smallest cluster this "
                                "scenario can draw ({})",
                                topic.replication_factor->largest(), fewest),
                    "", "/cluster/brokers");
            continue;
        }
        std::int64_t const copies =
            std::min(fewest, topic.replication_factor ? topic.replication_factor->smallest() : 3);
        // A run caps min_insync_replicas at the replication factor, so only its smallest value must
        // fit.
        if (topic.min_insync_replicas.smallest() > copies) {
            m.error(at + "/min_insync_replicas", "SCN202",
                    fmt::format("min_insync_replicas {} is larger than the smallest "
                                "replication_factor this scenario can draw ({})",
                                topic.min_insync_replicas.smallest(), copies));
        }
    }
}

void check_workload(Meaning& m) {
    const WorkloadSpec& workload = m.scenario.workload;
    bool const never_all = workload.acks.largest() < static_cast<int>(ProducerAcks::all);
    // If a matrix varies acks, idempotent has no effect in some children; that is fine.
    bool const child = m.scenario.name.find('@') != std::string::npos;
    if (!child && m.written("/workload", "idempotent") &&
        m.good({"/workload/idempotent", "/workload/acks"}) && workload.idempotent.largest() == 1 &&
        never_all) {
        m.error("/workload/idempotent", "SCN208",
                "idempotent is only effective with acks=all, but acks is never all here");
    }
    if (m.written("/workload", "first_sequence") && m.good({"/workload/first_sequence"}) &&
        workload.first_sequence.largest() > 0 &&
        m.scenario.cluster.strict_unknown_producer.smallest() == 1) {
        m.error("/workload/first_sequence", "SCN208",
                "first_sequence is only effective if strict_unknown_producer is false, but it is "
                "always true here",
                R"(write "cluster": {"strict_unknown_producer": false})");
    }
    if (workload.reader_stops_at && !contains(m.scenario.tags, "demonstration")) {
        m.error("/workload/reader_stops_at", "SCN230", "reader_stops_at is for demonstrations only",
                "add the tag \"demonstration\"");
    }
    if (workload.read_via) {
        check_contact(m, *workload.read_via, "/workload/read_via");
    }
    for (std::size_t i = 0; i < workload.steps.size(); ++i) {
        std::string const at = pointer_to("/workload/steps", i);
        const StepSpec& step = workload.steps[i];
        if (step.via) {
            check_contact(m, *step.via, at + "/via");
        }
        Trigger trigger = step.when.value_or(Trigger{});
        trigger.at = step.at.value_or(Duration{});
        check_trigger(m, trigger, step.drawn, at);
    }
}

/// Warns if heartbeats alone exceed run.max_events. heartbeat: the longest interval between two.
void check_length(Meaning& m, std::int64_t heartbeat) {
    std::uint64_t links = 0;
    for (const TopicSpec& topic : m.scenario.cluster.topics) {
        std::int64_t const copies = topic.replication_factor
                                        ? topic.replication_factor->smallest()
                                        : std::min<std::int64_t>(3, m.fewest_brokers());
        links += static_cast<std::uint64_t>(topic.partitions.smallest() * (copies - 1));
    }
    // Each heartbeat causes two events: the request and its reply.
    auto const beats =
        static_cast<std::uint64_t>(m.scenario.run.virtual_time.smallest() / heartbeat);
    std::uint64_t const events = beats * links * 2;
    if (m.good({"/run", "/cluster", "/tuning"}) && events > m.scenario.run.max_events) {
        m.findings.warn(m.span("/run/virtual_time"), "/run/virtual_time", "SCN110",
                        fmt::format("the run is cut off before its end: heartbeats alone are {} "
                                    "events, and max_events is {}",
                                    events, m.scenario.run.max_events),
                        "raise run.max_events, or raft.heartbeat with raft.election_timeout");
    }
}

/// Warns if elections cannot succeed. A vote needs a round trip, a write and a sync within the
/// election timeout (Raft paper, 5.6), and the timeouts of the voters must differ by more than a
/// vote request takes (5.2). raft: the shortest timeout and jitter that can be drawn.
void check_elections(Meaning& m, const broker::RaftTuning& raft) {
    std::int64_t const timeout = raft.election_timeout.nanoseconds();
    std::int64_t const jitter = raft.election_jitter.nanoseconds();
    const ClusterSpec& cluster = m.scenario.cluster;
    std::int64_t slowness = 1;
    for (std::int64_t const profile : cluster.disk_profile.kind() == Distribution::Kind::choice
                                          ? cluster.disk_profile.values()
                                          : std::vector{cluster.disk_profile.smallest()}) {
        slowness = std::max(slowness, traits_of(static_cast<DiskProfile>(profile)).slowness);
    }
    std::int64_t const round =
        (cluster.disk_write.smallest() + cluster.disk_sync.smallest()) * slowness;
    std::int64_t const vote = round + 2 * cluster.latency.smallest();
    if (!m.good({"/cluster", "/tuning"}) || cluster.brokers.largest() <= 1) {
        return;
    }
    auto const warn = [&](const char* at, const std::string& why, const std::string& remedy) {
        m.findings.warn(
            m.span(at), at, "SCN111",
            fmt::format("the cluster may never have a leader: {}, and raft.election_timeout is {}",
                        why, write_duration(timeout)),
            "raise raft.election_timeout and raft.election_jitter, or " + remedy);
    };
    if (round >= timeout) {
        warn("/cluster/disk",
             "a write and a sync take at least " + write_duration(round) + " on its slowest disk",
             "make the disk faster");
    } else if (vote >= timeout) {
        warn("/cluster/network", "a vote takes at least " + write_duration(vote),
             "lower the latency");
    } else if (round + vote >= timeout + jitter / 2) {  // the candidate syncs before it asks
        warn("/cluster/disk",
             "an election, with two syncs in turn, takes at least " + write_duration(round + vote),
             "make the disk faster");
    } else if (std::int64_t const request = round + cluster.latency.smallest();
               request > 2 * jitter) {
        m.findings.warn(
            m.span("/tuning"), "/tuning", "SCN111",
            fmt::format("votes may split again and again: a vote request takes at least {}, and "
                        "raft.election_jitter is {}",
                        write_duration(request), write_duration(jitter)),
            "raise raft.election_jitter to " + write_duration(timeout));
    }
}

void check_tuning(Meaning& m) {
    std::int64_t heartbeat = broker::RaftTuning{}.heartbeat.nanoseconds();
    std::int64_t timeout = broker::RaftTuning{}.election_timeout.nanoseconds();
    broker::Duration jitter = broker::RaftTuning{}.election_jitter;
    std::string at;
    for (const TuningSpec::Knob& knob : m.scenario.tuning.knobs) {
        std::string const pointer = pointer_to("/tuning", knob.name);
        if (knob.name == "raft.heartbeat") {
            heartbeat = knob.value.largest();
            at = pointer;
        } else if (knob.name == "raft.election_timeout") {
            timeout = knob.value.smallest();
            at = at.empty() ? pointer : at;
        } else if (knob.name == "raft.election_jitter") {
            jitter = broker::Duration{knob.value.smallest()};
        } else if (knob.name == "wal.segment_bytes") {
            check_segments(m, knob.value, pointer);
        }
    }
    if (!at.empty() && m.good({"/tuning"}) && heartbeat >= timeout) {
        m.error(at, "SCN218",
                fmt::format("the longest raft.heartbeat ({}) is not below the shortest "
                            "raft.election_timeout ({})",
                            write_duration(heartbeat), write_duration(timeout)));
    }
    check_length(m, heartbeat);
    check_elections(m, {.election_timeout = broker::Duration{timeout}, .election_jitter = jitter});
}

}  // namespace brokersim
