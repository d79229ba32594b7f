// Ends of logs, watermarks and final logs, as ops of the history.
#include "sim/oracle/node_records.h"

#include "sim/clients/batch_compression.h"
#include "sim/oracle/search_from_end.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

/// The committed entries of a deleted partition had their copies until then.
bool has_copy(const PartitionModel& model, const InfoLog& log, LogIndex index,
              const broker::Member& voter) {
    return model.has_ended ? index != LogIndex{} && log.agrees(model.committed, index)
                           : model.stores(log, index)(voter);
}

/// Behind the last record of the leader's log that the voter holds. It mostly lacks a few entries
/// at the end.
[[gnu::flatten]] std::int64_t shared_end(const PartitionModel& model, const InfoLog& log,
                                         const broker::Member& voter) {
    struct Indexes {
        std::size_t count;
        [[nodiscard]] std::size_t size() const { return count; }
        LogIndex operator[](std::size_t position) const { return LogIndex{position + 1}; }
    };
    LogIndex const held{partition_position_from_end(
        Indexes{log.last_index().value()},
        [&](LogIndex index) { return has_copy(model, log, index, voter); })};
    return log[held].end_offset;
}

}  // namespace

NodeRecords::NodeRecords(const RunConfig& config, const Model& model, Recorder& recorder)
    : model_{model}, recorder_{recorder} {
    if (std::any_of(config.plan.begin(), config.plan.end(), [](const Element& element) {
            return element.kind->has(Trait::changes_voters);
        })) {
        return;
    }
    std::size_t least = SIZE_MAX;
    for (const PartitionModel& of : model.partitions) {
        Partition& partition = partitions_.emplace_back();
        for (const broker::Member& member : of.committed.members().voters) {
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

void NodeRecords::on_promise(broker::Time now, std::uint32_t node, const Promise& promise) {
    if (partitions_.empty() || promise.end.offset <= 0) {
        return;
    }
    Partition& partition = partitions_[promise.partition.value()];
    reports::History& history = recorder_.history();
    reports::KeyId const key = recorder_.key(promise.partition.value());
    bool const rises = promise.is_watermark && promise.end.offset > partition.watermark;
    if (promise.is_watermark && !rises) {
        return;
    }
    const PartitionModel& model = model_[promise.partition];
    const InfoLog& log = model.log_of(node);
    LogIndex const index = log.index_of(promise.end.offset - 1);
    for (Voter& voter : partition.voters) {
        bool const has = has_copy(model, log, index, voter.member);
        if (has != (voter.end >= promise.end.offset)) {
            voter.end = shared_end(model, log, voter.member);
            history.append_to(
                voter.ends, reports::OpKind::leo, now.nanoseconds(), key,
                {.first = voter.end, .second = voter.end, .node = voter.member.id.value()});
        }
    }
    if (rises) {
        partition.watermark = promise.end.offset;
        history.append_to(partition.watermarks, reports::OpKind::hw, now.nanoseconds(), key,
                          {.first = promise.end.offset, .epoch = promise.end.epoch, .node = node});
    }
}

void NodeRecords::on_end(broker::Time now, std::uint32_t node, const broker::Replica& replica) {
    constexpr std::uint64_t entries_max = 8;
    const broker::raft::Log& log = replica.raft().log();
    const InfoLog& infos = model_[replica.partition()].log_of(node);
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
