// A model of a coordinator, its members and an administrator, which writes histories of a group.
#pragma once

#include "reports/finding.h"
#include "reports/history.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim::tests {

/// The ops and fields that the recorder writes.
struct Recorded {
    bool invocations = true;  // false: every request completes at once
    bool generations = true;
    bool assigns = true;  // false: there are no zombies either
    bool answers = true;
    bool commits = true;
    bool handling = true;
};

struct GroupRun {
    reports::History history;
    std::vector<int> times_handled;  // of each acknowledged message
    bool has_mistake = false;
};

/// A run with crashes, zombies, commits of unknown outcome, administrators and deletions. The
/// coordinator is correct, except that it makes the mistake once if it finds a chance.
[[nodiscard]] GroupRun run_group(std::uint64_t seed, const Recorded& recorded,
                                 std::optional<reports::Code> mistake = std::nullopt);

}  // namespace brokersim::tests
