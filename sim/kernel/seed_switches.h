// SeedSwitches: when a run switches to another seed for its latencies and ties. A variation does so
// at virtual times, and a branch at one event. A branch cancels the later switches.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/engine/run_watch.h"

#include <cstdint>
#include <optional>
#include <span>
#include <utility>

namespace brokersim {

class SeedSwitches {
public:
    SeedSwitches(std::span<const Reseed> reseeds, const Branch& branch)
        : reseeds_{reseeds}, branch_{branch} {}

    /// The next seed of the variation, if it is due.
    [[nodiscard]] std::optional<std::uint64_t> take_reseed(Time now) {
        if (reseeds_.empty() || reseeds_.front().at > now) {
            return std::nullopt;
        }
        std::uint64_t const seed = reseeds_.front().seed;
        reseeds_ = reseeds_.subspan(1);
        return seed;
    }
    /// The branch, if it is due after this many events.
    [[nodiscard]] std::optional<Branch> take_branch(std::uint64_t events) {
        if (events != branch_.event) {
            return std::nullopt;
        }
        reseeds_ = {};
        return std::exchange(branch_, {});
    }
    /// UINT64_MAX: no branch is to come.
    [[nodiscard]] std::uint64_t branch_event() const { return branch_.event; }

private:
    std::span<const Reseed> reseeds_;
    Branch branch_;
};

}  // namespace brokersim
