// R24.asked: a broker could start on its disk at any moment, and would find its logs whole.
//
// A wrong index, mark or manifest harms only a start, and the broker may replace it before the run
// has one.
#include "sim/drills/operator.h"

namespace brokersim {

void start_after_crash(Operator& op) {
    op.host().load(op.directory());
    if (op.plan.machine_start) {
        op.host().files().keep_machine_start(*op.plan.machine_start);
    }
    op.tell("{}, and the broker starts",
            op.plan.machine_start ? "the process crashes" : "the power fails");
    auto const expect = [&](bool holds, std::string_view otherwise) {
        if (!holds) {
            op.tell_log();
        }
        op.expect(holds, "R24.asked", otherwise);
    };
    expect(op.cluster.start(op.plan.target, op.flags()) && op.recover(), "does not start");
    for (const broker::wal::RecoveryReport& report : op.host().server().recoveries()) {
        expect(!report.damaged,
               fmt::format("reports damage in {}", op.topics().label(report.partition)));
    }
    for (const OwedReplica& owed : op.plan.owed) {
        std::string const name = op.topics().label(owed.partition);
        const broker::Replica* const replica = op.host().serving(owed.partition);
        expect(
            replica != nullptr && replica->raft().term() >= owed.term && owed.end.is_in(*replica),
            fmt::format("does not recover {} in term {} with its log up to entry {}", name,
                        owed.term.value(), owed.end.index.value()));
        expect(!owed.end_offset || owed.end.index < replica->raft().log().start() ||
                   replica->offsets().end_of(owed.end.index) == owed.end_offset,
               fmt::format("recovers {} with other offsets", name));
    }
    // A broker checks the segments that it took from their indexes while it serves.
    if (op.host().server().node().probes().count(broker::Probe::recovery_used_index) > 0) {
        op.cluster.run_for(op.a_while());
        expect(op.host().is_up(), "stops");
    }
}

}  // namespace brokersim
