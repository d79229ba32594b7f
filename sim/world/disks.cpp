// Counts the intact copies of each entry for the damage budget, and applies power losses and disk
// replacements.
#include "sim/world/disks.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "sim/world/cluster.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

namespace brokersim {

using broker::LogIndex;
using broker::PartitionId;

namespace {

bool plans(const RunConfig& config, FaultKind kind) {
    return std::ranges::find(config.plan, kind, &Element::kind) != config.plan.end();
}

}  // namespace

Disks::Disks(Oracle& oracle, Cluster& cluster)
    : oracle_{oracle},
      losses_{oracle.losses()},
      cluster_{cluster},
      plans_lost_fsync_{plans(oracle.config, fault_kind("lost_fsync"))},
      plans_sync_error_{plans(oracle.config, fault_kind("sync_error"))} {}

VirtualDisk& Disks::disk(std::uint32_t host) {
    return *cluster_[host].disk;
}

// ---------------------------------------------------------------------------------------------
// The state of a disk

bool Disks::can_vote(const Host& host, PartitionId partition) const {
    return host.state != HostState::refuses && !host.disk->files().is_damaged() &&
           !oracle_.withholds_vote(host, partition);
}

Unreadable Disks::unreadable_on(const Host& host, WrongReads which) const {
    const VirtualDisk& disk = *host.disk;
    if (!disk.faults().damage.any() && !disk.faults().errors.any() &&
        !losses_.disk(host.number).lost_synced_data) {
        return {};
    }
    return [&disk, which](std::uint32_t inode, std::uint64_t begin, std::uint64_t end) {
        return disk.faults().damage.is_damaged(inode, begin, end, which);
    };
}

bool Disks::is_undamaged(const Host& host) const {
    return host.state != HostState::refuses && !losses_.disk(host.number).lost_synced_data &&
           !host.disk->files().is_damaged() && !oracle_.withholds_vote(host) &&
           losses_.has_caught_up(host.number) && !has_lost_voter(host);
}

bool Disks::has_lost_voter(const Host& host) const {
    broker::Member const present = cluster_.member(host.index());
    auto const is_lost = [&](const broker::Member& voter) {
        return voter.id == present.id && voter != present;
    };
    return std::ranges::any_of(cluster_.lives.existing_partitions(), [&](std::uint32_t partition) {
        return std::ranges::any_of(oracle_.configurations_of(PartitionId{partition}, false),
                                   [&](const auto* members) {
                                       return std::ranges::any_of(members->voters, is_lost) ||
                                              std::ranges::any_of(members->outgoing, is_lost);
                                   });
    });
}

void Disks::note_reverting(const Host& host) {
    std::vector<LogIndex> committed;
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        committed.push_back(oracle_.model()[info.id].committed.last_index());
    }
    losses_.note_reverting(host.number, committed);
}

bool Disks::has_open_vote(const Host& host, PartitionId partition, broker::Term term) const {
    const broker::Replica* const replica = host.serving(partition);
    bool const asks = replica != nullptr &&
                      std::holds_alternative<broker::raft::Candidate>(replica->raft().role()) &&
                      replica->raft().term() <= term;
    broker::HardState const stored = truth().hard_state(host.number, partition);
    bool const gives =
        stored.term < term || (stored.term == term && stored.vote == broker::BrokerId{});
    return asks || gives;
}

// ---------------------------------------------------------------------------------------------
// The budget

CopiesView Disks::copies_of(std::uint32_t target, PartitionId partition, DamageClass damage) const {
    const Hosts& hosts = cluster_.hosts();
    CopiesView view;
    view.target = target;
    for (const Host& host : hosts) {
        view.damaged.push_back(!can_vote(host, partition));
    }
    view.holds.assign(hosts.size(), true);
    // Damage that a broker cannot detect may revert its disk, so earlier Raft configurations count
    // too: it may use one again, and vote in it with brokers that never received the next one.
    bool const former = damage != DamageClass::detectable;
    std::vector<std::uint32_t> set;
    set.reserve(hosts.size());
    for (const broker::raft::Configuration* const configuration :
         oracle_.configurations_of(partition, former)) {
        for (const std::vector<broker::Member>* const voters :
             {&configuration->voters, &configuration->outgoing}) {
            set.clear();
            for (const broker::Member& voter : *voters) {
                set.push_back(voter.id.value() - 1);
                if (hosts[set.back()].disk_uuid != voter.disk) {
                    // A voter whose disk was replaced never answers, so it counts as damaged.
                    view.damaged[set.back()] = true;
                }
            }
            if (!set.empty() && std::ranges::find(view.voter_sets, set) == view.voter_sets.end()) {
                view.voter_sets.push_back(set);
            }
        }
    }
    if (damage == DamageClass::amnesia) {
        view.forgot_before = losses_.votes_forgotten();
        view.founded_alone = oracle_.topics.partition(partition).replicas ==
                             std::vector{broker::BrokerId{target + 1}};
        broker::Term const term = truth().hard_state(target + 1, partition).term;
        for (const Host& host : hosts) {
            view.vote_open.push_back(has_open_vote(host, partition, term));
        }
    }
    // Chain hashes are cumulative: a log that holds the last entry holds every one before it.
    auto const count = [&](auto log_of) {
        const FoldedLog& promised = log_of(target + 1);
        if (const Link* const last = promised.at(promised.last_index())) {
            for (std::uint32_t host = 0; host < hosts.size(); ++host) {
                view.holds[host] =
                    view.holds[host] && log_of(host + 1).holds(promised.last_index(), last->chain);
            }
        }
    };
    count([&](std::uint32_t node) -> const FoldedLog& {
        return truth().stored_log(node, partition);
    });
    if (damage != DamageClass::detectable) {
        // Unless logs are synced before they count as stored, a power loss may remove unsynced
        // copies without consulting the budget. Only synced copies are certain.
        count([&](std::uint32_t node) -> const FoldedLog& {
            return truth().durable_log(node, partition);
        });
    }
    return view;
}

bool Disks::would_revert_members() const {
    return std::any_of(oracle_.topics.partitions().begin(), oracle_.topics.partitions().end(),
                       [this](const broker::PartitionInfo& info) {
                           return oracle_.life(info.id).exists &&
                                  oracle_.model()[info.id].committed.changed_at() != LogIndex{};
                       });
}

BudgetAnswer Disks::peek_max_damaged(std::span<const std::uint32_t> hosts) const {
    std::optional<std::int64_t> const most = oracle_.config.limits.max_damaged;
    if (!most) {
        return {};
    }
    std::int64_t const damaged = std::ranges::count_if(cluster_.hosts(), [&](const Host& host) {
        return std::ranges::find(hosts, host.index()) != hosts.end() || !is_undamaged(host);
    });
    if (damaged <= *most) {
        return {};
    }
    return {
        false,
        fmt::format("{} brokers would be damaged at a time, and max_damaged is {}", damaged, *most),
        true};
}

BudgetAnswer Disks::peek_budget(std::uint32_t index, DamageClass damage) const {
    if (BudgetAnswer limit = peek_max_damaged({&index, 1}); !limit.allowed) {
        return limit;
    }
    // A broker that forgets a membership change may form a quorum of the old configuration while
    // the others use the new one. A term could then have two leaders, which no budget allows.
    bool const always = damage != DamageClass::detectable && would_revert_members();
    BudgetAnswer strictest;
    auto const is_deleted = [this](const auto& info) { return oracle_.life(info.id).is_deleted; };
    if (damage != DamageClass::detectable &&
        std::ranges::any_of(oracle_.topics.partitions(), is_deleted)) {
        strictest = {false, "a disk that reverts may bring back a topic that was deleted", always};
    }
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        // Once the damage budget has refused, go on only to look for a refusal that even the budget
        // mode `beyond` cannot override. Only the rules about forgotten votes produce one.
        if (!strictest.allowed && (strictest.always || damage != DamageClass::amnesia)) {
            break;
        }
        if (!oracle_.life(info.id).exists) {
            continue;
        }
        BudgetAnswer const answer = within_budget(damage, copies_of(index, info.id, damage));
        if (!answer.allowed && (strictest.allowed || answer.always)) {
            strictest = {false,
                         fmt::format("damage budget of {} on n{}: {}",
                                     oracle_.topics.label(info.id), index + 1, answer.why),
                         answer.always || always};
        }
    }
    return strictest;
}

BudgetAnswer Disks::ask_budget(std::uint32_t host, DamageClass damage, std::string_view by) {
    BudgetAnswer answer = peek_budget(host, damage);
    if (may_exceed(answer)) {
        pass_budget(host, damage, by, answer.why);
        return {};
    }
    return answer;
}

void Disks::pass_budget(std::uint32_t host, DamageClass damage, std::string_view by,
                        std::string_view why) {
    losses_.disk(host + 1).next_power_loss = true;
    losses_.expect_damage(host + 1);
    exceed_budget(cluster_[host], damage, by, why);
}

void Disks::exceed_budget(const Host& host, DamageClass damage, std::string_view by,
                          std::string_view why) {
    constexpr std::array names = {"detectable damage", "silent loss", "forgotten votes"};
    std::string const reason = fmt::format(
        "{} of n{} by {} ({})", names[static_cast<std::size_t>(damage)], host.number, by, why);
    losses_.note_excess({oracle_.now(), reason}, damage != DamageClass::detectable);
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (cluster_.may_hold(host.index(), info.id.value())) {
            oracle_.recorder.declare_loss(oracle_.now_ns(), info.id.value(), reason);
        }
        if (damage != DamageClass::detectable) {
            // A disk that reverts may forget that the partition was deleted, so let its log
            // continue.
            oracle_.model()[info.id].let_go_on();
        }
    }
}

// ---------------------------------------------------------------------------------------------
// Power losses and disk replacement

bool Disks::syncs_may_lie(const DiskTraits& traits) const {
    return !only_tears(traits) || !traits.atomic_sectors;
}

bool Disks::only_tears(const DiskTraits& traits) const {
    return !plans_lost_fsync_ && !traits.syncs_lie &&
           !(traits.sync_failure == SyncFailure::late && plans_sync_error_);
}

// A voter whose disk silently returns to an older vote may vote twice in one term, and no system
// can prevent that without a second disk. The budget allows it only for `wipe`.
void Disks::keep_votes(Host& host) {
    host.disk->faults().lies.make_true([&](const DiskLies::Lie& lie) {
        std::optional<PartitionId> const partition = truth().state_of(host.number, lie.inode);
        if (!partition) {
            return false;
        }
        // A part of a write that was cut short holds no whole slot to compare.
        std::uint64_t const rest = lie.before.size() % broker::wal::hard_state_slot_stride;
        bool forgets = lie.offset % broker::wal::hard_state_slot_stride != 0 ||
                       (rest > 0 && rest < broker::wal::hard_state_slot_bytes);
        for (std::size_t at = 0; at < lie.before.size();
             at += broker::wal::hard_state_slot_stride) {
            auto const slot = broker::wal::decode_hard_state_slot(ByteSpan{lie.before}.subspan(at));
            forgets =
                forgets || (slot && slot->state != truth().hard_state(host.number, *partition));
        }
        if (forgets && lie.element != no_element) {
            oracle_.faults.mark_spared(lie.element, "a broker would forget its vote");
        }
        return forgets;
    });
}

void Disks::declare_lost_entries(const Host& host) const {
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (losses_.lost_last(host.number, info.id) > 0) {
            oracle_.declare_loss(info.id);
        }
    }
}

CrashReport Disks::lose_power(Host& host, const Survival& loss) {
    const DiskTraits& traits = host.disk->files().spec().traits;
    // A strict damage budget is consulted even if no sync has lied yet, so that its answer is the
    // same with and without the fault that makes syncs lie.
    bool const counts = oracle_.config.limits.budget == Budget::strict ||
                        host.disk->faults().lies.any() || !traits.atomic_sectors;
    bool const asks =
        syncs_may_lie(traits) && counts && host.disk->faults().lies.synced_writes() > 0;
    // A torn sector leaves the rest of the disk as evidence.
    DamageClass const damage = only_tears(traits) ? DamageClass::detectable : DamageClass::silent;
    BudgetAnswer const answer =
        asks ? peek_budget(host.index(), damage) : BudgetAnswer{false, "", true};
    if (losses_.disk(host.number).next_power_loss) {
        losses_.disk(host.number).while_down = true;
    }
    bool const beyond = may_exceed(answer);
    if (beyond) {
        losses_.disk(host.number).next_power_loss = true;
    }
    bool const lost = answer.allowed || beyond;
    if (lost) {
        note_reverting(host);
        keep_votes(host);
    }
    for (const DiskLies::Lie& lie : host.disk->faults().lies.told()) {
        if (!lost && lie.element != no_element) {
            oracle_.faults.mark_spared(lie.element, answer.why);
        }
    }
    std::optional<SurvivalShape> shape = survival_of(loss.shape);
    NamesFate names = NamesFate::drawn;
    if (loss.remains) {
        constexpr std::array shapes = {SurvivalShape::keep_all, SurvivalShape::drop_all,
                                       SurvivalShape::first_torn, SurvivalShape::last_torn};
        shape = shapes[static_cast<std::size_t>(*loss.remains)];
        bool const most = *loss.remains == Remains::keep_all || *loss.remains == Remains::max_torn;
        names = most ? NamesFate::kept : NamesFate::lost;
    }
    bool const is_checked = !syncs_may_lie(traits) && host.disk->faults().damage.bad_reads() == 0;
    if (is_checked) {
        oracle_.publish(HonestPowerLoss{host.number, false});
    }
    CrashReport const report =
        host.disk->crash_power(shape, lost ? LieFate::lost : LieFate::come_true, names);
    if (is_checked) {
        oracle_.publish(HonestPowerLoss{host.number, true});
    }
    if (report.lies_lost) {
        losses_.disk(host.number).lost_synced_data = true;
    }
    // The clean-shutdown mark may be among the lost data.
    host.stopped_cleanly = host.stopped_cleanly && !report.lies_lost;
    // Exceeding the damage budget is recorded only if synced data was really lost.
    if (beyond && report.lies_lost) {
        losses_.disk(host.number).while_down = true;
        exceed_budget(host, DamageClass::silent, "syncs that lied", answer.why);
    }
    credit_disk(host, oracle_.faults);
    declare_lost_entries(host);
    return report;
}

void Disks::replace_disk(std::uint32_t index, const DiskImage& image, bool new_identity) {
    Host& host = cluster_[index];
    cluster_.crash(index, CrashKind::power);
    if (!new_identity) {
        note_reverting(host);
    }
    if (losses_.disk(host.number).while_down) {
        // The power loss was allowed to lose synced data. Extend that excuse to the loss of the
        // whole disk.
        losses_.disk(host.number).next_power_loss = true;
    }
    CHECK(host.disk->operations().none_in_flight());
    host.disk->files().replace(image);
    host.stopped_cleanly = false;
    host.has_empty_disk = image.empty();
    if (image.empty()) {
        // The empty disk has forgotten its term and vote. The damage budget allowed this only if no
        // candidate can ask for a vote in that term again.
        if (!new_identity) {
            losses_.note_forgotten_votes();
        }
        oracle_.publish(DiskEmptied{host.number});
    }
    if (new_identity) {
        host.disk_uuid = broker::DiskUuid{broker::fold64(host.disk_uuid.value(), ++host.disks)};
        oracle_.truth().identify(host.number, host.disk_uuid);
    } else {
        losses_.disk(host.number).lost_synced_data = true;
    }
    declare_lost_entries(host);
    oracle_.on_down(host.number);
    oracle_.recorder.history().crash(oracle_.now_ns(), host.number,
                                     image.empty() ? reports::Disk::wiped : reports::Disk::damaged);
}

void Disks::repair(std::uint32_t index) {
    Host& host = cluster_[index];
    if (host.state == HostState::refuses && !losses_.disk(host.number).lost_synced_data) {
        host.state = HostState::down;
    }
}

}  // namespace brokersim
