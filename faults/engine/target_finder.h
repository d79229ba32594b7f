// TargetFinder: resolves the target of a fault, such as "leader" or "one", to the current hosts.
#pragma once

#include "broker_core/base/random.h"
#include "faults/engine/reach.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace brokersim {

class TargetFinder {
public:
    /// Returns the hosts that the fault with this id targets.
    using Resolved = std::function<std::vector<std::uint32_t>(const std::string&)>;
    /// source: the host whose event triggered the fault. groups: nullptr if the run has none.
    TargetFinder(const ClusterView& cluster, const ClientControl& clients,
                 const MemberControl* groups, broker::Random& random, Resolved resolved,
                 std::optional<std::uint32_t> source = {}, std::span<const Zone> zones = {})
        : cluster_{cluster},
          clients_{clients},
          groups_{groups},
          random_{random},
          resolved_{std::move(resolved)},
          source_{source},
          zones_{zones} {}

    /// The 0-based hosts that the target means now; empty if no host fits.
    [[nodiscard]] std::vector<std::uint32_t> hosts(const Target& target) const;
    /// Like hosts(), but returns all hosts that qualify where hosts() would pick one at random.
    [[nodiscard]] std::vector<std::uint32_t> candidates(const Target& target) const;
    /// Like hosts(), but also resolves clients. Returns member numbers: brokers, then clients.
    [[nodiscard]] std::vector<std::uint32_t> members(const Target& target) const;
    /// The members of a consumer group that the target means now, among those in `phase`, as
    /// indexes into RunConfig::members.
    [[nodiscard]] std::vector<std::uint32_t> group_members(const Target& target,
                                                           MemberPhase phase) const;
    /// Picks `count` random hosts, in ascending order, among those whose broker has not failed
    /// through a bug.
    [[nodiscard]] std::vector<std::uint32_t> draw_some(std::uint32_t count) const;
    /// Brokers and clients of all zones, as members().
    [[nodiscard]] std::vector<std::uint32_t> in_zones() const;
    /// All hosts, in a drawn order.
    [[nodiscard]] std::vector<std::uint32_t> draw_order() const;

private:
    [[nodiscard]] std::vector<std::uint32_t> one_of(std::vector<std::uint32_t> hosts) const;
    [[nodiscard]] std::vector<std::uint32_t> followers(const Target& target) const;
    [[nodiscard]] std::optional<std::uint32_t> coordinator(const Target& target) const;

    const ClusterView& cluster_;
    const ClientControl& clients_;
    const MemberControl* groups_;
    broker::Random& random_;
    Resolved resolved_;
    std::optional<std::uint32_t> source_;
    std::span<const Zone> zones_;
};

}  // namespace brokersim
