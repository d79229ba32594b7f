// GenerationRules: what members have been told about their groups, over all coordinators. Checks G1
// and G2.
//
//   G1.owners      two members receive one partition in one generation
//   G1.assignment  a member's assignment is not the one that the leader has sent
//   G1.repeated    a generation forms under a number that a member has been told before
//   G2.commit      a coordinator acknowledges a commit that its own state forbids
//   G2.revived     a new coordinator resumes a former member or generation, whose commits it would
//                  accept
//
// A member is a former one once its LeaveGroup is acknowledged, a successor of its instance is told
// its id, or a request that needs an empty group is acknowledged.
#pragma once

#include "sim/oracle/groups/commit_ledger.h"
#include "sim/oracle/groups/group_call.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace brokersim {

/// Why a group in this state refuses the commit; none: it accepts it.
[[nodiscard]] broker::protocol::KafkaError commit_refusal(
    const GroupView& group, const broker::protocol::OffsetCommitRequest& commit);

class GenerationRules : Checker {
public:
    GenerationRules(const Evidence& evidence, const CommitLedger& commits)
        : Checker{evidence}, commits_{commits} {}

    /// A broker begins to serve the groups. The other events are of brokers that serve them.
    void on_resumed(std::uint32_t node, const CoordinatorView& view, const LogPlace& place);
    /// call: the request that arrived in this step; nullptr: none did.
    void on_change(std::uint32_t node, const LogPlace& place, const std::string& name,
                   const GroupView& before, const GroupView& after, const GroupCall* call);
    void on_joined(const GroupCall& call, const broker::protocol::JoinGroupResponse& response);
    void on_synced(const GroupCall& call, broker::ByteSpan assignment);
    void on_left(const GroupCall& call, const broker::protocol::LeavingMember& entry);
    void on_committed(const GroupCall& call);
    void on_deleted(const GroupCall& call, std::string_view group);
    void on_loss() { groups_.clear(); }

private:
    struct Member {
        LogPlace since;  // when a coordinator admitted it
        std::optional<std::string> instance;
        std::optional<broker::Term> former_since;
    };
    struct Generation {
        LogPlace formed;
        std::optional<broker::Term> told_in;  // the earliest term in which a member was told of it
        std::map<std::uint32_t, std::string> owners;       // by partition
        std::map<std::string, broker::Bytes> assignments;  // as members have received them
    };
    struct Group {
        std::map<std::string, Member, std::less<>> members;
        std::map<std::int32_t, Generation> generations;
        /// The last moment at which the group was allowed to forget its generations.
        LogPlace may_restart;
    };

    Group& group_named(std::string_view name) { return groups_[std::string{name}]; }
    void check_resumed(std::uint32_t node, broker::Term term, const std::string& name,
                       const GroupView& view);
    void check_number(std::uint32_t node, const LogPlace& place, const std::string& name,
                      std::int32_t number);
    void check_assignments(std::uint32_t node, const std::string& name, const GroupView& before,
                           const GroupView& after, const GroupCall* call);
    /// nullptr if the call is about a generation of that number from before a restart or loss.
    [[nodiscard]] Generation* generation_of(const GroupCall& call, std::int32_t number,
                                            std::string_view member);
    void retire_all(Group& group, const LogPlace& place);

    const CommitLedger& commits_;
    std::map<std::string, Group> groups_;
};

}  // namespace brokersim
