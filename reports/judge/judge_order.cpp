// Rules 10, 12 and 13: the real-time order of writes, and the positions of each consumer.
#include "reports/judge/consumer_positions.h"
#include "reports/judge/judge_rules.h"

#include <algorithm>

namespace brokersim::reports {

namespace {

/// The largest offset known so far in each key. Rule 10 requires later sends to get a higher one.
class Floors {
public:
    explicit Floors(std::size_t keys) : floors_(keys, -1) {}
    void raise(KeyId key, std::int64_t offset) { floors_[key] = std::max(floors_[key], offset); }
    [[nodiscard]] std::int64_t of(KeyId key) const { return floors_[key]; }

private:
    std::vector<std::int64_t> floors_;
};

/// Whether the response has a void record (J7).
bool shows_void(const Tables& tables, const CompletedPoll& poll, KeyId key, const Record& record) {
    if (!poll.reads_uncommitted && !tables.keys[key].budget_after(poll.invoked)) {
        return false;
    }
    std::uint32_t const read = tables.pairing.find(key, record.value);
    return read != none &&
           tables.is_void(tables.keys[key], poll, tables.pairing.messages[read], record.offset);
}

void raise_by_poll(const Tables& tables, const CompletedPoll& poll, Floors& floors) {
    const History& history = tables.history;
    for (const History::StoredPart& part : history.parts(history.ops()[poll.op])) {
        // Ignore a response if the fault budget of its key was exceeded afterwards: the log may
        // have legally lost these offsets and reused them.
        if (part.key == no_key || tables.keys[part.key].budget_after(poll.op)) {
            continue;
        }
        for (const Record& record : history.records(part.records)) {
            if (!shows_void(tables, poll, part.key, record)) {
                floors.raise(part.key, record.offset);
            }
        }
    }
}

}  // namespace

/// Rule 10: the lowest offset of a message that is not FAILED is at or below the floor of its key
/// at the invocation. The floor is the largest offset known from polls and from acks of messages
/// that are not excused. An excused record may have been lost, and a delayed attempt may have
/// stored it at the same offset again.
[[gnu::flatten]] void realtime_reorder(const Tables& tables, Findings& findings) {
    if (!tables.history.config.realtime) {
        return;
    }
    std::span const ops{tables.history.ops()};
    Floors floors{tables.keys.size()};
    auto const on_invocation = [&](const Send& send) {
        for (std::uint32_t i = 0; i < send.message_count; ++i) {
            const Message& message = tables.pairing.messages[send.first_message + i];
            std::int64_t const low = send.status == Status::failed ? absent : tables.low(message);
            if (low == absent) {
                continue;
            }
            if (tables.history.is_counted(message.value)) {
                continue;
            }
            findings.look(Code::realtime_reorder);
            if (low <= floors.of(message.key)) {
                findings.add(Code::realtime_reorder,
                             {findings.key(message.key), findings.value("value", message.value),
                              Findings::number("offset", low),
                              Findings::number("floor", floors.of(message.key))});
            }
        }
    };
    auto const on_ack = [&](const History::Op& op) {
        for (const SendMop& mop : tables.history.sends(op)) {
            if (mop.offset == absent) {
                continue;
            }
            const Message& message =
                tables.pairing.messages[tables.pairing.find(mop.key, mop.value)];
            if (tables.is_acked(message) && (message.flags & message_flag::excused) == 0) {
                floors.raise(mop.key, mop.offset);
            }
        }
    };
    std::size_t next_poll = 0;
    std::size_t next_send = 0;  // sends are in the order of their first op
    std::span const sends{tables.pairing.sends};
    for (std::uint32_t position = 0; position < ops.size(); ++position) {
        const History::Op& op = ops[position];
        if (op.kind == OpKind::send) {
            bool const begins = next_send < sends.size() && sends[next_send].invoked == position;
            bool const alone = next_send < sends.size() && sends[next_send].invoked == none &&
                               sends[next_send].completed == position;
            if (begins) {
                on_invocation(sends[next_send]);
            } else if (op.type == OpType::ok) {
                on_ack(op);
            }
            next_send += begins || alone ? 1U : 0U;
        } else if (op.kind == OpKind::poll && op.type != OpType::invoke) {
            raise_by_poll(tables, tables.polls[next_poll++], floors);
        }
    }
}

namespace {

/// Applies rules 12 and 13 to the polls of all consumers.
class PollWalk {
public:
    PollWalk(const Tables& tables, Findings& findings)
        : tables_{tables},
          findings_{findings},
          positions_{tables.history.names.process_count()},
          assigned_(tables.history.names.process_count()),
          known_before_(tables.keys.size()) {}

    void on_poll(const CompletedPoll& poll) {
        const History::Op& op = tables_.history.ops()[poll.op];
        moved_.clear();
        for (const History::StoredPart& part : tables_.history.parts(op)) {
            if (part.key != no_key && part.records.count != 0) {
                walk(poll, op, part);
            }
        }
        if (op.type == OpType::ok) {
            for (const auto& [key, offset] : moved_) {
                positions_.of(op.process, key) = {key, poll.op, offset};
            }
        }
    }

    void on_assign(std::uint32_t position) {
        const History::Op& op = tables_.history.ops()[position];
        assigned_[op.process] = position;
        // J13: a key that stays keeps its position, unless the consumer seeks.
        positions_.drop(tables_.history, op);
    }

private:
    /// Whether a rebalance may have happened between two records that a consumer received.
    enum class Rebalance : std::uint8_t { impossible, possible };
    struct Moved {
        KeyId key;
        std::int64_t offset;
    };

    /// Whether an unrecorded rebalance may have moved the consumer after `since`, the op that set
    /// its position. A consumer that assigns its own partitions never moves. One that subscribes
    /// and records its assignments moves only after an assign or subscribe op.
    [[nodiscard]] bool may_move(ProcessId process, std::uint32_t since) const {
        if (tables_.history.config.unknown.rebalances != Choice::yes) {
            return false;
        }
        const Roster::Role& role = tables_.roster.roles()[process];
        return !role.assigns || (role.subscribes && assigned_[process] > since);
    }

    void walk(const CompletedPoll& poll, const History::Op& op, const History::StoredPart& part) {
        Moved& moved = moved_in_op(part.key);
        std::int64_t previous = moved.offset;
        std::uint32_t since = poll.op;
        if (previous == absent) {
            const ConsumerPositions::Position& position = positions_.of(op.process, part.key);
            since = position.offset == absent ? since : position.op;
            previous = after_rewind(op, part, position.offset, since);
        }
        if (previous == absent && part.from != absent) {
            previous = part.from - 1;
        }
        for (const Record& record : tables_.history.records(part.records)) {
            if (previous != absent) {
                findings_.look(Code::poll_nonmonotonic);
                findings_.look(Code::poll_skip);
            }
            if (previous != absent && record.offset <= previous) {
                report_step(Code::poll_nonmonotonic, part.key, op.process, previous, record.offset);
            } else if (previous != absent && record.offset > previous + 1) {
                skip(since, poll, part.key, previous, record);
            }
            previous = record.offset;
            since = poll.op;
        }
        moved.offset = previous;
    }

    /// Returns the position to compare the part's first record with. If a rebalance may have
    /// rewound the consumer, notes REWIND_ALLOWED and returns the offset before that record.
    std::int64_t after_rewind(const History::Op& op, const History::StoredPart& part,
                              std::int64_t position, std::uint32_t since) {
        std::int64_t const first = tables_.history.records(part.records).front().offset;
        if (position == absent || first > position || !may_move(op.process, since)) {
            return position;
        }
        report_step(Code::rewind_allowed, part.key, op.process, position, first);
        return first - 1;
    }

    [[gnu::noinline]] void report_step(Code code, KeyId key, ProcessId process, std::int64_t from,
                                       std::int64_t to) {
        findings_.add(code, {findings_.key(key), findings_.process(process),
                             Findings::number("from", from), Findings::number("to", to)});
    }

    /// Whether the slot holds a record that the consumer must not skip.
    [[nodiscard]] bool is_due(std::uint32_t slot, Rebalance rebalance) const {
        const Config& config = tables_.history.config;
        std::uint8_t const flags = tables_.flags_in(slot);
        // Compaction may remove a record between two reads. After a rebalance, another consumer of
        // the group may have read the record.
        bool const stayed = !config.compacted || (flags & sighting::drained) != 0;
        bool const moved = rebalance == Rebalance::possible && (flags & sighting::delivered) != 0;
        return tables_.known(slot) && stayed && !moved;
    }

    [[gnu::noinline]] void skip(std::uint32_t since, const CompletedPoll& poll, KeyId id,
                                std::int64_t previous, const Record& record) {
        // Report no skip after the fault budget was exceeded: the consumer's position may come from
        // a log that was legally lost.
        const KeyTable& key = tables_.keys[id];
        if (key.budget_after(since)) {
            return;
        }
        if (shows_void(tables_, poll, id, record)) {
            return;
        }
        // Report no skip if retention may have removed the consumer's position: the client may then
        // reset it between two polls.
        const Config& config = tables_.history.config;
        if (since != poll.op && config.unknown.rebalances == Choice::yes && config.retention &&
            (!key.drained() || previous + 1 < key.start)) {
            return;
        }
        std::uint32_t const first = tables_.lower_slot(key, previous + 1);
        std::uint32_t const last = tables_.lower_slot(key, record.offset);
        if (!any_known(id, first, last)) {
            return;
        }
        ProcessId const process = tables_.history.ops()[poll.op].process;
        bool const may_have_moved = since != poll.op && may_move(process, since);
        // The commits of its group tell whether a member may begin there: see rule 24.
        if (may_have_moved && tables_.roster.has_commits() &&
            tables_.roster.roles()[process].group != none) {
            return;
        }
        std::vector<std::int64_t> skipped;
        for (std::uint32_t slot = first; slot < last; ++slot) {
            if (is_due(slot, may_have_moved ? Rebalance::possible : Rebalance::impossible)) {
                skipped.push_back(tables_.offset_of(key, slot));
            }
        }
        if (skipped.empty()) {
            return;
        }
        findings_.add(
            Code::poll_skip,
            {findings_.key(id), findings_.process(process), Findings::number("from", previous),
             Findings::number("to", record.offset), Findings::numbers("skipped", skipped)});
    }

    /// Whether a slot in [first, last) holds a known record. Long ranges use prefix sums, so that
    /// many readers that skip one large gap take linear time.
    bool any_known(KeyId id, std::uint32_t first, std::uint32_t last) {
        constexpr std::uint32_t short_stretch = 32;
        if (last - first <= short_stretch) {
            for (std::uint32_t slot = first; slot < last; ++slot) {
                if (tables_.known(slot)) {
                    return true;
                }
            }
            return false;
        }
        const KeyTable& key = tables_.keys[id];
        auto& before = known_before_[id];
        if (before.empty()) {
            before.resize(key.slot_count + 1);
            for (std::uint32_t i = 0; i < key.slot_count; ++i) {
                before[i + 1] = before[i] + (tables_.known(key.first_slot + i) ? 1U : 0U);
            }
        }
        return before[last - key.first_slot] != before[first - key.first_slot];
    }

    /// The consumer's position in the key within the current op; its offset is absent before the
    /// first record.
    Moved& moved_in_op(KeyId key) {
        auto const found = std::find_if(moved_.begin(), moved_.end(),
                                        [&](const Moved& moved) { return moved.key == key; });
        if (found != moved_.end()) {
            return *found;
        }
        return moved_.emplace_back(Moved{key, absent});
    }

    const Tables& tables_;
    Findings& findings_;
    ConsumerPositions positions_;
    std::vector<Moved> moved_;
    std::vector<std::uint32_t> assigned_;  // by process: its last op of Tables::assigns
    std::vector<std::vector<std::uint32_t>> known_before_;  // by key, filled when first needed
};

}  // namespace

/// Rule 12: a polled offset is at or below the previous one. That is the previous record of the key
/// in this op, else the consumer's position, else `from` - 1. Rule 13: known records lie between
/// the two offsets, and the key had no budget_exceeded since the consumer took that position. Polls
/// of type fail and info are checked but do not change the position.
[[gnu::flatten]] void poll_nonmonotonic_and_skip(const Tables& tables, Findings& findings) {
    PollWalk walk{tables, findings};
    tables.each_consumer_op([&](const CompletedPoll& poll) { walk.on_poll(poll); },
                            [&](std::uint32_t position) { walk.on_assign(position); });
}

}  // namespace brokersim::reports
