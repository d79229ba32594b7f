// Requests to the leader of a partition: leadership transfers, membership changes and record
// deletion. Each request is built from the leader's state at the time when its fault fires.
#include "faults/kinds/kinds.h"
#include "sim/systems/system.h"

#include <algorithm>
#include <iterator>

namespace brokersim {
namespace arg {

constexpr auto with =
    Argument<std::uint32_t>{"with", "the broker that takes its place; any: a random one"}
        .as(ValueType::word)
        .of("any n1 n2 n3 n4 n5 n6 n7 n8 n9")
        .omitted_if_default();
constexpr auto asks_early =
    Argument<bool>{"asks_early",
                   "whether to ask even a leader that has not committed an entry in its term"}
        .broker_only();
constexpr auto then_after =
    Argument<Duration>{"then_after", "time until the client cancels or replaces its reassignment"}
        .range({}, hour)
        .omitted_if_default()
        .broker_only();
constexpr auto any_shape =
    Argument<bool>{"any_shape",
                   "whether each broker draws if it becomes a voter, a learner or no member; else "
                   "the learners and the number of voters stay"}
        .omitted_if_default();
constexpr auto percent =
    Argument<std::uint32_t>{"percent", "share of the readable records to delete, in percent"}
        .range(1, 100)
        .or_else(50);

}  // namespace arg

namespace {

using broker::Member;
using Members = std::vector<Member>;
using View = PartitionView;

constexpr Duration until_leader_free{3'000'000};  // retry interval while no leader accepts

enum class Ask : std::uint8_t {
    transfer_leader,
    add_voter,
    remove_voter,
    add_learner,
    promote,
    replace_voter,
    joint_change,
    move,
    delete_records,
};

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
std::optional<broker::ChangeMembers> change_of_one(FaultScene& scene, Ask kind,
                                                   std::uint32_t partition, const View& view,
                                                   const ReplicaRoles& roles) {
    bool const joins = kind == Ask::add_voter || kind == Ask::add_learner;
    bool const leaves = kind == Ask::remove_voter || kind == Ask::replace_voter;
    if (kind == Ask::remove_voter && view.members.voters.size() < 2) {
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
        join(kind == Ask::add_learner ? change.learners : change.voters,
             scene.cluster.member(host));
    }
    if (kind == Ask::replace_voter) {
        Hosts replacements = roles.outside();
        std::ranges::copy(roles.learners(), std::back_inserter(replacements));
        std::erase_if(replacements, [&](std::uint32_t one) {
            return scene[arg::with] != 0 && scene[arg::with] != one + 1;
        });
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

/// Makes the brokers of the target the voters.
std::optional<broker::ChangeMembers> named_voters(FaultScene& scene, const View& view) {
    broker::ChangeMembers change;
    scene.hosts = scene.targets.hosts(scene.element.target);
    for (std::uint32_t const host : scene.hosts) {
        join(change.voters, scene.cluster.member(host));
    }
    return change.voters.empty() || change.voters == view.members.voters ? std::nullopt
                                                                         : std::optional{change};
}

std::optional<broker::AdminRequested> compose(FaultScene& scene, Ask kind,
                                              std::uint32_t partition) {
    std::optional<View> const view = scene.cluster.partition_view(partition);
    // A leader must refuse the request until it has committed an entry in its own term. So wait for
    // that commit, unless the fault is meant to ask too early.
    if (!view || (!view->high_watermark && !scene[arg::asks_early])) {
        return std::nullopt;
    }
    ReplicaRoles const roles{scene, *view, partition};
    broker::AdminRequested request;
    request.partition = broker::PartitionId{partition};
    request.number = scene.index;
    if (kind == Ask::transfer_leader) {
        Hosts others = roles.voters();
        std::erase(others, view->leader);
        scene.hosts = pick_broker(scene, partition, others);
        if (scene.hosts.empty()) {
            return std::nullopt;
        }
        request.what = broker::TransferLeadership{broker::BrokerId{scene.hosts.front() + 1}};
        return request;
    }
    if (kind == Ask::delete_records) {
        std::int64_t const records = view->high_watermark->value() - view->log_start.value();
        std::int64_t const gone = records * scene[arg::percent] / 100;
        if (gone == 0) {
            return std::nullopt;
        }
        scene.hosts = {view->leader};
        request.what = broker::DeleteRecords{view->log_start + gone};
        return request;
    }
    std::optional<broker::ChangeMembers> const change =
        kind == Ask::move           ? named_voters(scene, *view)
        : kind != Ask::joint_change ? change_of_one(scene, kind, partition, *view, roles)
        : scene[arg::any_shape]     ? drawn_roles(scene, *view, roles)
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
                    .second_after = element[arg::then_after]};
    if (is_by_chance(element)) {
        order.until = scene.now() + scene.patience();
    }
    if (element[arg::then] == AfterMove::cancel) {
        order.second.emplace();
    } else if (element[arg::then] == AfterMove::replace) {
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
bool has_joined(const FaultScene& scene, Ask kind, std::uint32_t partition) {
    const Element& element = scene.element;
    bool const joins = kind == Ask::add_voter || kind == Ask::add_learner;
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
    explicit Administration(Ask kind) : kind_{kind} {}

    bool begin(FaultScene& scene) override {
        const Element& element = scene.element;
        std::uint32_t partition = element.target.partition;
        if (std::optional<std::uint32_t> const named = named_partition(element)) {
            partition = *named;
        } else if (element.target.kind == TargetKind::coordinator && scene.members != nullptr) {
            partition = scene.members->offsets_partition();
        } else if (!has_partition(element.target)) {
            std::vector<std::uint32_t> existing = scene.topics.existing_partitions();
            if (kind_ == Ask::delete_records) {
                std::erase_if(existing,
                              [&](std::uint32_t one) { return scene.holds_offsets(one); });
            }
            if (existing.empty()) {
                return false;
            }
            partition = existing[scene.random.below(existing.size())];
        }
        if (has_joined(scene, kind_, partition)) {
            scene.hosts = scene.targets.hosts(element.target);
            scene.effective = true;
            return true;
        }
        std::optional<broker::AdminRequested> const request = compose(scene, kind_, partition);
        if (request && sends_requests(element)) {
            return reassign(scene, request->partition,
                            std::get<broker::ChangeMembers>(request->what).voters);
        }
        if (!request || !scene.topics.administrate(*request)) {
            return false;
        }
        if (kind_ == Ask::transfer_leader) {
            transfers_ = partition;  // the fault becomes effective once the successor leads
            transfers_before_ = scene.cluster.activity(scene.hosts.front()).transfers;
        } else {
            scene.effective = true;
        }
        return true;
    }
    [[nodiscard]] bool lasting() const override { return false; }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return scene.ask_again(until_leader_free * (is_by_chance(scene.element) ? 5 : 1));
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

private:
    Ask kind_;
    std::optional<std::uint32_t> transfers_;  // the partition whose transfer is pending
    // The number of TimeoutNow messages that the transfer's target had received before the request.
    std::uint64_t transfers_before_ = 0;
};

/// Cancels or replaces half of the reassignments, mostly while they are under way.
void draw_reassignment(SwarmDraw& d) {
    if (d.one_in(2)) {
        d.set(arg::then, d.one_in(2) ? AfterMove::cancel : AfterMove::replace);
        d.set(arg::then_after,
              ms * d.random.log_uniform(1, d.phase.timeout.nanoseconds() / ms.nanoseconds() + 1) -
                  ms);
    }
}

/// Clients of brokerd can only reassign, but an order to the leader changes voters at times at
/// which a reassignment would wait.
void draw_change_of_voters(SwarmDraw& d) {
    d.set(arg::reassigns, !d.one_in(3));
    if (d.element[arg::reassigns]) {
        draw_reassignment(d);
    }
}

/// Draws the partition of the fault, and returns its id.
std::uint32_t draw_partition(SwarmDraw& d) {
    bool const spares_offsets =
        d.element.kind->has(Trait::deletes_records) && !d.phase.groups.empty();
    auto const partition = static_cast<std::uint32_t>(
        d.random.below(d.phase.partitions.size() - (spares_offsets ? 1 : 0)));
    d.element.set(arg::partition.key, partition, d.phase.partitions[partition]);
    return partition;
}

/// No broker can join a partition that all brokers hold, and only a learner can be promoted. These
/// changes are still in progress when the fault fires, so it retries until they are done.
template <Ask kind>
void prepare_to_join(SwarmDraw& d) {
    if (d.phase.brokers < 2) {
        return;
    }
    std::uint32_t const partition = draw_partition(d);
    Duration const step = d.tenths_of_timeout(2, 20);
    auto const change = [&](std::string_view name, std::string_view role, Duration ahead) {
        d.add_before(name, role, ahead)
            .set(arg::partition.key, partition, d.phase.partitions[partition]);
    };
    if (d.phase.replicas[partition] >= d.phase.brokers) {
        change("remove_voter", "room", kind == Ask::promote ? step * 2 : step);
    }
    if (kind == Ask::promote) {
        change("add_learner", "learner", step);
    }
}

/// Isolates the leader before two in three leadership transfers and record deletions. The old
/// leader returns with entries that no other broker has, and then either finds records deleted or
/// gets the leadership back.
template <Ask kind>
void isolate_leader(SwarmDraw& d) {
    if (d.phase.brokers < 3 || d.one_in(3)) {
        return;
    }
    std::uint32_t const partition = draw_partition(d);
    Duration const before = d.tenths_of_timeout(25, 60);
    Duration const rest = d.tenths_of_timeout(2, 20);
    Element& away = d.add_before("partition", "absence", before);
    away.target = plain_target(TargetKind::all);
    away.lasts = kind == Ask::transfer_leader ? before - rest : before + rest;
    away.shape = Shape::groups;
    away.groups = {{d.phase.role(TargetKind::leader, partition)}, {plain_target(TargetKind::rest)}};
    if (!d.one_in(4)) {
        away.groups.front().push_back(plain_target(TargetKind::clients));
    }
    if (kind == Ask::transfer_leader) {
        d.element.target = d.phase.role(TargetKind::former_leader, partition);
    }
}

void check_successor(WrittenFault& fault) {
    for (const Target& target : fault.targets) {
        if (target.kind == TargetKind::leader &&
            named_partition(fault.element).value_or(target.partition) == target.partition) {
            fault.warn("/target", "this transfers nothing: the target is the successor",
                       "name a follower");
        }
    }
}

void check_replacement(WrittenFault& fault) {
    if (std::uint32_t const number = fault[arg::with]; number > 0) {
        check_target_exists(
            fault.m,
            {.kind = TargetKind::node, .number = number, .text = "n" + std::to_string(number)},
            fault.at + "/args/with");
    }
}

void ask_once(LiveFit& fit) {
    if (fit.element[arg::then] != AfterMove::wait) {
        fit.impossible = {"then", "the administrator of a live run asks only once"};
    } else if (fit.element[arg::asks_early]) {
        fit.note = " asks as soon as a broker leads: nothing outside shows what it has committed";
    }
}

/// Completes the descriptor of a request to a leader.
FaultType asking(Ask kind, FaultType type) {
    type.make = make<Administration>(kind);
    // A leader may refuse, or lose leadership before it is done.
    type.impact = Impact::uncertain;
    // A live run changes voters through Kafka's AlterPartitionReassignments request.
    type.live = type.argument(arg::then.key) != nullptr ? Live::own_brokers : Live::nowhere;
    type.fit = ask_once;
    if (type.unfit.empty()) {
        type.unfit = "its description does not set changes_members";
        type.unless = &sys::Description::changes_members;
    }
    return type;
}

}  // namespace

std::vector<FaultType> partition_admin_kinds() {
    using enum Ask;
    using enum Trait;
    constexpr std::string_view one_at_a_time = "a system changes one member at a time";
    std::vector<ArgumentRow> const of_voters = {arg::asks_early, arg::reassigns, arg::then,
                                                arg::then_after, arg::partition};
    return {
        asking(transfer_leader, {.name = "transfer_leader",
                                 .text = "leadership of a partition is transferred to this broker",
                                 .traits = {asks_leader},
                                 .args = {arg::partition},
                                 .swarm = {40, 60},
                                 .prepare = isolate_leader<transfer_leader>,
                                 .check = check_successor,
                                 .unfit = "its description does not set transfers_leadership",
                                 .unless = &sys::Description::transfers_leadership}),
        asking(add_voter, {.name = "add_voter",
                           .text = "this broker becomes a voter of a partition",
                           .traits = {asks_leader, changes_voters, moves_replicas},
                           .args = of_voters,
                           .swarm = {20, 80},
                           .draw = draw_change_of_voters,
                           .prepare = prepare_to_join<add_voter>}),
        asking(remove_voter, {.name = "remove_voter",
                              .text = "this voter is removed from a partition, even if it is the "
                                      "leader of the partition",
                              .traits = {asks_leader, changes_voters},
                              .args = of_voters,
                              .swarm = {15, 100},
                              .draw = draw_change_of_voters}),
        asking(add_learner, {.name = "add_learner",
                             .text = "this broker becomes a learner (non-voter) of a partition",
                             .traits = {asks_leader, changes_voters, moves_replicas},
                             .args = {arg::asks_early, arg::partition},
                             .swarm = {20, 80},
                             .prepare = prepare_to_join<add_learner>}),
        asking(promote, {.name = "promote",
                         .text = "a learner of a partition becomes a voter",
                         .target = TargetUse::none,
                         .traits = {asks_leader, changes_voters},
                         .args = {arg::asks_early, arg::partition},
                         .swarm = {30, 80},
                         .prepare = prepare_to_join<promote>}),
        asking(replace_voter,
               {.name = "replace_voter",
                .text = "another broker replaces this voter of a partition in one change",
                .traits = {asks_leader, uses_admin, changes_voters, moves_replicas},
                .args = {arg::asks_early, arg::then, arg::then_after, arg::partition, arg::with},
                .swarm = {20, 80},
                .draw = draw_reassignment,
                .prepare = prepare_to_join<replace_voter>,
                .check = check_replacement,
                .unfit = one_at_a_time}),
        asking(move, {.name = "reassign",
                      .text = "a partition moves to these brokers, and from all others",
                      .traits = {asks_leader, uses_admin, changes_voters, moves_replicas},
                      .placement = Placement::never,
                      .args = {arg::then, arg::then_after, arg::partition},
                      .unfit = one_at_a_time}),
        asking(joint_change, {.name = "joint_change",
                              .text = "a random set of brokers becomes the voters, in one change",
                              .target = TargetUse::none,
                              .traits = {asks_leader, changes_voters, moves_replicas},
                              .args = {arg::asks_early, arg::reassigns, arg::then, arg::then_after,
                                       arg::any_shape, arg::partition},
                              .swarm = {20, 80},
                              .draw =
                                  [](SwarmDraw& d) {
                                      draw_change_of_voters(d);
                                      d.set(arg::any_shape, d.one_in(2));
                                  },
                              .unfit = one_at_a_time}),
        asking(delete_records, {.name = "delete_records",
                                .text = "the oldest records of a partition are deleted",
                                .target = TargetUse::none,
                                .traits = {asks_leader, deletes_records},
                                .args = {arg::partition, arg::percent},
                                .swarm = {50, 40},
                                .draw = [](SwarmDraw& d) { d.log_uniform(arg::percent, 1, 100); },
                                .prepare = isolate_leader<delete_records>,
                                .unfit = needs_broker}),
    };
}

}  // namespace brokersim
