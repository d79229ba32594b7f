// The rules that look at one host at one moment: its start, its exit, its errors and its leaks.
#include "broker_core/server/text_fields.h"
#include "broker_core/wal/frame.h"
#include "sim/oracle/check_place.h"
#include "sim/oracle/oracle.h"

#include <map>

namespace brokersim {
namespace {

using broker::wal::ParsedName;

/// Whether its disk gave the process a reason to stop.
bool has_disk_excuse(const Oracle& oracle, const Host& host) {
    return host.met_trouble(oracle.config.tuning.wal) ||
           oracle.losses().disk(host.number).lost_synced_data;
}

/// Whether every replica that serves has stored its whole log.
bool has_stored_logs(const Host& host, const broker::Topics& topics) {
    return std::ranges::all_of(topics.partitions(), [&](const broker::PartitionInfo& info) {
        const broker::Replica* const own = host.serving(info.id);
        return own == nullptr || own->raft().stable() >= own->raft().log().last_index();
    });
}

/// The files of one partition on one disk, counted by kind.
struct FileCounts {
    std::uint64_t segments = 0;
    std::uint64_t replaced = 0;   // segments before the last one that the snapshot reaches
    std::uint64_t obsolete = 0;   // snapshots, and indexes of removed segments
    std::uint64_t abandoned = 0;  // temporary files, and segments outside the chain of the newest
};

std::map<PartitionId, FileCounts> count_files(const Host& host) {
    constexpr std::string_view index_suffix = ".index";
    const DiskFiles& files = host.disk->files();
    std::map<PartitionId, FileCounts> all;
    for (const auto& [name, inode] : files.names()) {  // ascending by segment
        bool const is_index = name.ends_with(index_suffix);
        std::string const owner =
            is_index ? name.substr(0, name.size() - index_suffix.size()) + ".log" : name;
        std::optional<ParsedName> const parsed = broker::wal::parse_name(owner);
        const broker::Replica* const replica = parsed ? host.serving(parsed->partition) : nullptr;
        if (replica == nullptr) {
            continue;
        }
        FileCounts& counts = all[replica->partition()];
        if (is_index ? !files.names().contains(owner) : parsed->kind == ParsedName::Kind::base) {
            ++counts.obsolete;
        } else if (parsed->kind == ParsedName::Kind::temporary) {
            ++counts.abandoned;
        } else if (!is_index && parsed->kind == ParsedName::Kind::segment) {
            const DiskFile& file = files.contents().at(inode);
            auto const header = broker::wal::decode_segment_header(file.read(
                0, std::min<std::uint64_t>(file.size, broker::wal::segment_header_bytes)));
            if (header && header->first_index <= replica->raft().log().first_index()) {
                counts.replaced = counts.segments;
            }
            ++counts.segments;
        }
    }
    return all;
}

/// A segment also ends early when the next frame does not fit. That frame is in another segment, so
/// the fullest segment bounds its size.
std::uint64_t unused_bytes(const DiskFiles& files) {
    std::vector<const DiskFile*> segments;
    std::uint64_t largest_frame = 0;
    for (const auto& [name, inode] : files.names()) {
        std::optional<ParsedName> const parsed = broker::wal::parse_name(name);
        if (parsed && parsed->segment != broker::SegmentId{}) {
            segments.push_back(&files.contents().at(inode));
            largest_frame = std::max<std::uint64_t>(largest_frame, segments.back()->written_end);
        }
    }
    std::uint64_t unused = 0;
    for (const DiskFile* const segment : segments) {
        unused += segment->size - std::min(segment->size, segment->written_end + largest_frame);
    }
    return unused;
}

/// All files of a damaged log stay until a leader sends entries, since they may be the only copy.
/// For a deleted topic that may never happen. And a broker retries a failed removal only when it
/// needs the space, or at its next start.
bool may_keep_files(const Host& host, const broker::Topics& topics) {
    auto const is_damaged = [&](const broker::PartitionInfo& info) {
        const broker::Replica* const replica = host.serving(info.id);
        // A forced reconfiguration lets a damaged log vote before any entry arrives.
        return replica != nullptr &&
               (!replica->raft().ballot().can_vote() ||
                (replica->raft().membership().is_forced() &&
                 host.node()->probes().count(broker::Probe::wal_damage_found) > 0));
    };
    return std::ranges::any_of(topics.partitions(), is_damaged) ||
           trouble_of(*host.disk).failed_cleanups > host.process.trouble_before.failed_cleanups;
}

/// L8: a broker gives back the space that it allocated and does not use. A process that dies leaves
/// most of its last segment empty, so a broker that restarts often could fill its disk with zeros.
/// The same holds for files that a snapshot has replaced or a crash has left.
void check_space(Oracle& oracle, const Host& host) {
    auto const count = [&](const CounterBudget& budget, std::uint64_t used, std::string_view name,
                           std::uint64_t units = 1) {
        charge(oracle.violations(), oracle.config.tuning, budget, {used, host.number, name, units});
    };
    // The log writer prepares segments for entries that it has yet to write.
    bool const is_stored = has_stored_logs(host, oracle.topics);
    // A snapshot that is being written replaces segments that the broker removes next.
    if (host.disk->operations().none_in_flight()) {
        for (auto [partition, counts] : count_files(host)) {
            // A disk that was not healed may stay too full for the snapshot.
            bool const is_compacting = host.disk->files().spec().capacity != 0 &&
                                       host.serving(partition)->wal().compacting();
            for (const Segment& segment : oracle.truth().files(host.number, partition).segments) {
                counts.abandoned += segment.linked && segment.passed_over ? 1U : 0U;
            }
            const std::string& name = oracle.name_of(partition);
            count(budgets::replaced_segments, is_compacting ? 0 : counts.replaced, name);
            count(budgets::obsolete_files, counts.obsolete, name);
            count(budgets::abandoned_files, is_stored ? counts.abandoned : 0, name);
        }
    }
    if (is_stored) {
        count(budgets::unused_bytes, unused_bytes(host.disk->files()), {},
              oracle.topics.partitions().size());
    }
}

/// L8: a broker frees the memory of finished work.
void check_memory(Oracle& oracle, const Host& host) {
    auto const count = [&](const CounterBudget& budget, std::uint64_t used,
                           std::string_view name = {}, std::uint64_t units = 1) {
        charge(oracle.violations(), oracle.config.tuning, budget, {used, host.number, name, units});
    };
    std::uint64_t open = 0;
    std::uint64_t owed = 0;        // responses
    bool has_silent = false;       // no response tells when a request with acks=0 is over
    std::uint64_t idle_bytes = 0;  // that it holds for connections on which it owes nothing
    for (std::uint32_t id = 0; id < oracle.network.connections().attempts(); ++id) {
        const Connection& one = oracle.network.connections().at(id);
        if (one.known_to_broker && one.broker == host.index() &&
            one.incarnation == host.incarnation) {
            ++open;
            owed += one.arrived;
            has_silent = has_silent || one.took_silent;
        }
        if (id < host.network.memory.size() && one.reaches(host.incarnation) &&
            one.known_to_broker && one.expected.empty() && one.read) {
            const broker::Network::Held& held = host.network.memory[id].held;
            idle_bytes += held.working_bytes + held.responses_bytes + held.requests_bytes;
        }
    }
    broker::NodeMetrics const metrics = host.node()->metrics();
    count(budgets::connections, metrics.connections, {}, open);
    count(budgets::open_requests, has_silent ? 0 : metrics.requests_unanswered, {}, owed);
    count(budgets::idle_connection_bytes, idle_bytes);
    if (!has_stored_logs(host, oracle.topics)) {
        return;
    }
    const broker::BrokerTuning& tuning = oracle.config.tuning.broker;
    auto const replicas = std::ranges::count_if(oracle.topics.partitions(), [&](const auto& info) {
        return host.replica(info.id) != nullptr;
    });
    std::uint64_t const share = tuning.shared_memory_bytes /
                                static_cast<std::uint64_t>(std::max<std::int64_t>(replicas, 1));
    for (const PartitionModel& partition : oracle.model().partitions) {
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
        require(oracle.violations(), "L8.memory", held == log.whole_bytes(), host.number,
                "keeps {} bytes of payloads of {} in memory, and counts {}", held, partition.name,
                log.whole_bytes());
        count(budgets::payload_bytes, log.last_shed() < commit ? held : 0, partition.name,
              std::min(tuning.hot_buffer_bytes, share - std::min(share, tuning.replica_bytes)));
        count(budgets::undo_records,
              commit == log.last_index() ? replica->records().producers().undo_size() : 0,
              partition.name);
    }
    // All logs are stored, so only a produce request that awaits its response holds bytes.
    if (metrics.requests_unanswered == metrics.fetches_parked) {
        count(budgets::leaked_bytes, metrics.admitted_bytes);
    }
}

}  // namespace

bool Oracle::excuses(const Host& host, const FailedStart& failure) {
    bool const is_full = failure.lacks_space && host.met_full_disk();
    if (!failure.tripped_check && (is_full || has_disk_excuse(*this, host))) {
        return true;
    }
    violations_.add("R24.start", host.number, [&] {
        return fmt::format("n{}/{} did not start: {}", host.number, host.incarnation,
                           failure.reason);
    });
    return false;
}

bool Oracle::excuses_exit(const Host& host) {
    bool const met_loss = host.process.server->stopped_for_lost_records();
    if (met_loss ? losses().silently_exceeded() : has_disk_excuse(*this, host)) {
        return true;
    }
    report("R24.stop", host.number, "stopped {}",
           met_loss ? "because its leader lacks committed records"
                    : "for a disk error that its disk never reported");
    return false;
}

bool Oracle::excuses(const Host& host, const broker::CheckFailure& failure) {
    bool const is_excused = failure.takes_quorum && losses().silently_exceeded();
    auto const text = [&] {
        return fmt::format("{}:{}: {} failed in {}", file_of(failure), failure.line,
                           failure.condition, failure.function);
    };
    if (failure.rule != nullptr) {
        violations_.add(failure.rule, host.number, text);
    } else if (!is_excused) {
        violations_.add_check(place_of(failure), host.number, text);
    }
    return is_excused;
}

void Oracle::check_clean_mark(const Host& host, const broker::wal::RecoveryReport& recovery) {
    if (recovery.clean_stop || recovery.damaged) {
        return;
    }
    std::optional<std::uint32_t> const mark =
        host.disk->files().inode_named(broker::wal::clean_mark_name(recovery.partition));
    if (!mark || !host.disk->faults().damage.is_damaged(*mark)) {
        report("B15.mark", host.number, "stopped gracefully, and {} has no clean-shutdown mark",
               name_of(recovery.partition));
    }
}

// Otherwise a copy of the directory that lacks the partition would pass for complete. This reads
// the manifest from the media, without the broker's decoder.
void Oracle::check_listed(const Host& host, PartitionId partition) {
    ByteSpan const manifest = host.disk->files().durable_bytes(broker::server::manifest_name);
    require(violations_, "R27.unlisted",
            broker::server::as_text(manifest).contains(fmt::format("\nheld {}\n", partition)),
            host.number, "serves {}, which its durable manifest does not list", name_of(partition));
}

// A later sync proves nothing, so a power loss may lose a snapshot but keep the later removals.
void Oracle::check_directory_sync(const Host& host, const broker::DiskDone& done) {
    if (done.outcome == broker::DiskOutcome::io_error) {
        PartitionId const partition = broker::partition_of(done.op);
        require(violations_, "R24.directory",
                partition == broker::server::whole_directory ? !host.up()
                                                             : host.replica(partition) == nullptr,
                host.number, "continues after a failed sync of its directory");
    }
}

// While its connection stays open, the producer never looks for the leader.
void Oracle::check_silent_request(const Host& host, const Connection& connection,
                                  std::uint64_t proposed) {
    // The broker stops reading a connection while a request waits for admission.
    bool const reads =
        connection.reaches(host.incarnation) && connection.known_to_broker && connection.read;
    require(violations_, "B14.silent", !reads || host.proposals() != proposed, host.number,
            "drops a batch of client {} (acks=0), and keeps its connection open",
            connection.client + 1);
}

void Oracle::check_self_transfer(const Host& host, PartitionId partition, bool accepted) {
    require(violations_, "R26.target", !accepted, host.number,
            "accepts to transfer the leadership of {} to itself", name_of(partition));
}

// Otherwise the standstill of the replica would be excused as a result of damage.
void Oracle::check_forced(const Host& host, PartitionId partition) {
    const broker::raft::Raft& raft = host.serving(partition)->raft();
    require(violations_, "R26.forced",
            raft.is_electable() && raft.configuration() == Configuration{{host.member()}, {}, {}},
            host.number,
            "knows no leader of {} and was forced to continue alone, but cannot elect itself",
            name_of(partition));
}

void Oracle::check_leaks(const Host& host) {
    if (!may_keep_files(host, topics)) {
        check_space(*this, host);
    }
    check_memory(*this, host);
    publish(BrokerSettled{host.at(now())});
}

std::uint64_t Oracle::usual_events(std::uint64_t messages) const {
    constexpr std::uint64_t room = 8;
    std::uint64_t const partitions = topics.partitions().size();
    auto const heartbeats = static_cast<std::uint64_t>(
        now().nanoseconds() / config.tuning.raft.heartbeat.nanoseconds() + 1);
    // A request is sent, answered and timed; its batch is sent, written, synced and confirmed on
    // each replica.
    std::uint64_t const per_request = 3 + config.brokers * 6;
    // A message is passed to its producer, and may expire there. Requests do not bound these
    // events: one may carry thousands of messages, or none may be sent.
    constexpr std::uint64_t per_message = 2;
    // A client tries to connect after its back-off, is refused, and hears of the close. While all
    // brokers are down, it sends no request.
    constexpr std::uint64_t per_attempt = 3;
    // A restart rewrites the hard state and the tail of each log, and removes leftover files.
    constexpr std::uint64_t per_recovered_log = 24;
    std::uint64_t events = room * (heartbeats * partitions * config.brokers * 3 +
                                   network.connections().requests() * per_request);
    for (const Host& host : hosts) {
        events += host.ended.lives.size() * partitions * per_recovered_log;
    }
    return events + messages * per_message + network.connections().attempts() * per_attempt;
}

void Oracle::on_end(std::uint64_t events, std::uint64_t usual) {
    for (const Host& host : hosts) {
        for (const broker::PartitionInfo& info : topics.partitions()) {
            const broker::Replica* const replica = host.serving(info.id);
            if (enabled_ && replica != nullptr && life(info.id).exists &&
                info.id.value() != config.offsets_partition) {
                records_.on_end(now(), host.number, *replica);
            }
        }
    }
    // Followers that hear their leader do not campaign. So elections follow the timeouts that fit
    // into the run, and the transfers that an administrator or a stopping broker starts.
    Duration const least = std::max(
        config.tuning.raft.election_timeout - config.tuning.raft.heartbeat, Duration{1'000'000});
    auto const timeouts = static_cast<std::uint64_t>(now().nanoseconds() / least.nanoseconds());
    for (const PartitionModel& partition : model_.partitions) {
        charge(violations_, config.tuning, budgets::elections,
               {partition.elections, 0, partition.name,
                (timeouts + 1) * 4 + config.plan.size() * config.brokers});
    }
    Usage snapshots{.units = 0};
    for (const NodeLife& process : lives_of(hosts)) {
        using enum broker::Probe;
        snapshots.count += process.probes.count(snapshot_started);
        for (broker::Probe const cause : {log_compacted, leader_elected, recovery_started}) {
            snapshots.units += process.probes.count(cause) * config.brokers;
        }
    }
    charge(violations_, config.tuning, budgets::snapshots_sent, snapshots);
    charge(violations_, config.tuning, budgets::events, {.count = events, .units = usual});
}

}  // namespace brokersim
