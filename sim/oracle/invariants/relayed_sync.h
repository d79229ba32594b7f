// RelayedSync: the in-sync replicas in the metadata of a broker that does not lead. Checks
// B19.relayed.
//
// Such a broker knows only the leader's notices (broker_core/broker/in_sync.h). It omits a
// voter only if the newest notice that reached it names that voter and has not expired, or if it
// has just started and may have missed one. It must omit the voter if that notice is of its leader.
// Once a notice has expired, the next one of any other term is the newest.
#pragma once

#include "broker_core/broker/notice_timing.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class RelayedSync : Checker {
public:
    using Checker::Checker;

    void on(const DatagramArrived& e) {
        listens_since_[e.node - 1] = std::min(listens_since_[e.node - 1], e.now);
        if (!broker::is_notice(e.datagram.bytes, broker::NoticeKind::sync)) {
            return;
        }
        for (const broker::OutOfSync& notice : broker::decode_sync_notice(e.datagram.bytes)
                                                   .value_or(std::vector<broker::OutOfSync>{})) {
            if (notice.partition.value() >= model_.partitions.size()) {
                continue;  // B19.sender has reported it
            }
            Heard& heard = heard_.at(e.node, notice.partition);
            // A forced leader may have a lower term than a lost one, whose notice expires.
            if ((notice.term != heard.newest.term && e.now >= heard.expires) ||
                std::tie(notice.term, notice.number) >=
                    std::tie(heard.newest.term, heard.newest.number)) {
                heard = {notice, e.now + period_ * broker::notice_counts_for, violations_.now()};
            }
        }
    }

    void on(const MetadataAnswered& e) {
        if (!is_relayed(e)) {
            return;
        }
        const Heard& heard = heard_.at(e.node, e.model->id);
        for (std::int32_t const voter : e.named.replica_nodes) {
            broker::BrokerId const id{static_cast<std::uint32_t>(voter)};
            bool const is_reported =
                e.now < heard.expires && std::ranges::count(heard.newest.voters, id) > 0;
            if (std::ranges::count(e.named.isr_nodes, voter) > 0) {
                require("B19.relayed",
                        !is_reported || voter == e.named.leader_id ||
                            heard.newest.term != followed_term(e),
                        e.node, "names {} as in sync for {}, against the notice of its leader", id,
                        e.model->name);
            } else {
                require("B19.relayed", is_reported, e.node,
                        "does not name {} as in sync for {}, though no current notice of a leader "
                        "says that it is out of sync",
                        id, e.model->name);
            }
        }
    }

    void on(const ProcessEnded& e) {
        listens_since_[e.node - 1] = Time::never();
        heard_.reset(e.node);
    }

private:
    struct Heard {
        broker::OutOfSync newest;
        Time expires;
        Time delivered_at;  // in virtual time
    };

    /// Whether the answer rests on all notices that reached the broker. One that is about to exit
    /// still answers, but ignores datagrams. A response may have waited behind others.
    bool is_relayed(const MetadataAnswered& e) {
        if (e.model == nullptr || e.broker.state() == broker::NodeState::syncing ||
            e.broker.over() || e.named.error != broker::protocol::KafkaError::none ||
            std::cmp_equal(e.named.leader_id, e.node)) {
            return false;
        }
        const broker::Replica* const replica = e.broker.replica(e.model->id);
        return (replica == nullptr || !replica->leads() || replica->records().ending()) &&
               e.request.arrived_at == violations_.now() &&
               heard_.at(e.node, e.model->id).delivered_at < e.request.arrived_at &&
               listens_since_[e.node - 1] <= e.now - period_ * (broker::notice_every + 1);
    }

    /// The term in which the replica follows the named leader; 0 if it does not, or if its broker
    /// may have heard of a later term of that leader, as those outside the group do.
    [[nodiscard]] Term followed_term(const MetadataAnswered& e) const {
        const broker::Replica* const replica = e.broker.replica(e.model->id);
        if (replica == nullptr || !replica->serving() || replica->records().ending() ||
            e.named.leader_id <= 0 ||
            std::cmp_not_equal(replica->raft().leader().value(), e.named.leader_id)) {
            return Term{};
        }
        Term const latest = disks_.hard_state(replica->raft().leader().value(), e.model->id).term;
        return latest == replica->raft().term() ? latest : Term{};
    }

    Duration period_ = tuning_.raft.election_timeout;
    std::vector<Time> listens_since_{topics_.brokers(), Time::never()};  // by node - 1
    PerReplica<Heard> heard_{topics_};
};

}  // namespace brokersim
