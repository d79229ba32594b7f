// Selects the executable for a scenario: the clean one, or the one with its planted bug.
#pragma once

#include <string>
#include <string_view>

namespace brokersim {

/// Name of the bug planted in this executable; empty in the clean one.
std::string_view planted_mutant();

/// Looks up a planted bug by id or name and returns its name; returns `plant` unchanged if the
/// catalogue has no such bug.
std::string mutant_name(const std::string& plant);

/// Path of the link brokersim-NAME in this build or installation; empty if it does not exist.
std::string mutant_executable(const std::string& name);

/// The name of the program with this planted bug, and of its target: "brokersim-NAME", unless a
/// program with fewer commands has chosen another prefix. That must be a literal.
std::string planted_program(const std::string& name);
void name_planted_programs(std::string_view prefix);

}  // namespace brokersim
