// What if: plays a run with a change, and says whether it still fails and where the two runs part.
//
// Each change becomes a fault of the plan, or the removal of one, so the result is a scenario. New
// draws after an event are a further change, of which `--inevitable` makes many.
#pragma once

#include "sim/command/command_line.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The options as typed.
struct WhatIf {
    std::vector<std::string> drops;    // EVENT
    std::vector<std::string> delays;   // EVENT:TIME
    std::vector<std::string> fails;    // EVENT
    std::vector<std::string> adds;     // EVENT:FAULT
    std::vector<std::string> without;  // ids of faults
    std::string branch_at;
    std::string out;

    void add_options(CLI::App& command);
    /// All that may name an event, in one text; empty: nothing was asked for.
    [[nodiscard]] std::string words() const;
};

/// fail: the event that FAIL stands for. futures: how often all after the changes is drawn anew.
ExitCode play_what_if(const Subject& subject, const WhatIf& asked, std::uint64_t fail,
                      std::optional<std::uint64_t> futures);

}  // namespace brokersim
