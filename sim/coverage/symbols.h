// Maps code addresses to source lines, using the program addr2line.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace brokersim {

/// A place in the sources of the broker.
struct CodePlace {
    std::string function;  // empty: the address is in no function of a broker source file
    std::string file;      // such as broker_core/wal/wal.cpp
    std::uint32_t line = 0;
};

/// The place of each address: the innermost function that a source file (not a header) of
/// broker_core/ defines. Lambdas belong to the function around them. The error is a message for the
/// user.
std::expected<std::vector<CodePlace>, std::string> places_of(
    const std::string& executable, const std::vector<std::uint64_t>& addresses);

/// For each address the lines in source files of the broker, one for each inlined call, without the
/// names of functions.
std::expected<std::vector<std::vector<CodePlace>>, std::string> lines_of(
    const std::string& executable, const std::vector<std::uint64_t>& addresses);

/// Parses the output of `addr2line -a -f -C -i` into the places that places_of() returns.
std::vector<CodePlace> parse_places(const std::string& printed);

}  // namespace brokersim
