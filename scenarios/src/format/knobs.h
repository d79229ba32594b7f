// The table of broker settings (knobs) that a scenario can set or draw.
#pragma once

#include "broker_core/base/tuning.h"
#include "scenarios/src/format/keys.h"

#include <cstdint>
#include <optional>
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
/// The warning for a deleted knob. Its position is that of the key.
inline constexpr const char* deleted_knob_code = "SCN114";
/// For a knob that a release had and stored files may set: what the broker does instead.
std::optional<std::string_view> deleted_knob(std::string_view name);

}  // namespace brokersim
