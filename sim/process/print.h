// Prints messages for people and lines for programs.
#pragma once

#include <fmt/format.h>

#include <string>

namespace brokersim {

/// Prints to stderr, for people. Colours verdicts and commands; no fact is in the colour alone.
void say(const std::string& text);

template <class First, class... More>
void say(fmt::format_string<First, More...> text, First&& first, More&&... more) {
    say(fmt::format(text, std::forward<First>(first), std::forward<More>(more)...));
}

/// Prints a line about a problem that does not end the command.
template <class... Values>
void warn(fmt::format_string<Values...> text, Values&&... values) {
    say("brokersim: " + fmt::format(text, std::forward<Values>(values)...) + "\n");
}

/// Shows a line on stderr until the next call of any function of this header.
void show_bar(const std::string& line);

/// Prints one line to stdout, for programs.
void print_line(const std::string& line);
void print_json_line(const std::string& json);

}  // namespace brokersim
