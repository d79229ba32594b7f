// Deletes a topic: an administrator asks the leader of each of its partitions, and retries while
// any partition is left, because an accepted deletion can be lost in a leader change. With
// gives_up, the administrator stops as soon as some leader has accepted.
#include "sim/broker_faults/broker_faults.h"

#include <algorithm>

namespace brokersim {
namespace {

constexpr Duration between_requests{20'000'000};
constexpr std::int64_t deletion_patience = 20;  // election timeouts until a random fault gives up

class TopicDeletion final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (partitions_.empty()) {
            choose(scene);
        }
        return ask(scene);
    }
    void on_stage(FaultScene& scene) override {
        const std::vector<std::uint32_t>& existing = scene.topics.existing_partitions();
        bool const left =
            std::any_of(partitions_.begin(), partitions_.end(), [&](std::uint32_t partition) {
                return std::binary_search(existing.begin(), existing.end(), partition);
            });
        if (left && !scene.element.gives_up) {
            ask(scene);
            return;
        }
        scene.effective = true;
        scene.end_in(Duration{});
    }
    /// A scripted fault retries indefinitely; a random one gives up after a while.
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        asked_since_ = asked_since_.value_or(scene.now());
        Time const until =
            *asked_since_ + scene.cluster.largest_election_timeout() * deletion_patience;
        bool const goes_on = !is_by_chance(scene.element) || scene.now() < until;
        return goes_on ? std::optional{between_requests} : std::nullopt;
    }
    /// No effect is guaranteed: the partitions may have no leader while the fault lasts.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        (void)chances;
        return false;
    }

private:
    /// Chooses the topic to delete. A random fault never deletes the last topic: nothing would be
    /// left to test.
    void choose(FaultScene& scene) {
        std::vector<std::uint32_t> existing = scene.topics.existing_topics();
        std::erase_if(existing, [&](std::uint32_t one) {
            return scene.holds_offsets(scene.topics.partitions_of(one).front());
        });
        std::optional<std::uint32_t> topic = scene.topics.topic_named(scene.element.topic);
        if (scene.element.topic.empty() && existing.size() > 1) {
            topic = existing[scene.random.below(existing.size())];
        }
        if (topic) {
            partitions_ = scene.topics.partitions_of(*topic);
        }
    }
    /// Returns whether some leader accepted the request.
    bool ask(FaultScene& scene) {
        bool begun = false;
        for (std::uint32_t const partition : partitions_) {
            begun = scene.topics.administrate(broker::AdminRequested{
                        scene.index, broker::PartitionId{partition}, broker::DeletePartition{}}) ||
                    begun;
        }
        if (begun && scene.element.gives_up) {
            scene.effective = true;
            for (std::uint32_t const partition : partitions_) {
                scene.topics.give_up_deletion(partition);
            }
        }
        if (begun || asked_) {
            scene.stage_in(between_requests);
        }
        asked_ = asked_ || begun;
        return begun;
    }

    // The partitions of the topic to delete; empty until chosen.
    std::vector<std::uint32_t> partitions_;
    std::optional<Time> asked_since_;  // the time of the first attempt
    bool asked_ = false;
};

}  // namespace

std::unique_ptr<ActiveFault> make_topic_deletion() {
    return std::make_unique<TopicDeletion>();
}

}  // namespace brokersim
