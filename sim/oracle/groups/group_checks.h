// GroupChecks: passes the requests, steps and answers of all coordinators to the rules G1 to G3, G5
// and G6. Nodes are numbered from 1, and times are those of the node's monotonic clock.
#pragma once

#include "sim/engine/trace.h"
#include "sim/oracle/groups/commit_ledger.h"
#include "sim/oracle/groups/generation_rules.h"
#include "sim/oracle/groups/rebalance_rules.h"
#include "sim/oracle/groups/resumed_groups.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace brokersim {

class GroupChecks {
public:
    /// offsets: the partition of `__consumer_offsets`.
    GroupChecks(const Evidence& evidence, PartitionId offsets, const broker::Tuning& tuning);

    /// Adds the changes of groups, and the errors in answers, to the log of the run.
    void log_to(Trace& trace) { trace_ = &trace; }
    /// The node's next step handles this request. Returns the number for on_response().
    [[nodiscard]] std::uint32_t on_arrival(std::uint32_t node,
                                           const broker::RequestReceived& request);
    /// Precedes the responses of the step.
    void on_step(std::uint32_t node, const broker::Node& state, const broker::Event& event,
                 Time now);
    /// payload: without the length prefix.
    void on_response(std::uint32_t number, ByteSpan payload, Time now);
    /// The node has closed the connection, or has learned of its end.
    void on_closed(std::uint32_t node, broker::ConnectionId connection, Time now);
    void on_down(std::uint32_t node);
    /// L8: once the cluster has settled, the log of offsets is not much longer than its tables.
    void check_log_size(std::uint32_t node, const broker::Node& state);
    /// The log of offsets has legally lost committed entries.
    void on_loss();

private:
    struct Broker {
        std::shared_ptr<const CoordinatorView> view = std::make_shared<CoordinatorView>();
        std::map<std::string, RebalanceRules, std::less<>> groups;  // in the view's term
        std::map<std::string, Time, std::less<>> pending_ids;       // with their earliest ends
        GroupCall* arriving = nullptr;
    };

    void on_new_view(std::uint32_t node, const CoordinatorView& before, const GroupCall* call,
                     Time now);
    /// Returns the member id of a successful JoinGroup answer, else nothing.
    std::string check_answer(const GroupCall& call, ByteSpan body);
    std::string check_join(const GroupCall& call,
                           const broker::protocol::JoinGroupResponse& answer);
    void check_leave(const GroupCall& call, const broker::protocol::LeaveGroupResponse& answer);
    void check_commit(const GroupCall& call, const broker::protocol::OffsetCommitResponse& answer);
    void check_deletion(const GroupCall& call,
                        const broker::protocol::DeleteGroupsResponse& answer);
    void report(const GroupCall& call, const std::string& wrong);
    template <class Text>
    void log(Text text) const;
    void end_call(std::uint32_t number, std::string_view member, Time now);
    /// Whether a legal loss has ended the log from which the call was answered.
    [[nodiscard]] bool is_of_lost_log(const LogPlace& place) const;

    Evidence evidence_;
    Trace* trace_ = nullptr;
    PartitionId offsets_;
    broker::GroupTuning tuning_;
    CommitLedger commits_;
    GenerationRules generations_;
    ResumedGroups resumed_;
    std::vector<Broker> brokers_;               // by node - 1
    std::map<std::uint32_t, GroupCall> calls_;  // the unanswered ones
    std::uint32_t arrivals_ = 0;
    std::uint64_t clock_ = 0;  // orders the arrivals, changes and answers of all nodes
    std::uint32_t losses_ = 0;
    broker::Term lineage_;
};

}  // namespace brokersim
