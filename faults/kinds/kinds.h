// What a file of fault kinds needs: the descriptor, the contexts of its hooks, and short forms for
// faults without state. docs/how-to/add-a-fault.md walks through an example.
#pragma once

#include "faults/engine/active_fault.h"
#include "faults/fault_type.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/draw/draw_streams.h"
#include "sim/devices/virtual_disk.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace brokersim {

using Hosts = std::vector<std::uint32_t>;
using arg::hour;
using arg::ms;

/// Makes a Fault from these arguments of its constructor.
template <class Fault, class... Arguments>
MakeFault make(Arguments... arguments) {
    return [=] { return std::make_unique<Fault>(arguments...); };
}

/// A fault that changes each of its hosts when it begins, and undoes that when it ends. chances:
/// counts the occasions on which the change could have affected a host.
using OnHost = void (*)(FaultScene& scene, std::uint32_t host);
using HostChances = std::uint64_t (*)(const FaultScene& scene, const Activity& host);
MakeFault each_host(OnHost begin, OnHost end, HostChances chances = nullptr);

/// A fault that is over once `act` has returned true. If that finds nothing to act on, the fault
/// tries again after `retry`, or else gives up.
MakeFault at_once(bool (*act)(FaultScene& scene), std::optional<Duration> retry = {});

// For FaultType::delays_requests.
inline Duration until_it_ends(const Element& element, Duration /*latency*/, Duration run_phase) {
    return element.lasts.value_or(run_phase);
}
inline Duration by_its_argument(const Element& element, Duration /*latency*/, Duration /*phase*/) {
    return element[arg::by];
}

/// For FaultType::unfit.
inline constexpr std::string_view needs_broker =
    "it needs the topics, groups or requests of the broker";

// Each file of this folder describes one family of kinds.
std::vector<FaultType> crash_kinds();
std::vector<FaultType> slowness_kinds();
std::vector<FaultType> clock_kinds();
std::vector<FaultType> network_kinds();
std::vector<FaultType> disk_error_kinds();
std::vector<FaultType> damage_kinds();
std::vector<FaultType> partition_admin_kinds();
std::vector<FaultType> topic_kinds();
std::vector<FaultType> operator_kinds();
std::vector<FaultType> consumer_kinds();

}  // namespace brokersim
