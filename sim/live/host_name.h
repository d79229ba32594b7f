// Which hosts a cluster may advertise.
#pragma once

#include <string_view>

namespace brokersim {

/// Whether it is an IP address or a DNS name. As resolvers do, it accepts underscores, which the
/// names of containers have. No such text looks like an option or has a meaning for a shell.
bool is_host(std::string_view text);

}  // namespace brokersim
