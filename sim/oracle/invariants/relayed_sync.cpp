// Keeps the newest notice that reached each broker, and compares its metadata with that.
#include "sim/oracle/invariants/relayed_sync.h"

#include "broker_core/broker/notice_timing.h"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace brokersim {
namespace {

/// The term in which the replica follows this leader; 0 if it does not, or if its broker may have
/// heard of a later term of that leader, as those outside the group do.
Term followed_term(const DiskTruth& truth, const broker::Replica* replica, std::int32_t leader) {
    if (replica == nullptr || !replica->serving() || replica->records().ending() || leader <= 0 ||
        std::cmp_not_equal(replica->raft().leader().value(), leader)) {
        return Term{};
    }
    Term const latest =
        truth.hard_state(static_cast<std::uint32_t>(leader), replica->partition()).term;
    return latest == replica->raft().term() ? latest : Term{};
}

}  // namespace

RelayedSync::RelayedSync(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      period_{tuning.raft.election_timeout},
      listens_since_(topics_.brokers()),
      heard_{topics_} {}

void RelayedSync::on_notice(std::uint32_t node, ByteSpan datagram, Time now) {
    auto const notices = broker::decode_sync_notice(datagram);
    if (!notices) {
        return;
    }
    for (const broker::OutOfSync& notice : *notices) {
        if (notice.partition.value() >= topics_.partitions().size()) {
            continue;  // B19.sender has reported it
        }
        Heard& heard = heard_.at(node, notice.partition);
        // A forced leader may have a lower term than a lost one, whose notice expires.
        bool const replaces_expired = notice.term != heard.newest.term && now >= heard.expires;
        if (replaces_expired || std::tie(notice.term, notice.number) >=
                                    std::tie(heard.newest.term, heard.newest.number)) {
            heard = Heard{notice, now + period_ * broker::notice_counts_for, violations_.now()};
        }
    }
}

void RelayedSync::on(const MetadataAnswered& event) {
    const auto& [node, broker, tag, answer, topic, named, known, now] = event;
    const broker::Replica* const replica = known ? broker.replica(*known) : nullptr;
    // A broker that is about to exit still answers, but ignores datagrams.
    if (!known || broker.state() == broker::NodeState::syncing || broker.over() ||
        named.error != broker::protocol::KafkaError::none ||
        std::cmp_equal(named.leader_id, node) ||
        (replica != nullptr && replica->leads() && !replica->records().ending())) {
        return;
    }
    PartitionId const partition = *known;
    Term const term = followed_term(truth_, replica, named.leader_id);
    const Heard& heard = heard_.at(node, partition);
    // This rule skips responses that waited behind others on their connection.
    bool const is_fresh =
        tag.arrived_at == violations_.now() && heard.delivered_at < tag.arrived_at;
    Duration const listened = now - listens_since_[node - 1].value_or(now);
    if (!is_fresh || listened < period_ * (broker::notice_every + 1)) {
        return;
    }
    violations_.checked(Rule::b19);
    for (std::int32_t const voter : named.replica_nodes) {
        broker::BrokerId const id{static_cast<std::uint32_t>(voter)};
        bool const is_reported =
            now < heard.expires && std::ranges::count(heard.newest.voters, id) > 0;
        bool const is_named = std::ranges::count(named.isr_nodes, voter) > 0;
        if (is_reported && is_named && heard.newest.term == term && voter != named.leader_id) {
            violations_.add("B19.relayed", node, [&] {
                return fmt::format(
                    "n{} names n{} as in sync for {}, against the notice of its leader", node,
                    voter, topics_.label(partition));
            });
        } else if (!is_reported && !is_named) {
            violations_.add("B19.relayed", node, [&] {
                return fmt::format(
                    "n{} does not name n{} as in sync for {}, though no current notice of a leader "
                    "says that it is out of sync",
                    node, voter, topics_.label(partition));
            });
        }
    }
}

void RelayedSync::on(const ProcessEnded& event) {
    listens_since_[event.node - 1].reset();
    heard_.reset(event.node);
}

}  // namespace brokersim
