// DrillHost: a machine on which a drill runs a real broker. Its disk fails only if the drill says
// so.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/server/server.h"
#include "sim/devices/virtual_disk.h"

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class DrillHost final : private DiskTimer,
                        private broker::DiskQueue,
                        private broker::Network,
                        private broker::Log {
public:
    struct Datagram {
        broker::BrokerId peer;  // the receiver in the outbox, the sender in the inbox
        Bytes bytes;
        broker::ConnectionId link = {};
    };

    DrillHost(std::uint64_t seed, std::uint32_t number, std::size_t partitions);

    /// Ends the process, and replaces all files.
    void load(const DiskImage& directory);
    /// Ends the process. Returns the files, with everything that it has written.
    DiskImage unload();
    [[nodiscard]] DiskFiles& files() { return disk_.files(); }
    /// When work() has something to do at the latest. Requires is_up().
    [[nodiscard]] broker::Time next_deadline() const {
        return std::min(server_->next_deadline(),
                        pending_.empty() ? broker::Time::never() : disk_free_at_);
    }
    /// Every read of the file fails until the next load(), as if it had the wrong owner.
    void deny(std::string_view name);

    /// Returns false if the broker refuses, or the power fails first.
    bool start(broker::server::ServerConfig flags, broker::Instant now);
    void lose_power();
    /// The power fails instead of the completion of the nth disk operation from now on.
    void cut_power_at(std::uint64_t operation) { operations_left_ = operation; }
    [[nodiscard]] bool has_lost_power() const { return has_lost_power_; }

    /// Handles one disk completion, datagram or deadline. Returns false if none is due.
    bool work(broker::Instant now);
    void step(broker::Instant now, const broker::Event& event);

    [[nodiscard]] bool is_up() const { return server_ != nullptr; }
    /// Requires is_up().
    [[nodiscard]] const broker::server::Server& server() const { return *server_; }
    /// nullptr unless the broker is up and has recovered that replica.
    [[nodiscard]] const broker::Replica* serving(broker::PartitionId partition) const;
    [[nodiscard]] bool leads(broker::PartitionId partition) const;
    /// The id of the links that the present process opens.
    [[nodiscard]] broker::ConnectionId link() const {
        return broker::ConnectionId{std::uint64_t{number_} << 32U | starts_};
    }

    /// Whether the last process has logged these words.
    [[nodiscard]] bool has_logged(std::string_view words) const {
        return log_.find(words) != std::string::npos;
    }
    [[nodiscard]] const std::string& log() const { return log_; }

    broker::Duration operation_time;  // of the disk, for the present process
    std::deque<Datagram> inbox;
    std::vector<Datagram> outbox;
    std::vector<Bytes> responses;  // to clients
    bool is_cut_off = false;       // from all peers

private:
    struct PowerCut {};

    void end_process();

    void schedule(Op, std::uint32_t slot) override { pending_.push_back(slot); }

    [[nodiscard]] std::size_t pending() const override { return pending_.size(); }
    [[nodiscard]] bool is_backed_up() const override { return is_backed_up_; }
    /// Completes a random operation. Throws PowerCut.
    broker::DiskDone wait() override;

    void send(broker::BrokerId to, Bytes datagram) override {
        outbox.push_back({to, std::move(datagram)});
    }
    void respond(broker::ConnectionId, Bytes frame) override {
        responses.push_back(std::move(frame));
    }
    void close(broker::ConnectionId) override {}
    void read(broker::ConnectionId, Reading) override {}

    void write(std::string_view line) override { (log_ += line) += '\n'; }

    std::uint32_t number_;
    broker::Random random_;
    NullDiskWatcher watcher_;
    VirtualDisk disk_;
    std::vector<std::uint32_t> pending_;  // slots of the disk
    broker::Time disk_free_at_;
    std::optional<std::uint64_t> operations_left_;
    bool has_lost_power_ = false;  // since the last start
    bool is_backed_up_ = false;    // drawn for each start
    std::uint32_t starts_ = 0;
    std::string log_;
    std::unique_ptr<broker::server::Server> server_;
};

}  // namespace brokersim
