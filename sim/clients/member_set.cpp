// Stops all members, and chooses the member that an administrator's request names.
#include "sim/clients/member_set.h"

namespace brokersim {

void MemberSet::stop() {
    for (Member* const member : members_) {
        member->stop();
    }
    admin_.stop();
}

void MemberSet::administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                           std::uint64_t seed) {
    std::vector<MemberIdentity> known;
    for (const Member* const member : members_) {
        const MemberSetup& setup = member->setup();
        if (setup.config.group != group) {
            continue;
        }
        MemberIdentity identity;
        identity.instance = setup.config.is_static ? std::optional{setup.name} : std::nullopt;
        if (!member->processes().empty()) {
            const Membership& membership = member->processes().back()->membership();
            if (membership.is_settled()) {
                identity.id = membership.id();
                identity.generation = membership.generation();
            }
        }
        known.push_back(std::move(identity));
    }
    admin_.add({group, action, seed, known.at(seed % known.size()),
                [this, element] { on_effective_(element); }});
}

}  // namespace brokersim
