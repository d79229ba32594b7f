// Turns {host} in a shell command into a reference to a variable, so that the shell expands the
// name and never parses it.
#pragma once

#include <string>
#include <string_view>

namespace brokersim {

inline constexpr std::string_view host_variable = "BROKERSIM_HOST";

/// Replaces each {host} by a variable reference, quoted as its context requires. A here-document
/// with a quoted delimiter gets `host` itself, because the shell neither expands nor parses its
/// lines. Requires: is_host(host).
std::string with_host_references(std::string_view command, std::string_view host);

}  // namespace brokersim
