// Colour of output for people. No information is in the colour alone.
#pragma once

#include <functional>
#include <string>

namespace brokersim {

/// Whether to colour a stream. variable: returns the value of an environment variable, empty if it
/// is unset. NO_COLOR overrides FORCE_COLOR (0 means off) and CLICOLOR_FORCE; those override
/// TERM=dumb, which overrides whether the stream is a terminal.
bool wants_colour(const std::function<std::string(const char*)>& variable, bool terminal);

/// Colours verdicts and the commands to copy in `text`.
std::string coloured(std::string text);

}  // namespace brokersim
