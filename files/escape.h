// Escapes names and texts of any bytes for the place where they are written.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace brokersim {

/// Valid UTF-8; invalid bytes and NUL become U+FFFD, because some readers reject a whole file for
/// one bad byte.
std::string clean_utf8(std::string_view text);
/// Quotes the text as a JSON string.
std::string json_quoted(std::string_view text);
/// For XML text and attributes; removes characters that XML 1.0 forbids.
std::string escape_xml(std::string_view text);
/// For the path of a URL: percent-encodes all but the slash and the unreserved characters.
std::string escape_url_path(std::string_view path);
/// For one line of Markdown: escapes all markup and keeps the text on one line.
std::string escape_markdown(std::string_view text);
/// For a GitHub workflow command; property: between the words "::error" and "::".
std::string escape_annotation(std::string_view text, bool property);
/// Quotes the text as one shell word.
std::string shell_quoted(std::string_view text);

/// How a character that must not reach a console is written.
enum class Notation : std::uint8_t {
    name,  // <U+001B>
    json,  // \u001b, so that a JSON text keeps its value
};

/// Message values, topics, tags and known findings are foreign text, so all output for people
/// passes through here. Replaces what a console would act on: control characters other than line
/// feed and tab, marks that change the direction of writing, bytes that are no UTF-8, and the first
/// character of a command to a CI runner: `::` at the beginning of a line, `##[` and `##vso[`.
[[nodiscard]] std::string console_safe(std::string_view text, Notation notation = Notation::name);

/// The text with a name for each character that cannot be seen, such as <U+00A0>.
std::string visible(std::string_view text);
/// The same for the beginning of a text that may be long.
std::string visible_excerpt(std::string_view text);

}  // namespace brokersim
