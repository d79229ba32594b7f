// ShutdownWatch: how long a broker has been in its graceful stop, and in the current phase of it.
// Part of L11.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/progress_watch.h"

#include <cstdint>

namespace brokersim {

class ShutdownWatch {
public:
    struct View {
        std::uint32_t incarnation = 0;
        broker::NodeState state = broker::NodeState::running;
        bool is_delayed = false;     // by a fault: its steps or its timers
        std::uint64_t disk_ops = 0;  // submitted so far
        bool is_disk_busy = false;
        bool has_open_batches = true;  // they wait for replicas, or for the window of their group
    };
    struct Windows {
        Duration stop;
        Duration handover;
        Duration idle_disk;
    };
    enum class Overdue : std::uint8_t { no, stop, handover, idle_disk };

    /// To be called only while the broker is stopping.
    Overdue look(const View& view, const Windows& windows, Time now) {
        using broker::NodeState;
        bool const is_bound = !view.is_delayed && view.incarnation == last_.incarnation;
        bool const drains = view.state == NodeState::stopping || view.state == NodeState::draining;
        bool const needs_disk = view.state == NodeState::final_commit ||
                                view.state == NodeState::syncing ||
                                (drains && !view.has_open_batches);
        bool const uses_disk = view.is_disk_busy || view.disk_ops != last_.disk_ops;
        stop_.look(is_bound, now);
        handover_.look(is_bound && view.state == NodeState::handover, now);
        idle_disk_.look(is_bound && needs_disk && !uses_disk && view.state == last_.state, now);
        last_ = view;
        return idle_disk_.lasted(windows.idle_disk, now) ? Overdue::idle_disk
               : handover_.lasted(windows.handover, now) ? Overdue::handover
               : stop_.lasted(windows.stop, now)         ? Overdue::stop
                                                         : Overdue::no;
    }

private:
    View last_;
    Lasting stop_;
    Lasting handover_;
    Lasting idle_disk_;
};

}  // namespace brokersim
