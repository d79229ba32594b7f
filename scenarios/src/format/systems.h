// The systems that a scenario can name besides the broker, and which faults fit them.
#pragma once

#include "faults/fault_type.h"
#include "scenarios/src/format/keys.h"
#include "sim/systems/system.h"

#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The default of the key "system", except in the program of a user's system.
inline constexpr std::string_view broker_name = "broker";

/// Lets scenarios name the system, for as long as the program runs. Throws std::invalid_argument if
/// the description is wrong.
void add_system(sys::Description system);

/// find_system() calls `load` for a name that was not added. It returns the system, or else a hint
/// for the user. Call this before any other thread parses a scenario.
using LoadSystem = std::expected<sys::Description, std::string> (*)(const std::string& name);
void load_systems_with(LoadSystem load);

/// Returns nullptr for the broker. The error is a hint for the user.
std::expected<const sys::Description*, std::string> find_system(const std::string& name);

/// Whether it is the broker (nullptr), or the same code behind the public interface.
inline bool has_planted_bugs(const sys::Description* system) {
    return system == nullptr || system->name == "plain-broker";
}

/// How scenarios call a setting or probe of a system: "libraft.pre_vote".
std::string qualified(const sys::Description& system, std::string_view name);
/// A setting, or an argument of a fault, as a key of scenario files.
KeyRow row_of(const sys::Setting& setting);
/// Adds a kind of fault of this system. faults/kinds/ defines it.
void add_system_fault(const sys::Description& system, const sys::Fault& fault);
/// The keys of "tuning" of all systems that were added or found.
std::vector<const KeyRow*> system_knobs();
/// The probes of those systems.
std::vector<std::string_view> system_probes();
/// The measurements of those systems.
std::vector<std::string_view> system_measurements();
/// The events that the simulator derives from the facts and processes of any system.
std::vector<std::string_view> events_of_systems();

/// Empty if the kind of fault fits the system; nullptr is the broker.
std::string_view why_unfit(const sys::Description* system, FaultKind kind);
bool fits_systems(ArmOn work);
bool fits_systems(TargetKind target);

}  // namespace brokersim
