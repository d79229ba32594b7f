// The table of broker settings (knobs) that a scenario can set or draw.
#pragma once

#include "broker_core/base/tuning.h"
#include "scenarios/src/format/keys.h"

#include <cstdint>
#include <span>
#include <string_view>

namespace brokersim {

struct KnobRow {
    KeyRow key;  // name, type and range
    void (*set)(broker::Tuning&, std::int64_t);
    std::int64_t (*get)(const broker::Tuning&);
    std::span<const std::int64_t> rare;  // unusual but legal values, which a swarm draws
};

/// In the order in which they are applied: a preset comes before the knobs it sets.
std::span<const KnobRow> knob_table();
const KnobRow* find_knob(std::string_view name);

}  // namespace brokersim
