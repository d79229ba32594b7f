// Begins and completes the disk reads of a request.
#include "broker_core/broker/disk_reads.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker {

const std::vector<wal::RecoveredEntry>* read_from_disk(DiskReads& reads, Replica& replica,
                                                       LogIndex first, std::uint64_t max_bytes) {
    const auto* const read = reads.find(replica.partition(), first);
    if (read != nullptr && !read->result) {
        return nullptr;  // the same position twice in one request
    }
    if (read != nullptr && !read->result->empty()) {  // else its segment was removed meanwhile
        // This node has led since the read began, and a leader never truncates its log.
        CHECK(std::ranges::all_of(*read->result, [&](const wal::RecoveredEntry& entry) {
            return entry.index <= replica.raft().commit() &&
                   replica.raft().log().term_at(entry.index) == entry.term;
        }));
        return &*read->result;
    }
    reads.begin(replica.partition(), first, replica.read(first, max_bytes));
    return nullptr;
}

void take_finished(DiskReads& reads, PartitionId partition,
                   std::vector<wal::EntriesRead>& finished) {
    for (wal::EntriesRead& read : finished) {
        if (auto* const result = reads.complete(partition, read.number)) {
            *result = std::move(read.entries);
        }
    }
}

}  // namespace broker
