// One function per target format. No library escapes for Markdown, consoles or CI runners.
#include "files/escape.h"

#include "files/glib.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace brokersim {
namespace {

/// Visible ASCII, except for the character with which a CI command may begin inside a line.
constexpr bool is_plain(char c) {
    return c > ' ' && c <= '~' && c != '#';
}

/// Names the bytes that are no UTF-8, and each character for which hides(code, rest) holds.
/// It does not ask about plain ASCII that follows plain ASCII.
template <class Hides>
std::string with_names(std::string_view text, Notation notation, Hides hides) {
    std::string shown;
    while (!text.empty()) {
        auto const byte = static_cast<unsigned char>(text.front());
        gunichar const code =
            byte == 0 ? 0 : g_utf8_get_char_validated(&text.front(), std::ssize(text));
        bool const is_valid = g_unichar_validate(code) != 0;
        std::size_t size = is_valid ? static_cast<std::size_t>(g_utf8_skip[byte]) : 1;
        bool const is_hidden = hides(code, text);
        if (!is_valid) {
            shown += notation == Notation::json ? "\\ufffd" : fmt::format("<{:02X}>", byte);
        } else if (is_hidden) {
            shown += notation == Notation::json ? fmt::format("\\u{:04x}", code)
                                                : fmt::format("<U+{:04X}>", code);
        } else {
            while (is_plain(text.front()) && size < text.size() && is_plain(text[size])) {
                ++size;
            }
            shown += text.substr(0, size);
        }
        text.remove_prefix(size);
    }
    return shown;
}

}  // namespace

std::string clean_utf8(std::string_view text) {
    return text.empty() ? "" : taken(g_utf8_make_valid(&text.front(), std::ssize(text)));
}

std::string json_quoted(std::string_view text) {
    return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string escape_xml(std::string_view text) {
    std::string allowed{text};
    std::erase_if(allowed, [](char c) { return g_ascii_iscntrl(c) && !g_ascii_isspace(c); });
    std::erase(allowed, '\f');
    return taken(g_markup_escape_text(clean_utf8(allowed).c_str(), -1));
}

std::string escape_url_path(std::string_view path) {
    return taken(g_uri_escape_string(std::string{path}.c_str(), "/", 0));
}

std::string escape_markdown(std::string_view text) {
    std::string out;
    for (char const c : clean_utf8(text)) {
        if (c == '\n' || c == '\r') {
            out += ' ';
        } else if (c == '<') {
            out += "&lt;";
        } else if (c == '&') {
            out += "&amp;";
        } else {
            if (std::string_view{"\\`*_{}[]#+!|>~@"}.contains(c)) {
                out += '\\';
            }
            if (static_cast<unsigned char>(c) >= 0x20) {
                out += c;
            }
        }
    }
    return out;
}

std::string escape_annotation(std::string_view text, bool property) {
    std::string out;
    for (char const c : console_safe(text)) {
        if (c == '%' || c == '\n' || (property && (c == ':' || c == ','))) {
            out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
        } else {
            out += c;
        }
    }
    return out;
}

std::string shell_quoted(std::string_view text) {
    std::string const word{text};
    bool const is_plain =
        !word.empty() &&
        word.find_first_not_of(G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "/._-+=:@,") == word.npos;
    return is_plain ? word : taken(g_shell_quote(word.c_str()));
}

std::string console_safe(std::string_view text, Notation notation) {
    bool begins_line = true;  // GitHub's runner skips indentation before it looks for a command
    return with_names(text, notation, [&](gunichar code, std::string_view rest) {
        bool const begins_command = (begins_line && rest.starts_with("::")) ||
                                    rest.starts_with("##[") || rest.starts_with("##vso[");
        begins_line = code == '\n' || (begins_line && g_unichar_isspace(code));
        return begins_command || (g_unichar_iscntrl(code) && code != '\n' && code != '\t') ||
               (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
    });
}

std::string visible(std::string_view text) {
    return with_names(text, Notation::name, [](gunichar code, std::string_view) {
        return code != ' ' && (!g_unichar_isgraph(code) || g_unichar_isspace(code) ||
                               g_unichar_type(code) == G_UNICODE_NON_SPACING_MARK);
    });
}

std::string visible_excerpt(std::string_view text) {
    constexpr std::size_t most = 200;
    if (text.size() <= most) {
        return visible(text);
    }
    const char* const end = g_utf8_find_prev_char(text.begin(), text.begin() + most + 1);
    return fmt::format("{}... ({} bytes)", visible({text.begin(), end ? end : text.begin() + most}),
                       text.size());
}

}  // namespace brokersim
