// GLib, for the sources that convert or escape text with it.
#pragma once

#include <glib.h>
#include <string>
#include <string_view>

namespace brokersim {

/// Copies and frees a text that GLib has allocated; empty for nullptr.
inline std::string taken(char* text) {
    g_autofree char* owned = text;
    return owned == nullptr ? "" : owned;
}

/// The text in another character set; empty if that is impossible. With `used`, an incomplete last
/// character is no error, and stays unread.
inline std::string converted(std::string_view text, const char* from, const char* to,
                             gsize* used = nullptr) {
    gsize size = 0;
    g_autofree char* made = g_convert(text.empty() ? "" : &text.front(), std::ssize(text), to, from,
                                      used, &size, nullptr);
    return made == nullptr ? "" : std::string{made, size};
}

}  // namespace brokersim
