// Finds the differences between what a broker claims and the model, from its disk upwards. The
// first one is the mechanism of a violation, whichever rule has broken. Changes nothing.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/devices/virtual_disk.h"
#include "sim/oracle/model/model.h"
#include "sim/rules/mechanism.h"

namespace brokersim {

/// One broker at the moment of a violation.
struct Scene {
    std::uint32_t number = 0;            // from 1
    const broker::Node* node = nullptr;  // nullptr: it is down
    const VirtualDisk* disk = nullptr;
    Mechanisms inherited;  // until it has recovered: false_claims() of the process before
};

/// Why the disk lacks entries, or a term, that the broker's logs report as stored.
[[nodiscard]] Mechanisms false_claims(const Model& model, const Scene& scene);
/// Those, and the differences in Raft and in the state of the partitions.
[[nodiscard]] Mechanisms differences(const Model& model, const Scene& scene);

}  // namespace brokersim
