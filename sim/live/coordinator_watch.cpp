// Polls in a thread of its own, because a paused broker blocks a request.
#include "sim/live/coordinator_watch.h"

#include <chrono>
#include <memory>
#include <utility>

namespace brokersim {
namespace {

constexpr std::chrono::milliseconds find_every{40};

}  // namespace

CoordinatorWatch::CoordinatorWatch(std::vector<BrokerAddress> brokers,
                                   std::vector<std::string> groups)
    : brokers_{std::move(brokers)},
      groups_{std::move(groups)},
      coordinators_(groups_.size()),
      thread_{[this] { watch(); }} {}

CoordinatorWatch::~CoordinatorWatch() {
    stops_ = true;
    thread_.join();
}

std::vector<FoundCoordinator> CoordinatorWatch::coordinators() const {
    std::scoped_lock const lock{mutex_};
    return coordinators_;
}

// Stays with a broker as long as it names every coordinator. One that is cut off soon names none.
void CoordinatorWatch::watch() {
    std::unique_ptr<BrokerSocket> socket;
    for (std::size_t next = 0; !stops_; std::this_thread::sleep_for(find_every)) {
        if (socket == nullptr) {
            socket = std::make_unique<BrokerSocket>(brokers_[next++ % brokers_.size()]);
        }
        for (std::size_t group = 0; group < groups_.size() && socket != nullptr; ++group) {
            std::optional<FoundCoordinator> const found = find_coordinator(*socket, groups_[group]);
            if (found) {
                std::scoped_lock const lock{mutex_};
                coordinators_[group] = *found;
            }
            if (!found || !found->id) {
                socket.reset();
            }
        }
    }
}

}  // namespace brokersim
