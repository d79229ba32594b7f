// Maps each cause to its code and to the party that is to blame.
#include "reports/judge/group_account.h"

namespace brokersim::reports {

namespace {

std::optional<Code> code_of(Cause cause) {
    switch (cause) {
        case Cause::not_reached:
            return Code::not_reached;
        case Cause::committed_early:
            return Code::committed_unhandled;
        case Cause::reset_to_latest:
        case Cause::late_start:
            return Code::skipped_by_reset;
        case Cause::moved_by_administrator:
            return Code::skipped_by_admin;
        case Cause::sought_ahead:
            return Code::skipped_by_seek;
        case Cause::expired:
            return Code::expired_unhandled;
        case Cause::uncommitted:
            return Code::repeated_uncommitted;
        case Cause::zombie:
            return Code::repeated_by_zombie;
        case Cause::reset_to_earliest:
            return Code::repeated_by_reset;
        case Cause::rewound:
            return Code::repeated_by_rewind;
        case Cause::unexplained:
        case Cause::broker:
            return Code::group_skip;
        case Cause::legal_loss:
            break;
    }
    return std::nullopt;
}

std::int64_t& share_of(Cause cause, Blamed& blamed) {
    return cause == Cause::broker                                  ? blamed.broker
           : cause == Cause::legal_loss || cause == Cause::expired ? blamed.excused
                                                                   : blamed.application;
}

/// Why no group can handle a message that has no record in the log.
Cause cause_of_absence(const Message& message) {
    if ((message.flags &
         (message_flag::excused | message_flag::below_start | message_flag::removed)) != 0) {
        return Cause::legal_loss;
    }
    return (message.flags & message_flag::missing) != 0 ? Cause::broker : Cause::not_reached;
}

}  // namespace

void report_runs(const Tables& tables, const ConsumerGroup& group, KeyId key,
                 std::span<const RecordFates::Run> runs, Findings& findings) {
    for (const RecordFates::Run& run : runs) {
        std::optional<Code> const code = code_of(run.blame.cause);
        if (!code) {
            continue;
        }
        std::vector<Field> fields{
            findings.key(key), findings.group(group.name),
            Findings::number("first", tables.offset_of(tables.keys[key], run.first_slot)),
            Findings::number("last", tables.offset_of(tables.keys[key], run.last_slot)),
            Findings::number("records", run.records)};
        if (run.blame.op != none) {
            fields.push_back(findings.process(tables.history.ops()[run.blame.op].process));
            fields.push_back(Findings::number("op", run.blame.op));
        }
        findings.add(*code, fields);
    }
}

void count_messages(const Tables& tables, const ReadableLogs& logs,
                    std::span<const RecordFates* const> fates, GroupAccount& account) {
    for (std::uint32_t index = 0; index < tables.pairing.messages.size(); ++index) {
        const Message& message = tables.pairing.messages[index];
        if (fates[message.key] == nullptr || !tables.is_acked(message)) {
            continue;
        }
        int copies_handled = 0;
        std::optional<Cause> repeated;
        std::optional<Cause> passed;
        tables.for_each_offset(message, sighting::observed | sighting::acked, [&](auto offset) {
            std::uint32_t const slot = tables.lower_slot(tables.key_of(message), offset);
            if (logs.message_in(slot) != index) {
                return;
            }
            const RecordFates::Fate& fate = fates[message.key]->of(slot);
            copies_handled += fate.last_handled != none ? 1 : 0;
            repeated = fate.is_repeated ? fate.blame.cause : repeated;
            passed = passed == Cause::not_reached ? passed : fate.blame.cause;
        });
        ++account.acked;
        if (repeated) {
            ++share_of(*repeated, account.again);
        } else if (copies_handled > 1) {
            bool const is_legal =
                std::cmp_less_equal(copies_handled, tables.copies_allowed(message));
            ++(is_legal ? account.again.excused : account.again.broker);
        } else if (copies_handled == 1) {
            ++account.once;
        } else {
            bool const is_lost = (message.flags & message_flag::missing) != 0;
            Cause const cause = passed && !is_lost ? *passed : cause_of_absence(message);
            ++(cause == Cause::not_reached ? account.not_reached : share_of(cause, account.never));
        }
    }
}

}  // namespace brokersim::reports
