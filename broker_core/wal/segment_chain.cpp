// Follows the headers of segments back to the base.
#include "broker_core/wal/segment_chain.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <optional>

namespace broker::wal {
namespace {

/// Whether no earlier segment is needed, present or not: this one and its successors hold every
/// entry after the base. That can also be a segment with a predecessor, for instance if the newer
/// base that covered the predecessor's entries is damaged.
bool begins_log(const SegmentHeader& header, const Base& base) {
    return header.first_index <= base.index.next();
}

bool is_foreign(const SegmentHeader& header, const DiskIdentity& identity, PartitionId partition) {
    return DiskIdentity{header.cluster, header.node, header.disk} != identity ||
           header.partition != partition;
}

}  // namespace

Result<Chain> chain_of(const std::vector<SegmentScan>& segments, const DiskIdentity& identity,
                       PartitionId partition, const Base& base, std::vector<std::string>& stale) {
    // Newest first, by the id in the name, since a header may be unreadable.
    std::map<SegmentId, const SegmentScan*, std::greater<>> files;
    for (const SegmentScan& segment : segments) {
        files.emplace(segment.id, &segment);
    }
    Chain chain;
    SegmentId wanted = files.empty() ? SegmentId{} : files.begin()->first;
    for (const auto& [id, segment] : files) {
        const std::optional<SegmentHeader>& header = segment->header;
        if (header && is_foreign(*header, identity, partition)) {
            return fail(ErrorCode::foreign, "wal: segment of another cluster, node or disk");
        }
        if (id != wanted) {
            stale.push_back(segment->name);
            continue;
        }
        if (!header) {
            return fail(ErrorCode::damaged, "wal: segment header unreadable");
        }
        if (header->segment != id) {
            return fail(ErrorCode::damaged, "wal: segment file with a wrong name");
        }
        chain.push_back(segment);
        wanted = begins_log(*header, base) ? SegmentId{} : header->previous;
    }
    if (wanted != SegmentId{}) {
        chain.clear();
        return chain;
    }
    std::reverse(chain.begin(), chain.end());
    return chain;
}

Chain readable_chain(const std::vector<SegmentScan>& segments, const DiskIdentity& identity,
                     PartitionId partition, const Base& base) {
    std::map<SegmentId, const SegmentScan*> files;
    for (const SegmentScan& segment : segments) {
        files.emplace(segment.id, &segment);
    }
    std::map<SegmentId, const SegmentScan*> reached;
    for (const auto& [id, segment] : files) {
        const std::optional<SegmentHeader>& header = segment->header;
        bool const ours =
            header && header->segment == id && !is_foreign(*header, identity, partition);
        if (ours && (begins_log(*header, base) || reached.contains(header->previous))) {
            reached.emplace(id, segment);
        }
    }
    Chain chain;
    for (auto at = reached.empty() ? reached.end() : std::prev(reached.end());
         at != reached.end();) {
        chain.push_back(at->second);
        const SegmentHeader& header = *at->second->header;
        at = begins_log(header, base) ? reached.end() : reached.find(header.previous);
    }
    std::reverse(chain.begin(), chain.end());
    return chain;
}

}  // namespace broker::wal
