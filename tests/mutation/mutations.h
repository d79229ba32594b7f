// The switches that instrument.py writes into a copy of the broker: one for each mutation.
#pragma once

#include <array>
#include <cstdint>

namespace mutation {

using Id = std::uint16_t;

/// watched: calls `on_watched` when the mutation would first change the execution.
enum class Switch : std::uint8_t { off, on, watched };

/// Defined by instrument.py.
extern const Id last_id;
/// Id 0 stands for no mutation, and stays off.
inline std::array<Switch, UINT16_MAX + 1> switches{};
/// Must turn the switch on or off.
inline void (*on_watched)(Id) = nullptr;

inline bool applies(Id id) {
    if (switches[id] == Switch::off) [[likely]] {
        return false;
    }
    if (switches[id] == Switch::watched) {
        on_watched(id);
    }
    return switches[id] == Switch::on;
}

inline bool condition(Id always_true, Id always_false, bool value) {
    return value ? !applies(always_false) : applies(always_true);
}

}  // namespace mutation
