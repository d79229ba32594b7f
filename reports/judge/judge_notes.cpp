// The notes: findings that are reported but are not anomalies.
#include "reports/judge/judge_rules.h"

namespace brokersim::reports {

namespace {

bool marked(const Message& message, std::uint16_t flag) {
    return (message.flags & flag) != 0;
}

std::vector<Field> named(const Findings& findings, const Message& message) {
    return {findings.key(message.key), findings.value("value", message.value)};
}

}  // namespace

/// DUPLICATE_ALLOWED: a message that is not foreign has several copies, and its attempts explain
/// them all.
void duplicate_allowed(const Tables& tables, Findings& findings) {
    for (const Message& message : tables.unusual) {
        if (!marked(message, message_flag::visible) || marked(message, message_flag::foreign) ||
            tables.sightings[message.sightings].next_of_message == none) {
            continue;
        }
        auto const offsets = tables.visible_offsets(message);
        if (offsets.size() > 1 && offsets.size() <= tables.copies_allowed(message)) {
            auto fields = named(findings, message);
            fields.push_back(Findings::numbers("offsets", offsets));
            findings.add(Code::duplicate_allowed, fields);
        }
    }
}

/// RECOVERED: an INDETERMINATE message is in the drain or, if its key has no drain, was polled.
void recovered(const Tables& tables, Findings& findings) {
    for (const Message& message : tables.unusual) {
        const Send* send = tables.send_of(message);
        std::uint8_t const there =
            tables.key_of(message).drained() ? message_flag::in_drain : message_flag::visible;
        if (send != nullptr && send->status == Status::indeterminate && marked(message, there)) {
            findings.add(Code::recovered, named(findings, message));
        }
    }
}

/// LOST_EXCUSED: a message was never read, and its loss is legal. Either it is ACKED, missing and
/// excused; or it was sent with acks=0 to a drained key, and compaction did not remove it.
void lost_excused(const Tables& tables, Findings& findings) {
    for (const Message& message : tables.unusual) {
        const Send* send = tables.send_of(message);
        bool const excused_loss =
            marked(message, message_flag::missing) && Tables::may_be_lost(message);
        bool const handed_loss = send != nullptr && send->handed &&
                                 tables.key_of(message).drained() &&
                                 !marked(message, message_flag::visible | message_flag::removed);
        if (excused_loss || handed_loss) {
            findings.add(Code::lost_excused, named(findings, message));
        }
    }
}

/// UNSEEN: an ACKED message was never read, but no reader covered the offsets where it could be.
void unseen(const Tables& tables, Findings& findings) {
    for (const Message& message : tables.unusual) {
        if (!tables.is_acked(message) ||
            marked(message,
                   message_flag::missing | message_flag::visible | message_flag::removed)) {
            continue;
        }
        const KeyTable& key = tables.key_of(message);
        bool const never_drained = !key.drained() && key.deleted == none;
        bool const is_unplaced = key.drained() && message.acked == absent && key.start > 0 &&
                                 !marked(message, message_flag::below_start);
        if (never_drained || is_unplaced) {
            auto fields = named(findings, message);
            fields.push_back(Findings::number("offset", message.acked));
            findings.add(Code::unseen, fields);
        }
    }
}

/// REMOVED: compaction explains that the drain lacks an ACKED message (J14).
void removed(const Tables& tables, Findings& findings) {
    for (const Message& message : tables.unusual) {
        if (tables.is_acked(message) && marked(message, message_flag::removed)) {
            findings.add(Code::removed, named(findings, message));
        }
    }
}

/// VACUOUS: no message was ACKED, and no poll or drain returned a record.
void vacuous(const Tables& tables, Findings& findings) {
    for (const Send& send : tables.pairing.sends) {
        if (send.status == Status::acked && send.message_count != 0) {
            return;
        }
    }
    const auto& ops = tables.history.ops();
    for (const CompletedPoll& poll : tables.polls) {
        for (const History::StoredPart& part : tables.history.parts(ops[poll.op])) {
            if (part.records.count != 0) {
                return;
            }
        }
    }
    for (const KeyTable& key : tables.keys) {
        if (key.drained() && tables.history.drain_of(ops[key.drain_op]).records.count != 0) {
            return;
        }
    }
    findings.add(Code::vacuous, {});
}

}  // namespace brokersim::reports
