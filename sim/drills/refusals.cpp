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

void expect_refusal(Operator& op, const DiskImage& files, const ServerConfig& flags,
                    const std::string& unreadable = "") {
    op.host().load(files);
    if (!unreadable.empty()) {
        op.tell("the broker may not read {}", unreadable);
        op.host().deny(unreadable);
    }
    bool const started = op.cluster.start(op.plan.target, flags);
    op.tell_log();
    op.expect(!started, "R27.started", "starts, although it must refuse");
    op.expect(op.host().has_logged("did not start"), "R27.silent", "refuses, and logs no reason");
    op.expect(op.host().unload() == files, "R27.changed", "refuses, but changes its files");
}

bool has_logs(const DiskImage& files) {
    return std::ranges::any_of(
        files, [](const FileImage& file) { return broker::owner_of(file.name).has_value(); });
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

/// Whether the broker can tell that this partition is lost, even if an earlier release's directory
/// lacks the file held-partitions.
bool is_founding_replica(const Operator& op, PartitionId partition) {
    const std::vector<broker::BrokerId>& replicas = op.topics().partition(partition).replicas;
    return replicas.size() > 1 && !op.topics().topic_of(partition).created_later &&
           std::ranges::count(replicas, op.plan.target) > 0;
}

/// Returns the name of a file that the broker is not to read; empty: none.
std::string copy_second_release(Operator& op, DiskImage& files, PartitionId partition) {
    if (!op.start(files, op.flags()) || !op.recover()) {
        lose_partition(op, files, partition);
        return "";
    }
    broker::server::Manifest const manifest = op.host().server().manifest();
    files = op.stop();
    std::vector<std::string> const lists = write_second_release(files, manifest);
    op.tell("the directory is of the second release");
    if (op.coin()) {
        const std::string& list = op.pick(lists);
        if (op.coin()) {
            return list;
        }
        op.tell("the copy leaves {} empty", list);
        put_text(files, list, "");
        return "";
    }
    if (is_founding_replica(op, partition) && op.coin()) {
        op.tell("the copy lacks held-partitions");
        remove_file(files, "held-partitions");
    }
    lose_partition(op, files, partition);
    return "";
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
    std::string unreadable;
    std::uint64_t const way = op.random.below(6);
    if (way == 0) {
        op.tell("{}", damage_file(files, manifest_name, op.random));
    } else if (way == 1) {
        unreadable = manifest_name;
    } else if (way == 2) {
        unreadable = copy_second_release(op, files, partition);
    } else {
        lose_partition(op, files, partition);
    }
    if (way == 3 && is_founding_replica(op, partition) && has_logs(files)) {
        op.tell("the manifest is lost too, and the operator passes --new-cluster");
        remove_file(files, manifest_name);
        flags.new_disk = broker::server::NewDisk::forms;
    }
    if (op.topics().partition(partition).replicas.size() > 1 && op.coin()) {
        op.tell("the operator adds --accept-loss");
        flags.repairs.accept_loss = true;
    }
    expect_refusal(op, files, flags, unreadable);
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
        op.tell("its flags name another cluster");
        ++flags.cluster;
    } else if (way == 2 && brokers > 1) {
        flags.id = broker::BrokerId{flags.id.value() % brokers + 1};
        op.tell("its flags are those of n{}", flags.id.value());
    } else if (way == 3) {
        op.tell("its flags name one more broker");
        added_brokers = 1;
    } else if (way == 4 && has_logs(files)) {
        op.tell("the operator removes the manifest, keeps the logs, and passes --new-disk");
        remove_file(files, manifest_name);
        flags.new_disk = broker::server::NewDisk::replaces;
    } else {
        op.mistype_topics(list);
    }
    broker::Topics const topics = op.other_topics(list, added_brokers);
    flags.topics = &topics;
    expect_refusal(op, files, flags);
}

}  // namespace brokersim
