// SystemNodes: starts, steps, stops and crashes the processes of a system.
#pragma once

#include "faults/engine/reach.h"
#include "sim/devices/disk_watcher.h"
#include "sim/kernel/machines.h"
#include "sim/kernel/system_node.h"

#include <deque>
#include <functional>

namespace brokersim {

class SystemNodes final : public ProcessControl, public DiskControl {
public:
    /// handler: receives the events that had to wait.
    SystemNodes(const SystemContext& run, FaultEngine& faults, EventHandler& handler);
    ~SystemNodes() override;

    [[nodiscard]] SystemNode& operator[](std::uint32_t host) { return nodes_[host]; }
    [[nodiscard]] const SystemNode& operator[](std::uint32_t host) const { return nodes_[host]; }
    [[nodiscard]] Machines& machines() { return machines_; }

    /// Queues the event if the process is blocked, paused or busy. Returns whether it did.
    bool defers(SystemNode& node, const Work& work);
    /// Lets the process run until the task returns or blocks. It may be gone afterwards. Requires
    /// that it is up and not blocked.
    void step(SystemNode& node, std::function<void()> task);
    void on_timer(const Work& work);
    void on_disk_done(const Work& work);
    void on_datagram(const Work& work);

    // ProcessControl
    bool start(std::uint32_t host) override;
    bool stop(std::uint32_t host) override;
    bool crash(std::uint32_t host, CrashKind kind, CrashShape shape = CrashShape::drawn) override;
    bool crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                       std::uint32_t element) override;
    void spare(std::uint32_t host, std::uint32_t element) override;
    void call(std::uint32_t host, std::uint32_t element,
              const std::function<bool(sys::Process&)>& task) override;

    // DiskControl
    [[nodiscard]] VirtualDisk& disk(std::uint32_t host) override { return *nodes_[host].host.disk; }
    [[nodiscard]] broker::Durability durability() const override {
        return broker::Durability::none;  // a full disk may stop the process
    }

private:
    /// Runs the fiber through `enter`, and applies what the process did.
    template <class Enter>
    void advance(SystemNode& node, Enter enter);
    /// Returns false if the process has ended.
    bool apply_step(SystemNode& node, std::uint64_t submitted);
    void release(SystemNode& node);
    void ask_to_stop(SystemNode& node);
    void handle_waiting(SystemNode& node);
    void end(SystemNode& node, reports::Change how, CrashShape shape = CrashShape::drawn);
    void lose_power(SystemNode& node, CrashShape shape);
    /// Lets a blocked step return, and destroys the process. Neither has an effect.
    static void destroy(SystemNode& node);

    const SystemContext& run_;
    FaultEngine& faults_;
    EventHandler& handler_;
    MishapGuard guard_;
    NullDiskWatcher watcher_;
    std::deque<SystemNode> nodes_;
    Machines machines_;
    std::vector<bool> is_catching_up_;  // by host: handle_waiting() is running
};

}  // namespace brokersim
