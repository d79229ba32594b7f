// request: a client sends a broker administrative requests, or requests that it must refuse.
#include "sim/broker_faults/broker_faults.h"

namespace brokersim {
namespace {

class Requests final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            for (std::uint32_t i = 0; i < scene.element.requests; ++i) {
                RequestWord word = scene.element.asks;
                if (word == RequestWord::any) {
                    word = static_cast<RequestWord>(1 + scene.random.below(request_word_count));
                }
                scene.admin->request(scene.index, host, word, scene.random.next());
            }
        }
        return true;
    }
    [[nodiscard]] bool lasting() const override { return false; }
    /// The broker may be down or cut off until the client gives up.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        (void)chances;
        return false;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_requests() {
    return std::make_unique<Requests>();
}

}  // namespace brokersim
