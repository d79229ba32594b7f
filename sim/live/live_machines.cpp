// Pauses and resumes brokers. All other machine faults need the simulator.
#include "sim/live/live_machines.h"

#include "sim/faults/fault_engine.h"
#include "sim/live/missing.h"

#include <fmt/core.h>

namespace brokersim {

void LiveMachines::on_arrival(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    ++host.activity.events;
    for (std::uint32_t const element : host.pauses) {
        faults_.mark_effective(element);
    }
}

bool LiveMachines::pause(std::uint32_t index, Time until, std::uint32_t element) {
    (void)until;  // the fault engine calls end_pause()
    LiveHost& host = hosts_[index];
    if (host.state == LiveHost::State::down) {
        return false;
    }
    if (host.pauses.empty()) {
        brokers_.pause(index);
        setting_.trace.line(
            [&] { return fmt::format("n{}/{} SIGSTOP", index + 1, host.incarnation); });
    }
    host.pauses.push_back(element);
    return true;
}

void LiveMachines::end_pause(std::uint32_t index, std::uint32_t element) {
    LiveHost& host = hosts_[index];
    if (std::erase(host.pauses, element) > 0 && host.pauses.empty()) {
        brokers_.resume(index);
        setting_.trace.line(
            [&] { return fmt::format("n{}/{} SIGCONT", index + 1, host.incarnation); });
    }
}

void LiveMachines::stall_disk(std::uint32_t, Time, std::uint32_t) {
    refuse_live();
}
void LiveMachines::end_stall(std::uint32_t, std::uint32_t) {
    refuse_live();
}
HostClock& LiveMachines::clock(std::uint32_t) {
    refuse_live();
}
void LiveMachines::clock_changed(std::uint32_t) {
    refuse_live();
}
Slowness& LiveMachines::slowness(std::uint32_t) {
    refuse_live();
}

}  // namespace brokersim
