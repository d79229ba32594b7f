// The names that "expect" accepts: properties, their check ids, anomalies, probes and notes.
#pragma once

#include "faults/fault.h"

#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace brokersim {

/// A property is a name for one or more checks: ids of invariants and anomaly codes of the judge.
struct PropertyRow {
    std::string_view name;
    std::vector<std::string_view> ids;
    bool liveness = false;  // true: a liveness property; false: a safety property
    /// Kinds of faults that can violate it, separated by spaces; empty: any kind with an effect.
    std::string_view threats = {};
    std::string_view text = {};  // description for people
};

std::span<const PropertyRow> property_table();

/// The group of all properties.
inline constexpr std::string_view any_property = "any";

/// Returns the check ids of a property, of a group (`safety`, `liveness`, `any`), or the id itself.
/// Empty: there is no such property.
std::vector<std::string_view> ids_of_property(std::string_view name);

/// Whether `id` is a check id of a property, such as R16.
bool is_invariant(std::string_view id);

/// The kinds of faults that can violate a property or a check id, as in PropertyRow::threats.
/// Nothing for a group or an unknown name.
std::optional<std::string_view> threats_of(std::string_view name);

/// Whether faults of this kind can violate a property with these PropertyRow::threats.
bool threatens(FaultKind kind, std::string_view threats);

/// Anomaly codes of the judge, such as LOST_ACKED, in the order of its rules.
std::span<const std::string_view> anomaly_codes();

/// Events that a trigger can wait for, besides the probes of the broker.
std::span<const std::string_view> world_events();

/// When one of world_events() or a probe happens; empty for other names.
std::string_view meaning_of_event(std::string_view name);

/// Probes that belong to one partition, so a trigger can name the partition.
std::span<const std::string_view> partition_events();

/// Notes of the judge that can be used as probes in `sometimes`.
std::span<const std::string_view> judge_notes();

}  // namespace brokersim
