// Steps and states as text and JSON, and the filter that chooses among them.
#pragma once

#include "sim/inspect/inspector.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// One line of the event log: "  11207  6.004183 s  text".
std::string event_line(std::uint64_t event, std::int64_t time_ns, std::string_view text);
/// With its source: "n1/1 orders/0 truncated term 3 index 7  (effects.cpp:113)".
std::string line_text(const Step::Line& line);
/// "n1.orders/0.raft.log.commit: 5 -> 6". A group that appears lists its values.
std::string change_text(const StateTree::Change& change);

/// Whether the text has this name, and not only as the start or end of a longer one.
bool has_name(std::string_view text, std::string_view name);

/// An empty part lets everything pass.
struct StepFilter {
    std::uint32_t node = 0;
    std::string partition;
    std::string member;                                // of a group, or any other client
    std::string field;                                 // a part of a path
    std::optional<std::vector<std::uint64_t>> events;  // ascending

    [[nodiscard]] bool passes(const StateTree::Field& one) const;
};

/// The lines and changes of the step that pass; empty if the step does not.
std::string step_text(const Step& step, const StepFilter& filter);

/// A line for each group of values, indented below its node and part.
std::string state_text(const StateTree& state, const StepFilter& filter, bool has_zeros);
/// An object with a member for each value, named by its path.
std::string state_json(const StateTree& state, const StepFilter& filter);
/// Numbers and flags as such, an absent value as null, all else as a string.
std::string value_json(const std::string& value);

}  // namespace brokersim
