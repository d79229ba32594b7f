// The offsets that groups have committed: a function of the records in the topic
// `__consumer_offsets`, where the last record of a key counts.
//
//   key   := int16 1, STRING group, STRING topic, int32 partition
//   value := int16 3, int64 offset, int32 leader epoch, STRING metadata, int64 commit time in ms,
//            int64 group time of the commit (expiry.h), int64 its own retention or -1, both in ns;
//            a null value deletes the offset
//   mark  := the key int16 32767, with the value int64 group time
//
// All integers are big-endian, and a STRING is an int16 length with its bytes: the format of
// Kafka's own topic (OffsetCommitKey, OffsetCommitValue), so that its tools can read this one.
// Kafka has no marks, and ignores the last two fields.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/tuning.h"
#include "broker_core/partition/record_batch.h"

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace broker::groups {

/// The topic that holds the offsets. Consumer groups are served if it is among a cluster's topics.
inline constexpr std::string_view offsets_topic = "__consumer_offsets";

struct TopicPartition {
    std::string topic;
    std::int32_t partition = 0;

    friend auto operator<=>(const TopicPartition&, const TopicPartition&) = default;
};

struct CommittedOffset {
    Offset offset;
    std::int32_t leader_epoch = -1;
    std::string metadata;
    std::int64_t committed_ms = 0;
    Time committed_at = {};                  // in group time
    std::optional<Duration> retention = {};  // that the request named

    friend bool operator==(const CommittedOffset&, const CommittedOffset&) = default;
};

/// A group, and a partition that it reads.
using OffsetKey = std::pair<std::string, TopicPartition>;

/// Adds the keys whose offsets the batch commits or deletes.
void add_keys(partition::RecordBatchView batch, std::set<OffsetKey>& keys);
/// About the size of the record that holds this offset.
std::uint64_t record_bytes(std::string_view group, const TopicPartition& of,
                           const CommittedOffset& committed);

class OffsetTable {
public:
    using OfGroup = std::map<TopicPartition, CommittedOffset>;

    /// Applies the records of one batch, in order. Records of other kinds change nothing. Returns
    /// false if one is malformed: it changes nothing either.
    bool apply(partition::RecordBatchView batch);

    /// nullptr: the group has committed nothing.
    [[nodiscard]] const OfGroup* find(std::string_view group) const;
    [[nodiscard]] const std::map<std::string, OfGroup, std::less<>>& groups() const {
        return groups_;
    }
    /// The sum of record_bytes() of all offsets.
    [[nodiscard]] std::uint64_t size_bytes() const { return size_bytes_; }
    /// The latest one in the records.
    [[nodiscard]] Time group_time() const { return group_time_; }

private:
    void erase(const std::string& group, const TopicPartition& of);

    std::map<std::string, OfGroup, std::less<>> groups_;
    std::uint64_t size_bytes_ = 0;
    Time group_time_;
};

/// Collects records for the topic, in batches that are small enough for every limit on their size,
/// however many records there are.
class OffsetBatches {
public:
    explicit OffsetBatches(const GroupTuning& tuning = {}) : batch_bytes_{tuning.batch_bytes} {}

    void commit(std::string_view group, const TopicPartition& of, const CommittedOffset& committed);
    void erase(std::string_view group, const TopicPartition& of, std::int64_t now_ms);
    void mark(Time group_time, std::int64_t now_ms);
    void add(const partition::Record& record);
    [[nodiscard]] bool empty() const { return batches_.empty() && !open_; }
    /// Completes the last batch and returns all, in order.
    std::vector<Bytes> take();

private:
    struct Open {
        Bytes bytes;
        partition::RecordBatchBuilder builder{bytes, partition::BatchProducer{}};
    };
    std::uint64_t batch_bytes_;
    std::unique_ptr<Open> open_;  // the builder refers to the bytes, so they must not move
    std::vector<Bytes> batches_;
};

}  // namespace broker::groups
