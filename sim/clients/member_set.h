// MemberSet: the members of the run's consumer groups and their administrator, as faults see them.
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/group/group_admin.h"
#include "sim/clients/group/member.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace brokersim {

/// ClientRoster owns the clients.
class MemberSet final : public MemberControl {
public:
    /// on_effective: gets the element of a fault once a broker has answered its request.
    MemberSet(const RunConfig& config, std::vector<Member*> members, GroupAdmin& admin,
              std::function<void(std::uint32_t)> on_effective)
        : MemberControl{config},
          members_{std::move(members)},
          admin_{admin},
          on_effective_{std::move(on_effective)} {}

    [[nodiscard]] const std::vector<Member*>& members() const { return members_; }
    void stop();

    // MemberControl
    [[nodiscard]] bool is_in(std::uint32_t member, MemberPhase phase) const override {
        return members_[member]->is_in(phase);
    }
    void crash(std::uint32_t member) override { members_[member]->crash(); }
    void leave(std::uint32_t member) override { members_[member]->leave(); }
    void start(std::uint32_t member) override { members_[member]->start(); }
    void stall(std::uint32_t member, StallPart part) override { members_[member]->stall(part); }
    void resume(std::uint32_t member) override { members_[member]->resume(); }
    void resubscribe(std::uint32_t member, std::optional<std::uint64_t> seed) override {
        members_[member]->resubscribe(seed);
    }
    void administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                    std::uint64_t seed) override;

private:
    std::vector<Member*> members_;
    GroupAdmin& admin_;
    std::function<void(std::uint32_t)> on_effective_;
};

}  // namespace brokersim
