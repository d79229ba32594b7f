// A single thread. The event loop blocks while the disk works, so a sync delays everything else
// that is due; the timeouts of machine_tuning() allow for that.
#include "broker_core/posix/daemon.h"

#include "broker_core/base/hash.h"
#include "broker_core/posix/accept_loss.h"
#include "broker_core/posix/cluster_layout.h"
#include "broker_core/posix/damage.h"
#include "broker_core/posix/descriptors.h"
#include "broker_core/posix/health.h"
#include "broker_core/posix/held_partitions.h"
#include "broker_core/posix/log.h"
#include "broker_core/posix/sole_replicas.h"
#include "broker_core/posix/stop_signals.h"
#include "broker_core/posix/watch_file.h"
#include "broker_core/posix/whole_file.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <random>
#include <utility>

namespace broker::posix {
namespace {

constexpr int exit_clean = 0;
constexpr int exit_failed = 1;
constexpr int exit_machine = 75;  // EX_TEMPFAIL of sysexits.h
constexpr int exit_of_signals = 128;
constexpr Duration longest_wait = 1_s;
constexpr std::chrono::seconds farewell{1};  // for clients to receive their last responses
// A partition without a majority finds no leader: after this time, clients of the others are
// served.
constexpr Duration leader_patience = 5_s;

Instant instant_now() {
    auto const monotonic = std::chrono::steady_clock::now().time_since_epoch();
    auto const wall = std::chrono::system_clock::now().time_since_epoch();
    using std::chrono::duration_cast, std::chrono::nanoseconds;
    return Instant{Time{duration_cast<nanoseconds>(monotonic).count()},
                   Time{duration_cast<nanoseconds>(wall).count()}};
}

std::uint64_t drawn_seed() {
    std::random_device device;
    std::uint64_t const high = device();
    return (high << 32U) | device();
}

std::vector<std::string> labels_of(const std::vector<TopicConfig>& topics) {
    std::vector<std::string> labels;
    for (const TopicConfig& topic : topics) {
        labels.push_back(
            fmt::format("{}:{}:{}", topic.name, topic.partitions, topic.replication_factor));
    }
    return labels;
}

/// What a data directory says about its partitions, besides their logs.
struct PartitionLists {
    HeldPartitions held;
    SoleReplicas sole;
};

class Daemon {
public:
    Daemon(const DaemonConfig& config, const NodeConfig& node, PosixDisk& disk,
           SocketNetwork& network, const StopSignals& signals, PartitionLists lists,
           WatchFile* watch)
        : log_{config.id},
          signals_{signals},
          identity_{node.identity},
          topics_{*node.topics},
          layout_{identity_.cluster, topics_.brokers(), labels_of(config.topics)},
          disk_{disk},
          network_{network},
          held_{std::move(lists.held)},
          sole_{std::move(lists.sole)},
          watch_{watch},
          node_{node, disk, network},
          health_{log_, topics_, config.brokers} {
        network.introduce_with(encode_layout_notice(layout_));
    }

    int run() {
        if (identity_.disk != topics_.formed_with(identity_.node).disk) {
            log_.say(
                "runs on a disk that replaced a lost one: votes on a partition once it has its "
                "log");
        }
        // After the machine has started, this takes as long as the disk needs for the whole log. No
        // connection is accepted meanwhile: a client would wait for an answer that other brokers
        // have.
        log_.say("starts: reads the log of {} partitions", topics_.partitions().size());
        Result<std::vector<wal::RecoveryReport>> const booted = [this] {
            StopAtOnce const meanwhile{signals_, log_};
            return node_.boot();
        }();
        if (!booted) {
            log_.say("did not start: {}", booted.error().where);
            if (booted.error().code == ErrorCode::damaged) {
                for (const PartitionInfo& info : topics_.partitions()) {
                    say_damage(info.id);
                }
            }
            return exit_failed;
        }
        for (const wal::RecoveryReport& report : *booted) {
            say_recovery(report);
        }
        if (!admits(Admits::brokers)) {
            return exit_machine;
        }
        bool stopping = false;
        while (!node_.over()) {
            if (int const signal = signals_.take(); signal != 0) {
                if (std::exchange(stopping, true)) {
                    std::_Exit(exit_of_signals + signal);
                }
                log_.say("stops: answers what it has accepted, and hands its partitions over");
                step(StopRequested{});
            }
            bool const busy = handle_pending();
            if (!may_go_on(held_.store(disk_), "held-partitions") ||
                !may_go_on(sole_.store(disk_), "moved-partitions")) {
                return exit_failed;
            }
            if (!admits_clients_ && is_able_to_answer()) {
                admits_clients_ = true;
                if (!admits(Admits::everyone)) {
                    return exit_machine;
                }
                log_.say("accepts clients");
            }
            health_.look(instant_now().monotonic, node_, network_);
            show();
            network_.wait(busy ? Duration{} : time_left(), signals_.descriptor());
        }
        show();
        auto const until = std::chrono::steady_clock::now() + farewell;
        while (network_.unsent() > 0 && std::chrono::steady_clock::now() < until) {
            network_.wait(10_ms, signals_.descriptor());
        }
        bool const clean = node_.state() == NodeState::closed && node_.clean();
        log_.say("{}", clean                                ? "stopped"
                       : node_.state() == NodeState::closed ? "stopped uncleanly: grace period over"
                                                            : reason_of_failure());
        return clean ? exit_clean : exit_failed;
    }

private:
    [[nodiscard]] const char* reason_of_failure() const {
        return node_.probes().count(Probe::log_damage_met) > 0
                   ? "stopped at once: a record in its log is damaged; the next start reads the "
                     "whole log, and names the place"
                   : "stopped at once: the disk failed a write, sync or read, and nothing more can "
                     "be promised; see the kernel's log, then start again";
    }

    /// stored: the result of writing that file.
    bool may_go_on(const Result<void>& stored, std::string_view file) {
        if (stored) {
            return true;
        }
        if (stored.error().code == ErrorCode::no_space) {
            log_.say("has no space for the file {}; the next start writes it", file);
            return true;
        }
        // The kernel reports a failed sync of the directory once, and the logs rely on it, too.
        log_.say(
            "stopped at once: the disk failed a write or sync; see the kernel's log, then start "
            "again");
        return false;
    }

    void show() {
        if (watch_ != nullptr) {
            watch_->show(node_.probes(), admits_clients_);
        }
    }

    void say_recovery(const wal::RecoveryReport& report) {
        std::string const name = topics_.label(report.partition);
        if (report.damaged) {
            bool const alone = sole_.contains(report.partition);
            log_.say("{} recovered, damaged: {}", name,
                     alone ? "it has no other replica and stays without a leader; --accept-loss "
                             "goes on with the records before the damage"
                           : "its peers must repair it");
            say_damage(report.partition);
        } else if (report.torn) {
            log_.say("{} recovered, a torn tail is truncated: {} bytes that were not synced", name,
                     report.bytes_cut);
        }
    }

    void say_damage(PartitionId partition) {
        if (auto const place = find_damage(disk_, identity_, partition)) {
            log_.say("{} is damaged in file {} at byte {}", topics_.label(partition), place->file,
                     place->offset);
        }
    }

    void note_members(const Fact& fact) {
        bool const may_change = fact.kind == FactKind::serving || fact.kind == FactKind::appended ||
                                fact.kind == FactKind::committed ||
                                fact.kind == FactKind::installed;
        const Replica* const replica = may_change ? node_.replica(fact.partition) : nullptr;
        if (replica != nullptr && replica->serving()) {
            sole_.update(*replica);
        }
    }

    void step(const Event& event) {
        if (node_.over()) {
            return;
        }
        node_.step(instant_now(), event);
        for (const Fact& fact : node_.facts()) {
            note_members(fact);
            if (fact.kind == FactKind::serving) {
                log_.say("{} is recovered up to index {}", topics_.label(fact.partition),
                         fact.index.value());
                health_.begins(*node_.replica(fact.partition));
                held_.add(fact.partition);
            } else if (fact.kind == FactKind::became_leader) {
                log_.say("leads {} in term {}", topics_.label(fact.partition), fact.term.value());
            } else if (fact.kind == FactKind::stepped_down) {
                log_.say("no longer leads {}", topics_.label(fact.partition));
            } else if (fact.kind == FactKind::transfer_failed) {
                log_.say("could not transfer the leadership of {}: {}",
                         topics_.label(fact.partition), fact.reason);
            }
        }
    }

    /// Whether the node is to see it.
    bool screen(const DatagramReceived& datagram) {
        if (std::optional<ClusterLayout> const layout = decode_layout_notice(datagram.bytes)) {
            if (std::optional<Contradiction> const found = contradiction(layout_, *layout)) {
                log_.say("disagrees with n{}: {}", datagram.from.value(), found->how);
                std::erase_if(contradictions_,
                              [this](const auto& each) { return !network_.is_open(each.first); });
                contradictions_.insert_or_assign(network_.last_sender(), *found);
            }
            return false;
        }
        auto const at = contradictions_.find(network_.last_sender());
        return at == contradictions_.end() || at->second.permits(datagram.bytes, topics_);
    }

    /// Returns whether there was anything to do.
    bool handle_pending() {
        bool busy = false;
        while (std::optional<Event> const event = network_.next()) {
            const auto* const datagram = std::get_if<DatagramReceived>(&*event);
            if (datagram == nullptr || screen(*datagram)) {
                step(*event);
            }
            busy = true;
        }
        // Operations that these completions submit are performed after the next look at the
        // network.
        for (std::size_t due = disk_.pending(); due > 0; --due) {
            step(disk_.complete());
            busy = true;
        }
        if (!node_.over() && node_.next_deadline() <= instant_now().monotonic) {
            step(DeadlineReached{});
            busy = true;
        }
        if (!node_.accepting()) {
            (void)network_.admit(Admits::none);  // cannot fail
        }
        return busy;
    }

    bool admits(Admits whom) {
        Result<void> const admitted = network_.admit(whom);
        if (!admitted) {
            log_.say("did not start: {}", admitted.error().where);
        }
        return admitted.has_value();
    }

    /// Whether a client gets better answers here than "not yet": every partition is recovered and
    /// knows its leader.
    bool is_able_to_answer() {
        if (!node_.accepting() || !node_.serving()) {
            return false;
        }
        Time const now = instant_now().monotonic;
        serving_since_ = std::min(serving_since_, now);
        auto const has_leader = [&](const PartitionInfo& info) {
            return node_.replica(info.id) == nullptr || node_.leader_of(info.id, now) != BrokerId{};
        };
        return now - serving_since_ > leader_patience ||
               std::all_of(topics_.partitions().begin(), topics_.partitions().end(), has_leader);
    }

    [[nodiscard]] Duration time_left() const {
        Time const due = node_.next_deadline();
        Time const now = instant_now().monotonic;
        return due > now + longest_wait ? longest_wait : std::max(due - now, Duration{});
    }

    Log log_;
    const StopSignals& signals_;
    wal::DiskIdentity identity_;
    const Topics& topics_;
    ClusterLayout layout_;
    std::map<ConnectionId, Contradiction> contradictions_;
    PosixDisk& disk_;
    SocketNetwork& network_;
    HeldPartitions held_;
    SoleReplicas sole_;
    WatchFile* watch_;  // nullptr: none
    Node node_;
    Health health_;
    bool admits_clients_ = false;
    Time serving_since_ = Time::never();
};

/// subject: the directory, if the error is about it.
int refuse(const Log& log, const std::string& subject, const Error& error) {
    log.say("did not start: {}{}{}", error.where, subject.empty() ? "" : ": ", subject);
    if (error.code == ErrorCode::not_found && !subject.empty()) {
        log.say(
            "use --new-cluster to form a new cluster, --new-disk if the former disk is lost "
            "permanently");
    }
    return exit_machine;
}

/// Whether the directory has the files of all partitions that it has held.
bool is_complete(const std::vector<PartitionId>& missing, const DaemonConfig& config,
                 const Topics& topics, const Log& log) {
    for (PartitionId const partition : missing) {
        bool const is_known = partition.value() < topics.partitions().size();
        log.say("did not start: {} has held {}, and its file {} is missing", config.directory,
                is_known ? topics.label(partition) : "an unknown partition",
                wal::hard_state_name(partition));
    }
    if (!missing.empty()) {
        log.say(
            "restore the files, or start on an empty directory with --new-disk. A partition "
            "that never had another replica begins anew if you delete its other files and "
            "held-partitions");
    }
    return missing.empty();
}

void limit_connections(const DaemonConfig& config, const HeldPartitions& held,
                       SocketNetwork& network, const Log& log) {
    Descriptors const descriptors =
        claim_descriptors(std::max(partitions_formed(config), held.count()), config.brokers.size());
    network.limit_connections(descriptors.for_connections());
    if (descriptors.limit < descriptors.reserved + descriptors.for_connections()) {
        log.say(
            "can open only {} files, and its partitions may need {}: raise the limit of the "
            "process",
            descriptors.limit, descriptors.reserved);
    }
}

}  // namespace

int serve(const DaemonConfig& config) {
    Log const log{config.id};
    StopSignals const signals;
    auto const brokers = static_cast<std::uint32_t>(config.brokers.size());
    if (config.new_disk != NewDisk::refuse) {
        if (Result<void> const made = make_directory(config.directory); !made) {
            return refuse(log, config.directory, made.error());
        }
    }
    Result<std::unique_ptr<PosixDisk>> const disk = PosixDisk::open(config.directory);
    if (!disk) {
        return refuse(log, config.directory, disk.error());
    }
    if (config.new_disk == NewDisk::forms && !labelled_topics(config.directory).empty()) {
        log.say(
            "no longer needs --new-cluster; remove it, or after the loss of this disk an empty "
            "directory would pass for it");
    }
    Result<DiskLabel> const label =
        label_disk(**disk, ClusterId{hash_text(config.cluster)}, BrokerId{config.id}, brokers,
                   labels_of(config.topics), config.new_disk);
    if (!label) {
        return refuse(log, config.directory, label.error());
    }
    if (label->brokers != brokers) {
        log.say(
            "did not start: {} belongs to a cluster of {} brokers, and --broker names {}. The "
            "number decides which brokers hold a partition, so it stays. To have more brokers, "
            "form a new cluster and copy the topics to it",
            config.directory, label->brokers, brokers);
        return exit_machine;
    }
    Result<std::unique_ptr<SocketNetwork>> const network =
        SocketNetwork::open(BrokerId{config.id}, config.brokers, config.doors);
    if (!network) {
        return refuse(log, "", network.error());
    }
    if (!(*network)->on_loopback()) {
        log.say(
            "listens beyond this machine, without authentication or encryption: every machine that "
            "reaches the port can read and write every topic");
    }
    if (std::uint64_t const needed = memory_needed(config); needed > config.memory_bytes) {
        log.say("takes {} MiB of memory: its partitions need more than the default of --memory",
                needed >> 20U);
    }
    Topics const topics{config.topics, brokers, {}, true};
    Result<HeldPartitions> const held = HeldPartitions::read(**disk);
    if (!held) {
        return refuse(log, config.directory, held.error());
    }
    if (!is_complete(held->missing(**disk), config, topics, log)) {
        return exit_failed;
    }
    Result<SoleReplicas> const sole = SoleReplicas::read(**disk, topics, BrokerId{config.id});
    if (!sole) {
        return refuse(log, config.directory, sole.error());
    }
    limit_connections(config, *held, **network, log);
    NodeConfig const node{label->identity,
                          &topics,
                          fitted_tuning(config),
                          drawn_seed(),
                          config.advertised.empty() ? config.brokers : config.advertised,
                          &partition::decompress};
    if (config.accept_loss) {
        if (Result<void> const accepted = accept_loss(**disk, node, *sole, log); !accepted) {
            return refuse(log, config.directory, accepted.error());
        }
    }
    std::optional<WatchFile> watch;
    if (!config.watch_file.empty()) {
        Result<WatchFile> opened = WatchFile::open(config.watch_file, WatchFile::Use::write);
        if (!opened) {
            return refuse(log, config.watch_file, opened.error());
        }
        watch.emplace(std::move(*opened));
    }
    try {
        return Daemon{
            config, node, **disk, **network, signals, {*held, *sole}, watch ? &*watch : nullptr}
            .run();
    } catch (const PageLost& lost) {
        log.say("stopped at once: {}; see the kernel's log, then start again", lost.what());
        return exit_failed;
    }
}

}  // namespace broker::posix
