// Counts what a settled broker holds in memory.
#include "sim/world/memory_rule.h"

#include "sim/oracle/budgets.h"

namespace brokersim {

namespace {

std::uint64_t open_connections(const Host& host, const Connections& connections) {
    std::uint64_t open = 0;
    for (std::uint32_t id = 0; id < connections.attempts(); ++id) {
        const Connection& one = connections.at(id);
        bool const is_own = one.broker == host.index() && one.incarnation == host.incarnation;
        open += is_own && one.known_to_broker ? 1U : 0U;
    }
    return open;
}

/// What the broker says that it holds for connections on which it owes nothing.
std::uint64_t held_for_idle(const Host& host, const Connections& connections) {
    std::uint64_t bytes = 0;
    for (std::uint32_t id = 0; id < host.network.memory.size(); ++id) {
        const Connection& one = connections.at(id);
        if (one.reaches(host.incarnation) && one.known_to_broker && one.expected.empty() &&
            one.read) {
            const broker::Network::Held& held = host.network.memory[id].held;
            bytes += held.working_bytes + held.responses_bytes + held.requests_bytes;
        }
    }
    return bytes;
}

/// The bytes of payloads that each replica of this broker may keep.
std::uint64_t payload_share(const Host& host, const Setting& setting) {
    const broker::BrokerTuning& tuning = setting.config.tuning.broker;
    auto const replicas = std::ranges::count_if(setting.topics.partitions(), [&](const auto& info) {
        return host.replica(info.id) != nullptr;
    });
    std::uint64_t const share = tuning.shared_memory_bytes /
                                static_cast<std::uint64_t>(std::max<std::int64_t>(replicas, 1));
    return std::min(tuning.hot_buffer_bytes, share - std::min(share, tuning.replica_bytes));
}

}  // namespace

void check_memory(const Host& host, const Model& model, const Setting& setting,
                  Violations& violations) {
    const broker::Tuning& tuning = setting.config.tuning;
    broker::NodeMetrics const metrics = host.node()->metrics();
    charge(violations, tuning, budgets::connections,
           {metrics.connections,
            host.number,
            {},
            open_connections(host, setting.network.connections())});
    charge(violations, tuning, budgets::idle_connection_bytes,
           {held_for_idle(host, setting.network.connections()), host.number});
    if (!host.has_stored_logs(setting.topics)) {
        return;
    }
    for (const PartitionModel& partition : model.partitions) {
        const broker::Replica* const replica = host.serving(partition.id);
        if (replica == nullptr) {
            continue;
        }
        // Only committed entries can be read back from the disk.
        const broker::raft::Log& log = replica->raft().log();
        LogIndex const commit = replica->raft().commit();
        std::uint64_t held = 0;
        for (LogIndex index = log.last_shed().next(); index <= log.last_index(); ++index) {
            held += log.at(index).payload.size();
        }
        require(violations, "L8.memory", held == log.whole_bytes(), host.number,
                "keeps {} bytes of payloads of {} in memory, and counts {}", held, partition.name,
                log.whole_bytes());
        charge(violations, tuning, budgets::payload_bytes,
               {log.last_shed() < commit ? held : 0, host.number, partition.name,
                payload_share(host, setting)});
        charge(violations, tuning, budgets::undo_records,
               {commit == log.last_index() ? replica->records().producers().undo_size() : 0,
                host.number, partition.name});
    }
    // All logs are stored, so only a produce request that awaits its response holds bytes.
    if (metrics.requests_unanswered == metrics.fetches_parked) {
        charge(violations, tuning, budgets::leaked_bytes, {metrics.admitted_bytes, host.number});
    }
}

}  // namespace brokersim
