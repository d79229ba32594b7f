// What all kinds of damage share: the damage budget.
#pragma once

#include "faults/kinds/kinds.h"

#include <optional>
#include <vector>

namespace brokersim {

/// Asks the damage budget. A caller that gets permission must do the damage at once.
inline bool may_damage(FaultScene& scene, std::uint32_t host,
                       DamageClass damage = DamageClass::detectable) {
    BudgetAnswer const answer = scene.damage->ask_budget(host, damage, scene.element.id);
    if (!answer.allowed) {
        scene.refusal = answer.why;
    }
    return answer.allowed;
}

/// The time until a fault looks again at something that changes with every append.
inline Duration short_wait(const FaultScene& scene) {
    return scene.random.between(ms, ms * 50);
}

/// Base of the faults that must stay within the damage budget. A refused fault retries for a while,
/// because the number of replicas that hold an entry changes with every append. A random fault also
/// waits for something to damage, and draws another broker each time if its target is `one`.
class BudgetedDamage : public ActiveFault {
public:
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        constexpr std::uint32_t scripted_tries = 40;
        constexpr std::uint32_t random_tries = 80;
        bool const drawn = is_by_chance(scene.element);
        bool const waits = drawn || !scene.refusal.empty();
        if (!waits || scene.attempts >= (drawn ? random_tries : scripted_tries)) {
            return std::nullopt;
        }
        if (drawn && scene.element.target.kind == TargetKind::one) {
            scene.hosts = scene.targets.hosts(scene.element.target);
        }
        return short_wait(scene);
    }

protected:
    /// Asks the damage budget about silent damage that begins with a power loss, without recording
    /// it; empty if the damage is forbidden. The caller must pass the answer to struck() once the
    /// damage is done.
    static std::optional<BudgetAnswer> before_power_loss(FaultScene& scene, std::uint32_t host) {
        BudgetAnswer answer = scene.damage->peek_budget(host, DamageClass::silent);
        if (answer.allowed || (scene.damage->may_exceed_budget() && !answer.always)) {
            return answer;
        }
        scene.refusal = answer.why;
        return std::nullopt;
    }
    static void struck(FaultScene& scene, std::uint32_t host, const BudgetAnswer& answer) {
        if (!answer.allowed) {
            scene.damage->pass_budget(host, DamageClass::silent, scene.element.id, answer.why);
        }
    }
    /// Narrows scene.hosts to the hosts that the fault has damaged. Returns whether there are any.
    static bool keep_damaged_hosts(FaultScene& scene, const std::vector<std::uint32_t>& hosts) {
        if (!hosts.empty()) {
            scene.refused_in_part = !scene.refusal.empty();
            scene.hosts = hosts;
        }
        return !hosts.empty();
    }
};

/// The kinds of rollbacks.cpp, which take a whole disk back in time.
std::vector<FaultType> rollback_kinds();

}  // namespace brokersim
