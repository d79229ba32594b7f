// Applies the facts that a broker reports to the model, and publishes them.
#include "sim/oracle/stream.h"

namespace brokersim {

namespace {

using broker::Fact;
using broker::FactKind;

void append_entries(Stream& stream, PartitionModel& model, const AtReplica& at, LogIndex first,
                    LogIndex last, Time wall) {
    stream.publish(Appending{at, first});
    for (LogIndex index = first; index <= last; ++index) {
        const broker::raft::Entry& entry = at.raft().log().at(index);
        const Link* const on_disk =
            entry.shed_bytes == 0 ? nullptr
                                  : stream.model.disks.written_log(at.node, model.id).at(index);
        bool const is_own = model.append(at.node, entry, on_disk) && wall != Time::never();
        stream.publish(EntryAppended{at, is_own, wall});
    }
    stream.publish(Appended{at});
}

/// The end of the replica's log before this step.
LogIndex end_before(const AtReplica& at) {
    for (const Fact& fact : at.broker.facts()) {
        if (fact.kind == FactKind::appended && fact.partition == at.model.id) {
            return fact.index.previous();
        }
    }
    return at.raft().log().last_index();
}

void commit_entries(Stream& stream, PartitionModel& model, const AtReplica& at, LogIndex commit) {
    using Report = PartitionModel::Report;
    stream.publish(Committing{at, commit});
    if (commit > at.log().last_index()) {
        return;
    }
    Term const term = at.raft().term();
    bool const leads = at.raft().is_leader();
    Report const report = model.reconcile(at.node, commit, term, leads);
    if (report == Report::superseded) {
        model.commit(at.node, commit, std::nullopt);
        return;
    }
    if (report == Report::replaces) {
        stream.replaced.push_back(model.id);
    }
    LogIndex const known = model.committed.last_index();
    for (LogIndex index = known.next(); index <= commit; ++index) {
        stream.publish(EntryCommitting{at, index});
        model.commit_next(at.node);
    }
    bool const is_first = model.commit(at.node, commit, leads ? std::optional{term} : std::nullopt);
    stream.publish(Committed{at, commit, known, end_before(at), is_first});
}

void begin_with_snapshot(Stream& stream, PartitionModel& model, const AtReplica& at) {
    if (at.raft().log().start() != LogIndex{}) {
        stream.publish(SnapshotAdopting{at});
    }
    model.begin_behind(at.node, at.raft().log().snapshot());
    model.replicas[at.node - 1].log_start = at.replica.records().log_start().value();
}

void apply_fact(Stream& stream, const AtReplica& at, const Fact& fact, const BrokerStep& step) {
    PartitionModel& model = stream.model[fact.partition];
    switch (fact.kind) {
        case FactKind::became_leader:
            stream.publish(Elected{at, fact.term, model.elect(at.node, fact.term)});
            break;
        case FactKind::stepped_down:
            model.replicas[at.node - 1].leads_in.reset();
            break;
        case FactKind::accepted:
            stream.publish(BatchAccepted{at});
            break;
        case FactKind::truncated:
            stream.publish(Truncating{at, fact.index, fact.term});
            model.truncate(at.node, fact.index, fact.term);
            stream.publish(Truncated{at});
            break;
        case FactKind::appended:
            append_entries(stream, model, at, fact.index, fact.last, step.clock.wall);
            break;
        case FactKind::committed:
            commit_entries(stream, model, at, fact.index);
            break;
        case FactKind::serving:
            begin_with_snapshot(stream, model, at);
            append_entries(stream, model, at, at.raft().log().first_index(), fact.last,
                           Time::never());
            stream.publish(Recovered{at, step.damage_met});
            break;
        case FactKind::installed:
            model.discard(at.node, at.raft().log().snapshot(), at.raft().term());
            stream.publish(Installing{at});
            begin_with_snapshot(stream, model, at);
            break;
        case FactKind::compacted:
            stream.publish(SnapshotAdopting{at});
            break;
        case FactKind::log_start:
            stream.publish(LogStartMoving{at, fact.index, fact.offset.value()});
            model.move_log_start(at.node, fact.index, fact.offset.value());
            break;
        case FactKind::admin_accepted:
        case FactKind::admin_refused:
        case FactKind::transfer_failed:
        case FactKind::contradicted:
        case FactKind::diverged:
        case FactKind::fate:
        case FactKind::deleted:
            break;
    }
}

void publish_applied(Stream& stream, const AtReplica& at, const Fact& fact,
                     const BrokerStep& step) {
    if (fact.kind == FactKind::appended || fact.kind == FactKind::truncated ||
        fact.kind == FactKind::installed || fact.kind == FactKind::serving) {
        stream.publish(LogChanged{at, fact});
    } else if (fact.kind == FactKind::log_start && !at.broker.over()) {
        stream.publish(LogStartMoved{at});
    } else if (fact.kind == FactKind::stepped_down) {
        stream.publish(SteppedDown{at, step.event});
    }
    if (fact.kind == FactKind::became_leader && at.replica.leads()) {
        stream.publish(BecameLeader{at});
    } else if (fact.kind == FactKind::appended && at.replica.leads()) {
        stream.publish(LeaderAppended{at, fact, step.clock.wall});
        if (at.log().changed_at(fact.last) >= fact.index) {
            stream.publish(LeaderReconfigured{at, at.log().members(fact.last)});
        }
    }
}

/// Calls visit(AtReplica) if the fact is about a replica of a partition that exists.
template <class Visit>
void with_replica(const Stream& stream, const AtBroker& at, const Fact& fact, Visit visit) {
    const broker::Replica* const replica =
        fact.kind == FactKind::fate ? nullptr : at.broker.replica(fact.partition);
    if (replica != nullptr && !stream.model[fact.partition].has_ended) {
        visit(AtReplica{{at.node, stream.model[fact.partition], at.now}, at.broker, *replica});
    }
}

}  // namespace

[[gnu::noinline]] void publish_facts(Stream& stream, const AtBroker& at, const BrokerStep& step) {
    const std::vector<Fact>& facts = at.broker.facts();
    for (const Fact& fact : facts) {
        if (fact.number != 0 && (fact.kind == FactKind::accepted || fact.kind == FactKind::fate)) {
            stream.publish(AttemptReported{at.node, fact});
        } else if (fact.kind == FactKind::stepped_down) {
            stream.publish(
                SteppingDown{{at.node, stream.model[fact.partition], at.now}, fact.term});
        }
    }
    for (const Fact& fact : facts) {
        if (fact.kind == FactKind::deleted && !stream.model[fact.partition].has_ended) {
            PartitionModel& model = stream.model[fact.partition];
            stream.publish(ReplicaDeleting{{at.node, model, at.now}});
            model.has_ended = model.committed.ends();
        }
        with_replica(stream, at, fact,
                     [&](const AtReplica& replica) { apply_fact(stream, replica, fact, step); });
    }
    if (const auto* const request = std::get_if<broker::AdminRequested>(&step.event)) {
        auto const accepted = std::ranges::find(facts, FactKind::admin_accepted, &Fact::kind);
        if (accepted != facts.end()) {
            with_replica(stream, at, *accepted, [&](const AtReplica& replica) {
                if (replica.replica.leads()) {
                    stream.publish(AdminAccepted{replica, *request});
                }
            });
        }
    }
    for (const Fact& fact : facts) {
        with_replica(stream, at, fact, [&](const AtReplica& replica) {
            publish_applied(stream, replica, fact, step);
        });
    }
}

}  // namespace brokersim
