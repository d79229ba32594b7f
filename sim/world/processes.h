// Processes: starts, stops and crashes broker processes, and applies memory and address faults.
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/setting.h"
#include "sim/oracle/oracle.h"
#include "sim/world/disks.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

enum class NodeChange : std::uint8_t;
class Announcements;
class Cluster;
class FaultEngine;
class Machines;
class Steps;

class Processes final : public ProcessControl {
public:
    Processes(const Setting& setting, Oracle& oracle, Cluster& cluster, Disks& disks,
              Machines& machines, Steps& steps, FaultEngine& faults, Announcements& announcements);

    // ProcessControl
    bool start(std::uint32_t host) override;
    bool stop(std::uint32_t host) override;
    bool crash(std::uint32_t host, CrashKind kind, CrashShape shape = CrashShape::drawn) override {
        return crash_with(host, kind, Survival{shape, {}});
    }
    bool crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                       std::uint32_t element) override;
    void spare(std::uint32_t host, std::uint32_t element) override;
    void limit_memory(std::uint32_t host, std::uint64_t bytes, std::uint32_t element) override;
    void lift_memory(std::uint32_t host, std::uint32_t element) override;
    void take_address(std::uint32_t host, std::uint32_t element, bool declared) override;
    void free_address(std::uint32_t host, std::uint32_t element) override;

    /// Like crash(), but the caller decides which unsynced data survives a power loss.
    bool crash_with(std::uint32_t host, CrashKind kind, const Survival& loss);
    /// Cleans up after a node that has exited by itself: after a graceful stop, or a disk error.
    void end(Host& host);
    /// Records in the history that all leaderships of this process have ended. For a process that
    /// stops or stays cut off without stepping down: if it was already deposed, no election follows
    /// either, and the history would lack the change of leader.
    void declare_leaderships_ended(const Host& host) const;
    /// Kills a node that failed a CHECK. Once the faults are over it stays down, since it would
    /// fail at the same place again. excused: damage beyond the budget explains the failure.
    void end_tripped(Host& host, bool excused);

    /// Describes the failed start that ends the run; empty: none. A start ends the run if a
    /// start_conflict fault with `declared` off has taken the broker's address.
    [[nodiscard]] const std::string& start_failure() const { return start_failure_; }
    [[nodiscard]] const std::vector<std::string>& failed_starts() const { return failed_starts_; }
    [[nodiscard]] const std::vector<Recovery>& recoveries() const { return recoveries_; }

private:
    using BootFailure = Oracle::FailedStart;

    /// Starts the server, which reads its disk. expected_clean: the last process stopped
    /// gracefully.
    BootFailure boot(Host& host, bool expected_clean);
    void refuse_start(Host& host, const BootFailure& failure);
    void fail_to_bind(Host& host);
    void report_recovery(const Host& host, const std::vector<broker::wal::RecoveryReport>& reports,
                         bool expected_clean);
    /// Keeps the process busy for as long as the disk reads of its boot would have taken, and
    /// for the time that it `waited` for other operations.
    void charge_boot(Host& host, std::uint64_t reads, Duration waited) const;
    void send_memory_limit(Host& host);
    /// Destroys the process state, but keeps its probe counts and metrics.
    void release(Host& host);
    /// Releases the process, saves evidence for the post-mortem, and handles the events that were
    /// waiting for it.
    void tear_down(Host& host, HostState state);
    /// Tells rules, faults and scripts that the process is gone.
    void announce_down(const Host& host);
    void observe(const Host& host, NodeChange change) const;

    Setting setting_;
    Oracle& oracle_;
    Cluster& cluster_;
    Disks& disks_;
    Machines& machines_;
    Steps& steps_;
    FaultEngine& faults_;
    Announcements& announcements_;
    std::string start_failure_;
    std::vector<std::string> failed_starts_;
    std::vector<Recovery> recoveries_;
};

}  // namespace brokersim
