// Opens, uses, closes and breaks client connections.
#include "sim/devices/connections.h"

#include <algorithm>
#include <utility>

namespace brokersim {

std::uint32_t Connections::open(std::uint32_t client, std::uint32_t broker) {
    auto const id = static_cast<std::uint32_t>(connections_.size());
    Connection connection;
    connection.client = client;
    connection.broker = broker;
    connections_.push_back(std::move(connection));
    live_.push_back(id);
    live_by_client_.resize(std::max<std::size_t>(live_by_client_.size(), client + 1));
    live_by_client_[client].push_back(id);
    std::uint32_t const member = links_.client_member(client);
    links_.count_wanted(member, broker);
    links_.count_wanted(broker, member);
    if (links_.stops(member, broker, 0) || links_.stops(broker, member, 0)) {
        // The connect vanishes; the client gives up by its own timeout.
        links_.mark_cut(member, broker, 0);
        links_.mark_cut(broker, member, 0);
        connections_[id].dead = true;
        return id;
    }
    Time const at = times_.client_arrival(member, broker);
    for (MessageFault& fault : links_.faults()) {
        if (fault.kind == LinkEffect::refuse && (fault.brokers & broker_bit(broker)) != 0) {
            ++fault.chances;
            links_.mark_effective(fault.element);
            connections_[id].closed_by_broker = true;
        }
    }
    if (connections_[id].closed_by_broker) {
        scheduler_.push(at, Work{WorkKind::refused, id, 0, 0});
        return id;
    }
    connections_[id].last_to_client = at;
    connections_[id].last_to_broker = at;
    scheduler_.push(at, Work{WorkKind::connected, id, 0, 0});
    return id;
}

[[gnu::flatten]] RequestTag* Connections::request(std::uint32_t id, const RequestTag& tag,
                                                  Bytes frame) {
    requests_ += 1 + (tag.kind == RequestKind::produce ? tag.further.size() : 0);
    Connection& connection = connections_[id];
    if (connection.answers_lost) {
        return nullptr;  // the connection was reset; the client is about to learn that
    }
    std::uint32_t const member = links_.client_member(connection.client);
    if (!connection.dead) {
        links_.count_wanted(member, connection.broker);
    }
    std::uint32_t const word = tag.kind == RequestKind::produce ? bit_of(MessageWord::produce)
                               : tag.kind == RequestKind::fetch ? bit_of(MessageWord::fetch)
                                                                : 0;
    if (connection.dead || links_.stops(member, connection.broker, word)) {
        if (!connection.dead) {
            links_.mark_cut(member, connection.broker, word);
            connection.dead = true;
        }
        return nullptr;
    }
    bool const owed = tag.kind != RequestKind::produce || tag.acks != 0;
    if (owed) {
        connection.expected.push_back(tag);
        ++connection.asked;
    }
    Time const at = std::max(times_.client_arrival(member, connection.broker, word),
                             connection.last_to_broker + Duration{1});
    connection.last_to_broker = at;
    std::uint32_t const slot = frames_.put(FrameInFlight{.bytes = std::move(frame), .owed = owed});
    scheduler_.push_in_order(at, Work{WorkKind::request, id, 0, slot});
    return owed ? &connection.expected.back() : nullptr;
}

[[gnu::flatten]] bool Connections::respond(std::uint32_t id, Bytes frame, std::int64_t leader_epoch,
                                           const RequestTag& tag, std::uint32_t successes) {
    Connection& connection = connections_[id];
    if (connection.answers_lost) {
        return false;
    }
    std::uint32_t const member = links_.client_member(connection.client);
    if (!connection.dead) {
        links_.count_wanted(connection.broker, member);
    }
    constexpr std::uint32_t word = bit_of(MessageWord::responses);
    if (connection.dead || links_.stops(connection.broker, member, word)) {
        if (!connection.dead) {
            links_.mark_cut(connection.broker, member, word);
            connection.dead = true;
        }
        return false;
    }
    Time const at = std::max(times_.client_arrival(connection.broker, member, word),
                             connection.last_to_client + Duration{1});
    connection.last_to_client = at;
    std::vector<AnswerTerms> further;
    for (const RequestTag& other : tag.further) {
        further.push_back({other.answer_epoch, other.arrival_epoch, other.partition});
    }
    std::uint32_t const slot =
        frames_.put(FrameInFlight{.bytes = std::move(frame),
                                  .terms = {leader_epoch, tag.arrival_epoch, tag.partition},
                                  .further = std::move(further),
                                  .successes = successes});
    scheduler_.push_in_order(at, Work{WorkKind::response, id, 0, slot});
    return true;
}

void Connections::close_by_client(std::uint32_t id) {
    Connection& connection = connections_[id];
    if (connection.closed_by_client) {
        return;
    }
    connection.closed_by_client = true;
    std::erase(live_, id);
    std::erase(live_by_client_[connection.client], id);
    if (connection.expected.empty()) {
        connection.expected = {};  // frees the queue, since closed connections stay to the end
    }
    if (connection.dead || connection.answers_lost || connection.closed_by_broker ||
        !connection.connected) {
        return;
    }
    std::uint32_t const member = links_.client_member(connection.client);
    if (links_.stops(member, connection.broker, 0)) {
        links_.mark_cut(member, connection.broker, 0);
        connection.dead = true;  // the broker is not notified
        return;
    }
    Time const at = std::max(times_.client_arrival(member, connection.broker),
                             connection.last_to_broker + Duration{1});
    connection.last_to_broker = at;
    scheduler_.push_in_order(at, Work{WorkKind::closed_node, id, connection.incarnation, 0});
}

void Connections::close_by_broker(std::uint32_t id) {
    Connection& connection = connections_[id];
    if (connection.closed_by_broker) {
        return;
    }
    connection.closed_by_broker = true;
    drop_unread(connection);
    if (connection.dead || connection.answers_lost || connection.closed_by_client) {
        return;
    }
    std::uint32_t const member = links_.client_member(connection.client);
    if (links_.stops(connection.broker, member, 0)) {
        links_.mark_cut(connection.broker, member, 0);
        connection.dead = true;  // the client finds out by its own timeout
        return;
    }
    // The close arrives after every response that was already sent.
    Time const at = std::max(times_.client_arrival(connection.broker, member),
                             connection.last_to_client + Duration{1});
    connection.last_to_client = at;
    scheduler_.push_in_order(at, Work{WorkKind::closed_client, id, 0, 0});
}

void Connections::drop_unread(Connection& connection) {
    for (std::uint32_t const slot : connection.unread) {
        frames_.take(slot);
    }
    connection.unread.clear();
    connection.close_unread = false;
}

void Connections::break_frame(std::uint32_t id, broker::Random& random) {
    Connection& connection = connections_[id];
    std::size_t const there = connection.arrived + connection.unread.size();
    if (there < connection.expected.size()) {
        connection.arrives = random.below(connection.expected.size() - there);
    }
}

bool Connections::reset(std::uint32_t id, bool lose_requests) {
    Connection& connection = connections_[id];
    if (connection.dead || connection.closed_by_client || connection.closed_by_broker ||
        connection.answers_lost || !connection.connected) {
        return false;
    }
    bool const in_flight = connection.is_busy(scheduler_.now());
    if (lose_requests) {
        connection.dead = true;  // requests in flight never arrive
        scheduler_.push(scheduler_.now(),
                        Work{WorkKind::closed_node, id, connection.incarnation, 0});
    } else {
        // Requests in flight arrive and are processed; responses are lost.
        Time const at = connection.last_to_broker + Duration{1};
        scheduler_.push_in_order(at, Work{WorkKind::closed_node, id, connection.incarnation, 0});
        connection.answers_lost = true;
    }
    scheduler_.push(scheduler_.now(), Work{WorkKind::closed_client, id, 0, 0});
    return in_flight;
}

void Connections::broker_gone(std::uint32_t broker, bool silently) {
    std::vector<std::uint32_t> const ids = live_;
    for (std::uint32_t const id : ids) {
        Connection& connection = connections_[id];
        if (connection.broker != broker || connection.dead || !connection.connected) {
            continue;
        }
        if (silently) {
            connection.dead = true;
            drop_unread(connection);
            continue;
        }
        close_by_broker(id);
    }
}

}  // namespace brokersim
