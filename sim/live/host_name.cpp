// Host names follow RFC 1123, section 2.1, which covers IPv4 addresses; IPv6 zones follow RFC 4007.
#include "sim/live/host_name.h"

#include <algorithm>
#include <arpa/inet.h>
#include <netinet/in.h>
#include <string>

namespace brokersim {
namespace {

bool is_label(std::string_view label) {
    constexpr std::size_t longest = 63;
    return !label.empty() && label.size() <= longest && label.front() != '-' &&
           std::ranges::all_of(label, [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      c == '-' || c == '_';
           });
}

bool is_name(std::string_view name) {
    constexpr std::size_t longest = 253;
    if (name.ends_with('.')) {
        name.remove_suffix(1);
    }
    if (name.size() > longest) {
        return false;
    }
    for (std::size_t dot = name.find('.'); dot != std::string_view::npos; dot = name.find('.')) {
        if (!is_label(name.substr(0, dot))) {
            return false;
        }
        name.remove_prefix(dot + 1);
    }
    return is_label(name);
}

bool is_ipv6(std::string_view text) {
    if (text.starts_with('[') && text.ends_with(']')) {
        text = text.substr(1, text.size() - 2);
    }
    std::size_t const zone = text.find('%');
    in6_addr address{};
    return ::inet_pton(AF_INET6, std::string{text.substr(0, zone)}.c_str(), &address) == 1 &&
           (zone == std::string_view::npos || is_name(text.substr(zone + 1)));
}

}  // namespace

bool is_host(std::string_view text) {
    return is_name(text) || is_ipv6(text);
}

}  // namespace brokersim
