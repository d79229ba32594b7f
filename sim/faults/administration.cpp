// Administrative requests: leadership transfers, membership changes and record deletion. Each
// request is built from the leader's state at the time when its fault fires.
#include "sim/faults/active_fault.h"

#include <algorithm>
#include <iterator>

namespace brokersim {
namespace {

using broker::Member;
using Members = std::vector<Member>;
using View = PartitionView;
using Hosts = std::vector<std::uint32_t>;

constexpr Duration until_leader_free{3'000'000};  // retry interval while no leader accepts
constexpr std::int64_t patience = 20;             // election timeouts until a random fault gives up

/// Whether the broker is a member, with its current disk or an earlier one.
bool has_broker(const Members& members, std::uint32_t host) {
    return std::any_of(members.begin(), members.end(),
                       [host](const Member& member) { return member.id.value() == host + 1; });
}

bool has_member(const Members& members, const Member& member) {
    return std::find(members.begin(), members.end(), member) != members.end();
}

void leave(Members& members, std::uint32_t host) {
    std::erase_if(members, [host](const Member& member) { return member.id.value() == host + 1; });
}

void join(Members& members, const Member& member) {
    members.insert(std::upper_bound(members.begin(), members.end(), member), member);
}

/// Whether the target is a role, such as leader, and so refers to a partition.
bool has_partition(const Target& target) {
    return target.kind == TargetKind::leader || target.kind == TargetKind::follower ||
           target.kind == TargetKind::followers || target.kind == TargetKind::voters ||
           target.kind == TargetKind::candidate || target.kind == TargetKind::learner ||
           target.kind == TargetKind::lagging || target.kind == TargetKind::tiebreaker ||
           target.kind == TargetKind::former_leader;
}

/// The brokers that can hold a partition, by their role in it. A broker with a new disk is no
/// member yet, and may join; its identity from the old disk is still a member, and may be removed.
class ReplicaRoles {
public:
    ReplicaRoles(const FaultScene& scene, const View& view, std::uint32_t partition)
        : cluster_{scene.cluster}, members_{view.members}, partition_{partition} {}

    [[nodiscard]] Hosts eligible() const {
        return hosts_where([](std::uint32_t) { return true; });
    }
    [[nodiscard]] Hosts voters() const {
        return hosts_where([this](std::uint32_t host) { return votes(host); });
    }
    [[nodiscard]] Hosts learners() const {
        return hosts_where([this](std::uint32_t host) { return !votes(host) && learns(host); });
    }
    [[nodiscard]] Hosts outside() const {
        return hosts_where([this](std::uint32_t host) { return !votes(host) && !learns(host); });
    }
    /// Voters that can be removed.
    [[nodiscard]] Hosts leavers() const {
        return hosts_where(
            [this](std::uint32_t host) { return has_broker(members_.voters, host); });
    }

private:
    [[nodiscard]] bool votes(std::uint32_t host) const {
        return has_member(members_.voters, cluster_.member(host));
    }
    [[nodiscard]] bool learns(std::uint32_t host) const {
        return has_member(members_.learners, cluster_.member(host));
    }
    template <class Fits>
    [[nodiscard]] Hosts hosts_where(Fits fits) const {
        Hosts hosts;
        for (std::uint32_t host = 0, brokers = cluster_.brokers(); host < brokers; ++host) {
            if (fits(host) && cluster_.may_hold(host, partition_)) {
                hosts.reserve(brokers);
                hosts.push_back(host);
            }
        }
        return hosts;
    }

    const ClusterView& cluster_;
    const ReplicaSet& members_;
    std::uint32_t partition_;
};

/// Picks at most one of the brokers `from`: a random one of those that match the target.
Hosts pick_broker(FaultScene& scene, std::uint32_t partition, const Hosts& from) {
    if (from.empty()) {
        return {};
    }
    Target target = scene.element.target;
    if (target.kind == TargetKind::one || target.kind == TargetKind::all) {
        std::uint64_t const at = scene.random.below(from.size());
        return {from[at]};
    }
    if (has_partition(target) && is_by_chance(scene.element)) {
        target.partition = partition;
    }
    Hosts meant = scene.targets.hosts(target);
    std::erase_if(meant, [&](std::uint32_t host) {
        return std::find(from.begin(), from.end(), host) == from.end();
    });
    if (meant.size() > 1) {
        std::uint64_t const at = scene.random.below(meant.size());
        return {meant[at]};
    }
    return meant;
}

/// The membership after adding, removing, promoting or replacing one broker; empty if no broker
/// fits. Sets scene.hosts to that broker.
std::optional<broker::ChangeMembers> change_of_one(FaultScene& scene, std::uint32_t partition,
                                                   const View& view, const ReplicaRoles& roles) {
    FaultKind const kind = scene.element.kind;
    bool const joins = kind == FaultKind::add_voter || kind == FaultKind::add_learner;
    bool const leaves = kind == FaultKind::remove_voter || kind == FaultKind::replace_voter;
    if (kind == FaultKind::remove_voter && view.members.voters.size() < 2) {
        return std::nullopt;
    }
    scene.hosts = pick_broker(scene, partition,
                              joins    ? roles.outside()
                              : leaves ? roles.leavers()
                                       : roles.learners());
    if (scene.hosts.empty()) {
        return std::nullopt;
    }
    broker::ChangeMembers change{view.members.voters, view.members.learners};
    std::uint32_t const host = scene.hosts.front();
    if (leaves) {
        leave(change.voters, host);
    } else {
        leave(change.learners, host);
        leave(change.voters, host);  // drop the broker's membership from an earlier disk
        join(kind == FaultKind::add_learner ? change.learners : change.voters,
             scene.cluster.member(host));
    }
    if (kind == FaultKind::replace_voter) {
        Hosts replacements = roles.outside();
        std::ranges::copy(roles.learners(), std::back_inserter(replacements));
        if (replacements.empty()) {
            return std::nullopt;
        }
        std::uint64_t const at = scene.random.below(replacements.size());
        leave(change.learners, replacements[at]);
        leave(change.voters, replacements[at]);
        join(change.voters, scene.cluster.member(replacements[at]));
    }
    return change;
}

/// Draws a new voter set from all eligible brokers. Its size is the current or the initial number
/// of voters, or one less if every eligible broker already votes.
std::optional<broker::ChangeMembers> drawn_voters(FaultScene& scene, std::uint32_t partition,
                                                  const View& view, const ReplicaRoles& roles) {
    broker::ChangeMembers change{{}, view.members.learners};
    Hosts eligible = roles.eligible();
    std::size_t const now = std::max<std::size_t>(view.members.voters.size(), 1);
    std::size_t const before = scene.cluster.replicas_of(partition).size();
    std::size_t size = now < before && scene.random.below(2) == 0 ? before : now;
    if (size >= eligible.size() && size == now) {
        size = eligible.size() - 1;
    }
    size = std::min(size, eligible.size());
    if (size == 0) {
        return std::nullopt;
    }
    scene.hosts.clear();
    while (scene.hosts.size() < size) {
        std::uint64_t const at = scene.random.below(eligible.size());
        scene.hosts.push_back(eligible[at]);
        leave(change.learners, eligible[at]);
        join(change.voters, scene.cluster.member(eligible[at]));
        eligible.erase(eligible.begin() + static_cast<std::ptrdiff_t>(at));
    }
    std::sort(scene.hosts.begin(), scene.hosts.end());
    return change.voters == view.members.voters ? std::nullopt : std::optional{change};
}

/// Makes each eligible broker a voter, a learner or no member. So one change may also shrink the
/// voters to one, demote the leader, or remove learners.
std::optional<broker::ChangeMembers> drawn_roles(FaultScene& scene, const View& view,
                                                 const ReplicaRoles& roles) {
    broker::ChangeMembers change;
    scene.hosts.clear();
    for (std::uint32_t const host : roles.eligible()) {
        std::uint64_t const role = scene.random.below(4);
        if (role < 2) {
            scene.hosts.push_back(host);
            join(change.voters, scene.cluster.member(host));
        } else if (role == 2) {
            join(change.learners, scene.cluster.member(host));
        }
    }
    bool const is_same =
        change.voters == view.members.voters && change.learners == view.members.learners;
    return change.voters.empty() || is_same ? std::nullopt : std::optional{change};
}

std::optional<broker::AdminRequested> compose(FaultScene& scene, std::uint32_t partition) {
    std::optional<View> const view = scene.cluster.partition_view(partition);
    FaultKind const kind = scene.element.kind;
    // A leader must refuse the request until it has committed an entry in its own term. So wait for
    // that commit, unless the fault is meant to ask too early.
    if (!view || (!view->high_watermark && !scene.element.asks_early)) {
        return std::nullopt;
    }
    ReplicaRoles const roles{scene, *view, partition};
    broker::AdminRequested request;
    request.partition = broker::PartitionId{partition};
    request.number = scene.index;
    if (kind == FaultKind::transfer_leader) {
        Hosts others = roles.voters();
        std::erase(others, view->leader);
        scene.hosts = pick_broker(scene, partition, others);
        if (scene.hosts.empty()) {
            return std::nullopt;
        }
        request.what = broker::TransferLeadership{broker::BrokerId{scene.hosts.front() + 1}};
        return request;
    }
    if (kind == FaultKind::delete_records) {
        std::int64_t const records = view->high_watermark->value() - view->log_start.value();
        std::int64_t const gone = records * scene.element.percent / 100;
        if (gone == 0) {
            return std::nullopt;
        }
        scene.hosts = {view->leader};
        request.what = broker::DeleteRecords{view->log_start + gone};
        return request;
    }
    std::optional<broker::ChangeMembers> const change =
        kind != FaultKind::joint_change ? change_of_one(scene, partition, *view, roles)
        : scene.element.any_shape       ? drawn_roles(scene, *view, roles)
                                        : drawn_voters(scene, partition, *view, roles);
    if (!change) {
        return std::nullopt;
    }
    request.what = *change;
    return request;
}

/// Has the administrator's client ask for these voters. Returns false if no broker can be asked.
bool reassign(FaultScene& scene, broker::PartitionId partition, const Members& voters) {
    const Element& element = scene.element;
    MoveOrder order{.element = scene.index,
                    .partition = partition,
                    .to = brokers_of(voters),
                    .second_after = element.then_after};
    if (is_by_chance(element)) {
        order.until = scene.now() + scene.cluster.largest_election_timeout() * patience;
    }
    if (element.then == AfterMove::cancel) {
        order.second.emplace();
    } else if (element.then == AfterMove::replace) {
        View const view = *scene.cluster.partition_view(partition.value());
        Hosts const hosts = scene.hosts;
        std::optional<broker::ChangeMembers> const other = drawn_voters(
            scene, partition.value(), view, ReplicaRoles{scene, view, partition.value()});
        order.second = brokers_of(other ? other->voters : view.members.voters);
        scene.hosts = hosts;
    }
    AdminControl::Reply const reply = scene.admin->reassign(order);
    scene.effective = reply == AdminControl::Reply::accepted;
    return reply != AdminControl::Reply::refused;
}

/// Whether the broker that the fault is to add has already joined by itself, as a broker with a new
/// disk does.
bool has_joined(const FaultScene& scene, std::uint32_t partition) {
    const Element& element = scene.element;
    bool const joins =
        element.kind == FaultKind::add_voter || element.kind == FaultKind::add_learner;
    bool const is_named =
        element.target.kind == TargetKind::node || element.target.kind == TargetKind::same;
    std::optional<View> const view =
        joins && is_named ? scene.cluster.partition_view(partition) : std::nullopt;
    if (!view) {
        return false;
    }
    Hosts const hosts = scene.targets.hosts(element.target);
    return !hosts.empty() && std::all_of(hosts.begin(), hosts.end(), [&](std::uint32_t host) {
        return scene.cluster.has_new_disk(host) &&
               view->members.is_voter(scene.cluster.member(host));
    });
}

class Administration final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        const Element& element = scene.element;
        std::uint32_t partition = element.target.partition;
        if (element.partition) {
            partition = *element.partition;
        } else if (element.target.kind == TargetKind::coordinator && scene.members != nullptr) {
            partition = scene.members->offsets_partition();
        } else if (!has_partition(element.target)) {
            std::vector<std::uint32_t> existing = scene.topics.existing_partitions();
            if (element.kind == FaultKind::delete_records) {
                std::erase_if(existing,
                              [&](std::uint32_t one) { return scene.holds_offsets(one); });
            }
            if (existing.empty()) {
                return false;
            }
            partition = existing[scene.random.below(existing.size())];
        }
        if (has_joined(scene, partition)) {
            scene.hosts = scene.targets.hosts(element.target);
            scene.effective = true;
            return true;
        }
        std::optional<broker::AdminRequested> const request = compose(scene, partition);
        if (request && is_reassignment(element)) {
            return reassign(scene, request->partition,
                            std::get<broker::ChangeMembers>(request->what).voters);
        }
        if (!request || !scene.topics.administrate(*request)) {
            return false;
        }
        if (element.kind == FaultKind::transfer_leader) {
            transfers_ = partition;  // the fault becomes effective once the successor leads
            transfers_before_ = scene.cluster.activity(scene.hosts.front()).transfers;
        } else {
            scene.effective = true;
        }
        return true;
    }
    [[nodiscard]] bool lasting() const override { return false; }
    /// A scripted fault retries indefinitely; a random one gives up after a while.
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        Time const now = scene.now();
        if (!asked_since_) {
            asked_since_ = now;
        }
        bool const by_chance = is_by_chance(scene.element);
        bool const goes_on =
            !by_chance || now < *asked_since_ + scene.cluster.largest_election_timeout() * patience;
        Duration const wait = by_chance ? until_leader_free * 5 : until_leader_free;
        return goes_on ? std::optional{wait} : std::nullopt;
    }
    void on_leader(FaultScene& scene, std::uint32_t host, std::uint32_t partition) override {
        if (transfers_ == partition) {
            transfers_.reset();
            // The transfer worked only if its target leads and has received a TimeoutNow: the
            // target of an abandoned transfer may also win an ordinary election.
            scene.effective = !scene.hosts.empty() && scene.hosts.front() == host &&
                              scene.cluster.activity(host).transfers > transfers_before_;
        }
    }
    [[nodiscard]] bool watches_leaders() const override { return true; }
    /// A leader may refuse, or lose leadership before it is done, so a missing effect proves
    /// nothing.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        (void)chances;
        return false;
    }

private:
    std::optional<Time> asked_since_;         // the time of the first attempt
    std::optional<std::uint32_t> transfers_;  // the partition whose transfer is pending
    // The number of TimeoutNow messages that the transfer's target had received before the request.
    std::uint64_t transfers_before_ = 0;
};

}  // namespace

std::unique_ptr<ActiveFault> make_administration() {
    return std::make_unique<Administration>();
}

}  // namespace brokersim
