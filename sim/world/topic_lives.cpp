// Tracks the creation and deletion of partitions, and sends admin requests to brokers.
#include "sim/world/topic_lives.h"

#include "sim/oracle/datagram_partition.h"
#include "sim/world/cluster.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

namespace {

/// The request number of every admin request that is repeated. Other requests are numbered by their
/// fault's index in the plan.
constexpr std::uint32_t asked_again = UINT32_MAX;

/// The committed entries that none of the voters stores.
std::vector<LossLedger::EntryKey> entries_lacked(const Oracle& oracle, PartitionId partition,
                                                 const std::vector<broker::Member>& voters) {
    const InfoLog& committed = oracle.model()[partition].committed;
    auto const is_stored = [&](LogIndex index) {
        return std::ranges::any_of(voters, [&](const broker::Member& voter) {
            return oracle.truth()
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

bool can_win(const broker::raft::Raft& candidate, const Hosts& hosts,
             broker::PartitionId partition) {
    auto const grants = [&](const broker::Member& voter) {
        const Host& host = hosts[voter.id.value() - 1];
        const broker::Replica* const replica = host.serving(partition);
        // A broker without a replica creates one for the vote request, and grants the vote.
        return host.disk_uuid == voter.disk &&
               (replica == nullptr || (replica->raft().ballot().can_vote() &&
                                       log_rank(replica->raft()) <= log_rank(candidate)));
    };
    return candidate.is_electable() && has_quorum(candidate.configuration(), grants);
}

/// Whether the log holds every entry that a replica knows to be committed. Once the majority is
/// lost, a later last term does not prove this (Raft paper, figure 8).
bool holds_all_commits(const broker::raft::Log& log, const Hosts& hosts,
                       broker::PartitionId partition) {
    return std::ranges::all_of(hosts, [&](const Host& host) {
        const broker::Replica* const other = host.serving(partition);
        if (other == nullptr) {
            return true;
        }
        broker::LogIndex const anchor = other->raft().anchor();
        return anchor < log.start() || log.matches(anchor, other->raft().log().term_at(anchor));
    });
}

}  // namespace

TopicLives::TopicLives(Oracle& oracle, Cluster& cluster)
    : oracle_{oracle},
      hosts_{cluster.hosts()},
      cluster_{cluster},
      partitions_(oracle.topics.partitions().size()) {
    for (const broker::PartitionInfo& info : oracle.topics.partitions()) {
        if (oracle.life(info.id).exists) {
            existing_.push_back(info.id.value());
        }
    }
}

std::vector<std::uint32_t> TopicLives::user_partitions() const {
    std::vector<std::uint32_t> partitions = existing_;
    std::erase(partitions, oracle_.config.offsets_partition);
    return partitions;
}

std::vector<std::uint32_t> TopicLives::partitions_of(std::uint32_t topic) const {
    std::vector<std::uint32_t> partitions;
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (info.topic == topic) {
            partitions.push_back(info.id.value());
        }
    }
    return partitions;
}

std::vector<std::uint32_t> TopicLives::existing_topics() const {
    std::vector<std::uint32_t> topics;
    for (std::uint32_t const partition : existing_) {
        std::uint32_t const topic = oracle_.topics.partition(PartitionId{partition}).topic;
        if (topics.empty() || topics.back() != topic) {  // the partitions of a topic are adjacent
            topics.push_back(topic);
        }
    }
    return topics;
}

std::optional<std::uint32_t> TopicLives::topic_named(std::string_view name) const {
    for (std::uint32_t const partition : existing_) {
        std::string_view const own = oracle_.topics.topic_of(PartitionId{partition}).name;
        bool const is_again = oracle_.topics.topic_of(PartitionId{partition}).created_later &&
                              own.substr(0, own.rfind('#')) == name;
        if (own == name || is_again) {
            return oracle_.topics.partition(PartitionId{partition}).topic;
        }
    }
    return std::nullopt;
}

// ---------------------------------------------------------------------------------------------
// Creation and deletion

void TopicLives::on_step(const Host& host) {
    for (const broker::Fact& fact : host.node()->facts()) {
        PartitionLife& life = oracle_.life(fact.partition);
        if (fact.kind == broker::FactKind::admin_accepted) {
            ++accepted_[fact.number];
        }
        if (fact.kind == broker::FactKind::deleted &&
            partitions_[fact.partition.value()].deletion_accepted && !life.is_deleted) {
            on_deleted(fact.partition);
        }
        if (fact.kind == broker::FactKind::serving &&
            oracle_.topics.topic_of(fact.partition).created_later && !life.is_deleted) {
            // One more replica has joined, so restart the time in which the partition must make
            // progress (L6).
            life.is_disturbed = true;
            on_created(fact.partition);
        }
    }
}

void TopicLives::on_created(PartitionId partition) {
    if (oracle_.life(partition).exists || oracle_.phase == Phase::drain ||
        oracle_.phase == Phase::done) {
        return;
    }
    oracle_.life(partition).exists = true;
    existing_.insert(std::upper_bound(existing_.begin(), existing_.end(), partition.value()),
                     partition.value());
    oracle_.trace.line(
        [&] { return fmt::format("-- {} exists", oracle_.topics.label(partition)); });
    cluster_.clients.on_created(partition.value());
}

void TopicLives::on_deleted(PartitionId partition) {
    oracle_.life(partition).exists = false;
    oracle_.life(partition).is_deleted = true;
    std::erase(existing_, partition.value());
    oracle_.trace.line(
        [&] { return fmt::format("-- {} is deleted", oracle_.topics.label(partition)); });
    oracle_.recorder.history().deleted(oracle_.now_ns(), oracle_.recorder.key(partition.value()));
    if (oracle_.phase != Phase::run) {
        notify_deletions();
    }
}

void TopicLives::notify_deletions() {
    for (std::uint32_t partition = 0; partition < partitions_.size(); ++partition) {
        if (oracle_.life(PartitionId{partition}).is_deleted) {
            cluster_.clients.on_deleted(partition);
        }
    }
}

// ---------------------------------------------------------------------------------------------
// The administrator

bool TopicLives::ask(Host& host, const broker::AdminRequested& request) {
    oracle_.life(request.partition).is_disturbed = true;
    // Detect acceptance by a counter, not by the node's list of facts: the step may trigger another
    // step of the same host, which overwrites that list.
    std::uint64_t const accepted_before = accepted_[request.number];
    cluster_.step(host, request);
    return !host.process.server || accepted_[request.number] != accepted_before;
}

bool TopicLives::create_partition(std::uint32_t index, std::uint32_t partition,
                                  std::uint32_t element) {
    Host& host = hosts_[index];
    PartitionId const id{partition};
    bool const receives = host.is_healed() && !host.running.stopping && !host.inbox.pauses.any();
    return receives && host.replica(id) == nullptr &&
           ask(host, broker::AdminRequested{element, id, broker::CreatePartition{}});
}

bool TopicLives::administrate(const broker::AdminRequested& request) {
    const Host* const leader = oracle_.leader_of(request.partition);
    if (leader == nullptr || leader->inbox.pauses.any()) {
        return false;
    }
    Host& host = hosts_[leader->index()];
    if (const auto* const records = std::get_if<broker::DeleteRecords>(&request.what)) {
        std::int64_t& asked = oracle_.model()[request.partition].promises.deletion_asked;
        asked = std::max(asked, records->before.value());
    }
    if (std::holds_alternative<broker::TransferLeadership>(request.what)) {
        // First asks for a transfer to the leader itself, which it must refuse.
        bool const accepted = ask(host, {request.number, request.partition,
                                         broker::TransferLeadership{host.member().id}});
        if (!host.up()) {
            return false;
        }
        oracle_.check_self_transfer(host, request.partition, accepted);
    }
    bool const accepted = ask(host, request);
    if (accepted && std::holds_alternative<broker::DeletePartition>(request.what)) {
        partitions_[request.partition.value()].deletion_accepted = true;
        oracle_.life(request.partition).is_deletion_demanded = true;
    }
    return accepted;
}

bool TopicLives::force_members(std::uint32_t index, std::uint32_t partition,
                               const broker::ForceMembers& left, std::uint32_t element) {
    Host& host = hosts_[index];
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
    oracle_.model()[id].forced.emplace(
        broker::raft::forced_term(std::max(own_term, left.highest_term), left.voters.front().id),
        left.voters);
    oracle_.model()[id].let_go_on();
    // Declare the loss of entries as legal before sending the request: the host may crash in the
    // same step, with its new state already on disk.
    LossLedger::Excuses before =
        oracle_.losses().declare_gone(host.number, id, entries_lacked(oracle_, id, left.voters));
    bool const accepted = ask(host, broker::AdminRequested{element, id, left});
    if (!accepted) {
        oracle_.losses().take_back(host.number, id, std::move(before));
    } else if (oracle_.life(id).is_deleted) {
        note_revival(host, id);
    }
    if (is_owed && host.serving(id) != nullptr) {
        oracle_.check_forced(host, id);
    }
    return accepted;
}

// Chooses the host with the most up-to-date log among those that hold every entry that any replica
// knows to be committed. Chooses none unless all brokers serve and no replica leads or can win an
// election. Nor if the forced term would be below that of an earlier forced election that no
// replica remembers: the invariants order logs by their terms, so they could not judge such a run.
std::optional<ForcedOrder> TopicLives::replica_to_force(std::uint32_t number) const {
    PartitionId const partition{number};
    auto const is_of_leader = [partition](const DatagramInFlight& datagram) {
        return (datagram.word & (bit_of(MessageWord::appends) | bit_of(MessageWord::heartbeats) |
                                 bit_of(MessageWord::snapshot_chunks))) != 0 &&
               datagram_partition(datagram.bytes) == partition;
    };
    if (oracle_.leader_of(partition) != nullptr ||
        std::ranges::any_of(oracle_.network.datagrams().in_flight(), is_of_leader)) {
        return std::nullopt;  // while a leader is active, the logs may still grow
    }
    auto const raft_of = [partition](const Host& host) -> const broker::raft::Raft& {
        return host.serving(partition)->raft();
    };
    const Host* furthest = nullptr;
    broker::Term highest_term;
    for (const Host& host : hosts_) {
        if (!host.up() || !host.node()->serving() || host.inbox.pauses.any()) {
            return std::nullopt;
        }
        if (host.serving(partition) == nullptr) {
            continue;
        }
        if (raft_of(host).is_leader() || can_win(raft_of(host), hosts_, partition)) {
            return std::nullopt;
        }
        highest_term = std::max(highest_term, raft_of(host).term());
        // A replica that is still in term 0 is no candidate, because brokerd does not force such a
        // replica to lead.
        bool const is_new = raft_of(host).term() == broker::Term{};
        if (!is_new && holds_all_commits(raft_of(host).log(), hosts_, partition) &&
            (furthest == nullptr || log_rank(raft_of(host)) > log_rank(raft_of(*furthest)))) {
            furthest = &host;
        }
    }
    if (furthest == nullptr ||
        broker::raft::forced_term(highest_term, broker::BrokerId{furthest->number}) <
            oracle_.life(partition).highest_term) {
        return std::nullopt;
    }
    return ForcedOrder{furthest->index(), highest_term};
}

// Records that a forced reconfiguration may revive a deleted partition, which counts as exceeding
// the damage budget: the remaining voters reuse offsets of the deleted log. Replacing the other
// voters' disks need not record that, since the budget counts only partitions that exist.
void TopicLives::note_revival(const Host& host, PartitionId partition) {
    std::string const reason =
        fmt::format("a forced reconfiguration of n{} may revive {}, which was deleted", host.number,
                    oracle_.topics.label(partition));
    if (!std::exchange(partitions_[partition.value()].was_forced, true)) {
        oracle_.losses().note_excess({oracle_.now(), reason}, false);
    }
    oracle_.recorder.declare_loss(oracle_.now_ns(), partition.value(), reason);
}

void TopicLives::repeat_requests() {
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        const PartitionLife& life = oracle_.life(info.id);
        if (life.is_deletion_demanded && !life.is_deleted) {
            administrate(broker::AdminRequested{asked_again, info.id, broker::DeletePartition{}});
        }
        if (!oracle_.topics.topic_of(info.id).created_later || life.is_deleted ||
            !oracle_.is_begun(info)) {
            continue;
        }
        for (broker::BrokerId const replica : info.replicas) {
            create_partition(replica.value() - 1, info.id.value(), asked_again);
        }
    }
}

AdminControl::Reply TopicLives::reassign(const MoveOrder& order) {
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
        const Host& host = hosts_[(order.element + i) % hosts_.size()];
        if (host.up() && !host.inbox.pauses.any()) {
            oracle_.life(order.partition).is_disturbed = true;
            cluster_.clients.admin()->reassign(order, host.index());
            return Reply::pending;
        }
    }
    return Reply::refused;
}

void TopicLives::request(std::uint32_t element, std::uint32_t host, RequestWord word,
                         std::uint64_t seed) {
    // Only a leader looks into batches.
    std::vector<std::uint32_t> partitions = user_partitions();
    std::erase_if(partitions, [&](std::uint32_t id) {
        return oracle_.leader_of(PartitionId{id}) != &hosts_[host];
    });
    if (partitions.empty()) {
        partitions = user_partitions();
    }
    PartitionId const partition{partitions.empty() ? 0 : partitions[seed % partitions.size()]};
    cluster_.clients.admin()->request(element, host, word, partition, seed);
}

}  // namespace brokersim
