// FetchQueue: the partitions for which a reader may have to send a request, the least recently
// served first. A response then costs no work for the partitions whose requests are in flight.
#pragma once

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <vector>

namespace brokersim {

class FetchQueue {
public:
    /// Begins with all partitions.
    explicit FetchQueue(std::size_t partitions)
        : queued_(partitions), turns_(partitions), next_turn_{partitions} {
        std::iota(queued_.begin(), queued_.end(), 0U);
        std::iota(turns_.begin(), turns_.end(), 0U);
    }

    [[nodiscard]] auto begin() const { return queued_.begin(); }
    [[nodiscard]] auto end() const { return queued_.end(); }

    /// Queues the partition at its former position, unless it is already queued.
    void add(std::uint32_t partition) {
        auto const place = place_of(partition);
        if (place == queued_.end() || *place != partition) {
            queued_.insert(place, partition);
        }
    }
    /// Moves a queued partition to the end of the queue. Partitions that add() puts back later keep
    /// their old positions, and so come before this one.
    void move_to_end(std::uint32_t partition) {
        auto const place = place_of(partition);
        std::rotate(place, place + 1, queued_.end());
        turns_[partition] = next_turn_++;
    }
    void remove_if(auto condition) { std::erase_if(queued_, condition); }

private:
    std::vector<std::uint32_t>::iterator place_of(std::uint32_t partition) {
        return std::ranges::lower_bound(queued_, turns_[partition], {},
                                        [this](std::uint32_t other) { return turns_[other]; });
    }

    std::vector<std::uint32_t> queued_;  // partitions, least recently served first
    std::vector<std::uint64_t> turns_;   // by partition
    std::uint64_t next_turn_;
};

}  // namespace brokersim
