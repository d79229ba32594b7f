// Makes text safe for a terminal and for the log of a CI job. Message values, topics, fault ids,
// tags and known findings are foreign text, so all output for people passes through here.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace brokersim {

/// How a character that must not reach a console is written.
enum class Notation : std::uint8_t {
    name,  // <U+001B>
    json,  // \u001b, so that a JSON text keeps its value
};

/// Replaces what a console would act on: control characters other than line feed and tab, marks
/// that change the direction of writing, bytes that are no UTF-8, and the first character of a
/// command to a CI runner: `::` at the beginning of a line, `##[` and `##vso[` anywhere.
[[nodiscard]] std::string console_safe(std::string_view text, Notation notation = Notation::name);

}  // namespace brokersim
