// Variation: the steps by which a run differs from that of its seed. Stored corpora and findings
// have them.
//
// A step is only a kind, a moment and a seed; draw/vary.h says what it does to a run. Its text is
// KIND:MICROSECONDS:SEED with a hexadecimal seed, and steps are joined by "+".
#pragma once

#include "broker_core/base/time.h"

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

struct VariationStep {
    enum class Kind : std::uint8_t {
        settings,  // draws some values and some kinds of fault anew
        future,    // the latencies and the random faults from the moment on are those of the seed
        drop,      // drops some random faults
    };

    Kind kind = Kind::settings;
    broker::Time at;  // since the start of the run
    std::uint64_t seed = 0;

    friend auto operator<=>(const VariationStep&, const VariationStep&) = default;
};

using Variation = std::vector<VariationStep>;

inline constexpr std::size_t variation_kinds =
    static_cast<std::size_t>(VariationStep::Kind::drop) + 1;
inline constexpr std::size_t variation_steps_max = 16;

/// Empty for no steps.
[[nodiscard]] std::string write_variation(const Variation& variation);
/// The error is a message for the user.
[[nodiscard]] std::expected<Variation, std::string> read_variation(std::string_view text);

}  // namespace brokersim
