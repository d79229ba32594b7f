// Requests that block wait in threads of their own, because the main thread runs the proxies and
// the clients.
#pragma once

#include <chrono>
#include <future>
#include <mutex>
#include <stop_token>
#include <thread>
#include <utility>

namespace brokersim {

template <class T>
[[nodiscard]] bool is_ready(const std::future<T>& future) {
    return future.valid() && future.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
}

/// Keeps a value up to date until it is destroyed.
template <class T>
class Poller {
public:
    /// poll: updates the value, and may block. It also gets a std::stop_token.
    template <class Poll>
    Poller(const T& first, std::chrono::milliseconds pause, Poll poll)
        : latest_{first},
          thread_{[this, pause, value = first,
                   update = std::move(poll)](const std::stop_token& stop) mutable {
              for (; !stop.stop_requested(); std::this_thread::sleep_for(pause)) {
                  update(value, stop);
                  std::scoped_lock const lock{mutex_};
                  latest_ = value;
              }
          }} {}

    [[nodiscard]] T latest() const {
        std::scoped_lock const lock{mutex_};
        return latest_;
    }

private:
    mutable std::mutex mutex_;
    T latest_;
    std::jthread thread_;
};

}  // namespace brokersim
