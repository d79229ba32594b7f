// Disk operations complete in random order, and take no time unless a drill says so.
#include "sim/drills/drill_host.h"

#include <utility>

namespace brokersim {

DrillHost::DrillHost(std::uint64_t seed, std::uint32_t number, std::size_t partitions)
    : number_{number},
      random_{seed, "drill.host", number},
      disk_{seed, number, *this, watcher_,
            DiskSpec{.traits = {}, .open_files = open_files_for(partitions)}} {}

void DrillHost::end_process() {
    server_.reset();
    pending_.clear();
    inbox.clear();
    outbox.clear();
    operations_left_.reset();
    operation_time = {};
    disk_free_at_ = {};
}

void DrillHost::lose_power() {
    end_process();
    disk_.crash_power();
    has_lost_power_ = true;
}

DiskImage DrillHost::unload() {
    end_process();
    disk_.crash_process();
    disk_.crash_power(SurvivalShape::keep_all, LieFate::come_true, NamesFate::kept);
    return disk_.files().image();
}

void DrillHost::load(const DiskImage& directory) {
    unload();
    disk_.faults().damage.lift(0);
    disk_.files().replace(directory);
}

void DrillHost::deny(std::string_view name) {
    std::uint32_t const inode = disk_.files().inode_named(name).value();
    disk_.faults().damage.hide(0, inode, 0, disk_.files().contents().at(inode).size);
}

bool DrillHost::start(broker::server::ServerConfig flags, broker::Instant now) {
    ++starts_;
    log_.clear();
    has_lost_power_ = false;
    is_backed_up_ = random_.below(4) == 0;
    flags.seed = random_.next();
    try {
        auto started = broker::server::start_server(
            flags, {disk_, *this, *this, *this, [now] { return now; }});
        if (started) {
            server_ = std::move(*started);
            return true;
        }
        end_process();
        disk_.crash_process();
    } catch (const PowerCut&) {
        lose_power();
    }
    return false;
}

broker::DiskDone DrillHost::wait() {
    if (operations_left_ && (*operations_left_)-- == 0) {
        throw PowerCut{};
    }
    std::uint64_t const place = random_.below(pending_.size());
    std::uint32_t const slot = pending_[place];
    pending_.erase(pending_.begin() + static_cast<std::ptrdiff_t>(place));
    return disk_.complete(slot);
}

bool DrillHost::work(broker::Instant now) {
    if (!is_up()) {
        return false;
    }
    bool const is_disk_due = !pending_.empty() && now.monotonic >= disk_free_at_;
    if (server_->next_deadline() <= now.monotonic) {
        step(now, broker::DeadlineReached{});
    } else if (!inbox.empty() && (!is_disk_due || random_.below(2) == 0)) {
        Datagram const datagram = std::move(inbox.front());
        inbox.pop_front();
        step(now, broker::DatagramReceived{datagram.peer, datagram.bytes, datagram.link});
    } else if (!is_disk_due) {
        return false;
    } else {
        disk_free_at_ = now.monotonic + operation_time;
        try {
            step(now, wait());
        } catch (const PowerCut&) {
            lose_power();
        }
    }
    return true;
}

void DrillHost::step(broker::Instant now, const broker::Event& event) {
    server_->step(now, event);
    if (server_->node().over()) {
        end_process();
        disk_.crash_process();
    }
}

const broker::Replica* DrillHost::serving(broker::PartitionId partition) const {
    const broker::Replica* const replica = is_up() ? server_->node().replica(partition) : nullptr;
    return replica != nullptr && replica->serving() ? replica : nullptr;
}

bool DrillHost::leads(broker::PartitionId partition) const {
    const broker::Replica* const replica = serving(partition);
    return replica != nullptr && replica->leads();
}

}  // namespace brokersim
