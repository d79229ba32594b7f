// `brokersim search`, hidden: plays the runs of a search in this process, and prints them as a run
// list (sim/search/run_list.h) for `mutants run --search` and `./dev yardstick`.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

struct ListCommand {
    std::vector<std::string> scenarios;  // as for a campaign; only those that draw faults count
    bool is_guided = false;
    std::int64_t budget_ns = 0;
    std::uint64_t seed = 0;
    // These two are for a guided search.
    std::vector<std::string> corpus;
};

ExitCode list_command(const ListCommand& command);

}  // namespace brokersim
