// Downtimes: the brokers that a scripted crash or shutdown keeps down for a stated time, and those
// that a disk error or a crash inside a step may still stop.
//
// Many faults start their brokers when they end. They must not shorten such a downtime, or the run
// would not play what its scenario says.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace brokersim {

class Downtimes {
public:
    /// Keeps these hosts (0-based) down until end_of_element(). The fault must then start them
    /// itself.
    void begin(std::uint32_t element, std::span<const std::uint32_t> hosts) {
        for (std::uint32_t const host : hosts) {
            downtimes_.push_back({element, host});
        }
    }
    void end_of_element(std::uint32_t element) {
        std::erase_if(downtimes_, [=](const Downtime& each) { return each.element == element; });
    }
    void end_of_host(std::uint32_t host) {
        std::erase_if(downtimes_, [=](const Downtime& each) { return each.host == host; });
    }
    [[nodiscard]] bool keep_down(std::uint32_t host) const {
        return std::ranges::find(downtimes_, host, &Downtime::host) != downtimes_.end();
    }

    /// Records that the fault may stop these hosts at any time, until spare() is called.
    void doom(std::uint32_t element, std::span<const std::uint32_t> hosts) {
        for (std::uint32_t const host : hosts) {
            doomed_.emplace_back(element, host);
        }
    }
    void spare(std::uint32_t element, std::uint32_t host) {
        std::erase(doomed_, std::pair{element, host});
    }
    [[nodiscard]] std::vector<std::uint32_t> doomed() const {
        std::vector<std::uint32_t> hosts;
        for (const auto& [element, host] : doomed_) {
            hosts.push_back(host);
        }
        return hosts;
    }

private:
    struct Downtime {
        std::uint32_t element;
        std::uint32_t host;
    };
    std::vector<Downtime> downtimes_;
    std::vector<std::pair<std::uint32_t, std::uint32_t>> doomed_;  // element and host
};

}  // namespace brokersim
