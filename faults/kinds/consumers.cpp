// Faults of consumer groups. Swarms draw them in episodes (consumer_swarm.cpp).
#include "faults/kinds/consumers.h"

namespace brokersim {
namespace {

/// The engine fires such a fault only when a member that it may strike is in its phase.
class OnMembers final : public ActiveFault {
public:
    using OnMember = void (*)(FaultScene& scene, std::uint32_t member);
    OnMembers(OnMember strike, OnMember undo) : strike_{strike}, undo_{undo} {}

    bool begin(FaultScene& scene) override {
        struck_ = scene.targets.group_members(scene.element.target, scene[arg::phase]);
        if (struck_.size() == 1) {
            scene.element.target = scene.members->target_of(struck_.front());  // for reports
        }
        for (std::uint32_t const member : struck_) {
            strike_(scene, member);
        }
        scene.effective = !struck_.empty() && scene[arg::part] != StallPart::end_txn;
        return !struck_.empty();
    }
    bool end(FaultScene& scene) override {
        for (std::uint32_t const member : struck_) {
            undo_(scene, member);
        }
        return true;
    }

private:
    OnMember strike_;
    OnMember undo_;
    std::vector<std::uint32_t> struck_;
};

void fit_member(LiveFit& fit) {
    if (fit.element[arg::phase] == MemberPhase::syncing ||
        fit.element[arg::part] == StallPart::sync) {
        fit.impossible = {"sync", "librdkafka neither shows nor holds back its SyncGroup"};
    } else if (fit.element.kind->name == "member_resubscribe" && fit.config.topics.size() < 2) {
        fit.impossible = {"member_resubscribe", "a real member needs two topics for that"};
    }
}

FaultType on_members(FaultType type, OnMembers::OnMember strike, OnMembers::OnMember undo) {
    type.target = TargetUse::members;
    type.traits = {Trait::lasts};
    type.args.insert(type.args.begin(), arg::phase);
    type.make = make<OnMembers>(strike, undo);
    type.live = Live::any_cluster;
    type.fit = fit_member;
    type.unfit = needs_broker;
    return type;
}

bool administer_group(FaultScene& scene) {
    if (scene.members == nullptr) {
        return false;
    }
    std::string_view const name = scene.element.text(arg::group);
    std::optional<std::uint32_t> const group =
        name.empty() ? static_cast<std::uint32_t>(scene.random.below(scene.members->group_count()))
                     : scene.members->group_named(name);
    if (group) {
        GroupAction const action = scene.draw_if_any(arg::group_action);
        scene.members->administer(scene.index, *group, action, scene.random.next());
    }
    return group.has_value();
}

void fit_group_admin(LiveFit& fit) {
    GroupAction const action = fit.element[arg::group_action];
    if (action > GroupAction::set_offsets) {
        fit.impossible = {"group_admin",
                          "a live run only lists, describes, deletes and sets offsets"};
    } else if (action == GroupAction::any) {
        broker::Random random{fit.config.seed, fit.element.id, 0};
        fit.element.set(arg::group_action.key,
                        random.between(1, to_number(GroupAction::set_offsets)));
    }
}

}  // namespace

std::vector<FaultType> consumer_kinds() {
    auto const start = [](FaultScene& s, std::uint32_t member) { s.members->start(member); };
    return {
        on_members(
            {.name = "member_crash",
             .text = "a member of a group, or a transactional producer, dies: it neither commits "
                     "nor leaves"},
            [](FaultScene& s, std::uint32_t member) { s.members->crash(member); }, start),
        on_members(
            {.name = "member_leave", .text = "a member closes gracefully and leaves its group"},
            [](FaultScene& s, std::uint32_t member) { s.members->leave(member); }, start),
        on_members(
            {.name = "member_stall",
             .text = "a member or a transactional producer stalls; after its session or its "
                     "replacement it returns as a zombie",
             .args = {arg::part, arg::replaced}},
            [](FaultScene& s, std::uint32_t member) {
                if (s[arg::part] == StallPart::end_txn) {
                    s.members->delay_end(member, s.index);
                    return;
                }
                s.members->stall(member, s[arg::part]);
                if (s[arg::replaced]) {
                    s.members->start(member);
                }
            },
            [](FaultScene& s, std::uint32_t member) { s.members->resume(member); }),
        on_members(
            {.name = "member_resubscribe", .text = "a member changes its subscription"},
            [](FaultScene& s, std::uint32_t member) {
                s.members->resubscribe(member, s.random.next());
            },
            [](FaultScene& s, std::uint32_t member) {
                s.members->resubscribe(member, std::nullopt);
            }),
        {.name = "group_admin",
         .text = "an administrator inspects, changes or deletes a group",
         .target = TargetUse::none,
         .args = {arg::group_action, arg::group},
         .make = at_once(administer_group),
         // The coordinator may be down or cut off until the administrator gives up.
         .impact = Impact::uncertain,
         .live = Live::any_cluster,
         .fit = fit_group_admin,
         .unfit = needs_broker},
    };
}

}  // namespace brokersim
