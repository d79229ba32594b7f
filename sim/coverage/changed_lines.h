// The lines of the broker that a diff changes.
#pragma once

#include "sim/coverage/code_map.h"

#include <cstdint>
#include <expected>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace brokersim {

/// By file, as "broker_core/wal/wal.cpp".
using ChangedLines = std::map<std::string, std::set<std::uint32_t>>;

enum class DiffSide : std::uint8_t { before, after };

/// The lines that only this side of a unified diff has. Where the side only lacks lines, the line
/// before the gap stands for them, since a run that reaches it meets the change.
ChangedLines changed_in(std::string_view diff, DiffSide side);

/// The lines in which the sources below `root` differ from the commit, new files included.
/// The error is git's message.
std::expected<ChangedLines, std::string> changed_since(const std::string& commit,
                                                       const std::string& root);

struct CodeOfChanges {
    std::set<const CodeLine*> code;  // the lines of the map that a run must reach to meet them
    ChangedLines unmeasured;         // in headers, outside functions, or in code that no run links
};
/// A changed line without code of its own, such as the second line of a statement, counts for the
/// last line before it that has. root: has the sources of the map.
CodeOfChanges code_of_changes(const ChangedLines& changed, const CodeMap& map,
                              const std::string& root);

/// "broker_core/wal/wal.h:3,10-12 broker_core/raft/log.h:7"
std::string text_of(const ChangedLines& changed);

}  // namespace brokersim
