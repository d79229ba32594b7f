// Draws: the random streams of one run, each named by the JSON pointer of the value it draws.
#pragma once

#include "broker_core/base/random.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/format/targets.h"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Limits for random faults of one kind: a minimum distance and a maximum number, because a
/// distribution that can draw 0 must not fill the plan.
inline constexpr Duration shortest_fault_gap{1'000'000};
inline constexpr std::uint32_t faults_of_kind_at_most = 10'000;
/// Maximum topics that random faults create in one run: each topic costs time in every broker and
/// check.
inline constexpr std::uint32_t created_topics_at_most = 8;

/// Draws values for one run and records them. Each JSON pointer has its own stream, so adding,
/// moving or removing a key of a scenario changes no other draw.
class Draws {
public:
    /// Each step `settings` of the variation gives some of the streams another seed.
    explicit Draws(std::uint64_t seed, std::span<const VariationStep> variation = {})
        : seed_{seed}, variation_{variation} {}

    [[nodiscard]] broker::Random stream(std::string_view pointer, std::uint64_t entity = 0) const;
    /// Draws the key `row` of the object with this JSON pointer, and records the value unless it is
    /// fixed.
    std::int64_t value(std::string_view object, const KeyRow& row, const Distribution& distribution,
                       std::uint64_t entity = 0);
    void remember(std::string_view pointer, std::string_view value);

    std::vector<std::string> lines;  // the drawn values, as "pointer = value"

private:
    std::uint64_t seed_;
    std::span<const VariationStep> variation_;
};

/// The part of the run phase in which faults start.
struct FaultPhase {
    Duration end;      // exclusive
    Duration timeout;  // the longest election timeout that can be drawn (T_e)
    std::uint32_t brokers = 1;
    bool unsafe_wipe = false;             // whether a wiped disk may keep its identity
    std::vector<std::string> partitions;  // by partition id: "orders/0"
    std::vector<std::uint32_t> replicas;  // by partition id: replicas at the start
    std::span<const GroupConfig> groups;  // with any, the last partition holds the offsets
    std::span<const MemberConfig> members;
    const sys::Description* system = nullptr;  // nullptr: the broker
    std::span<const Zone> zones = {};

    [[nodiscard]] Target role(TargetKind kind, std::size_t partition) const {
        return role_target(kind, static_cast<std::uint32_t>(partition), partitions[partition]);
    }
};

/// A part of the run phase in which the faults of a swarm start.
struct Window {
    Duration begin;
    Duration end;
};

/// One fault that a swarm is drawing, as the descriptor of its kind sees it. Draw at most once in
/// an expression, because compilers evaluate arguments in different orders.
struct SwarmDraw {
    broker::Random& random;
    const FaultPhase& phase;
    Element& element;
    std::vector<Element>& plan;

    bool one_in(std::uint64_t times) { return random.below(times) == 0; }
    template <class Value>
    void set(const Argument<Value>& argument, std::type_identity_t<Value> value) {
        element.set(argument, value);
    }
    /// These two draw an argument from `low` to `high`, both inclusive.
    template <class Value>
    void uniform(const Argument<Value>& argument, std::type_identity_t<Value> low,
                 std::type_identity_t<Value> high) {
        element.set(argument.key, random.between(to_number(low), to_number(high)));
    }
    template <class Value>
    void log_uniform(const Argument<Value>& argument, std::type_identity_t<Value> low,
                     std::type_identity_t<Value> high) {
        element.set(argument.key, random.log_uniform(to_number(low), to_number(high)));
    }
    Duration tenths_of_timeout(std::int64_t fewest, std::int64_t most) {
        return random.between(phase.timeout * fewest / 10, phase.timeout * most / 10);
    }
    /// Adds a fault with the target `one` that fires this long before the element. role: the end of
    /// its id. The result is valid until the next call.
    Element& add_before(std::string_view kind, std::string_view role, Duration ahead);
};

/// Appends faults of members, administrators of groups and coordinators. Requires a group.
/// faults/kinds/ defines it.
void draw_group_swarm(Draws& draws, std::span<const Window> windows, const FaultPhase& phase,
                      std::int64_t pace, std::vector<Element>& plan);

/// Appends the elements of `fault` to the plan, ordered by time.
void draw_random_fault(Draws& draws, const RandomFault& fault, const FaultPhase& phase,
                       std::vector<Element>& plan);

/// The drawn values of the keys faults.swarm_*.
struct SwarmStyle {
    std::int64_t kinds = 0;
    std::int64_t pace = 100;  // percent
    std::int64_t aimed = 0;   // percent of the kinds
};

/// Appends random faults of every class that the seed enables, except the kinds in `replaced`.
void draw_swarm_faults(Draws& draws, const SwarmStyle& style,
                       const std::vector<RandomFault>& replaced, const FaultPhase& phase,
                       std::vector<Element>& plan);

/// Sets a field of an element, or of a step's trigger, to its drawn value.
void set_field(Trigger& trigger, const DrawnField& field, std::int64_t value);
void set_field(Element& element, const DrawnField& field, std::int64_t value);

/// Makes nine of ten crashes and shutdowns wait for work in flight, because a fault between write
/// and sync finds more bugs than one at a random time. Disk faults always wait for work in flight.
void arm_or_place(broker::Random& random, FaultKind kind, Duration at, Trigger& trigger);

/// The id of a drawn element, such as "crash#3" for the third drawn crash.
std::string drawn_id(FaultKind kind, std::size_t number);
/// Whether `id` names a random fault (see drawn_id()), or a fault that prepares for one, such as
/// "add_voter#1.room".
bool is_drawn_id(std::string_view id);

}  // namespace brokersim
