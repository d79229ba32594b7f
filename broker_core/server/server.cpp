// Passes each event through the parts of the server to its node.
#include "broker_core/server/server.h"

#include "broker_core/server/damage.h"

#include <algorithm>
#include <utility>

namespace broker::server {

namespace {

NodeConfig node_config(const ServerConfig& config, const ManifestStore& manifest) {
    return {.identity = manifest.current().identity,
            .topics = config.topics,
            .tuning = config.tuning,
            .seed = config.seed,
            .brokers = config.brokers,
            .decompressor = config.decompressor,
            .first_fresh = first_fresh(manifest.current(), *config.topics),
            .recorded = &manifest.recorded()};
}

}  // namespace

Server::Server(const ServerConfig& config, const Machine& machine, Manifest manifest,
               std::vector<AcceptedLoss> losses)
    : machine_{machine},
      topics_{*config.topics},
      peer_patience_{config.tuning.raft.election_timeout * 3},
      manifest_{std::move(manifest), machine.disk, machine.log},
      peers_{config, manifest_, machine.log},
      node_disk_{machine.disk},
      node_{node_config(config, manifest_), node_disk_, machine.network},
      lost_{config, manifest_, machine.disk, machine.log},
      forced_{config, std::move(losses), machine.log},
      admission_{config},
      health_{config, machine.log} {}

// ---------------------------------------------------------------------------------------------
// Boot

Result<void> Server::boot() {
    const wal::DiskIdentity& identity = manifest().identity;
    if (identity.disk != topics_.formed_with(identity.node).disk) {
        machine_.log.say(
            "runs on a disk that replaced a lost one: votes on a partition once it has its log");
    }
    machine_.log.say("starts: reads the log of {} partitions", topics_.partitions().size());
    std::size_t reported = 0;
    auto const report = [&] {
        while (reported < recoveries_.size()) {
            say_recovery(recoveries_[reported++]);
        }
    };
    Result<void> const booted = node_.boot_each([&](const wal::RecoveryReport& read) {
        recoveries_.push_back(read);
        if (!machine_.queue.is_backed_up()) {
            return Result<void>{};
        }
        report();  // before the files change
        return finish_recoveries();
    });
    if (!booted) {
        machine_.log.say("did not start: {}", booted.error().where);
        if (booted.error().code == ErrorCode::damaged) {
            for (const PartitionInfo& info : topics_.partitions()) {
                say_damage(info.id);
            }
        }
        return booted;
    }
    report();
    deadline_ = machine_.clock().monotonic;  // a broker without replicas gets no other event
    return {};
}

Result<void> Server::finish_recoveries() {
    constexpr int rounds_max = 32;  // twice what a recovery and its manifest take
    for (int round = 0; round < rounds_max; ++round) {
        for (std::size_t due = machine_.queue.pending(); due > 0; --due) {
            DiskDone done = machine_.queue.wait();
            step(machine_.clock(), std::move(done));
            if (node_.over()) {
                return fail(ErrorCode::io_error, "disk: the recovered log cannot be written");
            }
        }
    }
    return {};
}

void Server::say_recovery(const wal::RecoveryReport& report) {
    bool const is_sole = manifest().is_sole(topics_.partition(report.partition));
    if (report.damaged || (is_sole && report.awaits_repair)) {
        machine_.log.say(
            "{} recovered, damaged: {}", topics_.label(report.partition),
            is_sole ? "it has no other replica and stays without a leader; --accept-loss goes on "
                      "with the records before the damage"
                    : "its peers must repair it, which takes a majority without this broker");
        say_damage(report.partition);
    } else if (report.torn) {
        machine_.log.say(
            "{} recovered, a torn tail is truncated: {} unreadable bytes, of which no sync is "
            "recorded",
            topics_.label(report.partition), report.bytes_cut);
    }
}

void Server::say_damage(PartitionId partition) {
    if (auto const place = find_damage(machine_.disk, manifest().identity, partition)) {
        machine_.log.say("{} is damaged in file {} at byte {}", topics_.label(partition),
                         place->file, place->offset);
    }
}

// ---------------------------------------------------------------------------------------------
// Steps

const Event& Server::step(Instant now, const Event& event) {
    node_disk_.on_event(now.monotonic, std::get_if<DiskDone>(&event));
    const Event& passed = step_node(now, event);
    health_.on_step(now.monotonic, node_);
    if (node_.state() == NodeState::closed) {
        node_disk_.submit_all();
    }
    if (node_.over()) {
        say_end();
    } else {
        after_step(now.monotonic);
    }
    return passed;
}

const Event& Server::step_node(Instant now, const Event& event) {
    if (lost_.needs_restart()) {
        node_.halt(now);
        return event;
    }
    if (const auto* const done = std::get_if<DiskDone>(&event)) {
        on_disk_done(now, event, *done);
        return event;
    }
    if (const auto* const datagram = std::get_if<DatagramReceived>(&event)) {
        return on_datagram(now, event, *datagram);
    }
    if (const auto* const request = std::get_if<RequestReceived>(&event)) {
        if (std::optional<std::string> const line = unsupported_.report(request->frame)) {
            machine_.log.write(*line);
        }
    } else if (std::holds_alternative<DeadlineReached>(event)) {
        return on_deadline(now, event);
    } else if (const auto* const closed = std::get_if<ConnectionClosed>(&event)) {
        peers_.on_closed(closed->connection);
    } else if (std::holds_alternative<StopRequested>(event) && node_.accepting()) {
        machine_.log.say("stops: answers what it has accepted, and hands its partitions over");
    }
    node_.step(now, event);
    return event;
}

const Event& Server::on_datagram(Instant now, const Event& event,
                                 const DatagramReceived& datagram) {
    std::optional<ByteSpan> const part = peers_.screen(datagram);
    if (!part) {
        node_.step(now, event);
        return event;
    }
    substitute_ = DatagramReceived{datagram.from, *part, datagram.link};
    node_.step(now, substitute_);
    return substitute_;
}

void Server::on_disk_done(Instant now, const Event& event, const DiskDone& done) {
    PartitionId const partition = partition_of(done.op);
    if (partition == whole_directory) {
        std::vector<PartitionId> listed;
        if (!lost_.on_disk_done(done, node_)) {
            listed = manifest_.on_disk_done(now.monotonic, done);
        }
        if (manifest_.failed() || lost_.failed() || lost_.needs_restart()) {
            node_.halt(now);
        } else {
            node_.on_recorded(now, listed);
        }
        return;
    }
    node_.step(now, event);
    // Only now is its hard state durable. Listed earlier, it would look lost after a crash.
    const Replica* const replica = node_.replica(partition);
    if (replica != nullptr && replica->awaits_listing() && !manifest().held.contains(partition)) {
        manifest_.edit().held.insert(partition);
    }
}

const Event& Server::on_deadline(Instant now, const Event& event) {
    if (now.monotonic >= foreign_deadline(now.monotonic)) {
        stopped_as_foreign_ = true;
        node_.halt(now);
        return event;
    }
    if (now.monotonic < forced_.next_deadline()) {
        node_.step(now, event);
        return event;
    }
    substitute_ = forced_.take_due(node_);
    node_.step(now, substitute_);
    for (const Fact& fact : node_.facts()) {
        if (fact.kind == FactKind::admin_refused) {
            machine_.log.say("could not force a leader for {}: {}", topics_.label(fact.partition),
                             fact.reason);
        }
    }
    return substitute_;
}

void Server::after_step(Time now) {
    for (const Fact& fact : node_.facts()) {
        if (fact.kind == FactKind::serving || fact.kind == FactKind::appended ||
            fact.kind == FactKind::committed || fact.kind == FactKind::installed) {
            note_members(fact.partition);
        } else if (fact.kind == FactKind::contradicted || fact.kind == FactKind::diverged) {
            lost_.on_conflict(fact, node_);
        }
    }
    if (auto const [wishes, changes] = node_.wishes();
        std::exchange(wish_changes_, changes) != changes) {
        manifest_.edit().wishes = wishes;
    }
    lost_.maybe_checkpoint(now, node_);
    manifest_.flush(now);
    deadline_ = earlier(manifest_.next_deadline(), health_.next_deadline());
    if (!forced_.empty()) {
        forced_.review(now, node_);
        deadline_ = earlier(deadline_, forced_.next_deadline());
    }
    if (peers_.is_foreign()) {
        deadline_ = earlier(deadline_, foreign_deadline(now));
    } else if (!admission_.is_open()) {
        admission_.review(now, node_);
        deadline_ = earlier(deadline_, admission_.next_deadline());
    }
}

void Server::note_members(PartitionId partition) {
    const Replica* const replica = node_.replica(partition);
    if (replica == nullptr || !replica->serving()) {
        return;
    }
    const raft::Raft& raft = replica->raft();
    BrokerId const self = manifest().identity.node;
    bool const is_sole = is_sole_member(raft.configuration(), self);
    // A damaged log may have lost the entries that changed the members.
    if (is_sole == manifest().is_sole(topics_.partition(partition)) || !raft.ballot().can_vote()) {
        return;
    }
    // The other replicas count until their removal is committed.
    if (is_sole && !is_sole_member(raft.membership().configuration_at(raft.commit()), self)) {
        return;
    }
    manifest_.edit().moved.insert_or_assign(partition,
                                            is_sole ? Replicas::sole : Replicas::replicated);
}

Time Server::foreign_deadline(Time now) {
    if (!peers_.is_foreign()) {
        return Time::never();
    }
    foreign_since_ = std::min(foreign_since_, now);
    return admission_.is_open() ? foreign_since_ : foreign_since_ + peer_patience_;
}

void Server::say_end() {
    if (node_.state() == NodeState::closed) {
        machine_.log.write(node_.clean() ? "stopped" : "stopped uncleanly: grace period over");
    } else if (stopped_as_foreign_) {
        machine_.log.say(
            "stopped at once: its data directory belongs to another cluster than those of the "
            "majority");
    } else if (lost_.needs_restart()) {
        machine_.log.say(
            "stopped at once: only a new start can drop the lost records; start again");
    } else if (node_.probes().count(Probe::log_damage_met) > 0) {
        machine_.log.say(
            "stopped at once: a record in its log is damaged; the next start reads the whole log, "
            "and names the place");
    } else {
        machine_.log.say(
            "stopped at once: the disk failed a write, sync or read, and nothing more can be "
            "promised; see the kernel's log, then start again");
    }
}

}  // namespace broker::server
