// force_leader: an operator recovers a partition that has lost its majority, as with `brokerd
// --force-leader`. The replica with the most advanced log continues alone, even a learner or a
// damaged one, and the partition is then reassigned to its original brokers.
//
// Unlike force_reconfigure, this replaces no disk: the other replicas return with their old logs.
#include "sim/broker_faults/broker_faults.h"

namespace brokersim {
namespace {

constexpr Duration poll_interval{50'000'000};
// The fault repeats its reassignment request at this interval, because a restart forgets it.
constexpr Duration between_reassignments{500'000'000};

class ForcedLeader final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (!scene.damage->may_exceed_budget()) {
            scene.refusal = "a forced leader may lack committed records";
            return false;
        }
        for (std::uint32_t const partition : scene.topics.existing_partitions()) {
            if (scene.element.partition.value_or(partition) == partition &&
                scene.topics.replica_to_force(partition)) {
                bool const is_forced = force(scene, partition);
                if (is_forced) {
                    scene.stage_in(poll_interval);
                }
                return is_forced;
            }
        }
        choice_.reset();
        return false;
    }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return scene.refusal.empty() ? std::optional{poll_interval} : std::nullopt;
    }

    void on_stage(FaultScene& scene) override {
        std::optional<PartitionView> const view = scene.cluster.partition_view(partition_);
        if (!view) {
            force(scene, partition_);  // repeat the order, which a restarted broker forgets
        } else if (view->high_watermark && is_complete(scene, view->members)) {
            scene.end_in(Duration{});
            return;
        } else if (view->high_watermark && scene.now() >= next_request_ && reassign(scene)) {
            next_request_ = scene.now() + between_reassignments;
        }
        scene.stage_in(poll_interval);
    }
    void on_leader(FaultScene& scene, std::uint32_t host, std::uint32_t partition) override {
        scene.effective |= partition == partition_ && scene.hosts == std::vector{host};
    }
    [[nodiscard]] bool watches_leaders() const override { return true; }
    /// No effect is guaranteed: the broker may go down before it leads.
    [[nodiscard]] bool had_chance(const Element&, std::uint64_t) const override { return false; }

private:
    /// Orders a broker to force itself to lead, and returns whether it accepted. The same broker
    /// must have been the best choice for a while, so that the last votes have arrived.
    bool force(FaultScene& scene, std::uint32_t partition) {
        std::optional<ForcedOrder> const order = scene.topics.replica_to_force(partition);
        if (!order || order != choice_ || partition != partition_) {
            choice_ = order;
            partition_ = partition;
            chosen_at_ = scene.now();
            return false;
        }
        if (scene.now() - chosen_at_ < scene.cluster.largest_election_timeout() ||
            !scene.topics.force_members(order->host, partition,
                                        {{scene.cluster.member(order->host)}, order->highest_term},
                                        scene.index)) {
            return false;
        }
        scene.hosts = {order->host};
        choice_.reset();
        return true;
    }

    [[nodiscard]] bool is_complete(const FaultScene& scene, const ReplicaSet& members) const {
        return !members.joint() &&
               brokers_of(members.voters) == scene.cluster.replicas_of(partition_);
    }

    bool reassign(FaultScene& scene) const {
        return scene.admin->reassign({.element = scene.index,
                                      .partition = broker::PartitionId{partition_},
                                      .to = scene.cluster.replicas_of(partition_),
                                      .until = scene.now() + between_reassignments}) !=
               AdminControl::Reply::refused;
    }

    std::uint32_t partition_ = 0;
    std::optional<ForcedOrder> choice_;
    Time chosen_at_;
    Time next_request_;
};

}  // namespace

std::unique_ptr<ActiveFault> make_forced_leader() {
    return std::make_unique<ForcedLeader>();
}

}  // namespace brokersim
