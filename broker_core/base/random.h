// Named streams of random numbers, derived from one seed: one per purpose and entity.
#pragma once

#include "broker_core/base/hash.h"
#include "broker_core/base/time.h"

#include <pcg_random.hpp>

#include <cstdint>
#include <string_view>

namespace broker {

/// A probability in parts per billion, so that no decision depends on floating-point arithmetic.
struct Probability {
    std::uint32_t parts_per_billion = 0;

    friend constexpr auto operator<=>(Probability, Probability) = default;
};

/// A deterministic stream, identified by its purpose. An additional draw from one stream changes no
/// other stream. So most recorded seeds still reproduce after a code change, and a shrinker can
/// remove a single fault. Rule for callers: at most one draw per full expression, since the
/// evaluation order of arguments depends on the compiler.
class Random {
public:
    /// The part of a stream that seed and purpose decide. Keep it where streams of many entities
    /// are made: hashing the name again for each costs more than a draw.
    struct Purpose {
        Purpose(std::uint64_t seed, std::string_view name)
            : state{mix64(fold64(seed, hash_text(name)))} {}
        std::uint64_t state;
    };

    /// purpose: a fixed name such as "raft.election". entity: the broker, link or client concerned.
    Random(std::uint64_t seed, std::string_view purpose, std::uint64_t entity = 0)
        : Random{Purpose{seed, purpose}, entity} {}
    Random(const Purpose& purpose, std::uint64_t entity)
        : engine_{purpose.state, mix64(entity) | 1U} {}

    std::uint64_t next() { return engine_(); }

    /// Uniform in [0, bound); requires bound > 0. Unbiased, with Lemire's multiplication method
    /// (2019).
    std::uint64_t below(std::uint64_t bound);
    /// Uniform in [low, high], both inclusive; requires low <= high.
    std::int64_t between(std::int64_t low, std::int64_t high);
    Duration between(Duration low, Duration high) {
        return Duration{between(low.nanoseconds(), high.nanoseconds())};
    }
    bool chance(Probability probability) {
        return below_positive(1'000'000'000) < probability.parts_per_billion;
    }
    /// Exponentially distributed with the given mean, limited to `max`; uses an integer quantile
    /// table, which ends at 6.24 times the mean.
    std::int64_t exponential(std::int64_t mean, std::int64_t max);
    /// Uniform on a logarithmic scale in [low, high], 1 <= low <= high; integer arithmetic only.
    std::int64_t log_uniform(std::int64_t low, std::int64_t high);

private:
    __extension__ using Wide = unsigned __int128;

    std::uint64_t below_positive(std::uint64_t bound) {
        auto const product = static_cast<Wide>(engine_()) * bound;
        auto const high = static_cast<std::uint64_t>(product >> 64U);
        auto const low = static_cast<std::uint64_t>(product);
        return low >= bound ? high : without_bias(bound, high, low);
    }
    /// The rare part of below(). high, low: the halves of its product.
    [[gnu::cold, gnu::noinline]] std::uint64_t without_bias(std::uint64_t bound, std::uint64_t high,
                                                            std::uint64_t low);

    pcg64 engine_;
};

}  // namespace broker
