// PostMortem: finds the mechanisms that can explain a violation, from the state of brokers and
// disks at that moment. It runs only when a rule is broken, and changes nothing.
//
// Rules that know the mechanism from their own evidence name it themselves: Violations::by().
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

#include <functional>

namespace brokersim {

class PostMortem final : public Examiner {
public:
    /// scene_of: of a broker, numbered from 1.
    PostMortem(const Evidence& evidence, std::function<Scene(std::uint32_t node)> scene_of);

    [[nodiscard]] Mechanisms examine(const Breach& breach) const override;

private:
    /// Asks each broker, the one of the violation first, until one has an answer.
    [[nodiscard]] Mechanisms on_any_broker(const Breach& breach,
                                           Mechanisms (*ask)(const Evidence&, const Scene&)) const;
    /// Examines every broker for an earlier mistake that may have spread to the others.
    [[nodiscard]] Mechanisms of_whole_cluster(const Breach& breach) const;
    [[nodiscard]] Mechanisms of_standstill(const Breach& breach) const;

    Evidence evidence_;
    std::function<Scene(std::uint32_t)> scene_of_;
};

}  // namespace brokersim
