// Polls in a thread of its own, because librdkafka offers metadata only through a blocking call.
#include "sim/live/leader_watch.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace brokersim {
namespace {

// The timeout of a metadata request. An unresponsive broker blocks the watch for that long, so the
// timeout grows only while the cluster has never answered in time.
constexpr int timeout_min_ms = 500;
constexpr int timeout_max_ms = 2000;
constexpr std::chrono::milliseconds look_every{40};

}  // namespace

LeaderWatch::LeaderWatch(const broker::Topics& topics, const std::string& addresses,
                         std::vector<std::int32_t> ids)
    : ids_{std::move(ids)},
      metadata_{topics, addresses},
      holders_(topics.partitions().size()),
      thread_{[this] { watch(); }} {}

LeaderWatch::~LeaderWatch() {
    stops_ = true;
    thread_.join();
}

std::vector<PartitionHolders> LeaderWatch::holders() const {
    std::scoped_lock const lock{mutex_};
    return holders_;
}

std::optional<std::uint32_t> LeaderWatch::place_of(std::int32_t id) const {
    auto const found = std::find(ids_.begin(), ids_.end(), id);
    return found == ids_.end() ? std::nullopt
                               : std::optional{static_cast<std::uint32_t>(found - ids_.begin())};
}

PartitionHolders LeaderWatch::holders_of(const PartitionMetadata& partition) const {
    PartitionHolders holders;
    holders.leader = place_of(partition.leader);
    if (!holders.leader && partition.leader >= 0) {
        holders.unknown_leader = partition.leader;
    }
    holders.is_denied = partition.is_denied;
    for (std::int32_t const id : partition.replicas) {
        if (auto const replica = place_of(id)) {
            holders.replicas.push_back(*replica);
        }
    }
    return holders;
}

void LeaderWatch::watch() {
    int timeout_ms = timeout_min_ms;
    bool has_answered = false;
    while (!stops_) {
        if (auto const answer = metadata_.ask(timeout_ms)) {
            std::vector<PartitionHolders> found;
            for (const PartitionMetadata& partition : *answer) {
                found.push_back(holders_of(partition));
            }
            std::scoped_lock const lock{mutex_};
            holders_ = std::move(found);
            has_answered = true;
        } else if (!has_answered) {
            timeout_ms = std::min(2 * timeout_ms, timeout_max_ms);
        }
        std::this_thread::sleep_for(look_every);
    }
}

}  // namespace brokersim
