// The last generation of each group, as records of `__consumer_offsets`. The next coordinator
// resumes it, so that consumers keep their partitions and no number is used twice.
//
//   key    := int16 2, STRING group
//   value  := int16 3, STRING protocol type, int32 generation, STRING protocol, STRING leader,
//             int64 -1, int32 count, member..., int64 the group time (expiry.h) since which the
//             group is empty, or -1; a null value: the group is gone
//   member := STRING id, STRING instance or null, STRING client, STRING host,
//             int32 rebalance timeout in ms, int32 session timeout in ms, BYTES subscription,
//             BYTES assignment
//
// This is the format of Kafka (GroupMetadataKey, GroupMetadataValue), which ignores the last field.
// BYTES have an int32 length. A null leader marks a generation without an assignment, whose members
// must join again.
// Earlier releases also stored version 1, which lacks both int64 and the instances.
#pragma once

#include "broker_core/groups/group.h"
#include "broker_core/partition/record_batch.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace broker::groups {

class GenerationTable {
public:
    explicit GenerationTable(std::uint64_t value_max_bytes) : value_max_bytes_{value_max_bytes} {}

    /// Applies the generations in one batch of the log.
    void load(partition::RecordBatchView batch);
    /// By group; those that are malformed are left out.
    [[nodiscard]] std::map<std::string, Generation> generations() const;

    /// Returns false if the value would exceed its limit. It then lacks the assignments, or if need
    /// be the members, who join the next coordinator again. The number is always stored.
    bool set(const std::string& name, const Group& group);
    void erase(const std::string& group);
    /// Counts every group as changed, so that older records can be deleted.
    void change_all();
    [[nodiscard]] bool has_changes() const { return !changed_.empty(); }
    /// The batches that bring the log up to date with the table.
    std::vector<Bytes> take_changes(std::int64_t now_ms, const GroupTuning& tuning = {});

    /// About the size of the records of all groups.
    [[nodiscard]] std::uint64_t size_bytes() const { return size_bytes_; }

private:
    void replace(const std::string& group, std::optional<ByteSpan> value);

    std::uint64_t value_max_bytes_;
    std::map<std::string, Bytes> values_;
    std::set<std::string> changed_;
    std::uint64_t size_bytes_ = 0;
};

}  // namespace broker::groups
