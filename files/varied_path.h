// Options in the name of a scenario on a command line: "PATH@plant=NAME", "PATH@vary=TEXT", or for
// the child of a matrix "PATH@acks=1,vary=TEXT". scenarios/src/format/variation.h defines the text.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace brokersim {

inline constexpr std::string_view variation_mark = "vary=";
inline constexpr std::string_view plant_mark = "plant=";

/// Returns `path` if `value` is empty.
[[nodiscard]] inline std::string with_path_option(std::string path, std::string_view mark,
                                                  std::string_view value) {
    if (!value.empty()) {
        std::size_t const at = path.rfind('@');
        bool const is_child = at != std::string::npos && path.find('=', at) != std::string::npos;
        path.append(is_child ? "," : "@").append(mark).append(value);
    }
    return path;
}

[[nodiscard]] inline std::string varied_path(std::string path, std::string_view text) {
    return with_path_option(std::move(path), variation_mark, text);
}

/// Removes an option from the part of such a name after the "@", and returns its value.
[[nodiscard]] inline std::string take_path_option(std::string& suffix, std::string_view mark) {
    std::size_t const begin = ("," + suffix).rfind("," + std::string{mark});
    if (begin == std::string::npos) {
        return {};
    }
    std::size_t const end = std::min(suffix.find(',', begin), suffix.size());
    std::string value = suffix.substr(begin + mark.size(), end - begin - mark.size());
    suffix.erase(begin == 0 ? 0 : begin - 1, end - begin + 1);
    return value;
}

}  // namespace brokersim
