// The arguments and targets that each fault kind accepts, as a table.
#pragma once

#include "faults/fault.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace brokersim {

/// What a kind can target.
enum class TargetUse : std::uint8_t {
    none,     // nothing: it uses the groups of a topology, or another fault
    brokers,  // one or more brokers
    links,    // messages from or to these brokers; without a target all links
    clients,  // one client or all clients
    members,  // one member or all members of a consumer group
};

/// How `random` places faults of a kind.
enum class Placement : std::uint8_t {
    never,        // only in scripts
    every,        // repeatedly, at random intervals
    per_message,  // one element for a whole phase, which affects each message with a probability
};

/// Whether random faults of a kind wait for work in flight; without any they would rarely have an
/// effect.
enum class Waits : std::uint8_t { no, mostly, always };

/// How many nodes a kind takes down at once; `keep_quorum` and `max_down` limit that.
enum class Downs : std::uint8_t { none, one_by_one, all };

struct KindRules {
    FaultKind kind;
    TargetUse target;
    Placement placement;
    bool lasts;             // accepts `for`
    bool topology;          // requires a topology, accepts a direction
    std::string_view args;  // names, separated by blanks
    Waits waits;
    Downs downs;
};

std::span<const KindRules> kind_rules();
const KindRules& rules_of(FaultKind kind);

/// The message types that `only` accepts for this kind, as bits; 0: the kind does not affect single
/// messages.
std::uint32_t words_struck_by(FaultKind kind);

/// An administrative request, which the leader of a partition accepts or rejects.
bool is_administration(FaultKind kind);
/// Damage to stored data, or to data as it is read; subject to the budget.
bool is_damage(FaultKind kind);
/// Disk operations that fail and report it.
bool is_disk_error(FaultKind kind);
/// The argument without which the kind would have no effect; empty: none is required.
std::string_view needed_argument(FaultKind kind);
/// Whether it can add a broker to a partition that was not a replica when the topic was created.
bool may_move_replicas(FaultKind kind);

/// "no space left: operations that need more space fail".
std::string_view meaning_of(FaultKind kind);

std::optional<FaultKind> fault_kind_named(std::string_view name);

/// Whether `list`, words separated by blanks, contains `word`.
bool has_word(std::string_view list, std::string_view word);

}  // namespace brokersim
