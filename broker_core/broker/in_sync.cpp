// Sends and receives sync notices, and derives the in-sync replicas from them.
#include "broker_core/broker/in_sync.h"

#include <algorithm>

namespace broker {
namespace {

bool names(const OutOfSync* notice, BrokerId voter) {
    return notice != nullptr &&
           std::find(notice->voters.begin(), notice->voters.end(), voter) != notice->voters.end();
}

/// Voters fall out of sync only when the leader checks its quorum, and return at any time.
bool has_checked_quorum(const Replica& led, Time now, const RaftTuning& tuning) {
    return std::get<raft::Leader>(led.raft().role()).peers().period_end() ==
           now + tuning.election_timeout;
}

}  // namespace

void hear(HeardOutOfSync& heard, Time now, const OutOfSync& notice) {
    auto const replaces = [&](const OutOfSync& old) {
        return notice.term == old.term
                   ? notice.number >= old.number
                   : notice.term > old.term || heard.find(old.partition, now) == nullptr;
    };
    if (const OutOfSync* const old = heard.last(notice.partition);
        old == nullptr || replaces(*old)) {
        heard.store(now, notice.partition, notice);
    }
}

std::vector<InSync::Told> InSync::out_of_sync(const Replica& led, Time now) const {
    using Standing = raft::Standing;
    const raft::Raft& raft = led.raft();
    std::vector<Told> out;
    for (const Member& voter : raft.configuration().voters) {
        Standing const standing = raft.leadership().standing_of(voter);
        // Of a voter that a new leader has not heard yet, the former one has said the last word.
        if (standing == Standing::out_of_sync ||
            (standing == Standing::presumed &&
             names(heard_.find(led.partition(), now), voter.id))) {
            out.push_back({voter.id, raft.leadership().hears(voter)});
        }
    }
    return out;
}

std::vector<BrokerId> InSync::replicas_of(PartitionId partition, const Leadership& leadership,
                                          Time now) const {
    std::vector<BrokerId> voters = leadership.voters;
    const Replica* const replica = replicas_.get(partition);
    BrokerId const self = env_.self;
    if (leadership.leader == BrokerId{}) {
        // No broker can tell what the others hold.
        bool const is_able = replica != nullptr && replica->serving() &&
                             replica->raft().membership().is_voter() &&
                             replica->raft().ballot().can_vote();
        std::erase_if(voters, [&](BrokerId voter) { return !is_able || voter != self; });
        return voters;
    }
    if (leadership.leader == self) {
        for (const Told& out : out_of_sync(*replica, now)) {
            std::erase(voters, out.voter);
        }
        return voters;
    }
    const OutOfSync* const notice = heard_.find(partition, now);
    bool const is_of_leader = notice != nullptr && notice->term == leadership.term;
    // A broker that has just started may have missed a notice, and the next one is still to come.
    Duration const listening = now - listening_since_.value_or(now);
    bool const may_lack_one =
        !is_of_leader && listening < env_.tuning.raft.election_timeout * (notice_every + 1);
    std::erase_if(voters, [&](BrokerId voter) {
        return voter != leadership.leader &&
               (may_lack_one || (is_of_leader && names(notice, voter)));
    });
    return voters;
}

void InSync::maybe_send_notices(Time now) {
    if (!listening_since_) {
        listening_since_ = now;
    }
    bool const may_have_news = std::ranges::any_of(replicas_.stepped(), [&](PartitionId partition) {
        const Replica* const own = replicas_.get(partition);
        return told_.contains(partition) ||
               (own != nullptr && own->leads() && has_checked_quorum(*own, now, env_.tuning.raft));
    });
    if ((may_have_news || timer_.is_due(now)) && env_.talks_to_peers()) {
        send_notices(now);
    }
}

void InSync::send_notices(Time now) {
    std::vector<OutOfSync> notices;
    auto const add = [&](const Replica& led, const std::vector<Told>& out) {
        OutOfSync& notice = notices.emplace_back();
        notice.partition = led.partition();
        notice.term = led.raft().term();
        notice.number = static_cast<std::uint64_t>(now.nanoseconds());
        for (const Told& each : out) {
            notice.voters.push_back(each.voter);
        }
    };
    // A leader's heartbeats call this often enough, so these notices need no deadline of their own.
    for (PartitionId const partition : replicas_.stepped()) {
        const Replica* const led = replicas_.leading(partition);
        if (led == nullptr) {
            told_.erase(partition);
            continue;
        }
        auto const told = told_.find(partition);
        if (told == told_.end() && !has_checked_quorum(*led, now, env_.tuning.raft)) {
            continue;
        }
        std::vector<Told> out = out_of_sync(*led, now);
        bool const is_news = told == told_.end() ? !out.empty() : told->second != out;
        if (!is_news) {
            continue;
        }
        add(*led, out);
        if (out.empty()) {
            told_.erase(told);
        } else {
            told_.insert_or_assign(partition, std::move(out));
        }
    }
    if (timer_.is_due(now)) {
        timer_.restart(now);
        auto const news = static_cast<std::ptrdiff_t>(notices.size());
        for (const auto& [partition, out] : told_) {
            bool const is_there =
                std::any_of(notices.begin(), notices.begin() + news,
                            [&](const OutOfSync& each) { return each.partition == partition; });
            if (const Replica* const led = replicas_.leading(partition);
                led != nullptr && !is_there) {
                add(*led, out);
            }
        }
    }
    if (!notices.empty()) {
        env_.send_to_others(encode_sync_notice(env_.cluster, notices));
    }
}

void InSync::on_notice(Time now, const DatagramReceived& event) {
    Result<std::vector<OutOfSync>> const notices = decode_sync_notice(event.bytes);
    if (!notices) {
        return;
    }
    for (const OutOfSync& notice : *notices) {
        if (notice.partition.value() < replicas_.size()) {
            hear(heard_, now, notice);
        }
    }
}

}  // namespace broker
