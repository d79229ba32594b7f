// Faults of consumer groups: member_crash, member_leave, member_stall, member_resubscribe and
// group_admin.
#include "sim/broker_faults/broker_faults.h"

namespace brokersim {
namespace {

/// Base of the faults that strike members. The engine fires one only when a member that it may
/// strike is in its phase.
class OnMembers : public ActiveFault {
public:
    bool begin(FaultScene& scene) final {
        struck_ = scene.targets.group_members(scene.element.target, scene.element.phase);
        if (struck_.size() == 1) {
            scene.element.target = scene.members->target_of(struck_.front());  // for reports
        }
        for (std::uint32_t const member : struck_) {
            strike(scene, member);
        }
        scene.effective = !struck_.empty();
        return scene.effective;
    }
    bool end(FaultScene& scene) final {
        for (std::uint32_t const member : struck_) {
            undo(*scene.members, member);
        }
        return true;
    }

private:
    virtual void strike(FaultScene& scene, std::uint32_t member) = 0;
    virtual void undo(MemberControl& members, std::uint32_t member) = 0;

    std::vector<std::uint32_t> struck_;
};

class MemberDown final : public OnMembers {
    void strike(FaultScene& scene, std::uint32_t member) override {
        if (scene.element.kind == FaultKind::member_crash) {
            scene.members->crash(member);
        } else {
            scene.members->leave(member);
        }
    }
    void undo(MemberControl& members, std::uint32_t member) override { members.start(member); }
};

class MemberStall final : public OnMembers {
    void strike(FaultScene& scene, std::uint32_t member) override {
        scene.members->stall(member, scene.element.part);
        if (scene.element.replaced) {
            scene.members->start(member);
        }
    }
    void undo(MemberControl& members, std::uint32_t member) override { members.resume(member); }
};

class Resubscription final : public OnMembers {
    void strike(FaultScene& scene, std::uint32_t member) override {
        scene.members->resubscribe(member, scene.random.next());
    }
    void undo(MemberControl& members, std::uint32_t member) override {
        members.resubscribe(member, std::nullopt);
    }
};

class GroupAdministration final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (scene.members == nullptr) {
            return false;
        }
        Element& element = scene.element;
        std::optional<std::uint32_t> const group =
            element.consumer_group.empty()
                ? static_cast<std::uint32_t>(scene.random.below(scene.members->group_count()))
                : scene.members->group_named(element.consumer_group);
        if (!group) {
            return false;
        }
        if (element.group_action == GroupAction::any) {
            constexpr auto actions = static_cast<std::uint64_t>(GroupAction::wrong_join);
            element.group_action = static_cast<GroupAction>(1 + scene.random.below(actions));
        }
        scene.members->administer(scene.index, *group, element.group_action, scene.random.next());
        return true;
    }
    [[nodiscard]] bool lasting() const override { return false; }
    /// The coordinator may be down or cut off until the administrator gives up.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        (void)chances;
        return false;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_member_fault(FaultKind kind) {
    if (kind == FaultKind::member_stall) {
        return std::make_unique<MemberStall>();
    }
    if (kind == FaultKind::member_resubscribe) {
        return std::make_unique<Resubscription>();
    }
    return std::make_unique<MemberDown>();
}

std::unique_ptr<ActiveFault> make_group_administration() {
    return std::make_unique<GroupAdministration>();
}

}  // namespace brokersim
