// drill: an operator starts or repairs a copy of a broker, rightly or wrongly.
#include "sim/broker_faults/broker_faults.h"

namespace brokersim {
namespace {

class Drill final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        DrillAction& action = scene.element.action;
        if (action == DrillAction::any) {
            action = static_cast<DrillAction>(1 + scene.random.below(drill_action_count));
        }
        // A stream of its own, so that the drill is the same once its action is written down.
        broker::Random seeds = scene.stream("drill");
        for (std::uint32_t const host : scene.hosts) {
            scene.effective = scene.drills->drill(host, action, seeds.next()) || scene.effective;
        }
        return scene.effective;
    }
    [[nodiscard]] bool lasting() const override { return false; }
};

}  // namespace

std::unique_ptr<ActiveFault> make_drill() {
    return std::make_unique<Drill>();
}

}  // namespace brokersim
