// Publishes requests and given-up connections, and declares the legal losses that answers reveal.
#include "sim/world/client_set.h"

#include "broker_core/broker/fate.h"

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

// ---------------------------------------------------------------------------------------------
// Events from the network

void ClientSet::on_response(const Work& work) {
    FrameInFlight const frame = setting_.network.connections().take_frame(work.payload);
    if (!receive(work.target, frame)) {
        oracle_.faults.tell("response_lost", setting_.network.connections().at(work.target).broker);
        return;
    }
    successes_delivered_ += frame.successes;
    // After a legal loss, a former leader may still answer from the log that was replaced. The
    // records that it acknowledges or returns may be lost as well.
    auto const maybe_declare_loss = [this](const AnswerTerms& terms) {
        broker::PartitionId const partition{terms.partition};
        if (terms.arrival_epoch >= 0 &&
            oracle_.model()[partition].is_superseded(terms.arrival_epoch)) {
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

void ClientSet::send(std::uint32_t connection, const RequestTag& tag, Bytes frame) {
    if (RequestTag* const noted = send_request(connection, tag, std::move(frame))) {
        number_attempts(*noted, connection,
                        setting_.network.connections().at(connection).asked - 1);
        oracle_.stream().on_request(*noted);
    }
}

void ClientSet::close(std::uint32_t connection) {
    const Connection& given_up = setting_.network.connections().at(connection);
    const Host& host = oracle_.hosts[given_up.broker];
    // A stalled client may give up a request whose connection has long broken.
    if (given_up.reaches(host.incarnation) && given_up.known_to_broker && given_up.arrived > 0) {
        // A reassignment is stored before it is answered.
        bool const may_lack_space =
            given_up.expected.front().kind == RequestKind::admin && host.met_full_disk();
        oracle_.publish(
            ClientGaveUp{given_up, *host.node(),
                         calm_since_ && oracle_.is_healthy(host) ? *calm_since_ : Time::never(),
                         host.is_idle(setting_.now()) && !may_lack_space});
    }
    KafkaClients::close(connection);
}

}  // namespace brokersim
