// Validates the host names that a cluster advertises.
#pragma once

#include <string_view>

namespace brokersim {

/// Whether the text is an IP address or a DNS name. Like resolvers, it accepts underscores, which
/// occur in container names. No accepted text looks like an option or has a meaning for a shell.
bool is_host(std::string_view text);

}  // namespace brokersim
