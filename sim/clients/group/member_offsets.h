// MemberOffsets: one consumer's OffsetCommit and OffsetFetch requests, one of each at a time.
#pragma once

#include "broker_core/protocol/group_offsets.h"
#include "sim/clients/group/membership.h"

#include <cstdint>
#include <optional>
#include <string>

namespace brokersim {

/// Builds a commit of these offsets. Each gets `mark` as its metadata, by which the rules tell
/// commits of equal offsets apart.
[[nodiscard]] broker::protocol::OffsetCommitRequest commit_request(std::string_view group,
                                                                   const PartitionOffsets& offsets,
                                                                   std::string_view mark,
                                                                   const broker::Topics& topics);
/// ok, fail if the error proves that the commit took no effect, else info.
[[nodiscard]] reports::OpType commit_outcome(std::optional<broker::protocol::KafkaError> error);
/// The error of the first partition; nullopt without an answer.
[[nodiscard]] std::optional<broker::protocol::KafkaError> error_of(
    const broker::protocol::OffsetCommitResponse* response);
/// The answer's error, or in version 1 that of its partitions.
[[nodiscard]] broker::protocol::KafkaError error_of(
    const broker::protocol::OffsetFetchResponse& response);
[[nodiscard]] PartitionOffsets offsets_of(const broker::protocol::OffsetFetchResponse& response,
                                          const broker::Topics& topics);

class MemberOffsets {
public:
    /// name: unique in the run.
    MemberOffsets(const MemberContext& context, Membership& membership, std::string name)
        : context_{context}, membership_{membership}, name_{std::move(name)} {}

    /// Sends the requests that are due.
    void work();
    [[nodiscard]] Time deadline() const;

    /// Forgets all other partitions, and looks up the offsets of new ones.
    void own(const PartitionSet& partitions);
    /// The committed offsets of new partitions that have arrived since the last call; -1: none.
    [[nodiscard]] PartitionOffsets take_fetched() { return std::exchange(fetched_, {}); }

    /// Sets the offset that the next commit names.
    void store(std::uint32_t partition, std::int64_t offset) { stored_[partition] = offset; }
    [[nodiscard]] bool has_uncommitted() const { return stored_ != committed_; }
    /// Commits the stored offsets, and retries after passing errors for a session timeout.
    void commit();
    [[nodiscard]] bool is_committing() const { return commit_until_ || is_commit_in_flight_; }
    /// When a commit last ended with an unknown outcome, such as a timeout.
    [[nodiscard]] std::optional<Time> unknown_outcome_at() const { return unknown_outcome_at_; }

private:
    [[nodiscard]] bool may_commit() const;
    void send_commit();
    void on_commit(const PartitionOffsets& offsets, std::int32_t generation,
                   std::optional<broker::protocol::KafkaError> error);
    void send_fetch();
    void on_fetch(const broker::protocol::OffsetFetchResponse* response);

    MemberContext context_;
    Membership& membership_;
    std::string name_;
    PartitionSet owned_;
    PartitionSet unknown_;  // their committed offsets are to be looked up
    PartitionSet asked_;    // by the OffsetFetch in flight, and owned ever since
    bool is_fetch_in_flight_ = false;
    PartitionOffsets fetched_;
    PartitionOffsets stored_;
    PartitionOffsets committed_;  // as far as this consumer knows
    std::optional<Time> commit_until_;
    bool is_commit_in_flight_ = false;
    std::optional<Time> unknown_outcome_at_;
    std::uint64_t commits_ = 0;
    Time retry_at_;
};

}  // namespace brokersim
