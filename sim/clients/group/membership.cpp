// Joins a group, keeps the session alive, and reacts to the coordinator's errors.
#include "sim/clients/group/membership.h"

#include "sim/clients/group/assignors.h"

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;
using reports::OpType;

namespace {

std::int32_t milliseconds(Duration duration) {
    return static_cast<std::int32_t>(duration.nanoseconds() / 1'000'000);
}

}  // namespace

bool clients_handle(protocol::ApiKey api, KafkaError error) {
    if (error == KafkaError::none || error == KafkaError::not_coordinator ||
        error == KafkaError::coordinator_not_available || error == KafkaError::unknown_member_id) {
        return true;
    }
    return api == protocol::ApiKey::join_group
               ? error == KafkaError::coordinator_load_in_progress ||
                     error == KafkaError::member_id_required
               : error == KafkaError::rebalance_in_progress ||
                     error == KafkaError::illegal_generation;
}

bool Membership::sends_heartbeats() const {
    return generation_ >= 0 && (step_ == Step::none || step_ == Step::sync_due);
}

void Membership::work() {
    Time const now = context_.now();
    // Only the leader watches the topics. It notices with its next heartbeat at the latest.
    if (now >= knows_all_at_ && std::exchange(has_assigned_too_few_, false)) {
        must_join_ = true;
    }
    if (sends_heartbeats() && now >= session_ends_) {
        if (context_.is_java()) {
            context_.link.forget_coordinator();
            session_ends_ = now + context_.config.session_timeout;
        } else {
            lose();
            id_.clear();
        }
    }
    if (step_ == Step::join_due && now >= retry_at_ && context_.link.is_ready()) {
        send_join();
    } else if (step_ == Step::sync_due && !withholds_sync_ && context_.link.is_ready()) {
        send_sync();
    } else if (step_ == Step::leaving && !id_.empty() && context_.link.is_ready()) {
        send_leave();
    } else if (sends_heartbeats() && now >= heartbeat_at_ && context_.link.is_ready()) {
        send_heartbeat();
    }
}

Time Membership::deadline() const {
    auto const future = [this](Time at) { return at > context_.now() ? at : Time::never(); };
    if (sends_heartbeats()) {
        return earlier(future(heartbeat_at_), session_ends_);
    }
    return step_ == Step::join_due ? future(retry_at_) : Time::never();
}

void Membership::subscribe(std::set<std::string> topics) {
    subscription_.topics = std::move(topics);
    must_join_ = true;
    if (step_ == Step::join_due || (!context_.is_java() && step_ == Step::joining)) {
        abandon_requests();
    }
}

void Membership::abandon_requests() {
    if (step_ == Step::joining) {
        context_.history.join(OpType::info, -1, name());
    }
    ++attempt_;
    step_ = Step::none;
    heartbeat_at_ = context_.now();
}

void Membership::lose() {
    abandon_requests();
    generation_ = -1;
    assignment_.reset();
    is_lost_ = true;
    must_join_ = true;
}

void Membership::on_refusal(KafkaError error, std::int32_t generation) {
    if (generation != generation_ || !sends_heartbeats()) {
        return;  // the join under way will tell
    }
    if (error == KafkaError::rebalance_in_progress && step_ == Step::none) {
        must_join_ = true;
    } else if (error == KafkaError::unknown_member_id || error == KafkaError::illegal_generation ||
               error == KafkaError::fenced_instance_id) {
        on_failure(protocol::ApiKey::heartbeat, error);
    }
}

// ---------------------------------------------------------------------------------------------
// A rebalance

void Membership::join(PartitionSet owned) {
    subscription_.owned = std::move(owned);
    step_ = Step::join_due;
    must_join_ = false;
}

void Membership::send_join() {
    const MemberConfig& config = context_.config;
    Bytes const metadata = encode_subscription(subscription_, context_.topics);
    protocol::JoinGroupRequest request{
        .group = context_.group.name,
        .session_timeout_ms = milliseconds(config.session_timeout),
        .rebalance_timeout_ms = milliseconds(config.max_poll_interval),
        .member = id_,
        .protocol_type = "consumer",
        .instance = context_.instance};
    for (Assignor const assignor : assignors_) {
        request.protocols.push_back({protocol_name(assignor), metadata});
    }
    step_ = Step::joining;
    context_.history.join(OpType::invoke, -1, name());
    context_.port.happened("member_joining", context_.link.coordinator().value());
    context_.link.call(request, protocol::decode<protocol::JoinGroupResponse>,
                       config.max_poll_interval + config.session_timeout,
                       [this, attempt = attempt_](const protocol::JoinGroupResponse* response) {
                           if (attempt == attempt_) {
                               on_join(response);
                           }
                       });
}

void Membership::on_join(const protocol::JoinGroupResponse* response) {
    step_ = Step::none;
    if (response == nullptr || response->error != KafkaError::none) {
        context_.history.join(response == nullptr ? OpType::info : OpType::fail, -1, name());
        if (response != nullptr && response->error == KafkaError::member_id_required) {
            id_ = response->member;
            must_join_ = true;
        } else {
            on_failure(protocol::ApiKey::join_group,
                       response == nullptr ? std::nullopt : std::optional{response->error});
        }
        return;
    }
    id_ = response->member;
    generation_ = subscription_.generation = response->generation;
    context_.history.join(OpType::ok, generation_, name());
    assign_partitions(*response);
    ++attempt_;
    step_ = Step::sync_due;
    heartbeat_at_ = context_.now() + context_.config.heartbeat_every;
    session_ends_ = context_.now() + context_.config.session_timeout;
}

void Membership::assign_partitions(const protocol::JoinGroupResponse& response) {
    std::map<std::string, Subscription> members;
    for (const protocol::JoinedMember& member : response.members) {
        members.emplace(member.id, decode_subscription(member.metadata, context_.topics));
    }
    has_assigned_too_few_ = !members.empty() && context_.now() < knows_all_at_;
    assignments_.clear();
    Assignor const assignor = assignor_named(response.protocol).value_or(assignors_.front());
    for (auto& [id, partitions] : assign(assignor, members, context_.topics)) {
        if (has_assigned_too_few_) {
            partitions.erase(
                *partitions_of(subscribed_topics(context_.topics), context_.topics).rbegin());
        }
        assignments_.emplace(id, encode_assignment(partitions, context_.topics));
    }
}

void Membership::send_sync() {
    protocol::SyncGroupRequest request{.group = context_.group.name,
                                       .generation = generation_,
                                       .member = id_,
                                       .instance = context_.instance};
    for (const auto& [id, bytes] : assignments_) {
        request.assignments.push_back({id, bytes});
    }
    step_ = Step::syncing;
    context_.link.call(request, protocol::decode<protocol::SyncGroupResponse>,
                       context_.config.max_poll_interval + context_.config.session_timeout,
                       [this, attempt = attempt_](const protocol::SyncGroupResponse* response) {
                           if (attempt == attempt_) {
                               on_sync(response);
                           }
                       });
}

void Membership::on_sync(const protocol::SyncGroupResponse* response) {
    if (response == nullptr || response->error != KafkaError::none) {
        on_failure(protocol::ApiKey::sync_group,
                   response == nullptr ? std::nullopt : std::optional{response->error});
        return;
    }
    step_ = Step::none;
    assignment_ = decode_assignment(response->assignment, context_.topics);
    session_ends_ = context_.now() + context_.config.session_timeout;
    if (std::optional<std::uint32_t> const coordinator = context_.link.coordinator()) {
        context_.port.happened("member_assigned", *coordinator);
    }
}

void Membership::on_failure(protocol::ApiKey api, std::optional<KafkaError> error) {
    abandon_requests();
    must_join_ = true;
    if (error && !clients_handle(api, *error)) {
        lose();
        has_raised_ = true;
    } else if (error == KafkaError::unknown_member_id) {
        lose();
        id_.clear();
    } else if (error == KafkaError::illegal_generation) {
        lose();
    } else if (error != KafkaError::rebalance_in_progress) {
        context_.link.handle_passing(error.value_or(KafkaError::none));
        retry_at_ = context_.now() + context_.link.backoff();
    }
}

// ---------------------------------------------------------------------------------------------
// The session

void Membership::send_heartbeat() {
    heartbeat_at_ = Time::never();
    protocol::HeartbeatRequest const request{.group = context_.group.name,
                                             .generation = generation_,
                                             .member = id_,
                                             .instance = context_.instance};
    Time const next = context_.now() + context_.config.heartbeat_every;
    context_.link.call(
        request, protocol::decode<protocol::HeartbeatResponse>, context_.config.session_timeout,
        [this, next, attempt = attempt_](const protocol::HeartbeatResponse* response) {
            if (attempt != attempt_) {
                return;
            }
            if (response != nullptr && !clients_handle(response->api, response->error)) {
                on_failure(response->api, response->error);
                return;
            }
            if (response == nullptr || context_.link.handle_passing(response->error)) {
                heartbeat_at_ = earlier(next, context_.now() + context_.link.backoff());
                return;
            }
            heartbeat_at_ = next;
            session_ends_ = context_.now() + context_.config.session_timeout;
            on_refusal(response->error, generation_);
        });
}

void Membership::leave() {
    lose();
    if (context_.instance) {
        id_.clear();
    }
    step_ = id_.empty() ? Step::none : Step::leaving;
}

void Membership::send_leave() {
    std::string const id = std::exchange(id_, {});
    protocol::LeaveGroupRequest const request{
        .group = context_.group.name, .member = id, .members = {{.id = id}}};
    context_.link.call(request, protocol::decode<protocol::LeaveGroupResponse>,
                       context_.config.session_timeout,
                       [this](const protocol::LeaveGroupResponse* /*neither client retries*/) {
                           step_ = Step::none;
                       });
}

}  // namespace brokersim
