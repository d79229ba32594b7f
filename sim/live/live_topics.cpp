// Sends AlterPartitionReassignments, which librdkafka does not offer, over a raw socket.
#include "sim/live/live_topics.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/reassignments.h"
#include "sim/live/broker_socket.h"
#include "sim/live/missing.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <variant>

namespace brokersim {
namespace {

using broker::Bytes;

/// Whether the answer accepts the change of its only partition.
bool accepts(const Bytes& answer, std::int16_t version) {
    auto const frame = broker::protocol::decode_response_frame(answer);
    if (answer.empty() || !frame || frame->body.empty()) {
        return false;
    }
    // The header ends with an empty list of tagged fields.
    auto const body = broker::protocol::decode<protocol::AlterReassignmentsResponse>(
        frame->body.subspan(1), version);
    return body && body->error == broker::protocol::KafkaError::none && body->topics.size() == 1 &&
           body->topics[0].partitions.size() == 1 &&
           body->topics[0].partitions[0].error == broker::protocol::KafkaError::none;
}

}  // namespace

LiveTopics::LiveTopics(const broker::Topics& topics, std::vector<std::uint16_t> ports,
                       const LiveHosts& hosts)
    : topics_{topics},
      ports_{std::move(ports)},
      hosts_{hosts},
      existing_(topics.partitions().size()) {
    std::iota(existing_.begin(), existing_.end(), 0U);
}

bool LiveTopics::administrate(const broker::AdminRequested& request) {
    const auto* const change = std::get_if<broker::ChangeMembers>(&request.what);
    if (change == nullptr) {
        refuse_live();
    }
    return reassign({.partition = request.partition, .to = broker::raft::ids_of(change->voters)}) ==
           Reply::accepted;
}

AdminControl::Reply LiveTopics::reassign(const MoveOrder& order) {
    auto const asked = std::find_if(hosts_.begin(), hosts_.end(), [](const LiveHost& host) {
        return host.serves() && host.pauses.empty();
    });
    if (asked == hosts_.end()) {
        return Reply::refused;
    }
    const broker::PartitionInfo& info = topics_.partition(order.partition);
    broker::protocol::AlterReassignmentsRequest message;
    broker::protocol::ReassignedTopic& topic = message.topics.add();
    topic.name = topics_.topic_of(order.partition).name;
    broker::protocol::ReassignedPartition& partition = topic.partitions.add();
    partition.index = info.index;
    partition.replicas.emplace();
    for (broker::BrokerId const id : order.to) {
        partition.replicas->push_back(static_cast<std::int32_t>(id.value()));
    }
    constexpr std::int16_t version = 0;
    Bytes bytes;
    broker::protocol::append_request(
        bytes, {.api_version = version, .client_id = "brokersim-admin"}, message);
    auto const host = static_cast<std::size_t>(asked - hosts_.begin());
    // A broker answers such a request at once.
    BrokerSocket const socket{{0, "127.0.0.1", ports_[host]}, std::chrono::milliseconds{500}};
    return accepts(socket.exchange(bytes), version) ? Reply::accepted : Reply::refused;
}

void LiveTopics::request(std::uint32_t, std::uint32_t, RequestWord, std::uint64_t) {
    refuse_live();
}

std::vector<std::uint32_t> LiveTopics::existing_topics() const {
    refuse_live();
}
std::vector<std::uint32_t> LiveTopics::partitions_of(std::uint32_t) const {
    refuse_live();
}
std::optional<std::uint32_t> LiveTopics::topic_named(std::string_view) const {
    refuse_live();
}
bool LiveTopics::create_partition(std::uint32_t, std::uint32_t, std::uint32_t) {
    refuse_live();
}
bool LiveTopics::force_members(std::uint32_t, std::uint32_t, const broker::ForceMembers&,
                               std::uint32_t) {
    refuse_live();
}

}  // namespace brokersim
