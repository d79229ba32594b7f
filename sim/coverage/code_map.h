// CodeMap: which basic blocks of brokersim-search belong to which line of the broker's sources.
//
// The build stores it in a file, because making it takes seconds, addr2line and the line tables.
// Inline functions of headers count for the line that calls them.
#pragma once

#include "sim/coverage/symbols.h"

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// A line within a function for which the compiler has emitted code.
struct CodeLine {
    CodePlace place;
    /// Whether a block begins here. Any other line runs if, and only if, one before it does.
    bool begins_block = false;
    std::vector<std::uint64_t> blocks;  // by address; the line has run if one of these has
};

/// Ascending by file and line.
using CodeMap = std::vector<CodeLine>;

/// The map of this program, which must have coverage. All errors are messages for the user.
std::expected<CodeMap, std::string> map_own_code();
std::string write_code_map(const CodeMap& map);
std::expected<CodeMap, std::string> parse_code_map(const std::string& text);
/// Reads the map that was stored for this brokersim-search.
std::expected<CodeMap, std::string> code_map_of(const std::string& executable);

}  // namespace brokersim
