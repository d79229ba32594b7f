// Parses targets and topologies: which brokers or clients a fault affects, by number or by role.
#pragma once

#include "faults/fault.h"
#include "scenarios/src/format/object_reader.h"
#include "scenarios/src/format/scenario.h"

#include <expected>
#include <optional>
#include <string_view>

namespace brokersim {

/// Reads a target, or a list of them. Looks up partitions in `topics` (SCN203). Returns nullopt and
/// reports an error if the target is invalid.
std::optional<Target> read_target(Findings& findings, const JsonValue& value,
                                  const std::string& pointer, const std::vector<TopicSpec>& topics);

/// These two read a text that is part of another.
std::expected<Target, ValueError> parse_target(std::string_view text,
                                               const std::vector<TopicSpec>& topics);
std::expected<std::uint32_t, ValueError> parse_partition(std::string_view text,
                                                         const std::vector<TopicSpec>& topics);
/// As JSON.
std::string write_target(const Target& target);
/// zone(name).
Target zone_target(std::string_view name);

/// A target that is one word, such as "all".
Target plain_target(TargetKind kind);
/// A role in a partition, such as leader(orders/0). name: that of the partition with this id.
Target role_target(TargetKind kind, std::uint32_t partition, std::string_view name);
/// Builds the target coordinator(group), members(group), member(group) or member(group/number).
Target group_target(TargetKind kind, std::string_view group, std::uint32_t number = 0);

/// Returns the id of the partition "topic/number"; partitions are numbered over all topics, in
/// order, and the offsets topic comes last. Reports SCN203 and returns nullopt if there is no such
/// partition.
std::optional<std::uint32_t> read_partition(Findings& findings, const JsonValue& value,
                                            const std::string& pointer,
                                            const std::vector<TopicSpec>& topics);

std::optional<Shape> shape_named(std::string_view name);
std::string_view name_of(Shape shape);

/// Reads groups of targets, such as [["leader(orders/0)", "clients"], ["rest"]].
std::vector<std::vector<Target>> read_groups(Findings& findings, const JsonValue& value,
                                             const std::string& pointer,
                                             const std::vector<TopicSpec>& topics);

}  // namespace brokersim
