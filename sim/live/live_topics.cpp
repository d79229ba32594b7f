// Sends AlterPartitionReassignments, which librdkafka does not offer, over a raw socket.
#include "sim/live/live_topics.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/reassignments.h"
#include "sim/live/missing.h"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <netinet/in.h>
#include <numeric>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>
#include <utility>
#include <variant>

namespace brokersim {
namespace {

using broker::Bytes;
using broker::ByteSpan;

constexpr timeval timeout{0, 500'000};  // a broker answers such a request at once
constexpr std::size_t answer_max = 1U << 16U;

class Socket {
public:
    Socket() : number_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)} {
        ::setsockopt(number_, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        ::setsockopt(number_, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    }
    Socket(const Socket&) = delete;
    Socket& operator=(const Socket&) = delete;
    ~Socket() { ::close(number_); }
    [[nodiscard]] int number() const { return number_; }

private:
    int number_;
};

/// Sends a request to a local broker. Returns the response without its length prefix; empty if none
/// came in time.
Bytes ask(std::uint16_t port, const Bytes& request) {
    Socket const socket;
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (::connect(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) !=
            0 ||
        ::send(socket.number(), request.data(), request.size(), MSG_NOSIGNAL) !=
            static_cast<ssize_t>(request.size())) {
        return {};
    }
    Bytes received;
    while (received.size() < answer_max) {
        auto const frame = broker::protocol::next_frame(received, answer_max);
        if (!frame) {
            return {};
        }
        if (*frame) {
            return Bytes{(*frame)->begin(), (*frame)->end()};
        }
        std::array<std::byte, 4096> bytes;
        ssize_t const count = ::recv(socket.number(), bytes.data(), bytes.size(), 0);
        if (count <= 0) {
            return {};
        }
        received.insert(received.end(), bytes.begin(), bytes.begin() + count);
    }
    return {};
}

/// Whether the answer accepts the change of its only partition.
bool accepts(const Bytes& answer, std::int16_t version) {
    auto const frame = broker::protocol::decode_response_frame(answer);
    if (answer.empty() || !frame || frame->body.empty()) {
        return false;
    }
    // The header ends with an empty list of tagged fields.
    auto const body =
        broker::protocol::decode_alter_reassignments_response(frame->body.subspan(1), version);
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
    return accepts(ask(ports_[host], bytes), version) ? Reply::accepted : Reply::refused;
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
