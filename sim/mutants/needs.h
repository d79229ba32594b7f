// Needs: the tags by which a patch says what its bug requires of a scenario, such as "five"
// brokers. Checks whether a scenario meets them, and writes a scenario that does.
#pragma once

#include "scenarios/src/format/scenario.h"

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Whether patches may use this tag.
bool is_need(std::string_view tag);
/// Whether this build can provide the tag; false for faults and workloads that do not exist yet.
bool can_provide(std::string_view tag);
/// Whether some seed of the scenario has what the tag demands.
bool meets(const Scenario& scenario, std::string_view tag);

struct Overlay {
    std::string name;                 // name of the new scenario
    std::string base;                 // the file that it extends, relative to the new file
    const Scenario* under = nullptr;  // the parsed contents of `base`
    std::vector<std::string> needs;   // tags to provide; empty: keep the base as it is
    std::string plant;                // the planted bug; empty: none
    std::string violates;             // the property that the planted bug violates
};
/// The text of a scenario file that extends `overlay.base`, plants the bug and adds the features
/// that the bug needs, so that `run` and `replay` can repeat a measurement. Leaves out features
/// that this build cannot provide.
std::string overlay_text(const Overlay& overlay);

}  // namespace brokersim
