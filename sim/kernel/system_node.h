// SystemNode: one machine as a process of a system sees it.
//
// The calls of the process come here, on its fiber. They change nothing outside the node but the
// model of its log: SystemNodes passes its messages on when the step ends or blocks.
#pragma once

#include "sim/kernel/fiber.h"
#include "sim/kernel/machine.h"
#include "sim/kernel/node_disk.h"
#include "sim/kernel/node_facts.h"
#include "sim/kernel/reported_logs.h"
#include "sim/kernel/run_context.h"
#include "sim/kernel/system_clients.h"
#include "sim/systems/system.h"

#include <any>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// What the nodes of a run share.
struct SystemContext : RunContext {
    const sys::Description& system;
    std::deque<ReportedLogs>& logs;
    const std::unique_ptr<SystemClients>& clients;
    Violations& violations;
    /// Passes on an event for which faults may wait. log: empty if it is of the whole node.
    std::function<void(std::string_view event, sys::NodeId node, std::optional<sys::LogId> log)>
        announce;
    mutable std::any shared = {};  // sys::Machine::shared()
};

/// The names of the logs in histories, reports and the targets of faults: "orders/0".
std::vector<std::string> log_labels(const RunConfig& config);
/// Whether the log of this label belongs to `subject`: a partition, a topic, or empty for all.
inline bool is_part_of(std::string_view label, std::string_view subject) {
    return subject.empty() || label == subject || label.substr(0, label.rfind('/')) == subject;
}
/// The ids of the logs that belong to `subject`, ascending.
std::vector<std::uint32_t> logs_of(std::string_view subject, const RunConfig& config);

/// A datagram, or the answer to a client.
struct Outgoing {
    std::uint64_t disk_ops = 0;  // that the machine had submitted before
    std::uint32_t to = 0;        // a host
    Bytes datagram;
    std::function<void()> answer = {};  // sends it; empty for a datagram
};

class SystemNode final : public sys::Machine {
public:
    SystemNode(const HostSpec& spec, const SystemContext& run);

    /// The state of one process, which a crash ends.
    struct Life {
        std::unique_ptr<sys::Process> process;
        bool is_alive = false;  // false: its calls have no effect
        bool is_serving = false;
        bool owes_stop = false;  // it was blocked when it was asked to stop
        bool met_disk_error = false;
        std::uint32_t open_requests = 0;
        std::optional<std::string> exit;  // why it has ended itself
        std::map<std::pair<Time, sys::TimerId>, std::function<void()>> timers;
        std::map<std::uint64_t, sys::Disk::Done> callbacks;  // by operation
        std::optional<OpId> awaited;                         // by a blocking call
        std::optional<broker::DiskDone> result;              // of that operation
    };

    /// The machine under the process.
    struct Host final : brokersim::Machine {
        Host(const HostSpec& spec, const Life& of) : Machine{spec}, life{of} {}
        [[nodiscard]] Time next_deadline() const override {
            return life.timers.empty() ? Time::never() : life.timers.begin()->first.first;
        }
        const Life& life;
    };

    Life life;
    Host host;
    Fiber fiber;
    std::vector<Outgoing> outgoing;
    std::deque<Work> waiting;  // events that came while the process was blocked
    std::uint64_t calls = 0;   // since the fiber last began to run

    /// False while the process is blocked, or has yet to return from its start.
    [[nodiscard]] bool takes_events() const { return life.is_serving && !fiber.waits(); }
    /// Counts a call of the process, and returns whether it may have an effect.
    bool takes_call();
    /// due: on the monotonic clock.
    sys::TimerId add_timer(Time due, std::function<void()> task);
    /// Reports a call that the interface forbids, unless `is_allowed`. Returns that.
    bool allows(bool is_allowed, std::string_view call, std::string_view argument);
    void add_answer(std::function<void()> send);

    // sys::Machine
    [[nodiscard]] sys::NodeId id() const override { return host.number; }
    [[nodiscard]] std::uint32_t nodes() const override { return run_.config.brokers; }
    [[nodiscard]] std::vector<sys::Topic> topics() const override;
    std::int64_t setting(std::string_view name) override;
    sys::Duration now() override;
    sys::Duration wall_time() override;
    sys::TimerId after(sys::Duration delay, std::function<void()> task) override;
    void cancel(sys::TimerId timer) override;
    std::uint64_t random(std::uint64_t bound) override;
    void send(sys::NodeId to, std::string_view message) override;
    void respond(sys::ConnectionId connection, std::string_view frame) override;
    void close(sys::ConnectionId connection) override;
    sys::Disk& disk() override { return disk_; }
    void exit(std::string_view why) override;
    sys::Facts& facts(sys::LogId log) override;
    void broken(std::string_view rule, std::string_view text) override;
    std::any& shared() override { return run_.shared; }
    void reached(std::string_view probe, std::source_location where) override;
    void log(std::string_view line, std::string_view file, std::uint32_t number) override;
    [[nodiscard]] bool is_logged() const override { return run_.trace.has_sink(); }

private:
    const SystemContext& run_;
    broker::Random random_;
    NodeDisk disk_{*this, run_.trace};
    std::deque<NodeFacts> facts_;  // by log
    sys::TimerId last_timer_ = 0;
};

}  // namespace brokersim
