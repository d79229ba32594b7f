// Escapes names and texts of any bytes for the place where they are written.
#pragma once

#include <string>
#include <string_view>

namespace brokersim {

/// Valid UTF-8; invalid bytes become U+FFFD, because some readers reject a whole file for one bad
/// byte.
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

}  // namespace brokersim
