// Ends of logs, watermarks and final logs, as ops of the history.
#include "sim/oracle/node_records.h"

#include "sim/clients/batch_compression.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

/// Whether this fault may change the voters of a partition, or their disks.
bool changes_voters(FaultKind kind) {
    constexpr std::array kinds = {FaultKind::add_voter,         FaultKind::remove_voter,
                                  FaultKind::add_learner,       FaultKind::promote,
                                  FaultKind::replace_voter,     FaultKind::joint_change,
                                  FaultKind::replace,           FaultKind::wipe,
                                  FaultKind::force_reconfigure, FaultKind::force_leader};
    return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
}

}  // namespace

NodeRecords::NodeRecords(const RunConfig& config, const broker::Topics& topics,
                         const LossLedger& losses, ClusterLog& logs, Recorder& recorder)
    : losses_{losses}, logs_{logs}, recorder_{recorder} {
    if (std::any_of(config.plan.begin(), config.plan.end(),
                    [](const Element& element) { return changes_voters(element.kind); })) {
        return;
    }
    std::size_t least = SIZE_MAX;
    for (const broker::PartitionInfo& info : topics.partitions()) {
        Partition& partition = partitions_.emplace_back();
        for (const broker::Member& member : first_configuration(topics, info.id).voters) {
            partition.voters.push_back(Voter{member});
        }
        least = std::min(least, partition.voters.size());
    }
    reports::Config& said = recorder_.history().config;
    said.required_acks = static_cast<std::int64_t>(least / 2 + 1);
    said.durable = config.tuning.wal.durability == broker::Durability::fsync
                       ? reports::DurableEnd::flushed
                       : reports::DurableEnd::leo;
}

inline bool NodeRecords::holds(const InfoLog& log, PartitionId partition, const Voter& voter,
                               LogIndex index) const {
    const EntryInfo* const entry = log.at(index);
    if (logs_.has_ended(partition)) {
        // The committed entries had their copies until the partition was deleted.
        const EntryInfo* const truth = logs_.committed(partition).at(index);
        return entry != nullptr && truth != nullptr && truth->chain == entry->chain;
    }
    return entry != nullptr && losses_.was_stored_by(voter.member, partition, index, entry->chain);
}

[[gnu::flatten]] std::int64_t NodeRecords::shared_end(const InfoLog& log, PartitionId partition,
                                                      const Voter& voter) const {
    // Chains are cumulative: the voter holds a prefix of this log.
    LogIndex held;
    LogIndex missing = log.last_index().next();
    // It mostly lacks a few entries at the end.
    for (std::uint64_t back = 1; back < missing.value() && held == LogIndex{}; back *= 2) {
        LogIndex const tried{missing.value() - back};
        (holds(log, partition, voter, tried) ? held : missing) = tried;
    }
    while (held.next() < missing) {
        LogIndex const middle{(held.value() + missing.value()) / 2};
        (holds(log, partition, voter, middle) ? held : missing) = middle;
    }
    return log.end_offset(held);
}

void NodeRecords::on_promise(broker::Time now, std::uint32_t node, const Promise& promise) {
    if (partitions_.empty() || promise.end <= 0) {
        return;
    }
    Partition& partition = partitions_[promise.partition.value()];
    reports::History& history = recorder_.history();
    reports::KeyId const key = recorder_.key(promise.partition.value());
    bool const rises = promise.is_watermark && promise.end > partition.watermark;
    if (promise.is_watermark && !rises) {
        return;
    }
    const InfoLog& log = logs_.memory(node, promise.partition);
    LogIndex const index = log.index_of(promise.end - 1);
    for (Voter& voter : partition.voters) {
        bool const has = holds(log, promise.partition, voter, index);
        if (has != (voter.end >= promise.end)) {
            voter.end = shared_end(log, promise.partition, voter);
            history.append_to(
                voter.ends, reports::OpKind::leo, now.nanoseconds(), key,
                {.first = voter.end, .second = voter.end, .node = voter.member.id.value()});
        }
    }
    if (rises) {
        partition.watermark = promise.end;
        history.append_to(partition.watermarks, reports::OpKind::hw, now.nanoseconds(), key,
                          {.first = promise.end, .epoch = promise.epoch, .node = node});
    }
}

void NodeRecords::on_end(broker::Time now, std::uint32_t node, const broker::Replica& replica) {
    constexpr std::uint64_t entries_max = 8;
    const broker::raft::Log& log = replica.raft().log();
    const InfoLog& infos = logs_.memory(node, replica.partition());
    LogIndex const last = replica.raft().commit();
    if (infos.at(last) == nullptr) {
        return;
    }
    std::int64_t const end = infos.at(last)->end_offset;
    std::int64_t start = end;
    std::vector<reports::ReplicaEntry> entries;
    for (LogIndex index = last; index >= log.first_index() && last < index + entries_max;
         index = index.previous()) {
        const broker::raft::Entry& entry = log.at(index);
        if (!log.is_whole(index)) {
            break;  // the broker keeps only the headers of older entries
        }
        auto const epoch = static_cast<std::int64_t>(entry.term.value());
        std::int64_t const base = replica.offsets().base_of(index).value();
        if (entry.control) {
            if (replica.offsets().end_of(index).value() > base) {
                entries.push_back({base, epoch, reports::no_value});
            }
        } else {
            BatchRecords reader{broker::partition::RecordBatchView{entry.payload}};
            for (broker::partition::Record record; reader.next(record);) {
                entries.push_back({reader.offset().value(), epoch,
                                   recorder_.value_read(record.value.value_or(ByteSpan{}))});
            }
        }
        start = base;
    }
    recorder_.history().replica(
        now.nanoseconds(),
        reports::Replica{recorder_.key(replica.partition().value()), node, start, end, entries});
}

}  // namespace brokersim
