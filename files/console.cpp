// Copies runs of harmless characters, and names the others.
#include "files/console.h"

#include "files/encoding.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

bool controls_console(char32_t code) {
    bool const is_control = code < ' ' || (code >= 0x7f && code <= 0x9f);
    bool const is_layout = (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
    return (is_control && code != '\n' && code != '\t') || is_layout;
}

/// GitHub's runner skips these before it looks for a command.
bool is_indentation(char32_t code) {
    return code == ' ' || code == '\t' || code == 0xa0 || code == 0x1680 ||
           (code >= 0x2000 && code <= 0x200a) || code == 0x202f || code == 0x205f || code == 0x3000;
}

}  // namespace

std::string console_safe(std::string_view text, Notation notation) {
    std::string safe;
    safe.reserve(text.size());
    bool begins_line = true;
    for (std::size_t at = 0; at < text.size();) {
        Character const one = character_at(text, at);
        std::string_view const rest = text.substr(at);
        bool const begins_command = (begins_line && rest.starts_with("::")) ||
                                    rest.starts_with("##[") || rest.starts_with("##vso[");
        if (one.size == 0) {
            safe += notation == Notation::json
                        ? "\\ufffd"
                        : fmt::format("<{:02X}>", static_cast<unsigned char>(text[at]));
        } else if (begins_command || controls_console(one.code)) {
            auto const code = static_cast<unsigned>(one.code);
            safe += notation == Notation::json ? fmt::format("\\u{:04x}", code)
                                               : fmt::format("<U+{:04X}>", code);
        } else {
            safe += rest.substr(0, one.size);
        }
        begins_line = one.code == '\n' || (begins_line && is_indentation(one.code));
        at += std::max<std::size_t>(one.size, 1);
    }
    return safe;
}

}  // namespace brokersim
