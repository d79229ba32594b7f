// How a WatchedCluster moves disks, datagrams and time.
#include "tests/sim/oracle/watched_cluster.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"

namespace brokersim::test {

using broker::TopicConfig;

namespace {

/// Offsets begin at 1, so that no rule passes by taking a count for an offset.
TopicConfig orders(std::uint32_t replicas) {
    return {.name = "orders", .replication_factor = replicas, .first_offset = broker::Offset{1}};
}

}  // namespace

WatchedCluster::WatchedCluster(std::uint32_t clustered, std::uint32_t islands,
                               std::uint32_t judged_replicas, std::uint64_t judged_bytes)
    : judged_topics_{{orders(judged_replicas)}, clustered + islands},
      model{judged_topics_, {}},
      stream{evidence({.broker = {.retention_bytes = judged_bytes}}), model} {
    for (std::uint32_t host = 1; host <= clustered + islands; ++host) {
        auto fresh = std::make_unique<Machine>();
        fresh->clustered = host <= clustered;
        std::uint32_t const brokers = fresh->clustered ? clustered : 1;
        broker::BrokerId const id{fresh->clustered ? host : 1};
        fresh->topics = std::make_unique<broker::Topics>(std::vector{orders(brokers)}, brokers);
        fresh->disk = std::make_unique<ManualDisk>(host, host, truth);
        fresh->name = host;
        fresh->network.disk = &fresh->disk->disk;
        fresh->id = id;
        machines_.push_back(std::move(fresh));
        boot(host);
    }
}

void WatchedCluster::boot(std::uint32_t host, std::size_t operations) {
    Machine& machine = this->machine(host);
    broker::Tuning tuning;
    tuning.wal.group_window = Duration{};
    machine.node = std::make_unique<broker::Node>(
        broker::NodeConfig{{broker::ClusterId{1}, machine.id, broker::DiskUuid{machine.id.value()}},
                           machine.topics.get(),
                           tuning,
                           machine.id.value()},
        machine.disk->disk, machine.network);
    VirtualDisk& disk = machine.disk->disk;
    auto const unreadable = [&disk](std::uint32_t inode, std::uint64_t begin, std::uint64_t end) {
        return disk.faults().damage.is_damaged(inode, begin, end);
    };
    Unreadable const damage = damage_met_ ? Unreadable{unreadable} : Unreadable{};
    stream.publish(ProcessStarting{machine.name, damage, damage});
    if (shown_ != nullptr) {
        machine.disk->disk.files().replace(*std::exchange(shown_, nullptr));
    }
    REQUIRE(machine.node->boot().has_value());
    for (; operations > 0 && machine.disk->pending() > 0; --operations) {
        complete_one(host);
    }
}

void WatchedCluster::restart(std::uint32_t host, std::size_t operations) {
    stream.on_down(machine(host).name);
    if (machine(host).disk->pending() > 0) {
        (void)machine(host).disk->crash_process();
    }
    boot(host, operations);
}

void WatchedCluster::step(std::uint32_t host, broker::Event const& event) {
    Machine& machine = this->machine(host);
    const auto* const admin = std::get_if<broker::AdminRequested>(&event);
    const auto* const records =
        admin == nullptr ? nullptr : std::get_if<broker::DeleteRecords>(&admin->what);
    if (records != nullptr && !hides_requests_) {
        std::int64_t& asked = partition().promises.deletion_asked;
        asked = std::max(asked, records->before.value());
    }
    machine.node->step(broker::Instant{now_, now_}, event);
    stream.on_step(machine.name, *machine.node, {event, {now_, now_}, damage_met_});
}

void WatchedCluster::complete_one(std::uint32_t host) {
    broker::DiskDone const done = machine(host).disk->complete_at(0);
    stream.publish(DiskChanged{{host, partition(), {}}});
    step(host, done);
}

bool WatchedCluster::deliver(std::uint32_t from) {
    Machine& machine = this->machine(from);
    std::vector<Effect> effects;
    effects.swap(machine.network.effects);
    if (from == delayed_ && replica(from).leads()) {
        std::move(effects.begin(), effects.end(), std::back_inserter(late_));
        return false;
    }
    for (Effect const& effect : effects) {
        bool const lost = effect.kind != Effect::Kind::datagram || !machine.clustered ||
                          from == cut_ || effect.to + 1 == cut_;
        if (!lost) {
            stream.on_datagram(from, effect.bytes);
            step(effect.to + 1, broker::DatagramReceived{broker::BrokerId{from}, effect.bytes});
        }
    }
    return !effects.empty();
}

void WatchedCluster::arrive_late(std::uint32_t host) {
    for (Effect const& effect : late_) {
        if (effect.kind == Effect::Kind::datagram && effect.to + 1 == host) {
            step(host, broker::DatagramReceived{broker::BrokerId{delayed_}, effect.bytes});
        }
    }
}

void WatchedCluster::settle_but(std::uint32_t stalled) {
    for (bool moved = true; moved;) {
        moved = false;
        for (std::uint32_t host = 1; host <= machines_.size(); ++host) {
            while (host != stalled && machine(host).disk->pending() > 0) {
                complete_one(host);
                moved = true;
            }
            moved = deliver(host) || moved;
        }
    }
}

void WatchedCluster::depose_others(std::uint32_t host) {
    for (std::uint32_t other = 1; other <= machines_.size(); ++other) {
        bool const rival = other != host && machine(other).clustered && machine(host).clustered;
        while (rival && replica(other).leads()) {
            now_ = now_ + Duration{1'000'000'000};
            step(other, broker::DeadlineReached{});
            machine(other).network.effects.clear();  // no message reaches it or leaves it
        }
    }
}

void WatchedCluster::elect(std::uint32_t host) {
    depose_others(host);
    for (int round = 0; round < 5 && !replica(host).leads(); ++round) {
        now_ = std::max(now_, node(host).next_deadline());
        step(host, broker::DeadlineReached{});
        settle();
    }
    REQUIRE(replica(host).leads());
}

void WatchedCluster::heartbeat(std::uint32_t host) {
    now_ = std::max(now_, node(host).next_deadline());
    step(host, broker::DeadlineReached{});
    settle();
}

void WatchedCluster::elect_only(std::uint32_t host) {
    now_ = std::max(now_, node(host).next_deadline());
    step(host, broker::DeadlineReached{});
    while (!replica(host).leads()) {
        complete_one(host);
    }
}

std::uint32_t WatchedCluster::produce(std::uint32_t host, std::string_view text) {
    broker::partition::Record const record{.value = broker::as_bytes(text)};
    return produce(host, std::span{&record, 1});
}

std::uint32_t WatchedCluster::produce(std::uint32_t host,
                                      std::span<broker::partition::Record const> records) {
    Bytes batch;
    broker::partition::encode_batch(batch, {}, records);
    broker::protocol::ProduceRequest message;
    message.acks = 1;
    message.timeout_ms = 30'000;
    broker::protocol::ProduceTopic& topic = message.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({0, batch});
    Bytes frame;
    broker::protocol::append_request(frame, broker::protocol::RequestInfo{7, 1, {}}, message);
    step(host, broker::RequestReceived{broker::ConnectionId{1}, ByteSpan{frame}.subspan(4)});
    return broker::partition::RecordBatchView{batch}.crc();
}

bool WatchedCluster::fired(std::string const& id) const {
    return std::any_of(violations.list().begin(), violations.list().end(),
                       [&](Violation const& violation) { return violation.id == id; });
}

std::string WatchedCluster::fired_all() const {
    std::string ids;
    for (Violation const& violation : violations.list()) {
        bool const is_of_island =
            violation.id == "R26" && !machines_[violation.node - 1]->clustered;
        ids += is_of_island ? "" : (ids.empty() ? "" : " ") + violation.id;
    }
    return ids;
}

}  // namespace brokersim::test
