// Membership: one consumer's side of the group protocol: JoinGroup, SyncGroup, Heartbeat and
// LeaveGroup. The consumer decides when to join, because it must give up partitions first.
//
// The two clients differ. If the subscription changes during a join, librdkafka drops the answer
// and joins anew, while the Java client finishes first. Without a heartbeat answer for a session
// timeout, librdkafka gives up its partitions, while the Java client goes on reading.
#pragma once

#include "broker_core/protocol/group_membership.h"
#include "scenarios/src/format/run_config.h"
#include "sim/clients/group/consumer_protocol.h"
#include "sim/clients/group/coordinator_link.h"
#include "sim/clients/group/group_history.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

/// Whether the consumers of Java, librdkafka, aiokafka and kafka-python all deal with this answer
/// to JoinGroup, SyncGroup or Heartbeat themselves. Any other reaches some applications as an
/// exception.
[[nodiscard]] bool clients_handle(broker::protocol::ApiKey api, broker::protocol::KafkaError error);

/// The settings and the surroundings that all parts of one consumer share.
struct MemberContext {
    const MemberConfig& config;
    const GroupConfig& group;
    const broker::Topics& topics;
    ClientPort& port;
    CoordinatorLink& link;
    GroupHistory& history;
    std::optional<std::string_view> instance;  // group.instance.id

    [[nodiscard]] Time now() const { return port.now(); }
    [[nodiscard]] bool is_java() const { return config.client == MemberClient::java; }
};

class Membership {
public:
    enum class Step : std::uint8_t { none, join_due, joining, sync_due, syncing, leaving };

    /// assignors: the preferred one first. metadata_lag: for so long the consumer does not know of
    /// the last partition, as if that were new.
    Membership(const MemberContext& context, std::vector<Assignor> assignors, Duration metadata_lag)
        : context_{context},
          assignors_{std::move(assignors)},
          knows_all_at_{context.now() + metadata_lag} {}

    /// Sends the request that is due, and checks the session.
    void work();
    [[nodiscard]] Time deadline() const;

    void subscribe(std::set<std::string> topics);
    [[nodiscard]] const std::set<std::string>& topics() const { return subscription_.topics; }
    void request_rejoin() { must_join_ = true; }
    /// Whether the consumer should prepare for a rebalance, and then call join().
    [[nodiscard]] bool wants_join() const { return must_join_ && step_ == Step::none; }
    void join(PartitionSet owned);
    /// Ends the membership. A static member sends no LeaveGroup (KIP-345).
    void leave();
    /// A member that withholds its SyncGroup goes on sending heartbeats.
    void withhold_sync(bool withholds) { withholds_sync_ = withholds; }

    /// The assignment that the consumer has not taken yet.
    [[nodiscard]] std::optional<PartitionSet>& assignment() { return assignment_; }
    /// Whether the membership has ended since the last call, so that others may own the partitions.
    [[nodiscard]] bool take_loss() { return std::exchange(is_lost_, false); }
    /// Whether the client has raised an error that ends the application, such as that another
    /// process with the same group.instance.id has replaced this one.
    [[nodiscard]] bool has_raised() const { return has_raised_; }
    /// Whether it has the assignment of its generation, and knows of no rebalance.
    [[nodiscard]] bool is_settled() const {
        return generation_ >= 0 && step_ == Step::none && !must_join_;
    }
    [[nodiscard]] Step step() const { return step_; }
    [[nodiscard]] const std::string& id() const { return id_; }
    /// The name of the member in the history: it outlasts the restarts of a static member.
    [[nodiscard]] std::string_view name() const { return context_.instance.value_or(id_); }
    [[nodiscard]] std::int32_t generation() const { return generation_; }
    /// Handles an error of a heartbeat or commit that named this generation.
    void on_refusal(broker::protocol::KafkaError error, std::int32_t generation);

private:
    void send_join();
    void on_join(const broker::protocol::JoinGroupResponse* response);
    void assign_partitions(const broker::protocol::JoinGroupResponse& response);
    void send_sync();
    void on_sync(const broker::protocol::SyncGroupResponse* response);
    void send_heartbeat();
    void send_leave();
    /// Reacts to the failure of such a request: joins again, or raises the error.
    void on_failure(broker::protocol::ApiKey api,
                    std::optional<broker::protocol::KafkaError> error);
    /// Forgets the generation, and ignores the answers to requests in flight.
    void lose();
    void abandon_requests();
    [[nodiscard]] bool sends_heartbeats() const;

    MemberContext context_;
    std::vector<Assignor> assignors_;
    Time knows_all_at_;
    bool has_assigned_too_few_ = false;  // as the leader, before knows_all_at_
    Subscription subscription_;
    std::string id_;
    std::int32_t generation_ = -1;
    Step step_ = Step::none;
    std::uint64_t attempt_ = 0;  // answers of earlier attempts are ignored
    Time retry_at_;
    std::map<std::string, Bytes> assignments_;  // the leader's, for its SyncGroup
    std::optional<PartitionSet> assignment_;
    bool must_join_ = true;
    bool is_lost_ = false;
    bool has_raised_ = false;
    bool withholds_sync_ = false;
    Time heartbeat_at_;  // never: one is in flight
    Time session_ends_;
};

}  // namespace brokersim
