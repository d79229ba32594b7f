// Compares what a settled broker holds in memory with what it still needs.
#include "sim/world/memory_rule.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::LogIndex;

namespace {

/// Checks how much memory the logs hold (L8.memory and L8.undo). They are fully stored, so all but
/// their newest payloads can be read back from the disk.
void check_logs(const Host& host, const RunConfig& config, const broker::Topics& topics,
                Violations& violations) {
    auto const replicas = std::ranges::count_if(
        topics.partitions(), [&](const auto& info) { return host.replica(info.id) != nullptr; });
    std::uint64_t const most =
        payload_limit(config.tuning.broker, static_cast<std::uint64_t>(replicas));
    for (const broker::PartitionInfo& info : topics.partitions()) {
        const broker::Replica* const replica = host.serving(info.id);
        if (replica == nullptr) {
            continue;
        }
        const broker::raft::Log& log = replica->raft().log();
        violations.checked(Rule::l8);
        if (log.whole_bytes() > most && log.last_shed() < replica->raft().commit()) {
            violations.add("L8.memory", host.number, [&] {
                return fmt::format("n{} keeps {} bytes of payloads of {} in memory; it may keep {}",
                                   host.number, log.whole_bytes(), topics.label(info.id), most);
            });
        }
        std::uint64_t held = 0;
        for (LogIndex index = log.last_shed().next(); index <= log.last_index(); ++index) {
            held += log.at(index).payload.size();
        }
        if (held != log.whole_bytes()) {
            violations.add("L8.memory", host.number, [&] {
                return fmt::format("n{} keeps {} bytes of payloads of {} in memory, and counts {}",
                                   host.number, held, topics.label(info.id), log.whole_bytes());
            });
        }
        std::size_t const undo = replica->records().producers().undo_size();
        if (undo > 0 && replica->raft().commit() == log.last_index()) {
            violations.add("L8.undo", host.number, [&] {
                return fmt::format("n{} keeps {} undo records for committed entries of {}",
                                   host.number, undo, topics.label(info.id));
            });
        }
    }
}

/// All logs are stored, so only a produce request that awaits its response holds admitted bytes.
void check_admitted(const Host& host, Violations& violations) {
    broker::NodeMetrics const metrics = host.node()->metrics();
    violations.checked(Rule::l8);
    if (metrics.admitted_bytes > 0 && metrics.requests_unanswered == metrics.fetches_parked) {
        violations.add("L8.admission", host.number, [&] {
            return fmt::format("n{} has no batch in flight, and counts {} bytes of them",
                               host.number, metrics.admitted_bytes);
        });
    }
}

void check_connections(const Host& host, const Connections& connections, Violations& violations) {
    std::uint64_t open = 0;
    for (std::uint32_t id = 0; id < connections.attempts(); ++id) {
        const Connection& one = connections.at(id);
        open +=
            one.broker == host.index() && one.incarnation == host.incarnation && one.known_to_broker
                ? 1U
                : 0U;
    }
    std::uint64_t const kept = host.node()->metrics().connections;
    violations.checked(Rule::l8);
    if (kept > open) {
        violations.add("L8.connections", host.number, [&] {
            return fmt::format("n{} keeps the state of {} connections, and only {} are open",
                               host.number, kept, open);
        });
    }
}

}  // namespace

std::uint64_t payload_limit(const broker::BrokerTuning& tuning, std::uint64_t replicas) {
    std::uint64_t const share = tuning.shared_memory_bytes / std::max<std::uint64_t>(replicas, 1);
    return std::min(tuning.hot_buffer_bytes, share - std::min(share, tuning.replica_bytes));
}

void check_memory(const Host& host, const Setting& setting, Violations& violations) {
    check_connections(host, setting.network.connections(), violations);
    if (host.has_stored_logs(setting.topics)) {
        check_logs(host, setting.config, setting.topics, violations);
        check_admitted(host, violations);
    }
}

}  // namespace brokersim
