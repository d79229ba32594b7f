// Chooses the size of each batch.
#include "sim/command/seeds_ahead.h"

#include "sim/process/pool.h"

#include <algorithm>

namespace brokersim {

std::optional<SeedOutcome> SeedsAhead::take(std::size_t place) {
    if (jobs_ < 2 || seeds_.size() < 2) {
        return std::nullopt;
    }
    if (place >= first_ + batch_.size()) {
        // Batches grow with the seeds played: an early finding wastes few runs, and later the
        // workers rarely wait for each other.
        constexpr std::size_t share_min = 4;
        constexpr std::size_t share_max = 256;
        std::size_t const size = jobs_ * std::clamp(place / jobs_, share_min, share_max);
        first_ = place;
        batch_ = run_tasks(
            std::min(size, seeds_.size() - place),
            [this](std::uint64_t i) { return encode_outcome(play_(seeds_[first_ + i])); }, jobs_,
            stop_);
    }
    return place < first_ + batch_.size() ? decode_outcome(batch_[place - first_]) : std::nullopt;
}

}  // namespace brokersim
