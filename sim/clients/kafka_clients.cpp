// Carries the frames and timers of the clients.
#include "sim/clients/kafka_clients.h"

#include "broker_core/base/hash.h"
#include "sim/observer.h"

namespace brokersim {

KafkaClients::KafkaClients(const Setting& setting)
    : ClientPort{setting.scheduler}, setting_{setting}, clients_{setting, *this} {}

void KafkaClients::stop() {
    for (Reader* const consumer : clients_.consumers) {
        consumer->stop();
    }
    if (clients_.members) {
        clients_.members->stop();
    }
    if (clients_.prober != nullptr) {
        clients_.prober->stop();
    }
    for (Producer* const producer : clients_.producers) {
        producer->give_up();
    }
    clients_.settle_producer->give_up();
}

void KafkaClients::begin() {
    for (const std::unique_ptr<Endpoint>& client : clients_.all) {
        client->pump();
    }
}

void KafkaClients::contact(std::uint32_t broker) {
    for (Producer* const producer : clients_.producers) {
        producer->set_contact(broker);
    }
}

std::string KafkaClients::name_of(std::uint32_t client) const {
    const Endpoint* const one = clients_.all[client].get();
    if (const auto* const member = dynamic_cast<const Member*>(one)) {
        return member->setup().name;
    }
    if (std::ranges::contains(clients_.consumers, one)) {
        return "consumer-" + std::to_string(client + 1 - producers_count());
    }
    return client < producers_count()        ? ClientControl::name_of(client)
           : one == clients_.settle_producer ? "settle-producer"
           : one == clients_.drain           ? "final-reader"
           : one == clients_.prober          ? "offset-reader"
                                             : "administrator";
}

SendCounts KafkaClients::counts() const {
    SendCounts counts;
    for (const Producer* const producer : clients_.producers) {
        counts.never_sent += producer->counts().never_sent;
        counts.failed += producer->counts().failed;
        counts.too_large += producer->counts().too_large;
        counts.retries += producer->counts().retries;
    }
    return counts;
}

void KafkaClients::on_connected(std::uint32_t connection) {
    clients_.all[setting_.network.connections().at(connection).client]->on_connected(connection);
}

void KafkaClients::on_closed(std::uint32_t connection) {
    clients_.all[setting_.network.connections().at(connection).client]->on_closed(connection);
}

bool KafkaClients::receive(std::uint32_t id, const FrameInFlight& frame) {
    const Connection& connection = setting_.network.connections().at(id);
    if (connection.dead || connection.answers_lost || connection.closed_by_client) {
        return false;
    }
    if (RunObserver* const observer = setting_.trace.observer()) {
        observer->on_answer_received(id, ByteSpan{frame.bytes}.subspan(frame_prefix_bytes));
    }
    clients_.all[connection.client]->on_response(id, frame);
    return true;
}

std::uint32_t KafkaClients::open(std::uint32_t client, std::uint32_t broker) {
    return setting_.network.connections().open(client, broker);
}

RequestTag* KafkaClients::send_request(std::uint32_t connection, const RequestTag& tag,
                                       Bytes frame) {
    Connections& connections = setting_.network.connections();
    setting_.trace.fold(broker::hash_bytes(frame));
    if (RunObserver* const observer = setting_.trace.observer()) {
        observer->on_request_sent(connection, connections.at(connection), tag, frame);
    }
    return connections.request(connection, tag, std::move(frame));
}

void KafkaClients::close(std::uint32_t connection) {
    setting_.network.connections().close_by_client(connection);
}

void KafkaClients::wake(std::uint32_t client, Time at) {
    setting_.scheduler.push(at, Work{WorkKind::client_timer, client, 0, 0});
}

std::uint32_t KafkaClients::break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                              broker::Random& random) {
    std::uint32_t broken = 0;
    for (std::uint32_t const id : setting_.network.connections().live_of(client)) {
        Connection& connection = setting_.network.connections().at(id);
        if (!connection.is_busy(setting_.now())) {
            continue;
        }
        if (!point) {
            broken += connection.connected && !connection.dead ? 1U : 0U;
            connection.dead = connection.dead || connection.connected;
            continue;
        }
        bool lose_requests = point == ResetPoint::before;
        if (point == ResetPoint::any) {
            lose_requests = random.below(2) == 0;
        }
        if (point == ResetPoint::mid_frame) {
            setting_.network.connections().break_frame(id, random);
        }
        if (setting_.network.connections().reset(id, lose_requests)) {
            ++broken;
        }
    }
    return broken;
}

}  // namespace brokersim
