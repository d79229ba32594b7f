// Selects the probes among the awaited events.
#include "sim/world/probe_watch.h"

#include <algorithm>
#include <optional>

namespace brokersim {

void ProbeWatch::choose(const std::vector<std::string>& names, std::uint32_t hosts) {
    for (const std::string& name : names) {
        std::optional<broker::Probe> const probe = broker::probe_named(name);
        bool const known = std::any_of(watched_.begin(), watched_.end(),
                                       [&](const Watched& w) { return w.name == name; });
        if (probe && !known) {
            watched_.push_back(Watched{name, *probe, {}});
            watched_.back().seen.resize(hosts);
        }
    }
}

}  // namespace brokersim
