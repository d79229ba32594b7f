// R27: the starts that a broker must refuse.
#include "broker_core/broker/tombstone.h"
#include "broker_core/wal/frame.h"
#include "sim/drills/directory_edits.h"
#include "sim/drills/operator.h"

#include <algorithm>

namespace brokersim {
namespace {

using broker::PartitionId;
using broker::TopicConfig;
using broker::server::manifest_name;
using broker::server::ServerConfig;

void expect_refusal(Operator& op, const DiskImage& files, const ServerConfig& flags) {
    bool const started = op.start(files, flags);
    op.tell_log();
    op.expect(!started, "R27.started", "starts, although it must refuse");
    op.expect(op.host().has_logged("did not start"), "R27.silent", "refuses, and logs no reason");
    op.expect(op.host().unload() == files, "R27.changed", "refuses, but changes its files");
}

/// Removes the hard state of a partition, and perhaps its log.
void lose_partition(Operator& op, DiskImage& files, PartitionId partition) {
    if (op.coin()) {
        op.tell("the copy lacks all files of {}", op.topics().label(partition));
        remove_partition(files, partition);
    } else {
        op.tell("the copy lacks {}", broker::wal::hard_state_name(partition));
        remove_file(files, broker::wal::hard_state_name(partition));
    }
}

/// Whether an earlier release's directory reveals the loss of the partition even without its list
/// of held partitions.
bool is_founding_replica(const Operator& op, PartitionId partition) {
    const std::vector<broker::BrokerId>& replicas = op.topics().partition(partition).replicas;
    return replicas.size() > 1 && !op.topics().topic_of(partition).created_later &&
           std::ranges::count(replicas, op.plan.target) > 0;
}

void copy_second_release(Operator& op, DiskImage& files, PartitionId partition) {
    if (!op.start(files, op.flags()) || !op.recover()) {
        return lose_partition(op, files, partition);
    }
    broker::server::Manifest const manifest = op.host().server().manifest();
    files = op.stop();
    std::vector<std::string> const lists = write_second_release(files, manifest);
    op.tell("the directory is of the second release");
    if (op.coin()) {
        const std::string& emptied = op.pick(lists);
        op.tell("the copy leaves {} empty", emptied);
        return put_text(files, emptied, "");
    }
    if (is_founding_replica(op, partition) && op.coin()) {
        op.tell("the copy lacks held-partitions");
        remove_file(files, "held-partitions");
    }
    lose_partition(op, files, partition);
}

/// Changes the list in a way that gives some partition id another meaning, or none.
void change_topics(Operator& op, std::vector<TopicConfig>& topics) {
    auto const topic = topics.begin() + static_cast<std::ptrdiff_t>(op.random.below(topics.size()));
    std::uint64_t const way = op.random.below(4);
    if (way == 0 && topics.size() > 1) {
        op.tell("the flags lack the topic {}", topic->name);
        topics.erase(topic);
    } else if (way == 1) {
        op.tell("the flags give {} another partition", topic->name);
        ++topic->partitions;
    } else if (way == 2 && topic->replication_factor > 1) {
        op.tell("the flags give {} fewer replicas", topic->name);
        --topic->replication_factor;
    } else {
        op.tell("the flags name a new topic before {}", topic->name);
        TopicConfig added = *topic;
        added.name = "drill";
        topics.insert(topic, added);
    }
}

}  // namespace

void start_on_incomplete_copy(Operator& op) {
    DiskImage files = op.directory();
    std::vector<PartitionId> joined = op.plan.joined;
    std::erase_if(joined, [&](PartitionId partition) {
        return find_file(files, broker::wal::hard_state_name(partition)) == nullptr ||
               find_file(files, broker::deletion_mark_name(partition)) != nullptr;
    });
    if (joined.empty()) {
        return;
    }
    PartitionId const partition = op.pick(joined);
    ServerConfig flags = op.flags();
    std::uint64_t const way = op.random.below(4);
    if (way == 0) {
        op.tell("{}", damage_file(files, manifest_name, op.random));
    } else if (way == 1) {
        copy_second_release(op, files, partition);
    } else {
        lose_partition(op, files, partition);
    }
    if (op.topics().partition(partition).replicas.size() > 1 && op.coin()) {
        op.tell("the operator adds --accept-loss");
        flags.repairs.accept_loss = true;
    }
    expect_refusal(op, files, flags);
}

void start_with_wrong_flags(Operator& op) {
    DiskImage files = op.directory();
    ServerConfig flags = op.flags();
    std::vector<TopicConfig> list = op.topics().topics();
    std::uint32_t const brokers = op.topics().brokers();
    std::uint32_t added_brokers = 0;
    std::uint64_t const way = op.random.below(7);
    if (way == 0) {
        op.tell("the directory is empty, and no flag says why");
        files.clear();
    } else if (way == 1) {
        op.tell("the flags name another cluster");
        ++flags.cluster;
    } else if (way == 2 && brokers > 1) {
        flags.id = broker::BrokerId{flags.id.value() % brokers + 1};
        op.tell("the flags are those of n{}", flags.id.value());
    } else if (way == 3) {
        op.tell("the flags name one more broker");
        added_brokers = 1;
    } else if (way == 4 && !op.plan.joined.empty() &&
               !log_files(files, op.plan.joined.front()).empty()) {
        op.tell("the operator removes the manifest, keeps the logs, and passes --new-disk");
        remove_file(files, manifest_name);
        flags.new_disk = broker::server::NewDisk::replaces;
    } else {
        change_topics(op, list);
    }
    broker::Topics const topics = op.other_topics(list, added_brokers);
    flags.topics = &topics;
    expect_refusal(op, files, flags);
}

}  // namespace brokersim
