// Puts datagrams, facts and probes into words, and writes the state of brokers and their logs.
#include "broker_core/broker/notice.h"
#include "broker_core/raft/message.h"
#include "sim/oracle/datagram_partition.h"
#include "sim/world/broker_state.h"
#include "sim/world/cluster.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

std::string message_text(const broker::raft::Message& message) {
    using broker::raft::MessageKind;
    const char* const granted = message.reject ? "refused" : "granted";
    std::uint64_t const index = message.index.value();
    std::uint64_t const log_term = message.log_term.value();
    switch (message.kind) {
        case MessageKind::pre_vote:
            return fmt::format("pre-vote asked, last entry {} of term {}", index, log_term);
        case MessageKind::pre_vote_reply:
            return fmt::format("pre-vote {}", granted);
        case MessageKind::vote:
            return fmt::format("vote asked, last entry {} of term {}{}", index, log_term,
                               message.force ? ", on the leader's order" : "");
        case MessageKind::vote_reply:
            return fmt::format("vote {}", granted);
        case MessageKind::append:
            return fmt::format("append of {} behind {} of term {}, commit {}", message.count, index,
                               log_term, message.commit.value());
        case MessageKind::append_reply:
            return message.reject ? fmt::format("append behind {} refused, hint {} of term {}",
                                                index, message.hint.value(), log_term)
                                  : fmt::format("appended to {}", index);
        case MessageKind::heartbeat:
            return fmt::format("heartbeat, commit {}, round {}", message.commit.value(),
                               message.round);
        case MessageKind::heartbeat_reply:
            return fmt::format("heartbeat answered, round {}, synced to {}{}", message.round, index,
                               message.short_of_space ? ", disk full" : "");
        case MessageKind::snapshot:
            return fmt::format("snapshot of {} from byte {}", index, message.offset);
        case MessageKind::snapshot_reply:
            return fmt::format("snapshot of {} received to byte {}", index, message.offset);
        case MessageKind::timeout_now:
            return "told to start an election";
    }
    return "";
}

}  // namespace

std::string Cluster::text_of(std::uint32_t from, ByteSpan datagram) const {
    using enum broker::NoticeKind;
    for (const auto& [kind, subject] :
         {std::pair{leader, "the partitions that the sender leads"},
          {sync, "the replicas that are out of sync with the sender"},
          {disk, "the disk that the sender runs on now"},
          {reassignment, "the brokers that are to hold partitions"}}) {
        if (broker::is_notice(datagram, kind)) {
            return fmt::format("from n{}: a notice of {}", from + 1, subject);
        }
    }
    broker::raft::Received received;
    std::optional<PartitionId> const partition = datagram_partition(datagram);
    if (!partition || partition->value() >= partitions() ||
        !broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), received)) {
        return fmt::format("from n{}: {} bytes that are no Raft message", from + 1,
                           datagram.size());
    }
    return fmt::format("{} from n{}, term {}: {}", oracle_.topics.label(*partition), from + 1,
                       received.message.term.value(), message_text(received.message));
}

void Cluster::trace_fact(const Host& host, const broker::Fact& fact) const {
    constexpr std::array names = {
        "leader",  "deposed",   "accepted",        "truncated",    "appended",  "committed",
        "serving", "installed", "compacted",       "log start",    "asked for", "refused",
        "fate",    "deleted",   "transfer failed", "contradicted", "diverged"};
    static_assert(names.size() == std::to_underlying(broker::FactKind::diverged) + 1);
    oracle_.trace.report(
        fmt::format("n{}/{} {} {} term {} index {}{}{}", host.number, host.incarnation,
                    oracle_.topics.label(fact.partition), names.at(std::to_underlying(fact.kind)),
                    fact.term.value(), fact.index.value(),
                    fact.last <= fact.index ? "" : fmt::format("..{}", fact.last.value()),
                    fact.reason == nullptr ? "" : fmt::format(": {}", fact.reason)),
        source_text(fact.where));
}

void Cluster::trace_probes(const Host& host) {
    if (oracle_.trace.is_read()) {
        // A probe does not know its partition, but most steps have only one. A start has all.
        bool const has_one = host.process.event != nullptr && host.node()->stepped().size() == 1;
        std::string const place =
            fmt::format("n{}/{}{}", host.number, host.incarnation,
                        has_one ? " " + oracle_.topics.label(host.node()->stepped().front()) : "");
        for (const auto& [probe, where] : probe_hits_) {
            oracle_.trace.report(fmt::format("{} {}: {}", place, broker::name_of(probe),
                                             broker::probe_meanings[std::to_underlying(probe)]),
                                 source_text(where));
        }
    }
    probe_hits_.clear();
}

void Cluster::write_process(StateTree& out, std::uint32_t host, Extent extent) const {
    const broker::Node& node = *hosts_[host].node();
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        const broker::Replica* const replica = node.replica(info.id);
        StateTree::Name const name{label_of(info.id)};
        if (replica == nullptr) {
            out.remove(name);
        } else if (extent == Extent::all || std::ranges::contains(node.stepped(), info.id)) {
            out.open(name);
            write_replica(out, *replica);
            out.close();
        }
    }
    write_server(out, *hosts_[host].process.server);
}

void Cluster::write_disk(StateTree& out, std::uint32_t host) const {
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        const FoldedLog& written = oracle_.truth().written_log(host + 1, info.id);
        if (const auto* const last = written.at(written.last_index())) {
            out.open(StateTree::Name{label_of(info.id)});
            out.set_number("written", written.last_index().value());
            out.set_number("last_term", last->term.value());
            out.set_number("durable",
                           oracle_.truth().durable_log(host + 1, info.id).last_index().value());
            out.close();
        }
    }
}

const std::string& Cluster::label_of(PartitionId partition) const {
    while (labels_.size() < partitions()) {
        labels_.push_back(
            oracle_.topics.label(PartitionId{static_cast<std::uint32_t>(labels_.size())}));
    }
    return labels_[partition.value()];
}

}  // namespace brokersim
