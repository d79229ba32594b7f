// Which replicas are in sync: what clients are told, and the notices of leaders behind it.
//
// Tools that restart brokers one by one go on once all replicas are in sync. So a broker names one
// only if the leader would.
#include "broker_core/broker/node.h"
#include "broker_core/broker/sync_notice.h"

#include <algorithm>

namespace broker {
namespace {

bool names(const OutOfSync* notice, BrokerId voter) {
    return notice != nullptr &&
           std::find(notice->voters.begin(), notice->voters.end(), voter) != notice->voters.end();
}

/// Voters fall out of sync only when the leader checks its quorum, and return at any time.
bool has_checked_quorum(const Replica& led, Time now, const RaftTuning& tuning) {
    return std::get<raft::Leader>(led.raft().role()).quorum_check == now + tuning.election_timeout;
}

}  // namespace

std::vector<SyncNotices::Told> Node::out_of_sync(const Replica& led, Time now) const {
    using Standing = raft::Raft::Standing;
    const raft::Raft& raft = led.raft();
    std::vector<SyncNotices::Told> out;
    for (const Member& voter : raft.configuration().voters) {
        Standing const standing = raft.standing_of(voter);
        // Of a voter that a new leader has not heard yet, the former one has said the last word.
        if (standing == Standing::out_of_sync ||
            (standing == Standing::presumed &&
             names(sync_notices_.find(led.partition(), now), voter.id))) {
            out.push_back({voter.id, raft.hears(voter)});
        }
    }
    return out;
}

std::vector<BrokerId> Node::in_sync_replicas(PartitionId partition, const Leadership& leadership,
                                             Time now) const {
    std::vector<BrokerId> voters = leadership.voters;
    const Replica* const replica = replicas_[partition.value()].get();
    BrokerId const self = config_.identity.node;
    if (leadership.leader == BrokerId{}) {
        // No broker can tell what the others hold.
        bool const is_able = replica != nullptr && replica->serving() &&
                             replica->raft().is_voter() && replica->raft().can_vote();
        std::erase_if(voters, [&](BrokerId voter) { return !is_able || voter != self; });
        return voters;
    }
    if (leadership.leader == self) {
        for (const SyncNotices::Told& out : out_of_sync(*replica, now)) {
            std::erase(voters, out.voter);
        }
        return voters;
    }
    const OutOfSync* const notice = sync_notices_.find(partition, now);
    bool const is_of_leader = notice != nullptr && notice->term == leadership.term;
    // A broker that has just started may have missed a notice, and the next one is still to come.
    Duration const listening = now - sync_notices_.since.value_or(now);
    bool const may_lack_one =
        !is_of_leader && listening < config_.tuning.raft.election_timeout * (notice_every + 1);
    std::erase_if(voters, [&](BrokerId voter) {
        return voter != leadership.leader &&
               (may_lack_one || (is_of_leader && names(notice, voter)));
    });
    return voters;
}

void Node::maybe_send_sync_notices(Time now) {
    if (!sync_notices_.since) {
        sync_notices_.since = now;
    }
    bool const may_have_news = std::ranges::any_of(stepped_, [&](PartitionId partition) {
        const Replica* const own = replica(partition);
        return sync_notices_.told.contains(partition) ||
               (own != nullptr && own->leads() &&
                has_checked_quorum(*own, now, config_.tuning.raft));
    });
    if ((may_have_news || now >= sync_notices_.next) && state_ != NodeState::syncing && !over()) {
        send_sync_notices(now);
    }
}

void Node::send_sync_notices(Time now) {
    std::vector<OutOfSync> notices;
    auto const add = [&](const Replica& led, const std::vector<SyncNotices::Told>& out) {
        OutOfSync& notice = notices.emplace_back();
        notice.partition = led.partition();
        notice.term = led.raft().term();
        notice.number = static_cast<std::uint64_t>(now.nanoseconds());
        for (const SyncNotices::Told& each : out) {
            notice.voters.push_back(each.voter);
        }
    };
    // A leader's heartbeats call this often enough, so these notices need no deadline of their own.
    for (PartitionId const partition : stepped_) {
        const Replica* const led = leading(partition);
        if (led == nullptr) {
            sync_notices_.told.erase(partition);
            continue;
        }
        auto const told = sync_notices_.told.find(partition);
        if (told == sync_notices_.told.end() &&
            !has_checked_quorum(*led, now, config_.tuning.raft)) {
            continue;
        }
        std::vector<SyncNotices::Told> out = out_of_sync(*led, now);
        bool const is_news = told == sync_notices_.told.end() ? !out.empty() : told->second != out;
        if (!is_news) {
            continue;
        }
        add(*led, out);
        if (out.empty()) {
            sync_notices_.told.erase(told);
        } else {
            sync_notices_.told.insert_or_assign(partition, std::move(out));
        }
    }
    if (now >= sync_notices_.next) {
        sync_notices_.next = now + config_.tuning.raft.election_timeout * notice_every;
        auto const news = static_cast<std::ptrdiff_t>(notices.size());
        for (const auto& [partition, out] : sync_notices_.told) {
            bool const is_there =
                std::any_of(notices.begin(), notices.begin() + news,
                            [&](const OutOfSync& each) { return each.partition == partition; });
            if (const Replica* const led = leading(partition); led != nullptr && !is_there) {
                add(*led, out);
            }
        }
    }
    if (!notices.empty()) {
        send_to_others(encode_sync_notice(config_.identity.cluster, notices));
    }
}

void Node::on_sync_notice(Time now, const DatagramReceived& event) {
    Result<std::vector<OutOfSync>> const notices = decode_sync_notice(event.bytes);
    if (!notices) {
        return;
    }
    Time const until = now + config_.tuning.raft.election_timeout * notice_counts_for;
    for (const OutOfSync& notice : *notices) {
        if (notice.partition.value() < replicas_.size()) {
            sync_notices_.hear(now, until, notice);
        }
    }
}

}  // namespace broker
