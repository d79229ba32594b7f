// What operators do to a cluster, rightly or wrongly: forced recoveries, drills and requests.
#include "faults/kinds/kinds.h"

#include <algorithm>

namespace brokersim {
namespace arg {

constexpr auto drill_action =
    Argument<DrillAction>{"action", "what the operator does; any: drawn"}.of(
        "any incomplete_copy wrong_flags migration other_flags foreign_directory added_topic "
        "repair wrong_repair older_copy full_disk restart start orders frames");
constexpr auto asks =
    Argument<RequestWord>{"asks", "what the client sends; any: drawn for each request"}.of(
        "any api_versions metadata describe_configs create_topics delete_topics create_partitions "
        "list_reassignments cancel_reassignment wrong_reassignment unsupported_feature "
        "invalid_batch too_long other_version unknown_api malformed");
constexpr auto requests = Argument<std::uint32_t>{"requests", "number of requests to each target"}
                              .range(1, 1'000)
                              .or_else(1);

}  // namespace arg

namespace {

// The retry interval while the partition still has a quorum or a leader.
constexpr Duration until_leaderless{50'000'000};

/// Unsafe recovery: a quorum is down, and an operator lets the remaining voters continue without
/// it.
///
/// A broker that is down at that time is lost permanently: its disk is replaced before it may start
/// again, as manuals of such procedures demand, because old voters that return could form a quorum
/// among themselves. The disk of a learner is replaced as well: it may hold entries that the
/// remaining voters lack, and consider them committed. This always exceeds the budget. Entries that
/// only the lost brokers held may be lost (T16) and are reported as such; records that are served
/// afterwards must still be the ones that were sent. Sources: KIP-966 (unclean election),
/// CockroachDB and TiKV (recovery from loss of quorum).
class ForcedReconfiguration final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (!scene.damage->may_exceed_budget()) {
            scene.refusal = "a forced reconfiguration loses what only the others hold";
            return false;
        }
        for (std::uint32_t partition = 0; partition < scene.cluster.partitions(); ++partition) {
            if (named_partition(scene.element).value_or(partition) == partition) {
                force(scene, partition);
            }
        }
        std::sort(scene.hosts.begin(), scene.hosts.end());
        scene.refused_in_part = !forced_.empty() && !scene.refusal.empty();
        return !forced_.empty();
    }
    [[nodiscard]] bool lasting() const override { return !waiting_.empty(); }
    void on_stage(FaultScene& scene) override { ask(scene); }
    /// Waits until a quorum is down.
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        constexpr std::uint32_t tries = 200;
        return scene.refusal.empty() && scene.attempts < tries ? std::optional{until_leaderless}
                                                               : std::nullopt;
    }
    /// The fault takes effect when the remaining voters elect a leader without the old quorum.
    void on_leader(FaultScene& scene, std::uint32_t host, std::uint32_t partition) override {
        bool const left =
            std::find(scene.hosts.begin(), scene.hosts.end(), host) != scene.hosts.end();
        bool const forced = std::find(forced_.begin(), forced_.end(), partition) != forced_.end();
        scene.effective = scene.effective || (left && forced);
    }
    [[nodiscard]] bool watches_leaders() const override { return true; }

private:
    void force(FaultScene& scene, std::uint32_t partition) {
        std::optional<ReplicaSet> const members = scene.cluster.newest_members(partition);
        if (!members) {
            return;
        }
        broker::ForceMembers left;
        Hosts gone;
        for (const broker::Member& member : members->all()) {
            std::uint32_t const host = member.id.value() - 1;
            bool const same_disk = scene.cluster.member(host) == member;
            if (same_disk && scene.cluster.is_serving(host)) {
                if (members->is_voter(member)) {
                    left.voters.push_back(member);
                } else {
                    // A learner may hold more entries than the remaining voters.
                    gone.push_back(host);
                }
            } else if (same_disk && scene.cluster.is_up(host)) {
                return;  // the broker is still starting, and may hold entries that the others need
            } else if (same_disk) {
                gone.push_back(host);
            }
        }
        // A replica outside the known configuration may hold entries from a lost leader, so it is
        // replaced too.
        for (std::uint32_t host = 0; host < scene.cluster.brokers(); ++host) {
            if (!members->contains(scene.cluster.member(host)) &&
                scene.damage->stored(host, partition).has_stored) {
                gone.push_back(host);
            }
        }
        auto const is_mostly_left = [&](const std::vector<broker::Member>& voters) {
            return 2 * std::ranges::count_if(voters,
                                             [&](const broker::Member& voter) {
                                                 return std::ranges::binary_search(left.voters,
                                                                                   voter);
                                             }) >
                   std::ssize(voters);
        };
        if (left.voters.empty() || (is_mostly_left(members->voters) &&
                                    (!members->joint() || is_mostly_left(members->outgoing)))) {
            return;
        }
        if (BudgetAnswer const limit = scene.damage->peek_max_damaged(gone); !limit.allowed) {
            scene.refusal = limit.why;
            return;
        }
        std::vector<Waiting> refused;
        for (const broker::Member& voter : left.voters) {
            std::uint32_t const host = voter.id.value() - 1;
            if (!scene.topics.force_members(host, partition, left, scene.index)) {
                refused.push_back({host, partition, left});
            }
        }
        if (refused.size() == left.voters.size()) {
            return;  // all remaining voters still follow a leader
        }
        waiting_.insert(waiting_.end(), refused.begin(), refused.end());
        if (!refused.empty()) {
            scene.stage_in(until_leaderless);
        }
        for (std::uint32_t const host : gone) {
            (void)scene.damage->ask_budget(host, DamageClass::detectable, scene.element.id);
            bool const was_up = scene.cluster.is_up(host);
            scene.damage->replace_disk(host, {}, true);
            if (was_up) {
                scene.processes.start(host);
            }
        }
        forced_.push_back(partition);
        for (const broker::Member& voter : left.voters) {
            std::uint32_t const host = voter.id.value() - 1;
            if (std::find(scene.hosts.begin(), scene.hosts.end(), host) == scene.hosts.end()) {
                scene.hosts.push_back(host);
            }
        }
    }

    /// Repeats the request to brokers that refused, until they accept it or receive the
    /// configuration from their leader.
    void ask(FaultScene& scene) {
        std::erase_if(waiting_, [&](const Waiting& one) {
            return scene.cluster.is_serving(one.host) &&
                   scene.topics.force_members(one.host, one.partition, one.left, scene.index);
        });
        if (!waiting_.empty()) {
            scene.stage_in(until_leaderless);
        }
    }

    struct Waiting {
        std::uint32_t host;
        std::uint32_t partition;
        broker::ForceMembers left;
    };
    std::vector<Waiting> waiting_;
    std::vector<std::uint32_t> forced_;  // the partitions whose voters were forced
};

// The fault repeats its reassignment request at this interval, because a restart forgets it.
constexpr Duration between_reassignments{500'000'000};

/// An operator recovers a partition that has lost its majority, as with `brokerd
/// --force-leader`. The replica with the most advanced log continues alone, even a learner or a
/// damaged one, and the partition is then reassigned to its original brokers.
///
/// Unlike force_reconfigure, this replaces no disk: the other replicas return with their old logs.
class ForcedLeader final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (!scene.damage->may_exceed_budget()) {
            scene.refusal = "a forced leader may lack committed records";
            return false;
        }
        for (std::uint32_t const partition : scene.topics.existing_partitions()) {
            if (named_partition(scene.element).value_or(partition) == partition &&
                scene.topics.replica_to_force(partition)) {
                bool const is_forced = force(scene, partition);
                if (is_forced) {
                    scene.stage_in(until_leaderless);
                }
                return is_forced;
            }
        }
        choice_.reset();
        return false;
    }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return scene.refusal.empty() ? std::optional{until_leaderless} : std::nullopt;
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
        scene.stage_in(until_leaderless);
    }
    void on_leader(FaultScene& scene, std::uint32_t host, std::uint32_t partition) override {
        scene.effective |= partition == partition_ && scene.hosts == std::vector{host};
    }
    [[nodiscard]] bool watches_leaders() const override { return true; }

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

bool play_drill(FaultScene& scene) {
    DrillAction const action = scene.draw_if_any(arg::drill_action);
    // A stream of its own, so that the drill is the same once its action is written down.
    broker::Random seeds = scene.stream("drill");
    for (std::uint32_t const host : scene.hosts) {
        scene.effective = scene.drills->drill(host, action, seeds.next()) || scene.effective;
    }
    return scene.effective;
}

bool send_requests(FaultScene& scene) {
    for (std::uint32_t const host : scene.hosts) {
        for (std::uint32_t i = 0; i < scene[arg::requests]; ++i) {
            RequestWord const word = scene[arg::asks] == RequestWord::any
                                         ? scene.draw_word(arg::asks)
                                         : scene[arg::asks];
            scene.admin->request(scene.index, host, word, scene.random.next());
        }
    }
    return true;
}

}  // namespace

std::vector<FaultType> operator_kinds() {
    using enum Trait;
    return {
        {.name = "force_reconfigure",
         .text = "the remaining brokers are forced to continue alone; all others are permanently "
                 "removed",
         .target = TargetUse::none,
         .traits = {beyond_budget, changes_voters},
         .args = {arg::partition.means(
             "partition, as topic/number; default: all that lack a quorum")},
         .make = make<ForcedReconfiguration>(),
         // The remaining voters may go down before they elect a leader.
         .impact = Impact::uncertain,
         .unfit = needs_broker},
        {.name = "force_leader",
         .text = "the furthest replica goes on alone; the others rejoin",
         .target = TargetUse::none,
         .traits = {beyond_budget, uses_admin, changes_voters},
         .args = {arg::partition.means(
             "partition, as topic/number; default: the first that lacks a quorum")},
         .make = make<ForcedLeader>(),
         // The broker may go down before it leads.
         .impact = Impact::uncertain,
         .unfit = needs_broker},
        {.name = "drill",
         .text = "an operator starts or repairs a copy of this broker, maybe wrongly",
         .args = {arg::drill_action},
         .make = at_once(play_drill),
         .swarm = {50, 30},
         // A plain start is cheap, and wrong files may exist only for a moment.
         .draw =
             [](SwarmDraw& d) {
                 if (d.one_in(2)) {
                     d.set(arg::drill_action, DrillAction::start);
                 }
             },
         .unfit = needs_broker},
        {.name = "request",
         .text = "a client sends this broker administrative or wrong requests",
         .traits = {uses_admin},
         .args = {arg::asks, arg::requests},
         .make = at_once(send_requests),
         // The broker may be down or cut off until the client gives up.
         .impact = Impact::uncertain,
         .swarm = {50, 60},
         .draw = [](SwarmDraw& d) { d.uniform(arg::requests, 1, 6); },
         .unfit = needs_broker},
    };
}

}  // namespace brokersim
