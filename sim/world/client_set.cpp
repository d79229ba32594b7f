// Relays requests and responses between the clients and the brokers.
#include "sim/world/client_set.h"

#include "broker_core/broker/fate.h"
#include "sim/engine/content_hash.h"
#include "sim/engine/observer.h"
#include "sim/faults/fault_engine.h"
#include "sim/world/announcements.h"
#include "sim/world/cluster.h"
#include "sim/world/progress_rule.h"
#include "sim/world/topic_lives.h"

#include <algorithm>

namespace brokersim {
namespace {

/// Gives each partition of a request the attempt number (an id of the send, from the connection and
/// the position on it) that the broker will compute, too.
void number_attempts(RequestTag& tag, std::uint32_t connection, std::uint64_t slot) {
    broker::wal::ProducePart part;
    part.connection = broker::ConnectionId{std::uint64_t{connection} + 1};
    part.slot = slot;
    auto const number_next = [&](RequestTag& of) {
        part.part += tag.missing_at == part.part ? 1U : 0U;
        of.attempt = broker::attempt_number(part);
        ++part.part;
    };
    number_next(tag);
    for (RequestTag& other : tag.further) {
        number_next(other);
    }
}

}  // namespace

ClientSet::ClientSet(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                     const TopicLives& lives, const ProgressRule& progress, FaultEngine& faults,
                     Announcements& announcements)
    : ClientPort{setting.scheduler},
      setting_{setting},
      checks_{checks},
      cluster_{cluster},
      lives_{lives},
      progress_{progress},
      announcements_{announcements},
      clients_{setting, *this,
               [&faults](std::uint32_t element) { faults.mark_effective(element); }} {}

void ClientSet::stop() {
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

void ClientSet::begin() {
    for (const std::unique_ptr<Endpoint>& client : clients_.all) {
        client->pump();
    }
}

// ---------------------------------------------------------------------------------------------
// Events from the network

void ClientSet::on_connected(std::uint32_t connection) {
    clients_.all[setting_.network.connections().at(connection).client]->on_connected(connection);
}

void ClientSet::on_closed(std::uint32_t connection) {
    clients_.all[setting_.network.connections().at(connection).client]->on_closed(connection);
}

void ClientSet::on_response(const Work& work) {
    FrameInFlight const frame = setting_.network.connections().take_frame(work.payload);
    const Connection& connection = setting_.network.connections().at(work.target);
    if (connection.dead || connection.answers_lost || connection.closed_by_client) {
        announcements_.tell("response_lost", connection.broker);
        return;
    }
    ByteSpan const payload = ByteSpan{frame.bytes}.subspan(frame_prefix_bytes);
    if (setting_.trace.observer() != nullptr) {
        setting_.trace.observer()->on_answer_received(work.target, payload);
    }
    successes_delivered_ += frame.successes;
    clients_.all[connection.client]->on_response(work.target, frame);
    // After a legal loss, a former leader may still answer from the log that was replaced. The
    // records that it acknowledges or returns may be lost as well.
    auto const maybe_declare_loss = [this](const AnswerTerms& terms) {
        broker::PartitionId const partition{terms.partition};
        if (terms.arrival_epoch >= 0 &&
            checks_.model()[partition].is_superseded(terms.arrival_epoch)) {
            setting_.declare_loss(partition);
        }
    };
    maybe_declare_loss(frame.terms);
    std::for_each(frame.further.begin(), frame.further.end(), maybe_declare_loss);
}

void ClientSet::on_created(std::uint32_t partition) {
    for (const std::unique_ptr<Endpoint>& client : clients_.all) {
        client->on_created(partition);
    }
}

void ClientSet::on_deleted(std::uint32_t partition) {
    for (const std::unique_ptr<Endpoint>& client : clients_.all) {
        client->on_deleted(partition);
    }
}

// ---------------------------------------------------------------------------------------------
// Calls from the clients

std::uint32_t ClientSet::open(std::uint32_t client, std::uint32_t broker) {
    return setting_.network.connections().open(client, broker);
}

void ClientSet::send(std::uint32_t connection, const RequestTag& tag, Bytes frame) {
    setting_.trace.fold(content_hash(frame));
    if (setting_.trace.observer() != nullptr) {
        setting_.trace.observer()->on_request_sent(
            connection, setting_.network.connections().at(connection), tag, frame);
    }
    if (RequestTag* const noted =
            setting_.network.connections().request(connection, tag, std::move(frame))) {
        number_attempts(*noted, connection,
                        setting_.network.connections().at(connection).asked - 1);
        checks_.stream().on_request(*noted);
    }
}

void ClientSet::close(std::uint32_t connection) {
    const Connection& given_up = setting_.network.connections().at(connection);
    const Host& host = cluster_[given_up.broker];
    // A stalled client may give up a request whose connection has long broken.
    if (given_up.reaches(host.incarnation) && given_up.known_to_broker && given_up.arrived > 0) {
        // A reassignment is stored before it is answered.
        bool const may_lack_space =
            given_up.expected.front().kind == RequestKind::admin &&
            trouble_of(*host.disk).refusals > host.process.trouble_before.refusals;
        checks_.publish(
            ClientGaveUp{given_up, *host.node(),
                         calm_since_ && progress_.is_healthy(host) ? *calm_since_ : Time::never(),
                         host.is_idle(setting_.now()) && !may_lack_space});
    }
    setting_.network.connections().close_by_client(connection);
}

void ClientSet::wake(std::uint32_t client, Time at) {
    setting_.scheduler.push(at, Work{WorkKind::client_timer, client, 0, 0});
}

bool ClientSet::was_deleted(std::uint32_t partition) const {
    return lives_.was_deleted(broker::PartitionId{partition});
}

void ClientSet::happened(std::string_view event, std::uint32_t broker) {
    announcements_.tell(event, broker);
}

std::uint32_t ClientSet::break_connections(std::uint32_t client, std::optional<ResetPoint> point,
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
