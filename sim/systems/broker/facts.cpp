// A fact of the node names entries, which its log still has at the end of the step.
#include "sim/systems/broker/facts.h"

#include "sim/systems/broker/disk.h"

#include <ranges>

namespace plain_broker {
namespace {

using broker::FactKind;
using broker::LogIndex;
using broker::raft::Raft;

void report_members(const Raft& raft, LogIndex last, sys::Facts& facts) {
    auto const ids =
        std::views::transform([](const broker::Member& one) { return one.id.value(); });
    const broker::raft::Configuration& members = raft.membership().configuration_at(last);
    facts.members(
        {{std::from_range, members.voters | ids}, {std::from_range, members.learners | ids}});
}

void report_entries(const Raft& raft, LogIndex first, LogIndex last, sys::Facts& facts) {
    for (LogIndex index = first; index <= last; ++index) {
        const broker::raft::Entry& entry = raft.log().at(index);
        facts.appended(index.value(), entry.term.value(), text_of(entry.payload));
    }
    report_members(raft, last, facts);
}

void report(const broker::Fact& fact, const Raft& raft, sys::Facts& facts) {
    const broker::raft::Snapshot& snapshot = raft.log().snapshot();
    if (fact.kind == FactKind::serving || fact.kind == FactKind::installed ||
        fact.kind == FactKind::compacted) {
        facts.snapshot(snapshot.index.value(), snapshot.term.value());
    }
    if (fact.kind == FactKind::became_leader) {
        facts.leads(fact.term.value());
    } else if (fact.kind == FactKind::stepped_down) {
        facts.follows(raft.term().value());
    } else if (fact.kind == FactKind::truncated) {
        facts.truncated(fact.index.value());
    } else if (fact.kind == FactKind::appended) {
        report_entries(raft, fact.index, fact.last, facts);
    } else if (fact.kind == FactKind::serving) {
        report_entries(raft, raft.log().first_index(), fact.last, facts);
    } else if (fact.kind == FactKind::committed) {
        facts.stored(std::min(raft.stable(), fact.index).value());
        facts.committed(fact.index.value());
    }
}

}  // namespace

void report_facts(const broker::Node& node, sys::Machine& machine) {
    for (const broker::Fact& fact : node.facts()) {
        if (const broker::Replica* const replica = node.replica(fact.partition);
            replica != nullptr && replica->serving()) {
            report(fact, replica->raft(), machine.facts(fact.partition.value()));
        }
    }
    for (broker::PartitionId const partition : node.stepped()) {
        if (const broker::Replica* const replica = node.replica(partition);
            replica != nullptr && replica->serving()) {
            sys::Facts& facts = machine.facts(partition.value());
            facts.stored(replica->raft().stable().value());
            if (!replica->raft().is_leader()) {
                facts.follows(replica->raft().term().value());
            }
        }
    }
}

}  // namespace plain_broker
