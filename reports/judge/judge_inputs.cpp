// Rules 33 and 34: the committed transactions of a group handle each input exactly once (J23).
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <map>

namespace brokersim::reports {

namespace {

class InputWalk {
public:
    InputWalk(const Tables& tables, const ConsumerGroup& group, Findings& findings)
        : tables_{tables}, history_{tables.history}, group_{group}, findings_{findings} {}

    void run() {
        for (const Call& call : group_.calls) {
            see_offsets(call);
        }
        std::ranges::sort(moves_, {}, &Call::invoked);
        for (std::size_t i = 1; i < moves_.size(); ++i) {
            moves_[i].completed = std::max(moves_[i].completed, moves_[i - 1].completed);
        }
        for (const Call& call : group_.calls) {
            const History::Op& op = history_.ops()[call.last_op()];
            if (op.kind == OpKind::handle && op.type == OpType::ok) {
                for (const History::StoredPart& part : history_.parts(op)) {
                    on_handled(call, part);
                }
            }
        }
        for (const auto& [key, source] : sources_) {
            if (!is_deleted_ && is_judged(key)) {
                report_skipped(key, source);
            }
        }
    }

private:
    /// The offsets of a committed transaction that are higher than those of all earlier ones.
    struct Pass {
        std::int64_t offset;
        std::uint32_t op;
    };
    struct Input {
        std::uint32_t committed = none;  // the last handling by a committed transaction
        bool may_be_handled = false;
    };
    /// A key from which the group reads.
    struct Source {
        std::int64_t first_handled = offset_max;  // the lowest offset that any transaction handled
        std::int64_t moved_to = 0;                // the highest offset set outside transactions
        std::vector<Pass> passes;
        std::vector<Input> inputs;  // by slot of the key; empty until one is handled
    };

    [[nodiscard]] bool is_judged(KeyId id) const {
        const KeyTable& key = tables_.keys[id];
        return key.first_budget == none && key.deleted == none &&
               tables_.roster.offsets_lost() == none;
    }

    void see_offsets(const Call& call) {
        const History::Op& op = history_.ops()[call.last_op()];
        OpType const outcome = tables_.outcome_of(call);
        bool const deletes = op.kind == OpKind::delete_group;
        if (outcome == OpType::fail ||
            !(deletes || op.kind == OpKind::commit || op.kind == OpKind::reset)) {
            return;
        }
        is_deleted_ |= deletes;
        if (!op.is_transactional && op.kind != OpKind::reset) {
            moves_.push_back({call.began(), outcome == OpType::ok ? call.completed : none});
        }
        for (const auto& [key, offset] : offsets_of(history_, call)) {
            Source& source = sources_[key];
            if (!op.is_transactional) {
                source.moved_to = std::max(source.moved_to, offset);
            } else if (outcome == OpType::ok) {
                sends_offsets_[{tables_.pairing.transaction_of(call.began()), key}] = offset;
                if (source.passes.empty() || offset > source.passes.back().offset) {
                    source.passes.push_back({offset, call.completed});
                }
            }
        }
    }

    void on_handled(const Call& call, const History::StoredPart& part) {
        const KeyTable& key = tables_.keys[part.key];
        std::uint32_t const transaction = tables_.pairing.transaction_of(call.began());
        OpType const outcome = tables_.outcome_of(call);
        // Work whose offsets the transaction does not carry has no promise of happening once.
        auto const carried = sends_offsets_.find({transaction, part.key});
        Source& source = sources_[part.key];
        source.inputs.resize(key.slot_count);
        for (const Record& record : history_.records(part.records)) {
            if (transaction != none) {
                source.first_handled = std::min(source.first_handled, record.offset);
            }
            std::uint32_t const slot = tables_.lower_slot(key, record.offset);
            if (outcome == OpType::fail || slot == key.first_slot + key.slot_count ||
                tables_.offset_of(key, slot) != record.offset ||
                (tables_.flags_in(slot) & sighting::observed) == 0) {
                continue;
            }
            Input& input = source.inputs[slot - key.first_slot];
            input.may_be_handled = true;
            if (carried == sends_offsets_.end() || carried->second <= record.offset) {
                continue;
            }
            findings_.look(Code::input_repeated);
            if (input.committed != none && is_judged(part.key) &&
                tables_.pairing.transaction_of(input.committed) != transaction) {
                on_repeated(part.key, record.offset, input.committed, call.began());
            }
            input.committed = call.began();
        }
    }

    /// Rule 34, unless the offsets may have moved back or expired between the two transactions.
    void on_repeated(KeyId key, std::int64_t offset, std::uint32_t first, std::uint32_t second) {
        std::uint32_t const since =
            tables_.pairing.transactions[tables_.pairing.transaction_of(first)].began;
        auto const later = std::ranges::lower_bound(moves_, second, {}, &Call::invoked);
        bool const may_have_moved =
            history_.config.realtime
                ? later != moves_.begin() && std::prev(later)->completed > since
                : !moves_.empty();
        if (may_have_moved || may_have_expired(history_, since, second)) {
            return;
        }
        findings_.add(
            Code::input_repeated,
            {findings_.key(key), findings_.group(group_.name), Findings::number("offset", offset),
             findings_.process(history_.ops()[second].process), Findings::number("op", second),
             findings_.process(history_.ops()[first].process, "other"),
             Findings::number("other_op", first)});
    }

    /// Rule 33: a record that stayed in the log lies between the first input and a committed
    /// offset.
    void report_skipped(KeyId id, const Source& source) {
        const KeyTable& key = tables_.keys[id];
        if (!key.drained() && (history_.config.retention || history_.config.compacted)) {
            return;
        }
        std::uint32_t slot =
            tables_.lower_slot(key, std::max(source.first_handled, source.moved_to));
        for (const Pass& pass : source.passes) {
            for (; slot < tables_.lower_slot(key, pass.offset); ++slot) {
                findings_.look(Code::input_skipped);
                if (!source.inputs[slot - key.first_slot].may_be_handled && is_input(key, slot)) {
                    findings_.add(Code::input_skipped,
                                  {findings_.key(id), findings_.group(group_.name),
                                   Findings::number("offset", tables_.offset_of(key, slot)),
                                   findings_.process(history_.ops()[pass.op].process),
                                   Findings::number("op", pass.op)});
                }
            }
        }
    }

    [[nodiscard]] bool is_input(const KeyTable& key, std::uint32_t slot) const {
        return (tables_.flags_in(slot) & (key.drained() ? sighting::drained : sighting::polled)) !=
               0;
    }

    const Tables& tables_;
    const History& history_;
    const ConsumerGroup& group_;
    Findings& findings_;
    std::map<KeyId, Source> sources_;
    /// The last offset that each committed transaction has sent for each key.
    std::map<std::pair<std::uint32_t, KeyId>, std::int64_t> sends_offsets_;
    /// Commits outside transactions, and deletions: by invocation, with the running maximum of
    /// their ends.
    std::vector<Call> moves_;
    bool is_deleted_ = false;
};

}  // namespace

void input_rules(const Tables& tables, Findings& findings) {
    for (const ConsumerGroup& group : tables.roster.groups()) {
        if (group.has_transactions) {
            InputWalk{tables, group, findings}.run();
        }
    }
}

}  // namespace brokersim::reports
