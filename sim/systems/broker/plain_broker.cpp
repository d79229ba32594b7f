// One process: turns the calls of the simulator into events of the server, and its effects back.
#include "sim/systems/broker/plain_broker.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/server/server.h"
#include "sim/systems/broker/disk.h"
#include "sim/systems/broker/facts.h"

#include <set>

namespace plain_broker {
namespace {

using broker::BrokerId;
using broker::Bytes;
using broker::ByteSpan;

broker::Topics topics_of(const sys::Machine& machine) {
    std::vector<broker::TopicConfig> topics;
    for (const sys::Topic& topic : machine.topics()) {
        topics.push_back({topic.name, topic.partitions, machine.nodes()});
    }
    return {std::move(topics), machine.nodes()};
}

broker::Tuning tuning_of(sys::Machine& machine) {
    broker::Tuning tuning;
    tuning.wal.preallocate = false;
    tuning.wal.segment_bytes = static_cast<std::uint64_t>(machine.setting("segment_bytes"));
    // Facts need whole entries, so none may leave the memory.
    tuning.broker.hot_buffer_bytes = tuning.broker.shared_memory_bytes = std::uint64_t{1} << 40U;
    return tuning;
}

/// The broker counts the connections of clients from 1. Its links to peers have larger ids.
broker::ConnectionId id_of(sys::ConnectionId connection) {
    return broker::ConnectionId{std::uint64_t{connection} + 1};
}
sys::ConnectionId id_of(broker::ConnectionId connection) {
    return static_cast<sys::ConnectionId>(connection.value() - 1);
}

class Process final : public sys::Process, broker::Network, broker::Log {
public:
    explicit Process(sys::Machine& machine) : machine_{machine} {
        auto started = broker::server::start_server(
            {.cluster = broker::ClusterId{1},
             .id = BrokerId{machine.id()},
             .topics = &topics_,
             .tuning = tuning_of(machine),
             .seed = link_,
             .new_disk = broker::server::NewDisk::forms},  // no fault of a system empties a disk
            {disk_, disk_, *this, *this, [this] { return now(); }});
        if (!started) {
            machine.exit(started.error().error.where);
            return;
        }
        server_ = std::move(*started);
        // A start must report all that it has recovered.
        while (!node().serving() && !node().over() && disk_.pending() > 0) {
            handle(disk_.wait());
        }
        if (!node().serving()) {
            machine.exit("it cannot complete its recovery");
        }
        go_on();
    }

    void request(sys::ConnectionId id, std::string_view frame) override {
        if (!connections_.contains(id) && !server_->admits_clients()) {
            machine_.close(id);
            return;
        }
        connections_[id].unread.emplace_back(frame);
        go_on();
    }

    void closed(sys::ConnectionId id) override {
        if (auto const known = connections_.find(id); known != connections_.end()) {
            known->second.is_closed = true;
            go_on();
        }
    }

    /// A datagram has the id of its link, the sender's introduction, and last the message.
    void receive(sys::NodeId from, std::string_view datagram) override {
        broker::ByteReader reader{broker::as_bytes(datagram)};
        broker::ConnectionId const link{reader.le<std::uint64_t>()};
        bool const is_new = links_.insert(link).second;
        while (reader.remaining() > 0) {
            ByteSpan const part = reader.bytes(reader.le<std::uint32_t>());
            if (is_new || reader.remaining() == 0) {
                handle(broker::DatagramReceived{BrokerId{from}, part, link});
            }
        }
        go_on();
    }

    bool stop() override {
        handle(broker::StopRequested{});
        go_on();
        return false;
    }

    bool transfer_leadership(sys::NodeId to, sys::LogId log) override {
        handle(broker::AdminRequested{1, broker::PartitionId{log},
                                      broker::TransferLeadership{BrokerId{to}}});
        bool const accepts = std::ranges::contains(node().facts(), broker::FactKind::admin_accepted,
                                                   &broker::Fact::kind);
        go_on();
        return accepts;
    }

private:
    struct Connection {
        std::deque<std::string> unread;
        bool is_read = true;
        bool is_closed = false;  // by the client, behind the unread frames
    };

    [[nodiscard]] const broker::Node& node() const { return server_->node(); }
    [[nodiscard]] broker::Instant now() const {
        return {broker::Time{machine_.now().count()}, broker::Time{machine_.wall_time().count()}};
    }

    void handle(const broker::Event& event) {
        if (!node().over()) {
            server_->step(now(), event);
            report_facts(node(), machine_);
        }
    }

    /// Ends each step: reads what waits, begins the disk operations, and sets the timer.
    void go_on() {
        while (read_next()) {
        }
        if (node().over()) {
            machine_.exit(node().state() == broker::NodeState::closed ? "it has stopped"
                                                                      : "it has failed");
            return;
        }
        disk_.flush([this](broker::DiskDone done) {
            handle(std::move(done));
            go_on();
        });
        if (broker::Time const due = server_->next_deadline(); due != due_) {
            due_ = due;
            machine_.cancel(timer_);
            timer_ = machine_.after(sys::Duration{due.nanoseconds()} - machine_.now(), [this] {
                due_ = broker::Time::never();
                handle(broker::DeadlineReached{});
                go_on();
            });
        }
    }

    /// Returns whether a connection had something to read.
    bool read_next() {
        auto const ready = std::ranges::find_if(connections_, [](const auto& one) {
            return one.second.is_read && (one.second.is_closed || !one.second.unread.empty());
        });
        if (ready == connections_.end()) {
            return false;
        }
        broker::ConnectionId const id = id_of(ready->first);
        if (std::deque<std::string>& unread = ready->second.unread; unread.empty()) {
            connections_.erase(ready);
            handle(broker::ConnectionClosed{id});
        } else {
            std::string const frame = std::move(unread.front());
            unread.pop_front();
            handle(broker::RequestReceived{id, broker::as_bytes(frame)});
        }
        return true;
    }

    // broker::Network
    using sys::Process::read;
    void send(BrokerId to, Bytes message) override {
        Bytes datagram;
        broker::append_le(datagram, link_);
        std::vector<Bytes> parts = server_->introduction(to);
        parts.push_back(std::move(message));
        for (const Bytes& part : parts) {
            broker::append_le(datagram, static_cast<std::uint32_t>(part.size()));
            broker::append(datagram, part);
        }
        machine_.send(to.value(), text_of(datagram));
    }
    void respond(broker::ConnectionId connection, Bytes frame) override {
        machine_.respond(id_of(connection),
                         text_of(frame).substr(broker::protocol::frame_length_size_bytes));
    }
    void close(broker::ConnectionId connection) override {
        connections_.erase(id_of(connection));
        machine_.close(id_of(connection));
    }
    void read(broker::ConnectionId connection, Reading reading) override {
        if (auto const known = connections_.find(id_of(connection)); known != connections_.end()) {
            known->second.is_read = reading == Reading::yes;
        }
    }

    // broker::Log
    void write(std::string_view line) override { machine_.log(line); }

    sys::Machine& machine_;
    broker::Topics topics_ = topics_of(machine_);
    Disk disk_{machine_};
    std::uint64_t link_ = machine_.random(UINT64_MAX) | std::uint64_t{1} << 63U;  // of this process
    std::set<broker::ConnectionId> links_;  // whose introductions it has received
    std::map<sys::ConnectionId, Connection> connections_;
    std::unique_ptr<broker::server::Server> server_;
    broker::Time due_ = broker::Time::never();
    sys::TimerId timer_ = 0;
};

}  // namespace

sys::Description description() {
    return {.name = "plain-broker",
            .start = [](sys::Machine& machine) { return std::make_unique<Process>(machine); },
            .speaks_kafka = true,
            .transfers_leadership = true,
            .settings = {{"segment_bytes", sys::Setting::Type::size, 64 << 10, 4 << 10, 1 << 30}}};
}

}  // namespace plain_broker
