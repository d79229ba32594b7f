// Promises of messages between brokers, and who may send them.
#include "sim/oracle/invariants/message_rules.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace {

/// What can explain that a message names a term that is not durable.
Mechanisms early_term(const broker::raft::Message& message) {
    return Mechanisms{Mechanism::message_before_term, Mechanism::message_before_log}.add_if(
        message.kind == MessageKind::pre_vote_reply, Mechanism::term_not_own);
}

}  // namespace

MessageRules::MessageRules(const Evidence& evidence)
    : Checker{evidence}, members_{topics_}, elections_(topics_.partitions().size()) {}

void MessageRules::on(const GarbageSent& event) {
    violations_.add("R16", event.node, [&] {
        return fmt::format("n{} sent a datagram that cannot be decoded", event.node);
    });
}

void MessageRules::on(const DeletionReported& event) {
    if (!logs_.has_ended(event.partition)) {
        violations_.add("R16.deletion", event.node, [&] {
            return fmt::format("n{} reports {} as deleted, but it exists", event.node,
                               topics_.label(event.partition));
        });
    }
}

void MessageRules::on(const AnyMessageSent& event) {
    const auto& [node, partition, message, now] = event;
    if (logs_.has_ended(partition)) {
        return;  // between its last replicas
    }
    HardState const durable = truth_.hard_state(node, partition);
    const FoldedLog& log = truth_.stored_log(node, partition);
    auto const complain = [&](const char* id, const char* what) {
        violations_.about(partition, message.index).add(id, node, [&] {
            return fmt::format(
                "n{} sent {} to n{} for {} in term {} (index {}); stored there: term {}, vote "
                "n{}, log to {}",
                node, what, message.to.value(), topics_.label(partition), message.term.value(),
                message.index.value(), durable.term.value(), durable.vote.value(),
                log.last_index().value());
        });
    };
    // A pre-vote names a term that no node has yet, and the reply that grants it repeats the term.
    bool const asks_ahead = message.kind == MessageKind::pre_vote ||
                            (message.kind == MessageKind::pre_vote_reply && !message.reject);
    violations_.checked(Rule::r16);
    if (!asks_ahead && message.term > durable.term) {
        violations_.by(early_term(message));
        complain("R16.term", "a term that is not durable");
    }
    watch_election(node, partition, message, log);
    switch (message.kind) {
        case MessageKind::vote_reply:
            if (!message.reject && (durable.term != message.term || durable.vote != message.to)) {
                violations_.by(
                    durable.term > message.term
                        ? Mechanisms{Mechanism::vote_after_its_term}
                        : early_term(message).add_if(true, Mechanism::vote_before_stored));
                complain("R16.vote", "a vote that is not durable");
            }
            break;
        case MessageKind::append_reply: {
            if (message.reject || message.index == LogIndex{}) {
                break;
            }
            const EntryInfo* const own = logs_.memory(node, partition).at(message.index);
            if (own == nullptr || !log.holds(message.index, own->chain)) {
                complain("R16.append", "an append success that is not stored");
            }
            break;
        }
        case MessageKind::vote:
        case MessageKind::pre_vote: {
            const Link* const link = log.at(message.index);
            Term const term = link == nullptr ? Term{} : link->term;
            if (term != message.log_term) {
                complain("R16.candidacy", "a vote request whose last entry is not stored");
            }
            break;
        }
        case MessageKind::timeout_now:
            violations_.checked(Rule::r26);
            if (!may_take_over(node, partition, message)) {
                complain("R26.transfer",
                         "an order to campaign, though that node lacks its last entry,");
            }
            break;
        case MessageKind::heartbeat_reply: {
            // By it, leaders decide what no power loss can undo.
            const EntryInfo* const own = logs_.memory(node, partition).at(message.index);
            if (message.index != LogIndex{} &&
                (own == nullptr ||
                 !truth_.durable_log(node, partition).holds(message.index, own->chain))) {
                complain("R16.synced", "the end of its log, which is not synced,");
            }
            break;
        }
        case MessageKind::append:
        case MessageKind::snapshot:
        case MessageKind::pre_vote_reply:
        case MessageKind::heartbeat:
        case MessageKind::snapshot_reply:
            break;
    }
}

LossLedger::EntryKey MessageRules::last_entry(std::uint32_t node, PartitionId partition) const {
    const InfoLog& memory = logs_.memory(node, partition);
    const EntryInfo* const last = memory.at(memory.last_index());
    return {memory.last_index(), last == nullptr ? 0 : last->chain};
}

void MessageRules::on(const SteppingDown& event) {
    const auto& [node, fact] = event;
    elections_[fact.partition.value()].led.insert_or_assign(
        node, LedLog{fact.term, last_entry(node, fact.partition)});
}

void MessageRules::on(const ProcessEnded& event) {
    for (Elections& elections : elections_) {
        elections.led.erase(event.node);
    }
}

bool MessageRules::may_take_over(std::uint32_t leader, PartitionId partition,
                                 const broker::raft::Message& timeout_now) const {
    if (truth_.hard_state(timeout_now.to.value(), partition).term > timeout_now.term) {
        return true;  // it ignores the order, and may have replaced entries for a later leader
    }
    // A leader appends nothing while it waits for the transfer. But it may have stepped down after
    // it wrote the message, and followed another leader since.
    const auto& led = elections_[partition.value()].led;
    auto const at = led.find(leader);
    bool const has_stepped_down = at != led.end() && timeout_now.term <= at->second.stepped_down_in;
    auto const [index, chain] = has_stepped_down ? at->second.last : last_entry(leader, partition);
    return index == LogIndex{} ||
           losses_.was_stored_by(broker::Member{timeout_now.to, timeout_now.to_disk}, partition,
                                 index, chain);
}

void MessageRules::watch_election(std::uint32_t node, PartitionId partition,
                                  const broker::raft::Message& message, const FoldedLog& log) {
    Elections& elections = elections_[partition.value()];
    switch (message.kind) {
        case MessageKind::vote:
            elections.candidates[{message.term, node}] = {message.log_term, message.index};
            elections.asked[broker::Member{message.to, message.to_disk}] = message.term;
            break;
        case MessageKind::vote_reply: {
            if (!message.reject) {
                elections.votes[{message.term, message.to.value()}].push_back(
                    broker::Member{message.from, message.from_disk});
            }
            auto const asked = elections.candidates.find({message.term, message.to.value()});
            const Link* const last = log.at(log.last_index());
            // Entries from a leader of the same term came after the vote.
            bool const later = last != nullptr && last->term >= message.term;
            if (message.reject || later) {
                break;
            }
            violations_.checked(Rule::r11);
            std::pair const own{last == nullptr ? Term{} : last->term, log.last_index()};
            if (asked == elections.candidates.end() || own > asked->second) {
                violations_.add("R11", node, [&] {
                    return fmt::format(
                        "n{} voted in term {} of {} for n{}, whose log ends before "
                        "its own ({} of term {})",
                        node, message.term.value(), topics_.label(partition), message.to.value(),
                        own.second.value(), own.first.value());
                });
            }
            break;
        }
        case MessageKind::append:
        case MessageKind::heartbeat:
        case MessageKind::snapshot:
        case MessageKind::timeout_now: {
            if (elections.last_source.first != message.term) {
                elections.last_source = *elections.sources.try_emplace(message.term, node).first;
            }
            std::uint32_t const leader = elections.last_source.second;
            violations_.checked(Rule::r18);
            if (leader != node || message.from.value() != node) {
                violations_.add("R18", node, [&] {
                    return fmt::format(
                        "n{} sends messages as the leader of term {} of {}; that leader is n{}",
                        node, message.term.value(), topics_.label(partition), leader);
                });
            }
            break;
        }
        case MessageKind::pre_vote:
            elections.asked[broker::Member{message.to, message.to_disk}] = message.term;
            break;
        case MessageKind::pre_vote_reply:
        case MessageKind::append_reply:
        case MessageKind::heartbeat_reply:
        case MessageKind::snapshot_reply:
            break;
    }
}

void MessageRules::on(const MessageHandled<MessageKind::vote>& event) {
    const auto& [node, voter, received, now] = event;
    const broker::raft::Message& request = received.message;
    const broker::raft::Raft& raft = voter.raft();
    // A node that deletes its replica ignores what is about it, and may not have ended it yet.
    if (request.to.value() != node || request.to_disk != truth_.disk_of(node) ||
        logs_.has_ended(voter.partition())) {
        return;
    }
    bool const is_free = raft.term() == request.term &&
                         raft.ballot().vote() == broker::BrokerId{} &&
                         raft.leader() == broker::BrokerId{} && raft.ballot().can_vote();
    if (!is_free) {
        return;
    }
    violations_.checked(Rule::r11);
    std::pair const own{raft.log().last_term(), raft.log().last_index()};
    if (std::pair{request.log_term, request.index} >= own) {
        violations_.add("R11.refused", node, [&] {
            return fmt::format(
                "n{} has no vote in term {} of {} and refuses it to n{}, whose log ends with {} of "
                "term {}, not before its own ({} of term {})",
                node, request.term.value(), topics_.label(voter.partition()), request.from.value(),
                request.index.value(), request.log_term.value(), own.second.value(),
                own.first.value());
        });
    }
}

void MessageRules::on(const MessageHandled<MessageKind::vote_reply>& event) {
    const auto& [node, candidate, received, now] = event;
    const broker::raft::Message& reply = received.message;
    Term const term = candidate.raft().term();
    if (!reply.reject && reply.term < term) {
        elections_[candidate.partition().value()].got_late_votes.emplace(term, node);
    }
}

bool MessageRules::may_lead(const broker::Member& leader, const broker::Replica& replica) const {
    PartitionId const partition = replica.partition();
    const InfoLog& memory = logs_.memory(leader.id.value(), partition);
    LogIndex const last = memory.last_index();
    LogIndex const changed = memory.configuration_index(last);
    LogIndex const before = changed == LogIndex{} ? changed : changed.previous();
    if (logs_.last_named_voter(partition, leader) > changed ||
        members_.at(partition, memory, last).is_voter(leader) ||
        members_.at(partition, memory, before).is_voter(leader)) {
        return true;
    }
    // A candidate counted on its vote, by a configuration of its own, after this one was appended.
    const auto& asked = elections_[partition.value()].asked;
    auto const at = asked.find(leader);
    const EntryInfo* const change = memory.at(changed);
    return at != asked.end() && (change == nullptr || at->second >= change->term);
}

void MessageRules::on(const BecameLeader& event) {
    const auto& [node, replica, now] = event;
    const broker::raft::Raft& raft = replica.raft();
    PartitionId const partition = replica.partition();
    // It has stepped down in the same step, or the partition has ended and its votes are not
    // recorded.
    if (!raft.is_leader() || logs_.has_ended(partition)) {
        return;
    }
    broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
    const auto& votes = elections_[partition.value()].votes[{raft.term(), node}];
    violations_.checked(Rule::r26);
    if (!may_lead(self, replica)) {
        violations_.add("R26", node, [&] {
            return fmt::format("n{} leads {} in term {} and is no voter", node,
                               topics_.label(partition), raft.term().value());
        });
    }
    if (!raft.configuration().is_quorum([&](const broker::Member& member) {
            return member == self || std::find(votes.begin(), votes.end(), member) != votes.end();
        })) {
        violations_.by(Mechanisms{Mechanism::elected_without_quorum}.add_if(
            elections_[partition.value()].got_late_votes.contains({raft.term(), node}),
            Mechanism::vote_of_earlier_term));
        violations_.add("R26.votes", node, [&] {
            return fmt::format("n{} leads {} in term {} with the votes of {} others, no quorum",
                               node, topics_.label(partition), raft.term().value(), votes.size());
        });
    }
}

}  // namespace brokersim
