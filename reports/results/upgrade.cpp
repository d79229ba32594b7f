// Each step names the form that it replaces.
#include "reports/results/upgrade.h"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace brokersim::reports {

void upgrade_bundle(nlohmann::ordered_json& repro) {
    using Pointer = nlohmann::ordered_json::json_pointer;
    repro.emplace("faults", nlohmann::ordered_json::array());  // they may lack the list
    // They set `idempotent` even without acks=all, where it has no effect and is refused today.
    Pointer const acks{"/scenario/workload/acks"};
    if (repro.contains(acks) && !repro[acks].dump().contains("all")) {
        auto& workload = repro[acks.parent_pointer()];
        if (workload.contains("idempotent") && workload["idempotent"] != false) {
            workload.erase("idempotent");
        }
    }
}

std::string upgrade_message_id(const std::string& id) {
    constexpr std::size_t run_digits = 16;
    bool const has_run = id.find('/') == run_digits && std::ranges::count(id, '/') == 2;
    return has_run ? id.substr(run_digits + 1) : id;
}

}  // namespace brokersim::reports
