// Scans the ops for the fields that show what the recorder could observe.
#include "reports/history/unknowns.h"

namespace brokersim::reports {

Evidence evidence_of(const History& history) {
    Evidence seen;
    for (const History::Op& op : history.ops()) {
        switch (op.kind) {
            case OpKind::send: {
                SendFields const fields = history.send_fields(op);
                seen.attempts |= fields.attempts != 0 || fields.max_copies != 0;
                break;
            }
            case OpKind::poll:
                for (const History::StoredPart& part : history.parts(op)) {
                    seen.positions |= part.from != absent;
                }
                break;
            case OpKind::subscribe:
                seen.subscribes = true;
                break;
            case OpKind::drain:
                seen.log_content |= history.drain_of(op).control.count != 0;
                break;
            case OpKind::hw:
            case OpKind::leo:
            case OpKind::replica:
            case OpKind::end:
                seen.log_content = true;
                break;
            case OpKind::assign:
            case OpKind::crash:
            case OpKind::restart:
            case OpKind::leader:
            case OpKind::partition:
            case OpKind::heal:
            case OpKind::budget_exceeded:
            case OpKind::deleted:
            case OpKind::ignored:
            case OpKind::failed_drain:
            case OpKind::join:
            case OpKind::leave:
            case OpKind::handle:
            case OpKind::commit:
            case OpKind::committed:
            case OpKind::reset:
            case OpKind::delete_group:
                break;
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
