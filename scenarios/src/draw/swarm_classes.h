// The fault classes of a swarm: how often a seed has each, how often and how long it acts, and its
// arguments.
#pragma once

#include "broker_core/base/random.h"
#include "scenarios/src/draw/draw_streams.h"

#include <cstdint>
#include <span>
#include <vector>

namespace brokersim {

/// Draws the arguments of one element.
using DrawArguments = void (*)(broker::Random&, const FaultPhase&, Element&);

struct SwarmClass {
    FaultKind kind;
    std::uint32_t on_percent;  // probability that a seed enables the class
    // Mean intervals and durations in tenths of T_e, the longest election timeout that can be
    // drawn.
    std::int64_t every;  // 0: the fault lasts for whole chaos windows
    std::int64_t shortest;
    std::int64_t longest;
    bool long_outages = false;  // one fault in ten lasts 20-100 election timeouts
    DrawArguments arguments = nullptr;
};

/// One row per kind, in the order in which elements are drawn.
std::span<const SwarmClass> swarm_classes();

/// A part of the run phase in which faults start.
struct Window {
    Duration begin;
    Duration end;
};

/// Appends faults of members, administrators of groups and coordinators. Requires a group.
void draw_group_swarm(Draws& draws, std::span<const Window> windows, const FaultPhase& phase,
                      std::vector<Element>& plan);

}  // namespace brokersim
