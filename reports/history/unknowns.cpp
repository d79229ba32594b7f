// Scans the ops for the fields that show what the recorder could observe.
#include "reports/history/unknowns.h"

namespace brokersim::reports {

Evidence evidence_of(const History& history) {
    Evidence seen;
    for (const History::Op& op : history.ops()) {
        if (op.kind == OpKind::send) {
            SendFields const fields = history.send_fields(op);
            seen.attempts |= fields.attempts != 0 || fields.max_copies != 0;
        } else if (op.kind == OpKind::poll) {
            for (const History::StoredPart& part : history.parts(op)) {
                seen.positions |= part.from != absent;
            }
        } else if (op.kind == OpKind::drain) {
            seen.log_content |= history.drain_of(op).control.count != 0;
        } else {
            seen.subscribes |= op.kind == OpKind::subscribe;
            seen.log_content |= op.kind == OpKind::hw || op.kind == OpKind::leo ||
                                op.kind == OpKind::replica || op.kind == OpKind::end;
        }
    }
    return seen;
}

namespace {

void settle(Choice& choice, bool is_unknown) {
    if (choice == Choice::unset) {
        choice = is_unknown ? Choice::yes : Choice::no;
    }
}

}  // namespace

void infer_unknowns(History& history) {
    Evidence const seen = evidence_of(history);
    Unknown& unknown = history.config.unknown;
    settle(unknown.retries, !seen.attempts);
    settle(unknown.rebalances, seen.subscribes || !seen.positions);
    settle(unknown.control, !seen.log_content);
}

}  // namespace brokersim::reports
