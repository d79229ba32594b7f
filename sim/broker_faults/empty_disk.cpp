// wipe and replace: a broker restarts with an empty disk.
#include "sim/broker_faults/damaged_places.h"
#include "sim/oracle/disk_truth.h"

#include <algorithm>

namespace brokersim {
namespace {

/// A disk that keeps its identity starts with --new-cluster. The peers that have met the former
/// one ignore it, so after a while the operator does what their logs say, and replaces it.
class Wipe final : public BudgetedDamage {
public:
    bool begin(FaultScene& scene) override {
        bool const keeps = scene.element.keeps_identity;
        DamageClass const damage = keeps ? DamageClass::amnesia : DamageClass::detectable;
        std::vector<std::uint32_t> wiped;
        for (std::uint32_t const host : scene.hosts) {
            if (scene.cluster.is_running(host) && allowed(scene, host, damage)) {
                scene.damage->replace_disk(host, {}, !keeps);
                scene.restart(host);
                wiped.push_back(host);
            }
        }
        scene.effective = keep_damaged_hosts(scene, wiped);
        if (keeps && scene.effective) {
            for (std::uint32_t const host : wiped) {
                impostors_.push_back(scene.cluster.member(host));
            }
            wait(scene);
        }
        return scene.effective;
    }
    void on_stage(FaultScene& scene) override {
        replace_impostors(scene);
        if (impostors_.empty()) {
            scene.end_in(Duration{});
        } else {
            wait(scene);
        }
    }
    bool end(FaultScene& scene) override {
        replace_impostors(scene);
        return true;
    }
    [[nodiscard]] bool lasting() const override { return !impostors_.empty(); }

private:
    static void wait(const FaultScene& scene) {
        scene.stage_in(Duration{scene.random.between(100'000'000, 2'000'000'000)});
    }

    void replace_impostors(const FaultScene& scene) {
        std::erase_if(impostors_, [&](const broker::Member& impostor) {
            std::uint32_t const host = impostor.id.value() - 1;
            if (scene.cluster.member(host) != impostor) {
                return true;
            }
            // Peers that had never met the former disk may rely on this one by now.
            if (holds_entries(scene, host) &&
                !scene.damage->peek_budget(host, DamageClass::detectable).allowed) {
                return false;
            }
            scene.damage->replace_disk(host, {}, true);
            scene.restart(host);
            return true;
        });
    }

    static bool holds_entries(const FaultScene& scene, std::uint32_t host) {
        return std::ranges::any_of(scene.topics.existing_partitions(), [&](std::uint32_t number) {
            return scene.damage->truth()
                       .written_log(host + 1, broker::PartitionId{number})
                       .last_index() != broker::LogIndex{};
        });
    }

    std::vector<broker::Member> impostors_;
};

/// Gives a broker an empty disk. The fault lasts until no partition has the old disk as a member.
class Replace final : public BudgetedDamage {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            if (scene.cluster.is_running(host) && is_member(scene, host) &&
                allowed(scene, host, DamageClass::detectable)) {
                scene.damage->replace_disk(host, {}, true);
                scene.restart(host);
                replaced_.push_back(host);
            }
        }
        if (!replaced_.empty()) {
            scene.stage_in(poll_interval);
        }
        scene.effective = keep_damaged_hosts(scene, replaced_);
        return scene.effective;
    }
    void on_stage(FaultScene& scene) override {
        bool over = true;
        for (std::uint32_t const host : replaced_) {
            for (std::uint32_t const number : scene.topics.existing_partitions()) {
                over = is_back(scene, host, number) && over;
            }
        }
        if (over) {
            scene.end_in(Duration{});
        } else {
            scene.stage_in(poll_interval);
        }
    }

private:
    static constexpr Duration poll_interval{20'000'000};

    /// Whether the broker is a member of any partition.
    static bool is_member(const FaultScene& scene, std::uint32_t host) {
        for (std::uint32_t number = 0; number < scene.cluster.partitions(); ++number) {
            std::optional<PartitionView> const view = scene.cluster.partition_view(number);
            if (view && view->members.contains(scene.cluster.member(host))) {
                return true;
            }
        }
        return false;
    }

    /// Whether the partition's configuration no longer names the old disk. The broker requests that
    /// change itself.
    static bool is_back(const FaultScene& scene, std::uint32_t host, std::uint32_t partition) {
        std::optional<PartitionView> const view = scene.cluster.partition_view(partition);
        if (!view || view->members.joint()) {
            return false;
        }
        broker::Member const self = scene.cluster.member(host);
        std::vector<broker::Member> const members = configuration_of(view->members).members();
        return std::none_of(members.begin(), members.end(), [&](const broker::Member& member) {
            return member.id == self.id && member.disk != self.disk;
        });
    }

    std::vector<std::uint32_t> replaced_;
};

}  // namespace

std::unique_ptr<ActiveFault> make_wipe() {
    return std::make_unique<Wipe>();
}

std::unique_ptr<ActiveFault> make_replace() {
    return std::make_unique<Replace>();
}

}  // namespace brokersim
