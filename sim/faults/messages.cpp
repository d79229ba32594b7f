// Faults of messages on links: drop, duplicate, reorder, delay, clog, slow_link, bandwidth, refuse.
#include "sim/faults/active_fault.h"

namespace brokersim {
namespace {

/// A bit mask of the hosts; an empty list means all brokers.
std::uint32_t mask_of(const std::vector<std::uint32_t>& hosts) {
    std::uint32_t mask = 0;
    for (std::uint32_t const host : hosts) {
        mask |= 1U << host;
    }
    return hosts.empty() ? UINT32_MAX : mask;
}

class OnMessages final : public ActiveFault {
public:
    explicit OnMessages(FaultKind kind) : kind_{kind} {}

    bool begin(FaultScene& scene) override {
        const Element& element = scene.element;
        MessageFault fault{scene.index, kind_, element.probability, element.by,
                           mask_of(scene.hosts)};
        fault.factor = element.factor;
        fault.only = element.only;
        fault.bytes_per_second = element.bytes_per_second;
        fault.queue_max = element.queue;
        fault.stream = scene.name;
        scene.network.links().begin(fault);
        return true;
    }
    bool end(FaultScene& scene) override {
        scene.network.end(scene.index);
        return true;
    }
    /// The number of matching messages, excluding those that a cut stopped.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        return scene.network.links().chances(scene.index);
    }
    /// A probabilistic fault is expected to have an effect only after enough matching messages.
    /// Duplication and reordering need more messages: a copy may be lost, and few late messages are
    /// overtaken.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        constexpr std::uint64_t certain = 1'000'000'000;
        std::uint64_t const hits = kind_ == FaultKind::drop        ? 10
                                   : kind_ == FaultKind::duplicate ? 20
                                   : kind_ == FaultKind::reorder   ? 100
                                                                   : 0;
        return hits > 0 ? chances * element.probability.parts_per_billion >= hits * certain
                        : chances > 0;
    }

private:
    FaultKind kind_;
};

}  // namespace

std::unique_ptr<ActiveFault> make_message_fault(FaultKind kind) {
    return std::make_unique<OnMessages>(kind);
}

}  // namespace brokersim
