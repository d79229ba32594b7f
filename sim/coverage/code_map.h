// CodeMap: which basic blocks of brokersim-search belong to which line of the broker's sources.
//
// The build stores it in a file, because making it takes seconds, addr2line and the line tables.
// Inline functions of headers count for the line that calls them.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// A place in the sources of the broker.
struct CodePlace {
    std::string function;  // empty: the address is in no function of a broker source file
    std::string file;      // such as broker_core/wal/wal.cpp
    std::uint32_t line = 0;
};

/// The place of each address: the innermost function that a source file (not a header) of
/// broker_core/ defines. Lambdas belong to the function around them.
std::vector<CodePlace> places_of(const std::string& executable,
                                 const std::vector<std::uint64_t>& addresses);

/// For each address the lines in source files of the broker, one for each inlined call, without the
/// names of functions.
std::vector<std::vector<CodePlace>> lines_of(const std::string& executable,
                                             const std::vector<std::uint64_t>& addresses);

/// Parses the output of `addr2line -a -f -C -i` into the places that places_of() returns.
std::vector<CodePlace> parse_places(const std::string& printed);

/// A line within a function for which the compiler has emitted code.
struct CodeLine {
    CodePlace place;
    /// Whether a block begins here. Any other line runs if, and only if, one before it does.
    bool begins_block = false;
    std::vector<std::uint64_t> blocks;  // by address; the line has run if one of these has
};

/// Ascending by file and line.
using CodeMap = std::vector<CodeLine>;

/// The map of this program, which must have coverage.
CodeMap map_own_code();
std::string write_code_map(const CodeMap& map);
std::expected<CodeMap, std::string> parse_code_map(const std::string& text);

/// Reads the map that was stored for this brokersim-search.
CodeMap code_map_of(const std::string& executable);

}  // namespace brokersim
