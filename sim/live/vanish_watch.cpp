// Asks each broker separately, in a background thread.
#include "sim/live/vanish_watch.h"

#include "sim/live/live_error.h"
#include "sim/live/topic_metadata.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {
namespace {

// The time that a broker has to accept a connection and answer ApiVersions and Metadata.
constexpr int answer_within_ms = 4'000;
constexpr std::chrono::milliseconds ask_every{250};

/// Asks one particular broker. librdkafka chooses the broker for a metadata request, so this uses a
/// new client that knows only this address.
std::optional<std::vector<PartitionMetadata>> ask_one(const broker::Topics& topics,
                                                      const std::string& address) {
    try {
        return TopicMetadata{topics, address}.ask(answer_within_ms);
    } catch (const LiveError&) {  // the client could not be created, which counts as no answer
        return std::nullopt;
    }
}

}  // namespace

VanishWatch::VanishWatch(const broker::Topics& topics, const LeaderWatch& leaders,
                         std::vector<std::string> brokers)
    : topics_{topics},
      leaders_{leaders},
      brokers_{std::move(brokers)},
      vanished_(topics.partitions().size()),
      thread_{[this] { watch(); }} {}

VanishWatch::~VanishWatch() {
    stops_ = true;
    thread_.join();
}

std::vector<bool> VanishWatch::vanished() const {
    std::scoped_lock const lock{mutex_};
    return vanished_;
}

std::vector<bool> VanishWatch::denied_by_all() const {
    std::vector<bool> denied;
    for (const PartitionHolders& partition : leaders_.holders()) {
        denied.push_back(partition.is_denied);
    }
    for (const std::string& address : brokers_) {
        if (std::find(denied.begin(), denied.end(), true) == denied.end()) {
            break;
        }
        auto const answer = stops_ ? std::nullopt : ask_one(topics_, address);
        for (std::size_t i = 0; i < denied.size(); ++i) {
            denied[i] = denied[i] && answer && (*answer)[i].is_denied;
        }
    }
    return denied;
}

void VanishWatch::watch() {
    using Clock = std::chrono::steady_clock;
    std::vector<Clock::time_point> last_possible(topics_.partitions().size(), Clock::now());
    for (; !stops_; std::this_thread::sleep_for(ask_every)) {
        Clock::time_point const asked = Clock::now();
        std::vector<bool> const denied = denied_by_all();
        std::scoped_lock const lock{mutex_};
        for (std::size_t i = 0; i < denied.size(); ++i) {
            if (!denied[i]) {
                last_possible[i] = Clock::now();
            } else if (asked - last_possible[i] > denied_for + ask_every) {
                vanished_[i] = true;
            }
        }
    }
}

}  // namespace brokersim
