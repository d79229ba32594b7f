// Chains and offsets of entries.
#include "sim/oracle/invariants/cluster_log.h"

#include "broker_core/broker/partition_state.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/raft/configuration.h"
#include "sim/engine/content_hash.h"
#include "sim/oracle/search_from_end.h"

#include <algorithm>
#include <ranges>

namespace brokersim {
namespace {

/// What a control entry adds to the producer clock: {kind u8, ms i64 big endian}.
std::int64_t clock_step_ms(const broker::raft::Entry& entry) {
    constexpr std::size_t mark_bytes = 9;
    bool const is_mark =
        entry.payload.size() == mark_bytes &&
        broker::raft::control_kind(entry.payload) == broker::raft::ControlKind::producer_clock;
    return is_mark ? broker::load_be<std::int64_t>(entry.payload.data() + 1) : 0;
}

}  // namespace

LogIndex InfoLog::index_of(std::int64_t offset) const {
    std::size_t const at = partition_position_from_end(
        entries_, [offset](const EntryInfo& info) { return info.end_offset <= offset; });
    return offset < first_offset_ || at == entries_.size() ? LogIndex{} : LogIndex{at + 1};
}

LogIndex InfoLog::first_since(Term term) const {
    std::size_t const at = partition_position_from_end(
        entries_, [term](const EntryInfo& info) { return info.term < term; });
    return at == entries_.size() ? LogIndex{} : LogIndex{at + 1};
}

LogIndex InfoLog::index_of_batch(std::uint32_t batch_crc) const {
    LogIndex index = last_index();
    while (index > LogIndex{} && (at(index)->control || at(index)->batch_crc != batch_crc)) {
        index = index.previous();
    }
    return index;
}

bool InfoLog::ends() const {
    for (std::size_t position = 0; position < entries_.size(); ++position) {
        if (entries_[position].ends) {
            return true;
        }
    }
    return false;
}

std::uint64_t InfoLog::records_between(std::int64_t start, std::int64_t end) const {
    std::int64_t sum = 0;
    std::int64_t base = first_offset_;
    entries_.for_each([&](const EntryInfo& entry) {
        std::int64_t const shared = std::min(entry.end_offset, end) - std::max(base, start);
        sum += entry.control ? 0 : std::max<std::int64_t>(shared, 0);
        base = entry.end_offset;
    });
    return static_cast<std::uint64_t>(sum);
}

void InfoLog::push_entry(const broker::raft::Entry& entry, const Link* on_disk) {
    std::uint64_t const payload_hash = entry.shed_bytes == 0 ? content_hash(entry.payload) : 0;
    // Offsets, clock and the start of the records continue from the entry before.
    EntryInfo info = entries_.empty()
                         ? EntryInfo{.end_offset = first_offset_, .log_start = first_offset_}
                         : entries_.back();
    info.term = entry.term;
    info.control = entry.control;
    info.ends = false;
    if (entry.shed_bytes == 0) {
        info.chain =
            chain_next(info.chain, last_index().next(), entry.term, entry.control, payload_hash);
    } else {
        info.chain = on_disk != nullptr && on_disk->term == entry.term ? on_disk->chain : 0;
    }
    if (entry.control) {
        note_control(entry, info);
    } else {
        broker::partition::RecordBatchView const batch{entry.payload};
        info.end_offset += batch.records_count();
        info.batch_crc = batch.crc();
        info.latest_ms = batch.max_timestamp_ms();
        info.batch_bytes = static_cast<std::uint32_t>(entry.size_bytes());
    }
    entries_.push_back(info);
}

[[gnu::noinline]] void InfoLog::note_control(const broker::raft::Entry& entry, EntryInfo& info) {
    info.batch_crc = 0;
    info.latest_ms = 0;
    info.batch_bytes = 0;
    info.clock_ms += clock_step_ms(entry);
    if (auto configuration = broker::raft::decode_configuration(entry.payload)) {
        configurations_.emplace_back(last_index().next(), std::move(*configuration));
    }
    broker::raft::ControlKind const kind = broker::raft::control_kind(entry.payload);
    info.ends = kind == broker::raft::ControlKind::deletion;
    if (kind == broker::raft::ControlKind::log_start) {
        broker::Result<broker::Offset> const start = broker::decode_log_start(entry.payload);
        info.log_start = std::max(info.log_start, start ? start->value() : 0);
    }
    info.counts_records = info.counts_records || kind == broker::raft::ControlKind::count_records;
    info.end_offset += info.counts_records ? 0 : 1;
}

void InfoLog::push_from(const InfoLog& other, LogIndex index) {
    entries_.push_back(*other.at(index));
    if (const Change* const change = other.last_change(index);
        change != nullptr && change->first == index) {
        configurations_.push_back(*change);
    }
}

broker::raft::Configuration first_configuration(const broker::Topics& topics,
                                                PartitionId partition) {
    broker::raft::Configuration configuration;
    for (broker::BrokerId const replica : topics.partition(partition).replicas) {
        configuration.voters.push_back(topics.formed_with(replica));
    }
    return configuration;
}

ClusterLog::ClusterLog(const broker::Topics& topics)
    : partitions_{static_cast<std::uint32_t>(topics.partitions().size())} {
    for (const broker::PartitionInfo& partition : topics.partitions()) {
        committed_.emplace_back(topics.topic_of(partition.id).first_offset.value());
        links_.push_back(FoldedLog::original());
    }
    for (std::uint32_t node = 0; node < topics.brokers(); ++node) {
        memory_.insert(memory_.end(), committed_.begin(), committed_.end());
    }
    cut_.resize(memory_.size());
    abandoned_.resize(partitions_);
    lineages_.resize(partitions_);
    acknowledged_.resize(partitions_);
    endings_.resize(partitions_);
}

void ClusterLog::remember_cut(std::uint32_t node, PartitionId partition, LogIndex first) {
    const InfoLog& log = memory(node, partition);
    for (LogIndex index = first; index <= log.last_index(); ++index) {
        cut_[(node - 1) * partitions_ + partition.value()].emplace(log.end_offset(index.previous()),
                                                                   log.at(index)->batch_crc);
    }
}

bool ClusterLog::was_cut(std::uint32_t node, PartitionId partition, std::int64_t offset,
                         std::uint32_t batch_crc) const {
    return cut_[(node - 1) * partitions_ + partition.value()].contains({offset, batch_crc});
}

const InfoLog& ClusterLog::history_of(PartitionId partition, LogIndex last, Term term) const {
    for (const InfoLog& log : abandoned_[partition.value()]) {
        if (log.holds(last, term) && !committed(partition).holds(last, term)) {
            return log;
        }
    }
    return committed(partition);
}

void ClusterLog::abandon(PartitionId partition, const InfoLog& log, LogIndex last) {
    std::vector<InfoLog>& abandoned = abandoned_[partition.value()];
    std::erase_if(abandoned, [&](const InfoLog& prefix) {
        LogIndex const end = prefix.last_index();
        return end <= last && log.holds(end, prefix.at(end)->term);
    });
    abandoned.emplace_back().begin_with(log, last);
}

FoldedLog ClusterLog::committed_links(PartitionId partition, LogIndex last, Term term) {
    const InfoLog& log = history_of(partition, last, term);
    FoldedLog uncached;
    FoldedLog& links = &log == &committed(partition) ? links_[partition.value()] : uncached;
    while (links.last_index() < std::min(last, log.last_index())) {
        const EntryInfo& entry = *log.at(links.last_index().next());
        links.append(Link{entry.term, entry.chain});
    }
    FoldedLog prefix = links;
    prefix.truncate(last.next());
    return prefix;
}

void ClusterLog::spill(SpillFile& file) const {
    for (const FoldedLog& links : links_) {
        links.spill(file);
    }
    for (const std::vector<InfoLog>* const logs : {&memory_, &committed_}) {
        for (const InfoLog& log : *logs) {
            log.spill(file);
        }
    }
    for (const InfoLog& log : abandoned_ | std::views::join) {
        log.spill(file);
    }
}

void ClusterLog::forget_node(std::uint32_t node) {
    for (std::uint32_t partition = 0; partition < partitions_; ++partition) {
        memory(node, PartitionId{partition}).clear();
        cut_[(node - 1) * partitions_ + partition].clear();
    }
}

}  // namespace brokersim
