// Faults of client connections: reset, half_open.
#include "sim/faults/active_fault.h"

namespace brokersim {
namespace {

constexpr Duration until_in_flight{3'000'000};  // retry interval while no request is in flight

/// Breaks the connections of clients that have requests in flight. After a reset, both sides learn
/// of it. A half-open connection fails silently: neither side is notified before its own timeout.
class BrokenConnections final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        std::optional<ResetPoint> const point = scene.element.kind == FaultKind::reset
                                                    ? std::optional{scene.element.point}
                                                    : std::nullopt;
        std::uint32_t const brokers = scene.cluster.brokers();
        std::uint32_t broken = 0;
        for (std::uint32_t const member : scene.targets.members(scene.element.target)) {
            if (member >= brokers) {
                broken += scene.clients.break_connections(member - brokers, point, scene.random);
            }
        }
        scene.effective = broken > 0;
        return scene.effective;
    }
    [[nodiscard]] bool lasting() const override { return false; }
    /// Waits for requests in flight: no client would notice the loss of an idle connection.
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        (void)scene;
        return until_in_flight;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_broken_connections() {
    return std::make_unique<BrokenConnections>();
}

}  // namespace brokersim
