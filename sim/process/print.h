// Prints messages for people and lines for programs.
#pragma once

#include <string>

namespace brokersim {

/// Prints to stderr, for people.
void say(const std::string& text);
/// Prints one line to stdout, for programs.
void print_line(const std::string& line);
void print_json_line(const std::string& json);

}  // namespace brokersim
