// Tracks the creation and deletion of partitions, and sends admin requests to brokers.
#include "sim/world/topic_lives.h"

#include "sim/oracle/datagram_partition.h"
#include "sim/world/client_set.h"
#include "sim/world/cluster.h"
#include "sim/world/lost_majority.h"
#include "sim/world/progress_rule.h"
#include "sim/world/steps.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

using broker::PartitionId;

namespace {

/// The request number of every admin request that is repeated. Other requests are numbered by their
/// fault's index in the plan.
constexpr std::uint32_t asked_again = UINT32_MAX;

/// The committed entries that none of the voters stores.
std::vector<LossLedger::EntryKey> entries_lacked(const RunChecks& checks, PartitionId partition,
                                                 const std::vector<broker::Member>& voters) {
    const InfoLog& committed = checks.model()[partition].committed;
    auto const is_stored = [&](LogIndex index) {
        return std::ranges::any_of(voters, [&](const broker::Member& voter) {
            return checks.truth()
                .stored_log(voter.id.value(), partition)
                .holds(index, committed.at(index)->chain);
        });
    };
    std::vector<LossLedger::EntryKey> lacked;
    for (LogIndex i = committed.last_index(); committed.at(i) != nullptr && !is_stored(i);
         i = i.previous()) {
        lacked.emplace_back(i, committed.at(i)->chain);
    }
    return lacked;
}

}  // namespace

TopicLives::TopicLives(const Setting& setting, RunChecks& checks, Cluster& cluster, Steps& steps,
                       ClientSet& clients, ProgressRule& progress)
    : setting_{setting},
      checks_{checks},
      cluster_{cluster},
      steps_{steps},
      clients_{clients},
      progress_{progress},
      partitions_(setting.topics.partitions().size()) {
    for (const broker::PartitionInfo& info : setting.topics.partitions()) {
        if (!setting.topics.topic_of(info.id).created_later) {
            existing_.push_back(info.id.value());
        }
    }
}

bool TopicLives::exists(PartitionId partition) const {
    return std::binary_search(existing_.begin(), existing_.end(), partition.value());
}

std::vector<std::uint32_t> TopicLives::user_partitions() const {
    std::vector<std::uint32_t> partitions = existing_;
    std::erase(partitions, setting_.config.offsets_partition);
    return partitions;
}

bool TopicLives::any_deleted() const {
    return std::any_of(partitions_.begin(), partitions_.end(),
                       [](const Partition& partition) { return partition.deleted; });
}

std::vector<std::uint32_t> TopicLives::partitions_of(std::uint32_t topic) const {
    std::vector<std::uint32_t> partitions;
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (info.topic == topic) {
            partitions.push_back(info.id.value());
        }
    }
    return partitions;
}

std::vector<std::uint32_t> TopicLives::existing_topics() const {
    std::vector<std::uint32_t> topics;
    for (std::uint32_t const partition : existing_) {
        std::uint32_t const topic = setting_.topics.partition(PartitionId{partition}).topic;
        if (topics.empty() || topics.back() != topic) {  // the partitions of a topic are adjacent
            topics.push_back(topic);
        }
    }
    return topics;
}

std::optional<std::uint32_t> TopicLives::topic_named(std::string_view name) const {
    for (std::uint32_t const partition : existing_) {
        std::string_view const own = setting_.topics.topic_of(PartitionId{partition}).name;
        bool const is_again = setting_.topics.topic_of(PartitionId{partition}).created_later &&
                              own.substr(0, own.rfind('#')) == name;
        if (own == name || is_again) {
            return setting_.topics.partition(PartitionId{partition}).topic;
        }
    }
    return std::nullopt;
}

// ---------------------------------------------------------------------------------------------
// Creation and deletion

void TopicLives::on_step(const Host& host) {
    for (const broker::Fact& fact : host.node()->facts()) {
        Partition const& partition = partitions_[fact.partition.value()];
        if (fact.kind == broker::FactKind::admin_accepted) {
            ++accepted_[fact.number];
        }
        if (fact.kind == broker::FactKind::deleted && partition.deletion_accepted &&
            !partition.deleted) {
            on_deleted(fact.partition);
        }
        if (fact.kind == broker::FactKind::serving &&
            setting_.topics.topic_of(fact.partition).created_later && !partition.deleted) {
            // One more replica has joined, so restart the time in which the partition must make
            // progress (L6).
            progress_.disturb(fact.partition);
            on_created(fact.partition);
        }
    }
}

void TopicLives::on_created(PartitionId partition) {
    if (exists(partition) || setting_.phase == Phase::drain || setting_.phase == Phase::done) {
        return;
    }
    existing_.insert(std::upper_bound(existing_.begin(), existing_.end(), partition.value()),
                     partition.value());
    setting_.trace.line(
        [&] { return fmt::format("-- {} exists", setting_.topics.label(partition)); });
    clients_.on_created(partition.value());
}

void TopicLives::on_deleted(PartitionId partition) {
    partitions_[partition.value()].deleted = true;
    std::erase(existing_, partition.value());
    setting_.trace.line(
        [&] { return fmt::format("-- {} is deleted", setting_.topics.label(partition)); });
    setting_.recorder.history().deleted(setting_.now_ns(),
                                        setting_.recorder.key(partition.value()));
    if (setting_.phase != Phase::run) {
        notify_deletions();
    }
}

void TopicLives::notify_deletions() {
    for (std::uint32_t partition = 0; partition < partitions_.size(); ++partition) {
        if (partitions_[partition].deleted) {
            clients_.on_deleted(partition);
        }
    }
}

bool TopicLives::is_begun(const broker::PartitionInfo& info) const {
    std::vector<std::uint32_t> const parts = partitions_of(info.topic);
    return std::any_of(parts.begin(), parts.end(), [&](std::uint32_t part) {
        return exists(PartitionId{part}) ||
               std::any_of(cluster_.hosts().begin(), cluster_.hosts().end(), [&](const Host& host) {
                   return host.replica(PartitionId{part}) != nullptr;
               });
    });
}

// ---------------------------------------------------------------------------------------------
// The administrator

bool TopicLives::ask(Host& host, const broker::AdminRequested& request) {
    progress_.disturb(request.partition);
    // Detect acceptance by a counter, not by the node's list of facts: the step may trigger another
    // step of the same host, which overwrites that list.
    std::uint64_t const accepted_before = accepted_[request.number];
    steps_.step(host, request);
    return !host.process.server || accepted_[request.number] != accepted_before;
}

bool TopicLives::create_partition(std::uint32_t index, std::uint32_t partition,
                                  std::uint32_t element) {
    Host& host = cluster_[index];
    PartitionId const id{partition};
    bool const receives = cluster_.is_up(index) && !host.inbox.pauses.any() && !host.left_behind;
    return receives && host.replica(id) == nullptr &&
           ask(host, broker::AdminRequested{element, id, broker::CreatePartition{}});
}

bool TopicLives::check_self_transfer(Host& host, const broker::AdminRequested& request) {
    broker::AdminRequested senseless = request;
    senseless.what = broker::TransferLeadership{broker::BrokerId{host.number}};
    bool const accepted = ask(host, senseless);
    if (!host.up()) {
        return false;
    }
    checks_.violations().checked(Rule::r26);
    if (accepted) {
        checks_.violations().add("R26.target", host.number, [&] {
            return fmt::format("n{} accepts to transfer the leadership of {} to itself",
                               host.number, setting_.topics.label(request.partition));
        });
    }
    return true;
}

bool TopicLives::administrate(const broker::AdminRequested& request) {
    std::optional<std::uint32_t> const leader = cluster_.leader_of(request.partition.value());
    if (!leader || cluster_[*leader].inbox.pauses.any()) {
        return false;
    }
    if (const auto* const records = std::get_if<broker::DeleteRecords>(&request.what)) {
        std::int64_t& asked = checks_.model()[request.partition].promises.deletion_asked;
        asked = std::max(asked, records->before.value());
    }
    if (std::holds_alternative<broker::TransferLeadership>(request.what) &&
        !check_self_transfer(cluster_[*leader], request)) {
        return false;
    }
    bool const deletes = std::holds_alternative<broker::DeletePartition>(request.what);
    bool const accepted = ask(cluster_[*leader], request);
    if (deletes && accepted) {
        Partition& partition = partitions_[request.partition.value()];
        partition.deletion_accepted = true;
        partition.deletion_demanded = true;
    }
    return accepted;
}

bool TopicLives::force_members(std::uint32_t index, std::uint32_t partition,
                               const broker::ForceMembers& left, std::uint32_t element) {
    Host& host = cluster_[index];
    // A request to one host may set off the crash of another one.
    if (!host.up() || host.inbox.pauses.any()) {
        return false;
    }
    PartitionId const id{partition};
    const broker::Replica* const replica = host.serving(id);
    bool const is_owed = left.voters.size() == 1 && replica != nullptr && !replica->deleted() &&
                         host.node()->state() == broker::NodeState::running &&
                         replica->raft().leader() == broker::BrokerId{};
    broker::Term const own_term = replica != nullptr ? replica->raft().term() : broker::Term{};
    checks_.model()[id].forced.emplace(
        broker::raft::forced_term(std::max(own_term, left.highest_term), left.voters.front().id),
        left.voters);
    checks_.model()[id].let_go_on();
    // Declare the loss of entries as legal before sending the request: the host may crash in the
    // same step, with its new state already on disk.
    LossLedger::Excuses before =
        checks_.losses().declare_gone(host.number, id, entries_lacked(checks_, id, left.voters));
    bool const accepted = ask(host, broker::AdminRequested{element, id, left});
    if (!accepted) {
        checks_.losses().take_back(host.number, id, std::move(before));
    } else if (was_deleted(id)) {
        note_revival(host, id);
    }
    if (is_owed && host.serving(id) != nullptr) {
        check_forced(host, id);
    }
    return accepted;
}

void TopicLives::check_forced(const Host& host, PartitionId partition) {
    const broker::raft::Raft& raft = host.serving(partition)->raft();
    checks_.violations().checked(Rule::r26);
    if (!raft.is_electable() ||
        raft.configuration() !=
            broker::raft::Configuration{{cluster_.member(host.index())}, {}, {}}) {
        checks_.violations().add("R26.forced", host.number, [&] {
            return fmt::format(
                "n{} knows no leader of {} and was forced to continue alone, but cannot elect "
                "itself",
                host.number, setting_.topics.label(partition));
        });
    }
}

std::optional<ForcedOrder> TopicLives::replica_to_force(std::uint32_t partition) const {
    auto const is_of_leader = [partition](const DatagramInFlight& datagram) {
        return (datagram.word & (bit_of(MessageWord::appends) | bit_of(MessageWord::heartbeats) |
                                 bit_of(MessageWord::snapshot_chunks))) != 0 &&
               datagram_partition(datagram.bytes) == PartitionId{partition};
    };
    if (cluster_.leader_of(partition) ||
        std::ranges::any_of(setting_.network.datagrams().in_flight(), is_of_leader)) {
        return std::nullopt;  // while a leader is active, the logs may still grow
    }
    return choose_forced_leader(cluster_.hosts(), PartitionId{partition},
                                cluster_.past_roles().of(partition).highest_term);
}

// Records that a forced reconfiguration may revive a deleted partition, which counts as exceeding
// the damage budget: the remaining voters reuse offsets of the deleted log. Replacing the other
// voters' disks need not record that, since the budget counts only partitions that exist.
void TopicLives::note_revival(const Host& host, PartitionId partition) {
    std::string const reason =
        fmt::format("a forced reconfiguration of n{} may revive {}, which was deleted", host.number,
                    setting_.topics.label(partition));
    if (!std::exchange(partitions_[partition.value()].was_forced, true)) {
        checks_.losses().note_excess({setting_.now(), reason}, false);
    }
    setting_.recorder.declare_loss(setting_.now_ns(), partition.value(), reason);
}

void TopicLives::repeat_requests() {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (is_to_be_deleted(info.id) && !was_deleted(info.id)) {
            administrate(broker::AdminRequested{asked_again, info.id, broker::DeletePartition{}});
        }
        if (!setting_.topics.topic_of(info.id).created_later || was_deleted(info.id) ||
            !is_begun(info)) {
            continue;
        }
        for (broker::BrokerId const replica : info.replicas) {
            create_partition(replica.value() - 1, info.id.value(), asked_again);
        }
    }
}

}  // namespace brokersim
