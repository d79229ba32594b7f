// The start of a broker process: opens its directory and ports, and refuses what does not fit.
#include "broker_core/posix/daemon.h"

#include "broker_core/base/hash.h"
#include "broker_core/posix/accept_loss.h"
#include "broker_core/posix/event_loop.h"
#include "broker_core/posix/log.h"
#include "broker_core/posix/sole_repair.h"
#include "broker_core/posix/whole_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>

namespace broker::posix {
namespace {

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
            "restore the files as they last were, never an older copy, or start on an empty "
            "directory with --new-disk. A partition "
            "that never had another replica begins anew if you delete its other files and "
            "held-partitions; then reset the offsets of its consumer groups");
    }
    return missing.empty();
}

/// For each partition its hard state, a small segment and a base; and for a few busy ones their
/// newest batches, which a start copies, and their uncommitted entries with the headers of their
/// frames.
ReserveSize reserve_size(const DaemonConfig& config, const HeldPartitions& held) {
    constexpr std::uint64_t of_partition = 72 << 10;
    constexpr std::uint64_t busy_max = 16;
    constexpr std::uint64_t blocked_max = 3;  // each one that deletes records frees space for more
    std::uint64_t const partitions = std::max(partitions_formed(config), held.count());
    return {.bytes = partitions * of_partition +
                     std::uint64_t{2} * config.tuning.broker.message_max_bytes,
            .writes = std::min(partitions, busy_max),
            .entry_bytes =
                std::min(partitions, blocked_max) * 2 * config.tuning.raft.max_uncommitted_bytes};
}

/// As far as the operator's flags ask for it.
Result<void> repair_logs(PosixDisk& disk, const DaemonConfig& config, const NodeConfig& node,
                         const SoleReplicas& sole, const Log& log) {
    for (const ForcedLeader& order : config.forced_leaders) {
        Result<bool> const restored = use_restored_files(disk, node, order.partition, order.term);
        if (!restored) {
            return tl::unexpected{restored.error()};
        }
        if (*restored) {
            log.say("{} goes on with its restored files", node.topics->label(order.partition));
        }
    }
    return config.accept_loss ? accept_loss(disk, node, sole, log) : Result<void>{};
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
    (*disk)->failures().report_to([&log](const std::string& line) { log.say("{}", line); });
    std::size_t const known_topics = labelled_topics(config.directory).size();
    if (config.new_disk == NewDisk::forms && known_topics > 0) {
        log.say(
            "no longer needs --new-cluster; remove it, or after the loss of this disk an empty "
            "directory would pass for it");
    }
    // Before the label changes, so that a busy port leaves the list of topics as it was.
    Result<std::unique_ptr<SocketNetwork>> const network =
        SocketNetwork::open(BrokerId{config.id}, config.brokers, config.doors);
    if (!network) {
        return refuse(log, "", network.error());
    }
    (*disk)->keep_reserve();  // an appended topic changes the label
    Result<DiskLabel> const label =
        label_disk(**disk, ClusterId{hash_text(config.cluster)}, BrokerId{config.id}, brokers,
                   labels_of(config.topics), config.new_disk);
    if (!label) {
        if (label.error().code == ErrorCode::invalid) {
            log.say("has these topics: {}", fmt::join(labelled_topics(config.directory), " "));
        }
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
    Result<HeldPartitions> const held =
        HeldPartitions::read(**disk, topics, known_topics, BrokerId{config.id});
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
    Result<InheritedTopics> const inherited =
        InheritedTopics::read(**disk, topics, label->identity);
    if (!inherited) {
        return refuse(log, config.directory, inherited.error());
    }
    Result<DirectoryTokens> const tokens =
        DirectoryTokens::read(**disk, BrokerId{config.id}, brokers, drawn_seed());
    if (!tokens) {
        return refuse(log, config.directory, tokens.error());
    }
    (*disk)->keep_reserve(reserve_size(config, *held));
    NodeConfig const node{label->identity,
                          &topics,
                          fitted_tuning(config),
                          drawn_seed(),
                          config.advertised.empty() ? config.brokers : config.advertised,
                          &partition::decompress,
                          inherited->first_fresh()};
    if (Result<void> const repaired = repair_logs(**disk, config, node, *sole, log); !repaired) {
        return refuse(log, config.directory, repaired.error());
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
        return run_event_loop(config, node,
                              {.disk = **disk,
                               .network = **network,
                               .signals = signals,
                               .layout = {label->identity.cluster, brokers, label->topics},
                               .lists = {*held, *sole, *inherited},
                               .tokens = *tokens,
                               .watch = watch ? &*watch : nullptr});
    } catch (const PageLost& lost) {
        log.say("stopped at once: {}; see the kernel's log, then start again", lost.what());
        return exit_failed;
    }
}

}  // namespace broker::posix
