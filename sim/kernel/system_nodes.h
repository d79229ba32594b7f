// SystemNodes: starts, steps, stops and crashes the processes of a system. It shows them to
// faults by their facts (system_view.cpp); each log is a partition.
#pragma once

#include "sim/devices/disk_watcher.h"
#include "sim/kernel/machines.h"
#include "sim/kernel/system_node.h"

#include <deque>
#include <functional>

namespace brokersim {

class SystemNodes final : public Machines, public DiskControl {
public:
    explicit SystemNodes(const SystemContext& run);
    ~SystemNodes() override;

    [[nodiscard]] SystemNode& operator[](std::uint32_t host) { return nodes_[host]; }
    [[nodiscard]] const SystemNode& operator[](std::uint32_t host) const { return nodes_[host]; }

    /// Queues the event if the process is blocked, paused or busy. Returns whether it did.
    bool defers(SystemNode& node, const Work& work);
    /// Lets the process run until the task returns or blocks. It may be gone afterwards. Requires
    /// that it is up and not blocked.
    void step(SystemNode& node, std::function<void()> task);

    [[nodiscard]] std::string client_name(std::uint32_t client) const override {
        return run_.clients->control().name_of(client);
    }

    // ProcessControl
    bool start(std::uint32_t host) override;
    bool stop(std::uint32_t host) override;
    bool crash(std::uint32_t host, CrashKind kind, CrashShape shape = CrashShape::drawn) override;
    void call(std::uint32_t host, std::uint32_t element,
              const std::function<bool(sys::Process&)>& task) override;

    // DiskControl
    [[nodiscard]] VirtualDisk& disk(std::uint32_t host) override { return *nodes_[host].host.disk; }
    [[nodiscard]] broker::Durability durability() const override {
        return broker::Durability::none;  // a full disk may stop the process
    }

    // ClusterView
    [[nodiscard]] bool is_serving(std::uint32_t host) const override {
        return nodes_[host].life.is_serving;
    }
    [[nodiscard]] std::uint32_t in_flight(std::uint32_t host, std::uint32_t kinds) const override;
    [[nodiscard]] std::uint32_t partitions() const override {
        return static_cast<std::uint32_t>(run_.logs.size());
    }
    [[nodiscard]] std::optional<std::uint32_t> leader_of(std::uint32_t partition) const override;
    [[nodiscard]] const std::vector<broker::BrokerId>& replicas_of(std::uint32_t) const override {
        return all_;
    }
    [[nodiscard]] std::vector<std::uint32_t> voters_of(std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> hosts_in_role(TargetKind role,
                                                           std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> in_sync_of(std::uint32_t partition) const override;
    [[nodiscard]] std::optional<std::uint64_t> log_end(std::uint32_t host,
                                                       std::uint32_t partition) const override;
    [[nodiscard]] std::optional<std::int64_t> shown_by(std::uint32_t host,
                                                       std::string_view name) const override;
    [[nodiscard]] std::optional<PartitionView> partition_view(
        std::uint32_t partition) const override;
    [[nodiscard]] broker::Member member(std::uint32_t host) const override {
        return {broker::BrokerId{host + 1}, {}};
    }
    [[nodiscard]] std::optional<ReplicaSet> newest_members(std::uint32_t partition) const override;
    [[nodiscard]] Duration largest_election_timeout() const override {
        return Duration{run_.system.timeout.count()};
    }

private:
    void deliver(const Work& work) override;
    void write_process(StateTree& out, std::uint32_t host, Extent extent) const override;
    [[nodiscard]] std::string text_of(std::uint32_t from, ByteSpan datagram) const override;
    void on_timer(const Work& work);
    void on_disk_done(const Work& work);
    void on_datagram(const Work& work);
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
    MishapGuard guard_;
    NullDiskWatcher watcher_;
    std::deque<SystemNode> nodes_;
    std::vector<broker::BrokerId> all_;
    std::vector<bool> is_catching_up_;  // by host: handle_waiting() is running
};

}  // namespace brokersim
