// Searches in a log, and the chains of its entries.
#include "sim/oracle/model/info_log.h"

#include "broker_core/base/hash.h"
#include "sim/oracle/search_from_end.h"

namespace brokersim {

LogIndex InfoLog::first_difference(const InfoLog& other, LogIndex end) const {
    return first_disagreement(end, [&](LogIndex index) { return agrees(other, index); });
}

LogIndex InfoLog::index_of(std::int64_t offset, LogIndex likely) const {
    if (at(likely) != nullptr && offset < (*this)[likely].end_offset &&
        (*this)[likely.previous()].end_offset <= offset) {
        return likely;
    }
    std::size_t const at = partition_position_from_end(
        entries_, [offset](const EntryInfo& entry) { return entry.end_offset <= offset; });
    return offset < origin_.end_offset || at == entries_.size() ? LogIndex{} : LogIndex{at + 1};
}

LogIndex InfoLog::first_since(Term term) const {
    std::size_t const at = partition_position_from_end(
        entries_, [term](const EntryInfo& entry) { return entry.term < term; });
    return at == entries_.size() ? LogIndex{} : LogIndex{at + 1};
}

LogIndex InfoLog::index_of_batch(std::uint32_t batch_crc) const {
    LogIndex index = last_index();
    while (index > LogIndex{} && (at(index)->control || at(index)->batch_crc != batch_crc)) {
        index = index.previous();
    }
    return index;
}

std::uint64_t InfoLog::records_between(std::int64_t start, std::int64_t end) const {
    std::int64_t sum = 0;
    std::int64_t base = origin_.end_offset;
    entries_.for_each([&](const EntryInfo& entry) {
        std::int64_t const shared = std::min(entry.end_offset, end) - std::max(base, start);
        sum += entry.control ? 0 : std::max<std::int64_t>(shared, 0);
        base = entry.end_offset;
    });
    return static_cast<std::uint64_t>(sum);
}

std::uint64_t InfoLog::bytes_between(std::int64_t start, LogIndex last) const {
    std::uint64_t bytes = 0;
    for (; at(last) != nullptr && at(last)->end_offset > start; last = last.previous()) {
        bytes += at(last)->batch_bytes;
    }
    return bytes;
}

void InfoLog::append(const broker::raft::Entry& entry, const Link* on_disk) {
    LogIndex const index = last_index().next();
    EntryInfo info = read_entry(last(), entry.control, entry.payload);
    info.term = entry.term;
    if (entry.shed_bytes == 0) {
        info.chain = chain_next(last().chain, index, entry.term, entry.control,
                                broker::hash_bytes(entry.payload));
    } else if (on_disk != nullptr && on_disk->term == entry.term) {
        info.chain = on_disk->chain;
    }
    if (!entry.control) {
        info.batch_bytes = static_cast<std::uint32_t>(entry.size_bytes());
    } else if (std::optional<Configuration> members = read_members(entry.payload)) {
        changes_.emplace_back(index, std::move(*members));
    }
    entries_.push_back(info);
}

void InfoLog::append_from(const InfoLog& other) {
    LogIndex const index = last_index().next();
    entries_.push_back(other[index]);
    if (other.changed_at(index) == index) {
        changes_.push_back(*other.change_at(index));
    }
}

void InfoLog::truncate(LogIndex first) {
    entries_.truncate(first.value() - 1);
    changes_.erase(std::next(change_at(first.previous())), changes_.end());
}

}  // namespace brokersim
