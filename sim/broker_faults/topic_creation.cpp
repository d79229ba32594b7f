// Creates a topic: an administrator sends the request to the brokers that are to hold it.
//
// Now and then one of them does not receive the request, and gets the topic from the others. The
// administrator repeats it only after the faults are over, unless no broker received it.
#include "sim/broker_faults/broker_faults.h"

#include <algorithm>

namespace brokersim {
namespace {

constexpr Duration ask_again_after{20'000'000};  // retry interval until a broker accepts
constexpr std::int64_t creation_patience = 20;   // election timeouts until a random fault gives up

class TopicCreation final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        partitions_ = scene.topics.partitions_of(scene.element.topic_index);
        bool taken = false;
        for (std::uint32_t const partition : partitions_) {
            for (broker::BrokerId const replica : scene.cluster.replicas_of(partition)) {
                bool const hears = scene.random.below(4) != 0;
                taken = (hears && scene.topics.create_partition(replica.value() - 1, partition,
                                                                scene.index)) ||
                        taken;
            }
        }
        return taken;
    }
    [[nodiscard]] bool lasting() const override { return false; }
    /// A scripted fault retries indefinitely; a random one gives up after a while.
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        asked_since_ = asked_since_.value_or(scene.now());
        Time const until =
            *asked_since_ + scene.cluster.largest_election_timeout() * creation_patience;
        bool const goes_on = !is_by_chance(scene.element) || scene.now() < until;
        return goes_on ? std::optional{ask_again_after} : std::nullopt;
    }
    /// The creation takes effect when a partition of the topic gets a leader.
    void on_leader(FaultScene& scene, std::uint32_t host, std::uint32_t partition) override {
        (void)host;
        bool const mine =
            std::find(partitions_.begin(), partitions_.end(), partition) != partitions_.end();
        scene.effective = scene.effective || mine;
    }
    [[nodiscard]] bool watches_leaders() const override { return true; }
    /// No effect is guaranteed: a broker may accept the request and go down before another learns
    /// of it.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        (void)chances;
        return false;
    }

private:
    std::vector<std::uint32_t> partitions_;
    std::optional<Time> asked_since_;  // the time of the first attempt
};

}  // namespace

std::unique_ptr<ActiveFault> make_topic_creation() {
    return std::make_unique<TopicCreation>();
}

}  // namespace brokersim
