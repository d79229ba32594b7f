// Handles each timer, disk completion, datagram and client request when it reaches its host.
#include "broker_core/broker/notice.h"
#include "sim/clients/request_parts.h"
#include "sim/observer.h"
#include "sim/world/cluster.h"
#include "sim/world/request_stream.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

broker::ConnectionId id_of(std::uint32_t connection) {
    return broker::ConnectionId{std::uint64_t{connection} + 1};
}

/// The link from one process of a broker. Ids of client connections are below 2^32.
broker::ConnectionId link_of(broker::BrokerId from, std::uint32_t incarnation) {
    return broker::ConnectionId{std::uint64_t{from.value()} << 32U | incarnation};
}

bool is_timeout_now(ByteSpan datagram) {
    return !broker::is_notice(datagram) && datagram.size() > broker::datagram_header_bytes &&
           datagram[broker::datagram_header_bytes] ==
               static_cast<std::byte>(broker::raft::MessageKind::timeout_now);
}

}  // namespace

void Cluster::deliver(const Work& work) {
    switch (work.kind) {
        case WorkKind::node_start:
            start(work.target);
            break;
        case WorkKind::node_timer:
            if (is_timer_due(hosts_[work.target], work)) {
                step(hosts_[work.target], broker::DeadlineReached{});
            }
            break;
        case WorkKind::disk_done:
            on_disk_done(work);
            break;
        case WorkKind::datagram:
            on_datagram(work);
            break;
        case WorkKind::request:
            on_request(work);
            break;
        case WorkKind::unread:
            on_unread(work);
            break;
        case WorkKind::room:
            on_room(work);
            break;
        case WorkKind::response:
            clients.on_response(work);
            break;
        case WorkKind::connected:
            on_connected(work);
            break;
        case WorkKind::refused:
        case WorkKind::closed_client:
            clients.on_closed(work.target);
            break;
        case WorkKind::closed_node:
            on_closed(work);
            break;
        case WorkKind::client_timer:
            clients.on_timer(work.target);
            break;
        case WorkKind::resume:
        case WorkKind::backlog:
        case WorkKind::fault_fire:
        case WorkKind::fault_end:
        case WorkKind::phase:
            break;  // the kernel handles these
    }
}

// ---------------------------------------------------------------------------------------------
// Disk

void Cluster::on_disk_done(const Work& work) {
    Host& host = hosts_[work.target];
    if (!completes(host, work)) {
        return;
    }
    const DiskOperation& operation = host.disk->operations().slots()[work.payload];
    bool const is_directory_sync = operation.kind == DiskOperation::Kind::sync_dir;
    if (PartitionId const partition = broker::partition_of(operation.id);
        partition == broker::server::whole_directory) {
        if (operation.is_write() && oracle_.enabled()) {
            oracle_.check_manifest(host, operation.data);
        }
    } else if (operation.kind == DiskOperation::Kind::create && oracle_.enabled()) {
        oracle_.check_mark(host, partition, operation.from);
    }
    broker::Event const event = complete(host, work.payload);
    step(host, event);
    if (is_directory_sync && oracle_.enabled() && host.incarnation == work.incarnation) {
        oracle_.check_directory_sync(host, std::get<broker::DiskDone>(event));
    }
}

[[gnu::always_inline]] inline broker::DiskDone Cluster::complete(Host& host, std::uint32_t slot) {
    std::uint32_t const syncs = host.disk->operations().syncs_in_flight();
    broker::DiskDone done = host.schedule->complete(slot);
    if (done.outcome != broker::DiskOutcome::ok &&
        host.disk->operations().syncs_in_flight() < syncs) {
        oracle_.faults.tell("wal_sync_failed", host.index());
    }
    if (host.disk->faults().errors.take_rolled_back()) {
        disks.declare_lost_entries(host);  // the failed sync undid writes that counted as stored
        if (done.outcome != broker::DiskOutcome::no_space) {
            oracle_.truth().forget_unwritten(host.number);
        }
    }
    if (oracle_.trace.observer() != nullptr) {
        oracle_.trace.observer()->on_disk(host.number, host.incarnation);
    }
    if (broker::PartitionId const partition = broker::partition_of(done.op);
        partition != broker::server::whole_directory && !oracle_.model()[partition].has_ended) {
        oracle_.publish(DiskChanged{{host.number, oracle_.model()[partition], {}}});
    }
    return done;
}

// ---------------------------------------------------------------------------------------------
// Messages between brokers

void Cluster::on_datagram(const Work& work) {
    Host& host = hosts_[work.target];
    if (host.up() && defers(host, work)) {
        return;
    }
    DatagramInFlight const datagram = oracle_.network.datagrams().take(work.payload);
    broker::BrokerId const from{datagram.from + 1};
    broker::ConnectionId const link = link_of(from, datagram.incarnation);
    if (host.up() && !datagram.evicted && std::ranges::count(host.process.links, link) == 0) {
        introduce(hosts_[datagram.from], datagram.incarnation, host);
    }
    if (!receives(host, datagram)) {
        return;
    }
    host.activity.bytes_from_peers += datagram.bytes.size();
    hosts_[datagram.from].activity.bytes_to_peers += datagram.bytes.size();
    if (datagram.word == bit_of(MessageWord::votes) && is_timeout_now(datagram.bytes)) {
        ++host.activity.transfers;
    }
    if (oracle_.trace.observer() != nullptr) {
        oracle_.trace.observer()->on_datagram_received(datagram.from + 1, host.number,
                                                       datagram.number);
    }
    oracle_.trace.line([&] { return text_of(datagram.from, datagram.bytes); });
    step(host, broker::DatagramReceived{from, datagram.bytes, link});
}

void Cluster::introduce(const Host& sender, std::uint32_t incarnation, Host& host) {
    broker::BrokerId const from{sender.number};
    broker::BrokerId const to{host.number};
    broker::ConnectionId const link = link_of(from, incarnation);
    host.process.links.push_back(link);
    std::vector<Bytes> const datagrams = sender.up() && sender.incarnation == incarnation
                                             ? sender.process.server->introduction(to)
                                             : sender.ended.introductions.at({incarnation, to});
    std::uint32_t const receiver = host.incarnation;
    for (const Bytes& datagram : datagrams) {
        if (host.up() && host.incarnation == receiver) {
            step(host, broker::DatagramReceived{from, datagram, link});
        }
    }
}

// ---------------------------------------------------------------------------------------------
// Connections of clients

void Cluster::on_connected(const Work& work) {
    Connection& connection = oracle_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    if (connection.dead || connection.closed_by_client) {
        return;
    }
    bool const starts =
        host.up() && host.node()->accepting() && !host.process.server->admits_clients();
    if (host.up() && !starts && defers(host, work)) {
        return;
    }
    if (!host.up() || starts || !host.node()->accepting()) {
        oracle_.trace.line([&] {
            return fmt::format("n{}/{} refuses {}{}", host.number, host.incarnation,
                               client_name(connection.client), starts ? ": it is starting" : "");
        });
        connection.closed_by_broker = true;
        clients.on_closed(work.target);
        return;
    }
    connection.connected = true;
    connection.incarnation = host.incarnation;
    clients.on_connected(work.target);
}

void Cluster::on_closed(const Work& work) {
    Connection& connection = oracle_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    if (!connection.dead && (!connection.read || !connection.unread.empty())) {
        connection.close_unread = true;  // the broker sees the close after the buffered frames
        return;
    }
    oracle_.network.connections().drop_unread(connection);
    if (host.up() && host.incarnation == work.incarnation && !defers(host, work)) {
        connection.known_to_broker = false;
        step(host, broker::ConnectionClosed{id_of(work.target)});
    }
}

void Cluster::on_request(const Work& work) {
    Connection& connection = oracle_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    bool const alive = host.up() && connection.reaches(host.incarnation);
    if (alive && defers(host, work)) {
        return;
    }
    if (alive && connection.arrives) {
        if (*connection.arrives == 0) {
            oracle_.network.connections().take_frame(
                work.payload);  // the connection broke before this frame was complete
            return;
        }
        --*connection.arrives;
    }
    if (alive && (!connection.read || !connection.unread.empty())) {
        connection.unread.push_back(work.payload);
        return;
    }
    FrameInFlight const frame = oracle_.network.connections().take_frame(work.payload);
    if (!alive) {
        if (host.up() && host.incarnation != connection.incarnation && !connection.dead) {
            oracle_.network.connections().close_by_broker(
                work.target);  // a new process resets the connection
        }
        return;
    }
    deliver_request(host, work.target, frame);
}

void Cluster::on_unread(const Work& work) {
    Connection& connection = oracle_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    bool const alive = host.up() && connection.reaches(host.incarnation);
    if (alive && defers(host, work)) {
        return;
    }
    connection.scheduled.unread = false;
    if (!alive || !connection.read) {
        return;
    }
    if (connection.unread.empty()) {
        connection.close_unread = false;
        connection.known_to_broker = false;
        step(host, broker::ConnectionClosed{id_of(work.target)});
        return;
    }
    FrameInFlight const frame = oracle_.network.connections().take_frame(connection.unread.front());
    connection.unread.pop_front();
    deliver_request(host, work.target, frame);
    schedule_unread(work.target);
}

void Cluster::on_room(const Work& work) {
    Connection& connection = oracle_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    if (host.up() && host.incarnation == work.incarnation && !defers(host, work)) {
        connection.scheduled.room = false;
        host.network.may_claim = id_of(work.target);
        step(host, broker::RoomFreed{id_of(work.target)});
        host.network.may_claim = {};
    }
}

void Cluster::deliver_request(Host& host, std::uint32_t connection, const FrameInFlight& frame) {
    host.activity.bytes_from_clients += frame.bytes.size();
    ByteSpan const payload = ByteSpan{frame.bytes}.subspan(frame_prefix_bytes);
    if (oracle_.trace.observer() != nullptr) {
        oracle_.trace.observer()->on_request_received(host.number, host.incarnation, connection,
                                                      payload);
    }
    RequestTag* const tag = note_arrival(oracle_.network.connections().at(connection), host, frame);
    if (tag != nullptr && tag->kind == RequestKind::admin) {
        deliver_call(host, connection, *tag, frame.bytes);
        return;
    }
    if (tag != nullptr && tag->kind == RequestKind::group) {
        deliver_to_coordinator(host, connection, *tag, payload);
        return;
    }
    if (tag != nullptr) {
        oracle_.publish(RequestArrived{host.at(oracle_.now()), connection, *tag});
    }
    std::uint64_t const proposed = host.proposals();
    step(host, broker::RequestReceived{id_of(connection), payload});
    if (!frame.owed && oracle_.enabled() && host.up()) {
        oracle_.check_silent_request(host, oracle_.network.connections().at(connection), proposed);
    }
}

void Cluster::deliver_to_coordinator(Host& host, std::uint32_t connection, RequestTag& tag,
                                     ByteSpan payload) {
    std::string const address =
        fmt::format("client{}", oracle_.network.connections().at(connection).client + 1);
    broker::RequestReceived const request{id_of(connection), payload, address};
    oracle_.publish(RequestArrived{host.at(oracle_.now()), connection, tag, &request});
    step(host, request);
}

void Cluster::deliver_call(Host& host, std::uint32_t connection, RequestTag& tag, ByteSpan bytes) {
    const AdminCall& call = oracle_.recorder.calls()[tag.call];
    oracle_.trace.line(
        [&] { return fmt::format("n{} gets {} of the administrator", host.number, call.text); });
    if (call.element) {
        oracle_.faults.mark_effective(*call.element);
    }
    oracle_.publish(RequestArrived{host.at(oracle_.now()), connection, tag});
    std::uint32_t const number = tag.call;  // the answer ends the life of the tag
    std::uint32_t const incarnation = host.incarnation;
    auto const is_alive = [&] { return host.up() && host.incarnation == incarnation; };
    broker::Result<std::optional<Bytes>> const request = read_request(bytes, call.room_bytes);
    if (!request) {
        close(host, connection);
        step(host, broker::ConnectionClosed{id_of(connection)});
    } else if (*request) {
        step(host, broker::RequestReceived{id_of(connection), **request});
    }
    if (call.move && is_alive()) {
        oracle_.note_move(host, number);
    }
    oracle_.publish(AdminRequestRead{oracle_.network.connections().at(connection),
                                     is_alive() ? host.node() : nullptr});
}

RequestTag* Cluster::note_arrival(Connection& connection, const Host& host,
                                  const FrameInFlight& request) const {
    connection.known_to_broker = true;
    connection.took_silent = connection.took_silent || !request.owed;
    if (!request.owed || connection.arrived >= connection.expected.size()) {
        return nullptr;
    }
    RequestTag& tag = connection.expected[connection.arrived];
    ++connection.arrived;
    tag.wait_ends = host.clock.at(oracle_.now()).monotonic + tag.max_wait;
    for_each_part(tag, [&](RequestTag& part, std::size_t) {
        part.arrived_at = oracle_.now();
        const broker::Replica* const replica = host.serving(broker::PartitionId{part.partition});
        if (replica != nullptr) {
            part.arrival_epoch = static_cast<std::int64_t>(replica->raft().term().value());
            part.arrival_end = replica->raft().log().last_index();
            part.arrival_commit = replica->raft().commit();
            part.arrival_base = replica->raft().log().start();
        }
    });
    return &tag;
}

}  // namespace brokersim
