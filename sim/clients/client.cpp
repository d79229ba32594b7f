// Connections, metadata and time-outs of simulated clients.
#include "sim/clients/client.h"

#include "broker_core/base/check.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;

std::string missing_versions(ByteSpan body, const ClientVersions& versions) {
    using enum protocol::ApiKey;
    broker::Result<protocol::ApiVersionsResponse> const response =
        protocol::decode<protocol::ApiVersionsResponse>(body, versions.api_versions);
    if (!response || response->error != protocol::KafkaError::none) {
        return fmt::format("ApiVersions {}", versions.api_versions);
    }
    std::string missing;
    for (const auto& [key, name, version] :
         {std::tuple{produce, "Produce", versions.produce},
          {fetch, "Fetch", versions.fetch},
          {list_offsets, "ListOffsets", versions.list_offsets},
          {metadata, "Metadata", versions.metadata},
          {init_producer_id, "InitProducerId", versions.init_producer_id}}) {
        auto const offers = [&](const protocol::ApiVersionRange& range) {
            return range.api_key == static_cast<std::int16_t>(key) &&
                   range.version_min <= version && version <= range.version_max;
        };
        if (version != ClientVersions::unused && std::ranges::none_of(response->api_keys, offers)) {
            missing += fmt::format("{}{} {}", missing.empty() ? "" : ", ", name, version);
        }
    }
    return missing;
}

Client::Client(const ClientConfig& config, const broker::Topics& topics, ClientPort& port)
    : config_{config},
      topics_{topics},
      port_{port},
      cluster_{topics, config.first_contact},
      random_{config.seed, "client", config.id},
      sloppy_random_{config.seed, "client.sloppy", config.id} {
    links_.resize(topics.brokers());
}

void Client::on_created(std::uint32_t partition) {
    cluster_.use(partition);
    pump();
}

void Client::on_deleted(std::uint32_t partition) {
    cluster_.stop_using(partition);
    pump();
}

Duration Client::backoff(std::uint32_t failures) {
    std::int64_t base = config_.retry_backoff.nanoseconds();
    std::int64_t const longest = longest_backoff(config_.retry_backoff).nanoseconds();
    for (; failures > 1 && base > 0 && base < longest; --failures) {
        base = std::min(base * 2, longest);
    }
    // Jitter of a fifth, so that clients do not retry at the same time.
    return Duration{base + random_.between(std::int64_t{0}, base / 5)};
}

void Client::set_contact(std::uint32_t broker) {
    cluster_.set_contact(broker);
    pump();
}

Client::Link* Client::link_of(std::uint32_t connection) {
    for (Link& link : links_) {
        if (link.connection == connection) {
            return &link;
        }
    }
    return nullptr;
}

bool Client::has_requests() const {
    return std::any_of(links_.begin(), links_.end(),
                       [](const Link& link) { return !link.requests.empty(); });
}

std::size_t Client::in_flight(std::uint32_t broker) const {
    return links_[broker].requests.size();
}

bool Client::reach(std::uint32_t broker) {
    Link& link = links_[broker];
    if (link.connection) {
        return link.open;
    }
    if (now() < link.retry_at) {
        return false;
    }
    link.connection = port_.open(config_.id, broker);
    link.open = false;
    link.connect_deadline = now() + config_.request_timeout;
    return false;
}

void Client::send(std::uint32_t broker, const RequestTag& tag, Duration timeout, Bytes frame) {
    Link& link = links_[broker];
    CHECK(link.open);
    link.requests.emplace_back(tag, now() + timeout, broker);
    port_.send(*link.connection, tag, std::move(frame));
}

void Client::send_without_answer(std::uint32_t broker, const RequestTag& tag, Bytes frame) {
    CHECK(links_[broker].open);
    links_[broker].has_sent_acks_zero = true;
    port_.send(*links_[broker].connection, tag, std::move(frame));
}

std::int32_t Client::list_offsets(std::uint32_t broker, std::uint32_t partition,
                                  std::int64_t timestamp_ms, Duration timeout) {
    RequestTag tag = next_tag(RequestKind::list_offsets, config_.versions.list_offsets);
    tag.partition = partition;
    tag.timestamp_ms = timestamp_ms;
    const broker::PartitionInfo& info = topics_.partition(broker::PartitionId{partition});
    protocol::ListOffsetsRequest request;
    if (is_sloppy()) {
        request.isolation_level = protocol::IsolationLevel::read_committed;
    }
    request.topics.push_back({topics_.topics()[info.topic].name, {{info.index, timestamp_ms}}});
    send(broker, tag, timeout, frame_of(tag, request));
    return tag.correlation_id;
}

void Client::on_connected(std::uint32_t connection) {
    Link* const link = link_of(connection);
    if (link == nullptr) {
        return;
    }
    link->connect_deadline = Time::never();
    // Every Kafka client begins a new connection with an ApiVersions request (KIP-35, KIP-511).
    RequestTag tag = next_tag(RequestKind::api_versions, config_.versions.api_versions);
    link->requests.push_back(Request{tag, now() + config_.request_timeout});
    port_.send(connection, tag,
               frame_of(tag, protocol::ApiVersionsRequest{.client_software_name = "brokersim",
                                                          .client_software_version = "1"}));
    pump();
}

void Client::break_link(Link& link, bool close) {
    if (!link.connection) {
        return;
    }
    std::uint32_t const connection = *link.connection;
    broker::Fifo<Request> const failed = std::exchange(link.requests, {});
    bool const was_open = link.open;
    link.connection.reset();
    link.open = false;
    link.connect_deadline = Time::never();
    link.retry_at = now() + backoff();
    if (close) {
        port_.close(connection);
    }
    auto const broker = static_cast<std::uint32_t>(&link - links_.data());
    // With acks=0, a broker that no longer leads can say so only by closing the connection.
    if (std::exchange(link.has_sent_acks_zero, false) || !was_open || !failed.empty()) {
        if (broker == cluster_.contact()) {
            cluster_.next_contact();
        }
        cluster_.forget_leader_at(broker);
    }
    on_broken(broker);
    for (const Request& request : failed) {
        if (request.tag.kind == RequestKind::api_versions) {
            continue;  // the subclass has no request on this connection yet
        }
        if (request.tag.kind == RequestKind::metadata) {
            metadata_asked_ = false;
            metadata_retry_at_ = now() + backoff();
            cluster_.next_contact();
        } else {
            unanswered(request);
        }
    }
}

void Client::disconnect() {
    for (Link& link : links_) {
        break_link(link, true);
    }
}

void Client::on_closed(std::uint32_t connection) {
    if (Link* const link = link_of(connection)) {
        break_link(*link, true);
        pump();
    }
}

void Client::on_response(std::uint32_t connection, const FrameInFlight& answer) {
    answer_ = &answer;
    Link* const link = link_of(connection);
    if (link == nullptr) {
        return;  // closed meanwhile; the bytes are dropped with the connection
    }
    broker::Result<protocol::ResponseFrame> const frame = protocol::decode_response_frame(
        ByteSpan{answer.bytes}.subspan(protocol::frame_length_size_bytes));
    if (!frame || link->requests.empty() ||
        frame->correlation_id != link->requests.front().tag.correlation_id) {
        break_link(*link, true);  // the response is malformed, or matches no request
        pump();
        return;
    }
    Request const request = std::move(link->requests.front());
    link->requests.pop_front();
    if (request.tag.kind == RequestKind::api_versions) {
        if (missing_versions(frame->body, config_.versions).empty()) {
            link->open = true;
        } else {
            break_link(*link, true);
        }
    } else if (request.tag.kind == RequestKind::metadata) {
        metadata_asked_ = false;
        cluster_.on_answer(frame->body, request.tag.version);
        metadata_retry_at_ = now() + backoff();
    } else {
        answered(request, frame->body);
    }
    pump();
}

void Client::on_timer() {
    if (now() < armed_) {
        return;  // a stale wake-up; a later one is scheduled
    }
    armed_ = Time::never();
    for (Link& link : links_) {
        bool const late = !link.requests.empty() && link.requests.front().deadline <= now();
        if (link.connection && (late || link.connect_deadline <= now())) {
            break_link(link, true);
        }
    }
    pump();
}

inline void Client::ask_metadata() {
    if (metadata_asked_ || !cluster_.lacks_leaders() || !wants_metadata() ||
        now() < metadata_retry_at_) {
        return;
    }
    if (!reach(cluster_.contact())) {
        if (links_[cluster_.contact()].retry_at > now()) {
            cluster_.next_contact();  // the connection to the contact broker has just failed
        }
        return;
    }
    RequestTag tag = next_tag(RequestKind::metadata, config_.versions.metadata);
    protocol::MetadataRequest request;
    if (tag.version == 0) {
        request.topics.emplace();  // it has no null, and the empty list means all topics
    }
    request.allow_auto_topic_creation = false;
    Bytes frame = frame_of(tag, request);
    metadata_asked_ = true;
    send(cluster_.contact(), tag, config_.request_timeout, std::move(frame));
}

void Client::pump() {
    if (pumping_) {
        return;
    }
    pumping_ = true;
    ask_metadata();
    work();
    pumping_ = false;
    arm();
}

inline Time Client::next_deadline() const {
    Time deadline = own_deadline();
    for (const Link& link : links_) {
        deadline = earlier(deadline, link.connect_deadline);
        if (!link.requests.empty()) {
            deadline = earlier(deadline, link.requests.front().deadline);
        }
        if (!link.connection && link.retry_at > now()) {
            deadline = earlier(deadline, link.retry_at);
        }
    }
    if (!metadata_asked_ && metadata_retry_at_ > now() && wants_metadata()) {
        deadline = earlier(deadline, metadata_retry_at_);
    }
    return deadline;
}

void Client::arm() {
    Time const deadline = next_deadline();
    if (deadline < armed_) {
        armed_ = std::max(deadline, now());
        port_.wake(config_.id, armed_);
    }
}

}  // namespace brokersim
