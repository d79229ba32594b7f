// CoordinatorView: a copy of what one broker knows about the groups, between two of its steps.
//
// It has no timers and no offsets, so it changes only with a rebalance. The rules keep their own.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/groups/group.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

using broker::groups::GroupState;

struct MemberView {
    std::string id;
    std::optional<std::string> instance;
    std::string client;
    std::string host;
    broker::Duration session_timeout;
    broker::Duration rebalance_timeout;
    std::vector<broker::groups::Protocol> protocols;
    broker::Bytes assignment;

    /// Empty if it does not offer the protocol.
    [[nodiscard]] broker::ByteSpan metadata_for(std::string_view protocol) const;
};

struct GroupView {
    GroupState state = GroupState::empty;
    std::int32_t generation = 0;
    std::string protocol_type;
    std::string protocol;
    std::string leader;
    std::vector<MemberView> members;
    bool has_record = false;  // it has members or a generation
    bool has_offsets = false;

    [[nodiscard]] bool exists() const { return has_record || has_offsets; }
    // nullptr: there is none.
    [[nodiscard]] const MemberView* find(std::string_view id) const;
    [[nodiscard]] const MemberView* find_instance(std::optional<std::string_view> instance) const;
    /// Whether a generation is under way: it has formed, and no rebalance has begun since.
    [[nodiscard]] bool is_formed() const {
        return state == GroupState::completing || state == GroupState::stable;
    }
    /// Why it refuses a request that names this member; none: the member is of its generation.
    [[nodiscard]] broker::protocol::KafkaError refusal(std::string_view id,
                                                       std::optional<std::string_view> instance,
                                                       std::int32_t of_generation) const;
};

/// Kafka's name of the state, such as "PreparingRebalance".
[[nodiscard]] std::string_view state_name(const GroupView& group);
/// For the log of a run: the state, the generation and the members.
[[nodiscard]] std::string text_of(const GroupView& group);

struct CoordinatorView {
    /// The term in which the broker serves the groups; nullopt: it serves none.
    std::optional<broker::Term> term;
    bool is_loading = false;  // it leads the partition of offsets, and still reads it
    std::map<std::string, GroupView, std::less<>> groups;

    /// A group that does not exist is an empty one.
    [[nodiscard]] const GroupView& group(std::string_view name) const;
};

[[nodiscard]] CoordinatorView view_of(const broker::Node& node, broker::PartitionId offsets);
/// Whether view_of() would return this view; copies nothing.
[[nodiscard]] bool is_current(const CoordinatorView& view, const broker::Node& node,
                              broker::PartitionId offsets);

}  // namespace brokersim
