// SeedsAhead: plays the next seeds of `run -j` in worker processes, a batch at a time.
//
// The caller takes the outcomes in order, so its output does not depend on the number of workers.
#pragma once

#include "sim/harness/seed_outcome.h"
#include "sim/process/stop_signal.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace brokersim {

class SeedsAhead {
public:
    using Play = std::function<SeedOutcome(std::uint64_t seed)>;

    /// seeds and stop must outlive the object.
    SeedsAhead(std::span<const std::uint64_t> seeds, std::uint32_t jobs, Play play,
               const StopSignal& stop)
        : seeds_{seeds}, jobs_{jobs}, play_{std::move(play)}, stop_{stop} {}

    /// The outcome of seeds[place]; call it with ascending places. Returns nothing if the caller
    /// must play the seed itself: there is only one job, or the seed has ended its worker.
    std::optional<SeedOutcome> take(std::size_t place);

private:
    std::span<const std::uint64_t> seeds_;
    std::uint32_t jobs_;
    Play play_;
    const StopSignal& stop_;
    std::size_t first_ = 0;  // the place of batch_[0]
    std::vector<std::string> batch_;
};

}  // namespace brokersim
