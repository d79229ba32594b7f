// Commits the offsets that the application has stored, and looks up those of new partitions.
#include "sim/clients/group/member_offsets.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;
using reports::OpType;

protocol::OffsetCommitRequest commit_request(std::string_view group,
                                             const PartitionOffsets& offsets, std::string_view mark,
                                             const broker::Topics& topics) {
    constexpr std::uint64_t epochs = 100;
    // The coordinator only stores the leader epoch, so any that varies will do.
    auto const epoch =
        static_cast<std::int32_t>(broker::hash_bytes(broker::as_bytes(mark)) % epochs);
    PartitionSet partitions;
    for (const auto& [partition, offset] : offsets) {
        partitions.insert(partition);
    }
    protocol::OffsetCommitRequest request{.group = group};
    add_by_topic(request.topics, partitions, topics,
                 [&](std::uint32_t partition, std::int32_t index) {
                     return protocol::CommittedPartition{
                         index, broker::Offset{offsets.at(partition)}, epoch, mark};
                 });
    return request;
}

OpType commit_outcome(std::optional<KafkaError> error) {
    bool const is_refused =
        error == KafkaError::unknown_member_id || error == KafkaError::illegal_generation ||
        error == KafkaError::rebalance_in_progress || error == KafkaError::fenced_instance_id;
    return error == KafkaError::none ? OpType::ok : is_refused ? OpType::fail : OpType::info;
}

std::optional<KafkaError> error_of(const protocol::OffsetCommitResponse* response) {
    if (response == nullptr || response->topics.empty() || response->topics[0].partitions.empty()) {
        return std::nullopt;
    }
    return response->topics[0].partitions[0].error;
}

KafkaError error_of(const protocol::OffsetFetchResponse& response) {
    bool const has_part = !response.topics.empty() && !response.topics[0].partitions.empty();
    return response.error == KafkaError::none && has_part ? response.topics[0].partitions[0].error
                                                          : response.error;
}

PartitionOffsets offsets_of(const protocol::OffsetFetchResponse& response,
                            const broker::Topics& topics) {
    PartitionOffsets offsets;
    for (const protocol::FetchedOffsetsOfTopic& topic : response.topics) {
        for (const protocol::FetchedOffset& part : topic.partitions) {
            if (auto const partition = topics.find(topic.name, part.index)) {
                offsets[partition->value()] = part.offset.value();
            }
        }
    }
    return offsets;
}

void MemberOffsets::work() {
    if (commit_until_ && (!may_commit() || context_.now() >= *commit_until_)) {
        commit_until_.reset();
    }
    if (context_.now() < retry_at_) {
        return;
    }
    if (commit_until_ && !is_commit_in_flight_ && context_.link.is_ready()) {
        send_commit();
    }
    if (!unknown_.empty() && !is_fetch_in_flight_ && context_.link.is_ready()) {
        send_fetch();
    }
}

Time MemberOffsets::deadline() const {
    return earlier(commit_until_.value_or(Time::never()),
                   retry_at_ > context_.now() ? retry_at_ : Time::never());
}

void MemberOffsets::own(const PartitionSet& partitions) {
    for (std::uint32_t const partition : owned_) {
        if (!partitions.contains(partition)) {
            unknown_.erase(partition);
            asked_.erase(partition);
            fetched_.erase(partition);
            stored_.erase(partition);
            committed_.erase(partition);
        }
    }
    for (std::uint32_t const partition : partitions) {
        if (!owned_.contains(partition)) {
            unknown_.insert(partition);
        }
    }
    owned_ = partitions;
}

// ---------------------------------------------------------------------------------------------
// OffsetCommit

bool MemberOffsets::may_commit() const {
    // librdkafka commits during a rebalance too, and lets the coordinator decide.
    return !stored_.empty() && membership_.generation() >= 0 &&
           (membership_.step() == Membership::Step::none || !context_.is_java());
}

void MemberOffsets::commit() {
    if (may_commit()) {
        commit_until_ = context_.now() + context_.config.session_timeout;
    }
}

void MemberOffsets::send_commit() {
    std::string const mark = fmt::format("{}#{}", name_, ++commits_);
    protocol::OffsetCommitRequest request =
        commit_request(context_.group.name, stored_, mark, context_.topics);
    request.generation = membership_.generation();
    request.member = membership_.id();
    request.instance = context_.instance;
    is_commit_in_flight_ = true;
    context_.history.commit(OpType::invoke, stored_, request.generation);
    context_.link.call(
        request, protocol::decode<protocol::OffsetCommitResponse>, context_.config.session_timeout,
        [this, offsets = stored_,
         generation = request.generation](const protocol::OffsetCommitResponse* response) {
            on_commit(offsets, generation, error_of(response));
        });
}

void MemberOffsets::on_commit(const PartitionOffsets& offsets, std::int32_t generation,
                              std::optional<KafkaError> error) {
    is_commit_in_flight_ = false;
    context_.history.commit(commit_outcome(error), offsets, generation);
    if (commit_outcome(error) == OpType::info) {
        unknown_outcome_at_ = context_.now();
    }
    if (error != KafkaError::none) {
        retry_at_ = context_.now() + context_.link.backoff();
        if (error) {
            context_.port.refused("commit_error", context_.link.coordinator().value_or(0), *error);
        }
        if (error && !context_.link.handle_passing(*error)) {
            commit_until_.reset();
            membership_.on_refusal(*error, generation);
        }
        return;
    }
    commit_until_.reset();
    for (const auto& [partition, offset] : offsets) {
        if (stored_.contains(partition)) {
            committed_[partition] = offset;
        }
    }
    if (std::optional<std::uint32_t> const coordinator = context_.link.coordinator()) {
        context_.port.happened("offsets_committed", *coordinator);
    }
}

// ---------------------------------------------------------------------------------------------
// OffsetFetch

void MemberOffsets::send_fetch() {
    protocol::OffsetFetchRequest request{.group = context_.group.name};
    asked_ = std::exchange(unknown_, {});
    add_by_topic(request.topics.emplace(), asked_, context_.topics,
                 [](std::uint32_t /*partition*/, std::int32_t index) { return index; });
    is_fetch_in_flight_ = true;
    context_.history.committed(OpType::invoke, {});
    context_.link.call(request, protocol::decode<protocol::OffsetFetchResponse>,
                       context_.config.session_timeout,
                       [this](const protocol::OffsetFetchResponse* answer) { on_fetch(answer); });
}

void MemberOffsets::on_fetch(const protocol::OffsetFetchResponse* response) {
    is_fetch_in_flight_ = false;
    PartitionSet asked = std::exchange(asked_, {});
    if (response == nullptr || error_of(*response) != KafkaError::none) {
        context_.history.committed(OpType::info, {});
        if (response != nullptr) {
            context_.link.handle_passing(error_of(*response));
        }
        // After any other error, librdkafka reads none of these partitions until it is assigned
        // them anew.
        if (context_.is_java() || response == nullptr ||
            error_of(*response) == KafkaError::coordinator_load_in_progress) {
            unknown_.merge(asked);
            retry_at_ = context_.now() + context_.link.backoff();
        }
        return;
    }
    PartitionOffsets const offsets = offsets_of(*response, context_.topics);
    context_.history.committed(OpType::ok, offsets);
    for (const auto& [partition, offset] : offsets) {
        if (!asked.contains(partition)) {
            continue;
        }
        fetched_[partition] = offset;
        if (offset >= 0) {
            stored_[partition] = committed_[partition] = offset;
        }
    }
}

}  // namespace brokersim
