// CommitLedger: the commits and deletions that coordinators have received, in the order of the log.
// Checks G3.
//
// A write is confirmed once it is acknowledged, or an answer has shown it. An OffsetFetch must show
// the last write that was confirmed before it arrived, or a later one that was not refused. On one
// connection, the acknowledgement of an earlier request counts as coming before. An answer may also
// show none in place of a commit that was allowed to expire (expiry_rules.h).
//
//   G3.early    a write is acknowledged before its first entry is committed
//   G3.older    the answer shows an older commit, or none
//   G3.deleted  it shows a commit from before a confirmed deletion or expiry
//   G3.deposed  its broker had a successor that could accept commits before the request arrived
//   G3.foreign  it shows what no accepted commit has said
#pragma once

#include "sim/oracle/groups/group_call.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace brokersim {

/// The error that a coordinator must give one part of a commit that it accepts.
[[nodiscard]] broker::protocol::KafkaError part_error(
    const broker::Topics& topics, std::string_view topic,
    const broker::protocol::CommittedPartition& part);

class CommitLedger : Checker {
public:
    enum class Outcome : std::uint8_t { acknowledged, refused };

    /// offsets: the partition of `__consumer_offsets`.
    CommitLedger(const Evidence& evidence, PartitionId offsets)
        : Checker{evidence}, offsets_{offsets} {}

    /// Notes the writes of an OffsetCommit or DeleteGroups request.
    void on_arrival(const GroupCall& call);
    /// now: on the clock of LogPlace::arrival.
    void on_outcome(const GroupCall& call, std::string_view group, Outcome outcome,
                    std::uint64_t now);
    void on_fetched(const GroupCall& call, const broker::protocol::OffsetFetchResponse& response,
                    std::uint64_t now);
    /// The coordinator at this place may have deleted those offsets of the group that `is_old`,
    /// given their metadata.
    void allow_expiry(std::string_view group, const LogPlace& place,
                      const std::function<bool(std::string_view)>& is_old);
    /// After a legal loss no write counts as confirmed.
    void on_loss();

    /// Whether a coordinator at this place must know an offset of the group. A deposed one may not
    /// have seen later commits.
    [[nodiscard]] bool has_offsets(std::string_view group, const LogPlace& place) const;
    /// Whether the coordinator of this place had appended a confirmed commit of the group before
    /// it, and no deletion since.
    [[nodiscard]] bool has_offsets_at(std::string_view group, const LogPlace& place) const;

private:
    struct Value {
        std::int64_t offset = -1;
        std::int32_t epoch = -1;
        std::string metadata;
    };
    struct Write {
        std::optional<Value> value;  // nullopt: a deletion
        broker::ConnectionId connection;
        std::optional<std::uint64_t> confirmed_at;
        bool is_acknowledged = false;
        bool may_expire = false;
        std::optional<std::uint64_t> expired_at = {};  // an answer has shown that it is gone

        [[nodiscard]] bool may_be_none() const { return !value || may_expire; }
    };
    using Writes = std::map<LogPlace, Write>;

    void check(const GroupCall& call, PartitionId partition,
               const broker::protocol::FetchedOffset& shown, std::uint64_t now);

    PartitionId offsets_;
    /// By group and partition.
    std::map<std::string, std::map<PartitionId, Writes>, std::less<>> groups_;
};

}  // namespace brokersim
