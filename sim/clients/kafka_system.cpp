// Carries frames between Kafka clients and the processes of a system, and checks each response.
//
// A client drops a connection on which it cannot read an answer, and tries again. So without these
// checks, a mistake in the wire format would show only as a system that acknowledges nothing.
#include "sim/clients/kafka_system.h"

#include "broker_core/base/hash.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "sim/clients/batch_compression.h"
#include "sim/clients/kafka_clients.h"
#include "sim/clients/request_parts.h"
#include "sim/kernel/system_nodes.h"
#include "sim/observer.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

namespace protocol = broker::protocol;

std::string request_name(const RequestTag& tag) {
    constexpr std::array names = {"ApiVersions", "Metadata", "InitProducerId",
                                  "ListOffsets", "Produce",  "Fetch"};
    return fmt::format("{} {} (version {})", names.at(static_cast<std::size_t>(tag.kind)),
                       tag.correlation_id, tag.version);
}

/// Why a client cannot use the body of a response; empty if it can.
std::string flaw_of(ByteSpan body, const RequestTag& tag, const broker::Topics& topics) {
    auto const unreadable = [](const auto& response) {
        return response ? "" : fmt::format("a malformed body: {}", response.error().where);
    };
    auto const incomplete = [&](const auto& response) {
        std::string flaw = unreadable(response);
        for_each_part(tag, [&](const RequestTag& of, std::size_t) {
            if (flaw.empty() && part_about(response, topics, of.partition) == nullptr) {
                flaw = "a body that lacks " + topics.label(broker::PartitionId{of.partition});
            }
        });
        return flaw;
    };
    switch (tag.kind) {
        case RequestKind::api_versions:
            return unreadable(protocol::decode<protocol::ApiVersionsResponse>(body, tag.version));
        case RequestKind::metadata:
            return unreadable(protocol::decode<protocol::MetadataResponse>(body, tag.version));
        case RequestKind::init_producer_id:
            return unreadable(
                protocol::decode<protocol::InitProducerIdResponse>(body, tag.version));
        case RequestKind::list_offsets:
            return incomplete(protocol::decode<protocol::ListOffsetsResponse>(body, tag.version));
        case RequestKind::produce:
            return incomplete(protocol::decode<protocol::ProduceResponse>(body, tag.version));
        case RequestKind::fetch:
            return incomplete(protocol::decode<protocol::FetchResponse>(body, tag.version));
        case RequestKind::admin:
        case RequestKind::group:
            break;  // a system has no such clients
    }
    return "";
}

class KafkaSystem final : public SystemClients {
public:
    KafkaSystem(const SystemContext& run, SystemNodes& nodes) : run_{run}, nodes_{nodes} {
        if (RunObserver* const observer = run.trace.observer()) {
            observer->on_topics(topics_);
        }
    }

    [[nodiscard]] reports::History& history() override { return recorder_.history(); }
    [[nodiscard]] ClientControl& control() override { return clients_; }
    [[nodiscard]] std::vector<reports::TracedMessage> messages_in(std::string_view data,
                                                                  sys::LogId log) const override;
    void begin() override { clients_.begin(); }
    void handle(const Work& work) override;
    void respond(SystemNode& node, sys::ConnectionId id, std::string_view frame) override;
    void close(SystemNode& node, sys::ConnectionId id) override;
    void stop() override { clients_.stop(); }
    [[nodiscard]] bool is_idle() const override { return clients_.settle_producer().idle(); }
    void probe() override;
    [[nodiscard]] std::optional<std::uint64_t> probed(sys::LogId log) const override {
        return clients_.settle_producer().last_offset(log).transform(
            [](std::int64_t offset) { return static_cast<std::uint64_t>(offset); });
    }
    void drain() override;
    [[nodiscard]] bool is_drained(sys::LogId log) const override {
        return clients_.drain().is_complete(log);
    }
    void finish() override { clients_.stop(); }

private:
    void on_connected(std::uint32_t id);
    void on_request(const Work& work);
    /// Hands the connection's next request, or else its end, to the process.
    void read_next(const Work& work);
    void send_response(SystemNode& node, std::uint32_t id, Bytes frame);
    /// Reports a response that no client could use, and returns false for it.
    bool check(SystemNode& node, const Connection& connection, ByteSpan payload) const;
    void announce_acks(const SystemNode& node, const RequestTag& tag, ByteSpan payload) const;
    /// Reports a call with an id that the process has never got.
    bool owns(SystemNode& node, sys::ConnectionId id, std::string_view call) const;
    [[nodiscard]] Connections& connections() const { return run_.network.connections(); }

    const SystemContext& run_;
    SystemNodes& nodes_;
    broker::Topics topics_{run_.config.topics, run_.config.brokers};
    Recorder recorder_{run_.config.run_id, topics_, clients_of(run_.config)};
    KafkaClients clients_{Setting{run_, topics_, recorder_}};
};

std::vector<reports::TracedMessage> KafkaSystem::messages_in(std::string_view data,
                                                             sys::LogId log) const {
    std::vector<reports::TracedMessage> messages;
    if (data.size() < broker::partition::batch_header_size_bytes) {
        return messages;
    }
    BatchRecords records{broker::partition::RecordBatchView{broker::as_bytes(data)}};
    for (broker::partition::Record record; records.next(record);) {
        if (auto const identity = read_payload(record.value.value_or(ByteSpan{}))) {
            messages.push_back({identity->client, identity->sequence, log});
        }
    }
    return messages;
}

void KafkaSystem::probe() {
    if (!is_idle()) {
        return;
    }
    for (sys::LogId log = 0; log < run_.logs.size(); ++log) {
        clients_.settle_producer().produce(log);
    }
}

void KafkaSystem::drain() {
    clients_.settle_producer()
        .give_up();  // else it might be acknowledged past the end that is read
    for (sys::LogId log = 0; log < run_.logs.size(); ++log) {
        clients_.drain().expect_all(log, *clients_.settle_producer().last_offset(log));
    }
    clients_.drain().begin();
}

void KafkaSystem::handle(const Work& work) {
    if (work.kind == WorkKind::connected) {
        on_connected(work.target);
    } else if (work.kind == WorkKind::request) {
        on_request(work);
    } else if (work.kind == WorkKind::closed_node) {
        connections().at(work.target).close_unread = true;
        read_next({WorkKind::unread, work.target, 0, 0});
    } else if (work.kind == WorkKind::unread) {
        read_next(work);
    } else if (work.kind == WorkKind::response) {
        clients_.receive(work.target, connections().take_frame(work.payload));
    } else if (work.kind == WorkKind::client_timer) {
        clients_.on_timer(work.target);
    } else {
        clients_.on_closed(work.target);
    }
}

void KafkaSystem::on_connected(std::uint32_t id) {
    Connection& connection = connections().at(id);
    const SystemNode& node = nodes_[connection.broker];
    if (connection.dead || connection.closed_by_client) {
        return;
    }
    if (!node.life.is_serving || node.host.running.stopping) {
        connection.closed_by_broker = true;
        clients_.on_closed(id);
        return;
    }
    connection.connected = true;
    connection.incarnation = node.host.incarnation;
    clients_.on_connected(id);
}

void KafkaSystem::on_request(const Work& work) {
    Connection& connection = connections().at(work.target);
    const Machine& host = nodes_[connection.broker].host;
    if (!host.up() || !connection.reaches(host.incarnation) || connection.arrives == 0) {
        connections().take_frame(work.payload);
        return;
    }
    if (connection.arrives) {
        --*connection.arrives;
    }
    // Events that wait for a blocked or busy process may change their order, so frames wait here.
    connection.unread.push_back(work.payload);
    read_next({WorkKind::unread, work.target, 0, 0});
}

void KafkaSystem::read_next(const Work& work) {
    std::uint32_t const id = work.target;
    Connection& connection = connections().at(id);
    SystemNode& node = nodes_[connection.broker];
    if (!node.host.up() || connection.incarnation != node.host.incarnation) {
        connections().drop_unread(connection);
        return;
    }
    if (nodes_.defers(node, work)) {
        return;
    }
    if (connection.unread.empty()) {
        if (std::exchange(connection.close_unread, false) &&
            std::exchange(connection.known_to_broker, false)) {
            nodes_.step(node, [&node, id] { node.life.process->closed(id); });
        }
        return;
    }
    Bytes frame = connections().take_frame(connection.unread.front()).bytes;
    connection.unread.pop_front();
    connection.known_to_broker = true;
    const RequestTag& tag = connection.expected[connection.arrived++];
    node.life.open_requests += tag.kind == RequestKind::produce ? 1U : 0U;
    if (RunObserver* const observer = run_.trace.observer()) {
        observer->on_request_received(node.id(), node.host.incarnation, id,
                                      ByteSpan{frame}.subspan(frame_prefix_bytes));
    }
    nodes_.step(node, [&node, id, frame = std::move(frame)] {
        std::string_view const text{reinterpret_cast<const char*>(frame.data()), frame.size()};
        node.life.process->request(id, text.substr(frame_prefix_bytes));
    });
}

bool KafkaSystem::owns(SystemNode& node, sys::ConnectionId id, std::string_view call) const {
    bool const is_own = id < connections().attempts() &&
                        connections().at(id).broker == node.host.index() &&
                        connections().at(id).incarnation == node.host.incarnation;
    return is_own || node.allows(false, call, fmt::format("connection {}", id));
}

void KafkaSystem::respond(SystemNode& node, sys::ConnectionId id, std::string_view frame) {
    if (!owns(node, id, "respond")) {
        return;
    }
    Bytes bytes;
    broker::append_be(bytes, static_cast<std::uint32_t>(frame.size()));
    broker::append(bytes, broker::as_bytes(frame));
    node.add_answer([this, &node, id, bytes = std::move(bytes)]() mutable {
        send_response(node, id, std::move(bytes));
    });
}

void KafkaSystem::close(SystemNode& node, sys::ConnectionId id) {
    if (owns(node, id, "close")) {
        node.add_answer([this, id] {
            connections().at(id).known_to_broker = false;
            connections().close_by_broker(id);
        });
    }
}

bool KafkaSystem::check(SystemNode& node, const Connection& connection, ByteSpan payload) const {
    const RequestTag& tag = connection.expected.front();
    auto const frame = protocol::decode_response_frame(payload);
    std::string flaw = !frame ? "a frame without a header"
                       : frame->correlation_id != tag.correlation_id
                           ? fmt::format("the correlation id {}", frame->correlation_id)
                           : flaw_of(frame->body, tag, topics_);
    if (flaw.empty() && tag.kind == RequestKind::api_versions) {
        flaw = missing_versions(frame->body, clients_.versions_of(connection.client));
        flaw = flaw.empty() ? "" : "a list that lacks " + flaw;
    }
    return require(run_.violations, "B13", flaw.empty(), node.id(), "answers {} with {}",
                   flaw.empty() ? "" : request_name(tag), flaw);
}

void KafkaSystem::announce_acks(const SystemNode& node, const RequestTag& tag,
                                ByteSpan payload) const {
    auto const response = protocol::decode<protocol::ProduceResponse>(
        protocol::decode_response_frame(payload)->body, tag.version);
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        if (part_about(response, topics_, of.partition)->error == protocol::KafkaError::none) {
            run_.announce("ack_sent", node.id(), of.partition);
        }
    });
}

void KafkaSystem::send_response(SystemNode& node, std::uint32_t id, Bytes frame) {
    Connection& connection = connections().at(id);
    if (connection.closed_by_broker || !require(run_.violations, "B13", connection.arrived > 0,
                                                node.id(), "sends a response without a request")) {
        return;
    }
    ByteSpan const payload = ByteSpan{frame}.subspan(frame_prefix_bytes);
    bool const is_usable = check(node, connection, payload);
    RequestTag const tag = std::move(connection.expected.front());
    connection.expected.pop_front();
    --connection.arrived;
    node.life.open_requests -= tag.kind == RequestKind::produce ? 1U : 0U;
    if (is_usable && tag.kind == RequestKind::produce) {
        announce_acks(node, tag, payload);
    }
    run_.trace.fold(broker::hash_bytes(frame));
    if (RunObserver* const observer = run_.trace.observer()) {
        observer->on_answer_sent(node.id(), node.host.incarnation, id, tag, payload);
    }
    connections().respond(id, std::move(frame), -1, tag);
}

}  // namespace

const SystemClients::Kind kafka_system_clients = {
    &clients_of,
    [](const SystemContext& run, SystemNodes& nodes) -> std::unique_ptr<SystemClients> {
        return std::make_unique<KafkaSystem>(run, nodes);
    }};

}  // namespace brokersim
