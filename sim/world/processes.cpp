// One broker process from its start to its end.
#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "broker_core/env/log.h"
#include "sim/clients/batch_compression.h"
#include "sim/engine/check_tripped.h"
#include "sim/observer.h"
#include "sim/world/cluster.h"

#include <fmt/core.h>

#include <utility>

namespace brokersim {

namespace {

/// The log of one process, which writes each line to the trace.
class ProcessLog final : public broker::Log {
public:
    ProcessLog(Trace& trace, const Host& host) : trace_{trace}, host_{host} {}
    void write(std::string_view line) override {
        trace_.line(
            [&] { return fmt::format("n{}/{} logs: {}", host_.number, host_.incarnation, line); });
    }

private:
    Trace& trace_;
    const Host& host_;
};

}  // namespace

// The simulated operator passes --new-cluster or --new-disk only to a start on an empty disk.
broker::server::ServerConfig Cluster::flags_of(const Host& host) const {
    using broker::server::NewDisk;
    broker::BrokerId const id{host.number};
    broker::server::ServerConfig config{
        .cluster = broker::ClusterId{broker::mix64(oracle_.config.run_id) | 1U},
        .id = id,
        .topics = &oracle_.topics,
        .tuning = oracle_.config.tuning,
        .seed = broker::fold64(broker::fold64(oracle_.config.seed, host.number), host.incarnation),
        .decompressor = &unframed,
        .new_disk_id = host.disk_uuid};
    if (host.has_empty_disk) {
        bool const founds = host.disk_uuid == oracle_.topics.formed_with(id).disk;
        config.new_disk = founds ? NewDisk::forms : NewDisk::replaces;
    }
    return config;
}

void Cluster::observe(const Host& host, NodeChange change) const {
    if (oracle_.trace.observer() != nullptr) {
        oracle_.trace.observer()->on_node(host.number, host.incarnation, change);
        if (change == NodeChange::started) {
            oracle_.trace.observer()->on_boot(host.number, host.incarnation, *host.node());
        }
    }
}

// ---------------------------------------------------------------------------------------------
// Start

bool Cluster::start(std::uint32_t index) {
    Host& host = hosts_[index];
    if (host.state != HostState::down || host.left_behind) {
        return false;
    }
    if (!host.limits.address_taken.empty()) {
        fail_to_bind(host);
        return false;
    }
    ++host.incarnation;
    oracle_.losses().disk(host.number).while_down = false;
    std::uint64_t const reads_before = host.disk->operations().reads_at_once();
    oracle_.violations().incarnation(host.number, host.incarnation);
    host.process = Process{};
    host.running = Running{};
    host.process.trouble_before = trouble_of(*host.disk);
    host.process.log = std::make_unique<ProcessLog>(oracle_.trace, host);
    host.schedule->begin_start();
    BootFailure const failure = boot(host, std::exchange(host.stopped_cleanly, false));
    Duration const waited = host.schedule->end_start();
    trace_probes(host);
    oracle_.trace.line([&] {
        return fmt::format("n{}/{} start{}", host.number, host.incarnation,
                           failure.reason.empty() ? "" : " failed: " + failure.reason);
    });
    credit_disk(host, oracle_.faults);
    if (!failure.reason.empty()) {
        refuse_start(host, failure);
        return false;
    }
    host.state = HostState::up;
    host.has_empty_disk = false;
    if (host.started_once) {
        oracle_.recorder.history().restart(oracle_.now_ns(), host.number, reports::Disk::kept);
    }
    host.started_once = true;
    observe(host, NodeChange::started);
    charge_boot(host, host.disk->operations().reads_at_once() - reads_before, waited);
    oracle_.faults.tell("node_up", index);
    arm_timer(host, oracle_.scheduler);
    if (host.limits.memory.any()) {
        send_memory_limit(host);
    }
    return true;
}

Cluster::BootFailure Cluster::boot(Host& host, bool expected_clean) {
    oracle_.publish(ProcessStarting{host.number, disks.unreadable_on(host, WrongReads::lasting),
                                    disks.unreadable_on(host, WrongReads::all)});
    try {
        auto started = broker::server::start_server(
            flags_of(host), {*host.disk, *host.schedule, host.network, *host.process.log,
                             [&host, this] { return host.clock.at(oracle_.now()); }});
        if (!started) {
            return {started.error().error.where, false,
                    started.error().error.code == broker::ErrorCode::no_space,
                    started.error().probes};
        }
        host.process.server = std::move(*started);
        report_recovery(host, host.process.server->recoveries(), expected_clean);
    } catch (const CheckTripped& tripped) {
        return {fmt::format("CHECK {} failed in {}", tripped.failure.condition,
                            tripped.failure.function),
                true};
    }
    return {};
}

void Cluster::refuse_start(Host& host, const BootFailure& failure) {
    bool const lost_synced_data = oracle_.losses().disk(host.number).lost_synced_data;
    if (oracle_.excuses(host, failure)) {
        // The broker rightly distrusts its disk. If the damage is permanent, it starts only after a
        // repair.
        bool const stays = lost_synced_data || host.met_permanent_damage();
        host.state = stays ? HostState::refuses : HostState::down;
    } else {
        failed_starts_.push_back(
            fmt::format("n{}/{} did not start: {}", host.number, host.incarnation, failure.reason));
        host.state = HostState::failed;
    }
    observe(host, NodeChange::start_failed);
    host.ended.lives.push_back(NodeLife{host.number, host.incarnation, failure.probes});
    host.process = Process{};
    host.running = Running{};
    host.disk->crash_process();
}

void Cluster::fail_to_bind(Host& host) {
    ++host.incarnation;
    oracle_.violations().incarnation(host.number, host.incarnation);
    failed_starts_.push_back(fmt::format("n{}/{} did not start: a former process has its address",
                                         host.number, host.incarnation));
    oracle_.trace.line([&] { return failed_starts_.back(); });
    observe(host, NodeChange::start_failed);
    for (const HostLimits::AddressTaken& taken : host.limits.address_taken) {
        oracle_.faults.mark_effective(taken.element);
        if (!taken.declared && start_failure_.empty()) {
            start_failure_ = failed_starts_.back();
        }
    }
}

void Cluster::report_recovery(const Host& host,
                              const std::vector<broker::wal::RecoveryReport>& reports,
                              bool expected_clean) {
    for (const broker::wal::RecoveryReport& report : reports) {
        std::string const partition = oracle_.topics.label(report.partition);
        if (expected_clean) {
            oracle_.check_clean_mark(host, report);
        }
        recoveries_.push_back(Recovery{host.number, host.incarnation, partition, report});
        oracle_.trace.line([&] { return recovery_text(recoveries_.back()); });
    }
}

void Cluster::charge_boot(Host& host, std::uint64_t reads, Duration waited) const {
    const std::optional<Distribution>& read = oracle_.config.disk_read;
    Duration takes;
    for (std::uint64_t i = 0; read && i < reads; ++i) {
        takes += Duration{read->draw(host.draws.boot_times)};
    }
    std::optional<Strengths::Strength> const slowed = host.limits.slowness.disk.strongest();
    std::int64_t const factor = slowed ? slowed->value : 1;
    host.running.busy_until =
        oracle_.now() + waited + takes * oracle_.config.disks[host.index()].slowness * factor;
    if (slowed) {
        host.running.slowed_until = std::max(host.running.slowed_until, host.running.busy_until);
    }
}

// ---------------------------------------------------------------------------------------------
// Stop and crash

bool Cluster::stop(std::uint32_t index) {
    Host& host = hosts_[index];
    if (!is_up(index)) {
        return false;
    }
    host.running.stopping = true;
    oracle_.trace.line(
        [&] { return fmt::format("n{}/{} SIGTERM", host.number, host.incarnation); });
    step(host, broker::StopRequested{});
    return true;
}

void Cluster::release(Host& host) {
    host.ended.lives.push_back(NodeLife{host.number, host.incarnation, host.node()->probes()});
    host.ended.counters.add_counters(host.node()->metrics());
    for (const Host& peer : hosts_) {
        broker::BrokerId const id{peer.number};
        host.ended.introductions[{host.incarnation, id}] = host.process.server->introduction(id);
    }
    host.process = Process{};
    host.running = Running{};
}

void Cluster::tear_down(Host& host, HostState state) {
    host.last_false_claims = false_claims(oracle_.model(), host.scene());
    release(host);
    host.network.effects.clear();
    host.state = state;
    resume(host);
}

void Cluster::announce_down(const Host& host) {
    oracle_.on_down(host.number);
    oracle_.faults.on_host_down(host.index());
    oracle_.faults.tell("node_down", host.index());
}

bool Cluster::crash_with(std::uint32_t index, CrashKind kind, const Survival& loss) {
    Host& host = hosts_[index];
    bool const power = kind == CrashKind::power;
    if (host.state == HostState::down && power && host.incarnation > 0) {
        disks.lose_power(host, loss);  // the process is gone already, the machine loses power
        oracle_.on_down(host.number);
        observe(host, NodeChange::lost_power);
        return true;
    }
    if (!host.up()) {
        return false;
    }
    oracle_.network.connections().broker_gone(index, power);
    tear_down(host, HostState::down);
    CrashReport const report = power ? disks.lose_power(host, loss) : host.disk->crash_process();
    oracle_.trace.fold(report.lost_bytes);
    observe(host, power ? NodeChange::lost_power : NodeChange::crashed);
    oracle_.trace.line([&] {
        return fmt::format("n{}/{} {}: {} of {} uncovered bytes lost{}", host.number,
                           host.incarnation, power ? "power loss" : "process crash",
                           report.lost_bytes, report.uncovered_bytes,
                           report.torn ? ", a sector torn" : "");
    });
    oracle_.recorder.history().crash(oracle_.now_ns(), host.number,
                                     power ? reports::Disk::lost : reports::Disk::kept);
    announce_down(host);
    return true;
}

void Cluster::declare_leaderships_ended(const Host& host) const {
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (const broker::Replica* const replica = host.node()->replica(info.id);
            replica != nullptr && replica->leads()) {
            oracle_.declare_leader(info.id, host.number, replica->raft().term());
        }
    }
}

void Cluster::end(Host& host) {
    const broker::Node& node = *host.node();
    bool const failed = node.state() == broker::NodeState::failed;
    oracle_.trace.line([&] {
        return fmt::format("n{}/{} {}", host.number, host.incarnation,
                           failed         ? "failed"
                           : node.clean() ? "stopped"
                                          : "stopped, grace exceeded");
    });
    // A node that stops for an error of its disk may come back once the cause is gone.
    bool const broken = failed && !oracle_.excuses_exit(host);
    if (failed) {
        // To its clients this is a crash: messages that it alone acknowledged (acks=1) may be lost
        // with its leadership.
        oracle_.recorder.history().crash(oracle_.now_ns(), host.number, reports::Disk::kept);
    } else {
        declare_leaderships_ended(host);
    }
    host.stopped_cleanly = !broken && node.clean() && node.serving();
    if (!broken && node.clean()) {
        oracle_.publish(StoppedGracefully{host.number});
    }
    oracle_.network.connections().broker_gone(host.index(), false);
    tear_down(host, broken ? HostState::failed : HostState::down);
    announce_down(host);
    host.disk->crash_process();  // the process is gone, its page cache is not
    observe(host, failed ? NodeChange::broke : NodeChange::stopped);
}

void Cluster::end_tripped(Host& host, bool excused) {
    crash(host.index(), CrashKind::process);
    if (oracle_.phase == Phase::settle || oracle_.phase == Phase::drain) {
        host.state = excused ? HostState::refuses : HostState::failed;
    }
}

// ---------------------------------------------------------------------------------------------
// Memory and addresses

void Cluster::limit_memory(std::uint32_t index, std::uint64_t bytes, std::uint32_t element) {
    hosts_[index].limits.memory.add(element, -static_cast<std::int64_t>(bytes));
    send_memory_limit(hosts_[index]);
}

void Cluster::lift_memory(std::uint32_t index, std::uint32_t element) {
    hosts_[index].limits.memory.remove(element);
    send_memory_limit(hosts_[index]);
}

void Cluster::send_memory_limit(Host& host) {
    std::optional<Strengths::Strength> const limit = host.limits.memory.strongest();
    host.network.claim_bytes_max = limit ? static_cast<std::uint64_t>(-limit->value) : UINT64_MAX;
    if (host.up()) {
        step(host, broker::MemoryLimited{host.network.claim_bytes_max});
    }
}

void Cluster::take_address(std::uint32_t index, std::uint32_t element, bool declared) {
    hosts_[index].limits.address_taken.push_back({element, declared});
}

void Cluster::free_address(std::uint32_t index, std::uint32_t element) {
    std::erase_if(hosts_[index].limits.address_taken,
                  [=](const HostLimits::AddressTaken& taken) { return taken.element == element; });
}

}  // namespace brokersim
