// The name of a varied scenario on a command line: "PATH@vary=TEXT", or for the child of a matrix
// "PATH@acks=1,vary=TEXT". scenarios/src/format/variation.h defines the text.
#pragma once

#include <string>
#include <string_view>

namespace brokersim {

inline constexpr std::string_view variation_mark = "vary=";

/// Returns `path` if `text` is empty.
[[nodiscard]] inline std::string varied_path(std::string path, std::string_view text) {
    if (!text.empty()) {
        std::size_t const at = path.rfind('@');
        bool const is_child = at != std::string::npos && path.find('=', at) != std::string::npos;
        path.append(is_child ? "," : "@").append(variation_mark).append(text);
    }
    return path;
}

/// Removes the variation from the part of such a name after the "@", and returns its text.
[[nodiscard]] inline std::string take_variation(std::string& suffix) {
    std::size_t const comma = suffix.rfind(',');
    std::size_t const begin = comma == std::string::npos ? 0 : comma + 1;
    if (!std::string_view{suffix}.substr(begin).starts_with(variation_mark)) {
        return {};
    }
    std::string text = suffix.substr(begin + variation_mark.size());
    suffix.resize(begin == 0 ? 0 : comma);
    return text;
}

}  // namespace brokersim
