// GroupChecks: keeps a view of each coordinator and its open requests, and applies the rules G1 to
// G3, G5 and G6 to them. Times are those of the node's monotonic clock.
#pragma once

#include "sim/oracle/groups/commit_ledger.h"
#include "sim/oracle/groups/expiry_rules.h"
#include "sim/oracle/groups/generation_rules.h"
#include "sim/oracle/groups/rebalance_rules.h"
#include "sim/oracle/groups/resumed_groups.h"
#include "sim/oracle/groups/told_changes.h"
#include "sim/trace.h"

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace brokersim {

class GroupChecks {
public:
    explicit GroupChecks(const Evidence& evidence);
    static bool applies(const Evidence& evidence) { return evidence.offsets.has_value(); }

    void on(const RequestArrived& e);
    void on(const StepHandled& e);
    void on(const HistoryReplaced& e);
    void on(const Answered& e);
    void on(const ConnectionClosing& e) {
        on_closed(e.node, broker::ConnectionId{std::uint64_t{e.id} + 1}, e.now);
    }
    void on(const ProcessEnded& e);
    /// L8: the log of offsets is not much longer than its tables.
    void on(const BrokerSettled& e);

private:
    struct Broker {
        std::shared_ptr<const CoordinatorView> view = std::make_shared<CoordinatorView>();
        std::map<std::string, RebalanceRules, std::less<>> groups;  // in the view's term
        std::map<std::string, Time, std::less<>> pending_ids;       // with their earliest ends
        GroupCall* arriving = nullptr;
        Time quiet_until;  // the next deadline of its coordinator; 0: it has none that serves
    };

    /// The node has closed the connection, or has learned of its end.
    void on_closed(std::uint32_t node, broker::ConnectionId connection, Time now);
    /// The log of offsets has legally lost committed entries.
    void on_loss();
    void on_new_view(const AtBroker& e, const CoordinatorView& before, const GroupCall* call);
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
    PartitionId offsets_;
    broker::GroupTuning tuning_;
    CommitLedger commits_;
    GenerationRules generations_;
    ResumedGroups resumed_;
    ExpiryRules expiry_;
    ToldChanges told_;
    std::vector<Broker> brokers_;               // by node - 1
    std::map<std::uint32_t, GroupCall> calls_;  // the unanswered ones
    std::set<std::uint32_t> leaders_;           // the nodes that have ever led the offsets
    std::uint32_t arrivals_ = 0;
    std::uint64_t clock_ = 0;  // orders the arrivals, changes and answers of all nodes
    std::uint32_t losses_ = 0;
    broker::Term lineage_;
};

}  // namespace brokersim
