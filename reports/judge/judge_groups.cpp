// Follows the members of each group through the logs: rule 24, the notes about applications, and
// SUBSCRIBER_GAP.
#include "reports/judge/group_account.h"
#include "reports/judge/group_offsets.h"

#include <algorithm>
#include <map>
#include <set>

namespace brokersim::reports {

namespace {

using Source = GroupOffsets::Source;

/// The state of one member in one key.
struct Cursor {
    std::int64_t next = absent;  // the offset after its last record, or that of its reset
    Origin origin;
    /// The answer of its latest OffsetFetch, until it polls.
    std::int64_t answer = absent;
    Origin answer_origin;
    /// Since this op it may have fetched its offset anew; none: no assign since its last poll.
    std::uint32_t assigned = none;
    std::uint32_t sought = none;
    bool is_owned = false;
    bool has_position = false;  // it has polled or reset since it got the partition
    bool was_replaced = false;  // another member owned the partition since its last poll
};

struct ReadPartition {
    RecordFates fates;
    ProcessId owner = none;  // the member that got it last
    std::int64_t generation = absent;
    bool is_vacant = true;  // that member has given it up
    /// By slot, the handling in a transaction whose outcome nothing shows.
    std::map<std::uint32_t, std::uint32_t> in_doubt{};
};

class GroupWalk {
public:
    GroupWalk(const Tables& tables, const ReadableLogs& logs, const ConsumerGroup& group,
              Findings& findings)
        : tables_{tables},
          history_{tables.history},
          logs_{logs},
          group_{group},
          findings_{findings},
          offsets_{tables, logs, group, findings} {}

    GroupAccount run() {
        for (const Call& call : group_.calls) {
            const History::Op& op = history_.ops()[call.last_op()];
            if (role(op).consumes) {
                members_.try_emplace(op.process);
            }
            if (op.type == OpType::ok || (op.type == OpType::info && changes_ownership(op))) {
                follow(call, op);
            }
        }
        return conclude();
    }

private:
    static bool changes_ownership(const History::Op& op) {
        return op.kind == OpKind::assign || op.kind == OpKind::leave;
    }
    [[nodiscard]] const Roster::Role& role(const History::Op& op) const {
        return tables_.roster.roles()[op.process];
    }
    Cursor& cursor(const History::Op& op, KeyId key) { return members_[op.process][key]; }
    ReadPartition& partition(KeyId key) {
        auto const found = partitions_.find(key);
        return found != partitions_.end()
                   ? found->second
                   : partitions_.emplace(key, ReadPartition{{tables_, logs_, key}}).first->second;
    }
    Origin explain(KeyId key, const OffsetRead& read, Source source) {
        using Progress = GroupOffsets::Progress;
        bool const is_started = partition(key).fates.has_received();
        return offsets_.explain(key, read, source,
                                is_started ? Progress::has_received : Progress::not_started);
    }

    void follow(const Call& call, const History::Op& op) {
        if (op.kind == OpKind::poll || op.kind == OpKind::handle) {
            for (const History::StoredPart& part : history_.parts(op)) {
                on_records(call, op, part);
            }
        } else if (op.kind == OpKind::subscribe) {
            on_subscribe(call, op);
        } else if (changes_ownership(op)) {
            on_assign(call, op);
        } else if (op.kind == OpKind::commit && tables_.outcome_of(call) == OpType::ok) {
            on_commit(call, op);
        } else if (op.kind == OpKind::committed) {
            on_answer(call, op);
        } else if (op.kind == OpKind::reset) {
            on_reset(call, op);
        }
    }

    void on_subscribe(const Call& call, const History::Op& op) {
        for (KeyId const key : history_.listed(op)) {
            subscribed_.insert(history_.names.key_text(key));
            if (op.seek) {
                cursor(op, key).sought = call.completed;
            }
        }
    }

    void on_assign(const Call& call, const History::Op& op) {
        std::set<KeyId> keys;
        if (op.kind == OpKind::assign) {
            keys.insert(history_.listed(op).begin(), history_.listed(op).end());
        }
        for (auto& [key, held] : members_[op.process]) {
            if (!keys.contains(key) && (held.is_owned || held.has_position)) {
                held.is_owned = held.has_position = false;
                held.answer = absent;
                partition(key).is_vacant |= partition(key).owner == op.process;
            }
        }
        for (KeyId const key : keys) {
            Cursor& held = cursor(op, key);
            if (!held.is_owned || held.assigned == none) {
                held.assigned = call.began();
            }
            held.was_replaced |= !held.is_owned && partition(key).owner != op.process;
            held.is_owned = true;
            held.sought = op.seek ? call.completed : held.sought;
            take_over(key, op.process, membership_of(history_, call).generation);
        }
    }

    void take_over(KeyId key, ProcessId process, std::int64_t generation) {
        ReadPartition& taken = partition(key);
        bool const is_late = generation != absent && generation < taken.generation;
        if (!is_late || taken.is_vacant) {
            taken.owner = process;
            taken.generation = generation;
            taken.is_vacant = false;
        }
        read_keys_.insert(key);
    }

    void on_commit(const Call& call, const History::Op& op) {
        ++account_.commits;
        Cause const cause =
            role(op).consumes ? Cause::committed_early : Cause::moved_by_administrator;
        for (const KeyOffset& entry : offsets_of(history_, call)) {
            partition(entry.key).fates.pass(entry.offset, {cause, call.completed});
        }
    }

    void on_answer(const Call& call, const History::Op& op) {
        for (const auto& [key, given] : history_.key_offsets(op)) {
            std::int64_t const offset = std::max(given, OffsetWrite::unset);
            Origin const origin =
                explain(key, {offset, offset, call.began(), call.completed}, Source::answer);
            partition(key).fates.pass(offset, origin.skip);
            if (role(op).consumes) {
                cursor(op, key).answer = offset;
                cursor(op, key).answer_origin = origin;
            }
        }
    }

    void on_reset(const Call& call, const History::Op& op) {
        std::uint32_t const position = call.completed;
        for (const auto& [key, offset] : history_.key_offsets(op)) {
            Cursor& held = cursor(op, key);
            Origin const found = held.answer != absent ? held.answer_origin
                                 : held.has_position || held.sought != none
                                     ? Origin{}
                                     : explain(key,
                                               {OffsetWrite::unset, OffsetWrite::unset,
                                                std::min(held.assigned, call.began()), position},
                                               Source::reset);
            // A reset of a group that never had an offset only undoes uncommitted work.
            bool const goes_back = held.has_position || offsets_.has_committed(key, position);
            // Replicas delete on their own, so the log start may fall when the leader changes.
            bool const may_expire = history_.config.retention || tables_.keys[key].start > 0;
            Cause const skip = history_.membership_of(op).to_latest ? Cause::reset_to_latest
                               : may_expire                         ? Cause::expired
                                                                    : Cause::broker;
            bool const lost_offset =
                found.skip.cause == Cause::broker || found.skip.cause == Cause::legal_loss;
            held.origin = lost_offset ? found
                                      : Origin{{skip, position},
                                               {Cause::reset_to_earliest, position},
                                               goes_back ? position : 0};
            begin(op, key, offset);
            settle(op, key, offset);
        }
    }

    /// The member begins at an offset, for the reason in its cursor.
    void begin(const History::Op& op, KeyId key, std::int64_t offset) {
        ReadPartition& read = partition(key);
        read.fates.pass(offset, cursor(op, key).origin.skip);
        if (!role(op).assigns || read.owner == none) {
            take_over(key, op.process, absent);
        }
    }

    /// The member has a position in the key.
    void settle(const History::Op& op, KeyId key, std::int64_t next) {
        Cursor& held = cursor(op, key);
        held = {.next = next,
                .origin = held.origin,
                .answer_origin = {},
                .is_owned = held.is_owned,
                .has_position = true};
        read_keys_.insert(key);
    }

    void on_records(const Call& call, const History::Op& op, const History::StoredPart& part) {
        auto const records = history_.records(part.records);
        if (records.empty()) {
            return;
        }
        bool const receives = op.kind == OpKind::poll || !group_.has_polls;
        OpType const handles = op.kind == OpKind::handle || !group_.has_handling
                                   ? tables_.outcome_of(call)
                                   : OpType::fail;
        if (receives) {
            locate(call, op, part);
            settle(op, part.key, records.back().offset + 1);
        }
        const Cursor& held = cursor(op, part.key);
        ReadPartition& read = partition(part.key);
        // A worker that never polls handles records for the owner.
        bool const is_zombie = held.next != absent && (read.owner != op.process || read.is_vacant);
        for (const Record& record : records) {
            std::uint32_t const slot = logs_.slot_of(part.key, record);
            if (slot != none && receives) {
                read.fates.receive(slot, call.completed);
            }
            if (slot != none && handles == OpType::info) {
                read.in_doubt.emplace(slot, call.completed);
            } else if (slot != none && handles == OpType::ok) {
                using Handler = RecordFates::Handler;
                read.fates.handle(slot, call.completed, held.origin,
                                  is_zombie ? Handler::zombie : Handler::owner);
            }
        }
    }

    /// Finds out why the member gets these records, unless it only reads on.
    void locate(const Call& call, const History::Op& op, const History::StoredPart& part) {
        std::int64_t const first = history_.records(part.records).front().offset;
        std::int64_t const high = part.from == absent ? first : std::min(part.from, first);
        std::int64_t const low = logs_.gap_start(part.key, high);
        std::uint32_t const position = call.completed;
        Cursor& held = cursor(op, part.key);
        findings_.look(Code::group_skip);
        bool const reads_on = held.next >= low && held.next <= first;
        bool const follows_answer = held.answer >= low && held.answer <= first;
        if (held.sought != none) {
            held.origin = {
                {Cause::sought_ahead, held.sought}, {Cause::rewound, held.sought}, held.sought};
        } else if (follows_answer && !(reads_on && held.has_position)) {
            held.origin = held.answer_origin;
        } else if (reads_on && !held.was_replaced) {
            return;
        } else if (held.has_position && role(op).assigns && held.assigned == none) {
            held.origin = {
                {Cause::broker, position}, {Cause::broker, position}, position};  // 12, 13
        } else {
            held.origin =
                explain(part.key, {low, high, std::min(held.assigned, call.began()), position},
                        Source::poll);
        }
        begin(op, part.key, high);
    }

    /// A subscription lists partitions, or whole topics.
    [[nodiscard]] bool is_subscribed(KeyId key) const {
        std::string_view const name = history_.names.key_text(key);
        return subscribed_.contains(name) || subscribed_.contains(name.substr(0, name.rfind('/')));
    }

    GroupAccount conclude() {
        std::vector<const RecordFates*> fates(tables_.keys.size());
        for (KeyId key = 0; key < tables_.keys.size(); ++key) {
            if (read_keys_.contains(key) || is_subscribed(key)) {
                RecordFates& of_key = partition(key).fates;
                for (const auto& [slot, op] : partition(key).in_doubt) {
                    of_key.may_have_handled(slot, op);
                }
                report_runs(tables_, group_, key, of_key.conclude(), findings_);
                fates[key] = &of_key;
            }
        }
        count_messages(tables_, logs_, fates, account_);
        account_.name = group_.name == none ? "" : history_.names.free_text(group_.name);
        account_.members = std::ssize(members_);
        account_.states_handling = group_.has_handling;
        account_.states_commits = offsets_.knows_commits();
        for (ProcessId const process : group_.assumed) {
            account_.assumed.push_back(findings_.process(process).values.front());
        }
        std::ranges::sort(account_.assumed);
        return std::move(account_);
    }

    const Tables& tables_;
    const History& history_;
    const ReadableLogs& logs_;
    const ConsumerGroup& group_;
    Findings& findings_;
    GroupOffsets offsets_;
    std::map<ProcessId, std::map<KeyId, Cursor>> members_;
    std::map<KeyId, ReadPartition> partitions_;
    std::set<std::string_view> subscribed_;
    std::set<KeyId> read_keys_;
    GroupAccount account_;
};

}  // namespace

std::vector<GroupAccount> follow_groups(const Tables& tables, Findings& findings) {
    std::vector<GroupAccount> accounts;
    if (tables.roster.groups().empty()) {
        return accounts;
    }
    ReadableLogs const logs{tables};
    for (const ConsumerGroup& group : tables.roster.groups()) {
        accounts.push_back(GroupWalk{tables, logs, group, findings}.run());
    }
    std::ranges::sort(accounts, {}, &GroupAccount::name);
    return accounts;
}

/// SUBSCRIBER_GAP: several subscribers without a group received records of a key, and none of them
/// received some due records in between. The key had no budget_exceeded.
void subscriber_gap(const Tables& tables, Findings& findings) {
    const std::vector<Roster::Role>& roles = tables.roster.roles();
    auto const lacks_group = [](const Roster::Role& role) {
        return role.subscribes && role.group == none;
    };
    if (std::ranges::count_if(roles, lacks_group) < 2) {
        return;
    }
    struct Received {
        std::set<ProcessId> readers;
        std::vector<std::int64_t> offsets;
    };
    std::map<KeyId, Received> by_key;
    for (const CompletedPoll& poll : tables.polls) {
        const History::Op& op = tables.history.ops()[poll.op];
        if (op.type != OpType::ok || !lacks_group(roles[op.process])) {
            continue;
        }
        for (const History::StoredPart& part : tables.history.parts(op)) {
            for (const Record& record : tables.history.records(part.records)) {
                by_key[part.key].readers.insert(op.process);
                by_key[part.key].offsets.push_back(record.offset);
            }
        }
    }
    ReadableLogs const logs{tables};
    for (auto& [id, received] : by_key) {
        const KeyTable& key = tables.keys[id];
        if (received.readers.size() < 2 || key.first_budget != none) {
            continue;
        }
        std::ranges::sort(received.offsets);
        for (std::size_t i = 1; i < received.offsets.size(); ++i) {
            std::vector<std::int64_t> missed;
            for (std::uint32_t slot = tables.lower_slot(key, received.offsets[i - 1] + 1);
                 slot < tables.lower_slot(key, received.offsets[i]); ++slot) {
                if (logs.is_due(id, slot)) {
                    missed.push_back(tables.offset_of(key, slot));
                }
            }
            if (!missed.empty()) {
                findings.add(Code::subscriber_gap,
                             {findings.key(id), Findings::number("first", missed.front()),
                              Findings::number("last", missed.back()),
                              Findings::number("records", std::ssize(missed))});
            }
        }
    }
}

}  // namespace brokersim::reports
