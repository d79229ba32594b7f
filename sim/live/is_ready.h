// A request that blocks waits in a thread of its own, because the main thread runs the proxies.
#pragma once

#include <chrono>
#include <future>

namespace brokersim {

template <class T>
[[nodiscard]] bool is_ready(const std::future<T>& future) {
    return future.valid() && future.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
}

}  // namespace brokersim
