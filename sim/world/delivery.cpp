// Handles each timer, disk completion, datagram and client request when it reaches its host.
#include "sim/world/delivery.h"

#include "broker_core/broker/notice.h"
#include "faults/engine/fault_engine.h"
#include "sim/clients/request_parts.h"
#include "sim/devices/operation_text.h"
#include "sim/kernel/machines.h"
#include "sim/observer.h"
#include "sim/world/announcements.h"
#include "sim/world/client_set.h"
#include "sim/world/disks.h"
#include "sim/world/message_text.h"
#include "sim/world/request_stream.h"
#include "sim/world/steps.h"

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

Delivery::Delivery(Oracle& oracle, Hosts& hosts, const Disks& disks, Machines& machines,
                   Steps& steps, ClientSet& clients, FaultEngine& faults,
                   Announcements& announcements)
    : setting_{oracle},
      oracle_{oracle},
      hosts_{hosts},
      disks_{disks},
      machines_{machines},
      steps_{steps},
      clients_{clients},
      faults_{faults},
      announcements_{announcements} {}

void Delivery::on_timer(const Work& work) {
    Host& host = hosts_[work.target];
    if (machines_.is_timer_due(host, work)) {
        steps_.step(host, broker::DeadlineReached{});
    }
}

// ---------------------------------------------------------------------------------------------
// Disk

void Delivery::on_disk_done(const Work& work) {
    Host& host = hosts_[work.target];
    if (!machines_.completes(host, work)) {
        return;
    }
    bool const is_directory_sync =
        host.disk->operations().slots()[work.payload].kind == DiskOperation::Kind::sync_dir;
    broker::Event const event = complete(host, work.payload);
    steps_.step(host, event);
    if (is_directory_sync && oracle_.enabled() && host.incarnation == work.incarnation) {
        oracle_.check_directory_sync(host, std::get<broker::DiskDone>(event));
    }
}

[[gnu::always_inline]] inline broker::DiskDone Delivery::complete(Host& host, std::uint32_t slot) {
    setting_.trace.line([&] { return operation_text(*host.disk, slot); });
    std::uint32_t const syncs = host.disk->operations().syncs_in_flight();
    broker::DiskDone done = host.disk->complete(slot);
    bool const failed = done.outcome != broker::DiskOutcome::ok;
    if (failed) {
        if (host.disk->operations().syncs_in_flight() < syncs) {
            announcements_.tell("wal_sync_failed", host.index());
        }
        setting_.trace.line([&] {
            return fmt::format(
                "n{}/{} disk: {}", host.number, host.incarnation,
                done.outcome == broker::DiskOutcome::no_space ? "no space" : "error");
        });
    }
    if (failed || done.missing > 0 || !done.content.empty()) {
        credit_disk(host, faults_);  // a read may be wrong, or short, without an error
    }
    if (host.disk->faults().errors.take_rolled_back()) {
        disks_.declare_lost_entries(host);  // the failed sync undid writes that counted as stored
        if (done.outcome != broker::DiskOutcome::no_space) {
            oracle_.truth().forget_unwritten(host.number);
        }
    }
    if (setting_.trace.observer() != nullptr) {
        setting_.trace.observer()->on_disk(host.number, host.incarnation);
    }
    setting_.trace.fold(done.op.value());
    if (broker::PartitionId const partition = broker::partition_of(done.op);
        partition != broker::server::whole_directory && !oracle_.model()[partition].has_ended) {
        oracle_.publish(DiskChanged{{host.number, oracle_.model()[partition], {}}});
    }
    return done;
}

// ---------------------------------------------------------------------------------------------
// Messages between brokers

void Delivery::on_datagram(const Work& work) {
    Host& host = hosts_[work.target];
    if (host.up() && machines_.defers(host, work)) {
        return;
    }
    DatagramInFlight const datagram = setting_.network.datagrams().take(work.payload);
    broker::BrokerId const from{datagram.from + 1};
    broker::ConnectionId const link = link_of(from, datagram.incarnation);
    if (host.up() && !datagram.evicted && std::ranges::count(host.process.links, link) == 0) {
        introduce(hosts_[datagram.from], datagram.incarnation, host);
    }
    if (!host.up() || datagram.evicted) {
        setting_.trace.line([&] {
            return datagram.evicted ? std::string{"lost: its link was cut, or its queue was full"}
                                    : fmt::format("lost: n{} is down", host.number);
        });
        setting_.network.datagrams().count_lost();
        return;
    }
    setting_.network.datagrams().delivered(datagram);
    if (datagram.word == bit_of(MessageWord::votes) && is_timeout_now(datagram.bytes)) {
        ++host.activity.transfers;
    }
    if (setting_.trace.observer() != nullptr) {
        setting_.trace.observer()->on_datagram_received(datagram.from + 1, host.number,
                                                        datagram.number);
    }
    setting_.trace.line([&] { return datagram_text(datagram.bytes); });
    steps_.step(host, broker::DatagramReceived{from, datagram.bytes, link});
}

void Delivery::introduce(const Host& sender, std::uint32_t incarnation, Host& host) {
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
            steps_.step(host, broker::DatagramReceived{from, datagram, link});
        }
    }
}

// ---------------------------------------------------------------------------------------------
// Connections of clients

void Delivery::on_connected(const Work& work) {
    Connection& connection = setting_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    if (connection.dead || connection.closed_by_client) {
        return;
    }
    bool const starts =
        host.up() && host.node()->accepting() && !host.process.server->admits_clients();
    if (host.up() && !starts && machines_.defers(host, work)) {
        return;
    }
    if (!host.up() || starts || !host.node()->accepting()) {
        setting_.trace.line([&] {
            return fmt::format("n{}/{} refuses client {}{}", host.number, host.incarnation,
                               connection.client + 1, starts ? ": it is starting" : "");
        });
        connection.closed_by_broker = true;
        clients_.on_closed(work.target);
        return;
    }
    connection.connected = true;
    connection.incarnation = host.incarnation;
    clients_.on_connected(work.target);
}

void Delivery::on_closed(const Work& work) {
    Connection& connection = setting_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    if (!connection.dead && (!connection.read || !connection.unread.empty())) {
        connection.close_unread = true;  // the broker sees the close after the buffered frames
        return;
    }
    setting_.network.connections().drop_unread(connection);
    if (host.up() && host.incarnation == work.incarnation && !machines_.defers(host, work)) {
        connection.known_to_broker = false;
        steps_.step(host, broker::ConnectionClosed{id_of(work.target)});
    }
}

void Delivery::on_request(const Work& work) {
    Connection& connection = setting_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    bool const alive = host.up() && connection.reaches(host.incarnation);
    if (alive && machines_.defers(host, work)) {
        return;
    }
    if (alive && connection.arrives) {
        if (*connection.arrives == 0) {
            setting_.network.connections().take_frame(
                work.payload);  // the connection broke before this frame was complete
            return;
        }
        --*connection.arrives;
    }
    if (alive && (!connection.read || !connection.unread.empty())) {
        connection.unread.push_back(work.payload);
        return;
    }
    FrameInFlight const frame = setting_.network.connections().take_frame(work.payload);
    if (!alive) {
        if (host.up() && host.incarnation != connection.incarnation && !connection.dead) {
            setting_.network.connections().close_by_broker(
                work.target);  // a new process resets the connection
        }
        return;
    }
    deliver(host, work.target, frame);
}

void Delivery::on_unread(const Work& work) {
    Connection& connection = setting_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    bool const alive = host.up() && connection.reaches(host.incarnation);
    if (alive && machines_.defers(host, work)) {
        return;
    }
    connection.scheduled.unread = false;
    if (!alive || !connection.read) {
        return;
    }
    if (connection.unread.empty()) {
        connection.close_unread = false;
        connection.known_to_broker = false;
        steps_.step(host, broker::ConnectionClosed{id_of(work.target)});
        return;
    }
    FrameInFlight const frame =
        setting_.network.connections().take_frame(connection.unread.front());
    connection.unread.pop_front();
    deliver(host, work.target, frame);
    schedule_unread(setting_, work.target);
}

void Delivery::on_room(const Work& work) {
    Connection& connection = setting_.network.connections().at(work.target);
    Host& host = hosts_[connection.broker];
    if (host.up() && host.incarnation == work.incarnation && !machines_.defers(host, work)) {
        connection.scheduled.room = false;
        host.network.may_claim = id_of(work.target);
        steps_.step(host, broker::RoomFreed{id_of(work.target)});
        host.network.may_claim = {};
    }
}

void Delivery::deliver(Host& host, std::uint32_t connection, const FrameInFlight& frame) {
    ByteSpan const payload = ByteSpan{frame.bytes}.subspan(frame_prefix_bytes);
    if (setting_.trace.observer() != nullptr) {
        setting_.trace.observer()->on_request_received(host.number, host.incarnation, connection,
                                                       payload);
    }
    RequestTag* const tag =
        note_arrival(setting_.network.connections().at(connection), host, frame);
    if (tag != nullptr && tag->kind == RequestKind::admin) {
        deliver_call(host, connection, *tag, frame.bytes);
        return;
    }
    setting_.trace.line([&] {
        return fmt::format("n{} gets {} of client {}", host.number, request_text(payload),
                           setting_.network.connections().at(connection).client + 1);
    });
    if (tag != nullptr && tag->kind == RequestKind::group) {
        deliver_to_coordinator(host, connection, *tag, payload);
        return;
    }
    if (tag != nullptr) {
        oracle_.publish(RequestArrived{host.at(setting_.now()), connection, *tag});
    }
    std::uint64_t const proposed = host.proposals();
    steps_.step(host, broker::RequestReceived{id_of(connection), payload});
    if (!frame.owed && oracle_.enabled() && host.up()) {
        oracle_.check_silent_request(host, setting_.network.connections().at(connection), proposed);
    }
}

void Delivery::deliver_to_coordinator(Host& host, std::uint32_t connection, RequestTag& tag,
                                      ByteSpan payload) {
    std::string const address =
        fmt::format("client{}", setting_.network.connections().at(connection).client + 1);
    broker::RequestReceived const request{id_of(connection), payload, address};
    oracle_.publish(RequestArrived{host.at(setting_.now()), connection, tag, &request});
    steps_.step(host, request);
}

void Delivery::deliver_call(Host& host, std::uint32_t connection, RequestTag& tag, ByteSpan bytes) {
    const AdminCall& call = setting_.recorder.calls()[tag.call];
    setting_.trace.line(
        [&] { return fmt::format("n{} gets {} of the administrator", host.number, call.text); });
    if (call.element) {
        faults_.mark_effective(*call.element);
    }
    oracle_.publish(RequestArrived{host.at(setting_.now()), connection, tag});
    std::uint32_t const incarnation = host.incarnation;
    auto const is_alive = [&] { return host.up() && host.incarnation == incarnation; };
    broker::Result<std::optional<Bytes>> const request = read_request(bytes, call.room_bytes);
    if (!request) {
        steps_.close(host, connection);
        steps_.step(host, broker::ConnectionClosed{id_of(connection)});
    } else if (*request) {
        steps_.step(host, broker::RequestReceived{id_of(connection), **request});
    }
    oracle_.publish(AdminRequestRead{setting_.network.connections().at(connection),
                                     is_alive() ? host.node() : nullptr});
}

RequestTag* Delivery::note_arrival(Connection& connection, const Host& host,
                                   const FrameInFlight& request) const {
    connection.known_to_broker = true;
    connection.took_silent = connection.took_silent || !request.owed;
    if (!request.owed || connection.arrived >= connection.expected.size()) {
        return nullptr;
    }
    RequestTag& tag = connection.expected[connection.arrived];
    ++connection.arrived;
    tag.wait_ends = host.clock.at(setting_.now()).monotonic + tag.max_wait;
    for_each_part(tag, [&](RequestTag& part, std::size_t) {
        part.arrived_at = setting_.now();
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
