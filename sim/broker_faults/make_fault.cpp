// Creates the fault of a kind.
#include "broker_core/base/check.h"
#include "faults/kinds.h"
#include "sim/broker_faults/broker_faults.h"

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim {

std::unique_ptr<ActiveFault> make_fault(FaultKind kind) {
    if (std::unique_ptr<ActiveFault> general = make_general_fault(kind)) {
        return general;
    }
    if (is_damage(kind)) {
        return make_damage(kind);
    }
    if (rules_of(kind).target == TargetUse::members) {
        return make_member_fault(kind);
    }
    constexpr std::array others = {
        std::pair{FaultKind::create_topic, &make_topic_creation},
        std::pair{FaultKind::delete_topic, &make_topic_deletion},
        std::pair{FaultKind::drill, &make_drill},
        std::pair{FaultKind::request, &make_requests},
        std::pair{FaultKind::force_leader, &make_forced_leader},
        std::pair{FaultKind::force_reconfigure, &make_forced_reconfiguration},
        std::pair{FaultKind::group_admin, &make_group_administration}};
    const auto* const found =
        std::ranges::find_if(others, [=](const auto& one) { return one.first == kind; });
    CHECK(found != others.end());
    return found->second();
}

}  // namespace brokersim
