// MemberControl: how faults act on the members of consumer groups.
#pragma once

#include "faults/fault.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace brokersim {

class ClusterView;
struct RunConfig;

/// `member` is an index into RunConfig::members, `group` one into RunConfig::groups. A member is a
/// succession of instances, of which several run at once only if one was replaced while it stalled.
class MemberControl {
public:
    /// `config` must outlive the control.
    explicit MemberControl(const RunConfig& config) : run_{config} {}
    MemberControl(const MemberControl&) = delete;
    MemberControl& operator=(const MemberControl&) = delete;
    virtual ~MemberControl() = default;

    /// Whether the newest instance is in this phase. any: it runs, stalled or not.
    [[nodiscard]] virtual bool is_in(std::uint32_t member, MemberPhase phase) const = 0;
    /// Ends the newest instance without a commit or a LeaveGroup.
    virtual void crash(std::uint32_t member) = 0;
    /// Closes the newest instance gracefully.
    virtual void leave(std::uint32_t member) = 0;
    /// Starts a new instance, unless the newest one runs unstalled.
    virtual void start(std::uint32_t member) = 0;
    virtual void stall(std::uint32_t member, StallPart part) = 0;
    /// Ends the stalls of all instances of the member.
    virtual void resume(std::uint32_t member) = 0;
    /// seed: chooses another subscription; none: all topics again, also for later instances.
    virtual void resubscribe(std::uint32_t member, std::optional<std::uint64_t> seed) = 0;
    /// Sends an administrator's request; `action` is not `any`. Marks the fault `element` effective
    /// when a broker answers.
    virtual void administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                            std::uint64_t seed) = 0;
    /// The host that coordinates the group now; by default the leader of the partition of offsets.
    [[nodiscard]] virtual std::optional<std::uint32_t> coordinator_of(
        std::uint32_t group, const ClusterView& cluster) const;

    [[nodiscard]] std::uint32_t group_count() const;
    [[nodiscard]] std::optional<std::uint32_t> group_named(std::string_view name) const;
    /// The members in `phase` that a target such as member(billing) or member(billing/2) may mean.
    [[nodiscard]] std::vector<std::uint32_t> candidates(const Target& target,
                                                        MemberPhase phase) const;
    /// The target that means only this member.
    [[nodiscard]] Target target_of(std::uint32_t member) const;
    /// The member's number among all clients (see ClientControl).
    [[nodiscard]] std::uint32_t client_of(std::uint32_t member) const;
    [[nodiscard]] std::uint32_t offsets_partition() const;

private:
    const RunConfig& run_;
};

}  // namespace brokersim
