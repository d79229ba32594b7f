// Rules 28 and 29: the owners within a generation, and the commits of replaced generations (J19).
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <map>
#include <set>

namespace brokersim::reports {

namespace {

/// The stay of one process in one generation.
struct Term {
    ProcessId process;
    TextId member;
    std::int64_t generation;
    Call join;  // without a join op: the first call that names the generation
    /// The first such call of the process. A deposed coordinator may repeat a generation.
    Call first_join;
    bool has_join = false;
    std::uint32_t assigned = none;   // its first assign
    std::uint32_t committed = none;  // its first acknowledged commit

    [[nodiscard]] std::uint32_t joined() const { return has_join ? join.completed : join.began(); }
};

class GenerationWalk {
public:
    GenerationWalk(const Tables& tables, const ConsumerGroup& group, Findings& findings)
        : tables_{tables}, history_{tables.history}, group_{group}, findings_{findings} {
        for (const Call& call : group.calls) {
            const History::Op& op = history_.ops()[call.last_op()];
            OpType const outcome = outcome_of(history_, call);
            if (op.kind == OpKind::delete_group && outcome != OpType::fail) {
                deletions_.push_back({call.began(), outcome == OpType::ok ? call.completed : none});
            } else if (op.kind == OpKind::leave && outcome != OpType::fail) {
                leaves_[op.process].push_back(call.began());
            } else if (op.kind == OpKind::commit && outcome == OpType::ok && stays(call)) {
                commits_.push_back(call);
            }
        }
        std::ranges::sort(deletions_, {}, &Call::invoked);
        for (std::size_t i = 1; i < deletions_.size(); ++i) {
            deletions_[i].completed =
                std::max(deletions_[i].completed, deletions_[i - 1].completed);
        }
    }

    void run() {
        for (const Call& call : group_.calls) {
            const History::Op& op = history_.ops()[call.last_op()];
            bool const names_generation =
                op.kind == OpKind::join || op.kind == OpKind::assign || op.kind == OpKind::commit;
            if (!names_generation || op.type != OpType::ok ||
                membership_of(history_, call).generation == absent) {
                continue;
            }
            std::size_t const term = term_of(call, op);
            if (op.kind == OpKind::assign) {
                on_assign(call, op, term);
            } else if (op.kind == OpKind::commit) {
                on_commit(call, term);
            }
        }
    }

private:
    /// An op that shows that the coordinator has stored a generation.
    struct Witness {
        std::size_t term;
        std::uint32_t op;
    };

    /// Whether the commit gives the group an offset that stays until a deletion or expiry.
    [[nodiscard]] bool stays(const Call& call) const {
        const History::Op& done = history_.ops()[call.completed];
        return std::ranges::any_of(
            history_.key_offsets(done.count != 0 ? done : history_.ops()[call.began()]),
            [&](const KeyOffset& entry) { return tables_.keys[entry.key].deleted == none; });
    }

    std::size_t term_of(const Call& call, const History::Op& op) {
        History::Membership const stated = membership_of(history_, call);
        bool const is_join = op.kind == OpKind::join;
        TextId& member = members_.try_emplace(op.process, none).first->second;
        member = stated.member == none ? member : stated.member;
        auto const [at, is_new] = latest_term_.try_emplace({op.process, stated.generation});
        // Without joins, only a deletion shows that a number may stand for another generation.
        if (is_new || is_join ||
            (op.kind == OpKind::assign && !terms_[at->second].has_join &&
             last_deletion(call.completed) > terms_[at->second].joined())) {
            Call const first = is_new || !is_join ? call : terms_[at->second].first_join;
            at->second = terms_.size();
            terms_.push_back({op.process, member, stated.generation, call, first, is_join});
        }
        terms_[at->second].member = member;
        return at->second;
    }

    /// The latest end of a deletion that began before that op: 0 without one, none if it is open.
    [[nodiscard]] std::uint32_t last_deletion(std::uint32_t before) const {
        auto const next = std::ranges::lower_bound(deletions_, before, {}, &Call::invoked);
        return next == deletions_.begin() ? 0 : std::prev(next)->completed;
    }

    [[nodiscard]] static bool has_between(const std::vector<std::uint32_t>& positions,
                                          std::uint32_t after, std::uint32_t before) {
        auto const next = std::ranges::upper_bound(positions, after);
        return next != positions.end() && *next < before;
    }

    /// Whether the coordinator may have forgotten the group between two terms, so that their
    /// generations cannot be compared. now: the op that is being judged.
    [[nodiscard]] bool may_have_restarted(const Term& one, const Term& other,
                                          std::uint32_t now) const {
        if (!history_.config.realtime) {
            return tables_.roster.offsets_lost() != none || !deletions_.empty() ||
                   !leaves_.empty() || history_.config.offsets_retention_ms != absent ||
                   one.join.invoked != none;
        }
        const Term& early = one.joined() < other.joined() ? one : other;
        const Term& late = one.joined() < other.joined() ? other : one;
        std::uint32_t const since = std::min(one.first_join.began(), other.first_join.began());
        std::uint32_t const deleted = last_deletion(now);
        if (tables_.roster.offsets_lost() < now || deleted > since) {
            return true;
        }
        auto const commit = std::ranges::lower_bound(commits_, since, {}, &Call::completed);
        if ((early.committed < now && !may_have_expired(history_, early.join.began(), now)) ||
            (commit != commits_.begin() && std::prev(commit)->began() >= deleted &&
             !may_have_expired(history_, std::prev(commit)->began(), now))) {
            return false;
        }
        // A coordinator forgets a group without offsets as soon as it is empty, and a session may
        // expire unseen. Only overlapping joins show that the first member was still there.
        auto const left = leaves_.find(early.process);
        return (left != leaves_.end() && has_between(left->second, since, now)) ||
               has_between(tables_.roster.failovers(), since, now) ||
               (late.join.invoked != none &&
                (late.join.invoked > early.joined() || late.joined() > early.assigned));
    }

    /// A static member returns in its generation. If the history names no members, any process
    /// that follows a departed one may be its next instance.
    [[nodiscard]] bool may_be_one_member(const Term& first, const Term& second,
                                         std::uint32_t now) const {
        if (first.process == second.process || (first.member != none && second.member != none)) {
            return first.process == second.process || first.member == second.member;
        }
        auto const left = leaves_.find(first.process);
        return left != leaves_.end() &&
               (!history_.config.realtime || has_between(left->second, first.joined(), now));
    }

    void on_assign(const Call& call, const History::Op& op, std::size_t index) {
        std::uint32_t const now = call.completed;
        Term& term = terms_[index];
        term.assigned = std::min(term.assigned, now);
        for (KeyId const key : history_.listed(op)) {
            // A revocation repeats the keys that stay.
            if (!claims_.emplace(index, key).second) {
                continue;
            }
            findings_.look(Code::two_owners);
            auto const at = owners_.try_emplace({term.generation, key}, Witness{index, now}).first;
            const Term& rival = terms_[at->second.term];
            if (!may_be_one_member(rival, term, now) && !may_have_restarted(rival, term, now)) {
                findings_.add(Code::two_owners,
                              {findings_.key(key), findings_.group(group_.name),
                               Findings::number("generation", term.generation),
                               findings_.process(term.process), Findings::number("op", now),
                               findings_.process(rival.process, "other"),
                               Findings::number("other_op", at->second.op)});
            }
            at->second = {index, now};
        }
        witness({index, now});
    }

    void on_commit(const Call& call, std::size_t index) {
        Term& term = terms_[index];
        if (history_.config.realtime && tables_.roster.offsets_lost() > call.completed) {
            findings_.look(Code::zombie_commit);
            check_commit(call, term);
        }
        if (stays(call)) {
            term.committed = std::min(term.committed, call.completed);
        }
        // A coordinator accepts commits in a generation that it has not stored yet, and its
        // successor resumes the previous one. So only assignments count where joins are recorded.
        if (!term.has_join) {
            witness({index, call.completed});
        }
    }

    void check_commit(const Call& call, const Term& term) {
        auto const next = std::ranges::lower_bound(newest_, call.began(), {}, &Witness::op);
        if (next == newest_.begin()) {
            return;
        }
        const Witness& newest = *std::prev(next);
        const Term& successor = terms_[newest.term];
        if (successor.generation <= term.generation ||
            (term.joined() > successor.first_join.completed &&
             may_have_restarted(successor, term, call.completed))) {
            return;
        }
        const History::Op& done = history_.ops()[call.completed];
        for (const KeyOffset& entry :
             history_.key_offsets(done.count != 0 ? done : history_.ops()[call.began()])) {
            findings_.add(
                Code::zombie_commit,
                {findings_.key(entry.key), findings_.group(group_.name),
                 Findings::number("generation", term.generation), findings_.process(term.process),
                 Findings::number("op", call.completed), Findings::number("offset", entry.offset),
                 Findings::number("newer", successor.generation),
                 Findings::number("newer_op", newest.op)});
        }
    }

    void witness(const Witness& seen) {
        if (!newest_.empty()) {
            const Term& newest = terms_[newest_.back().term];
            const Term& term = terms_[seen.term];
            if (term.generation <= newest.generation &&
                (term.generation == newest.generation || term.joined() < newest.joined() ||
                 !may_have_restarted(newest, term, seen.op))) {
                return;
            }
        }
        newest_.push_back(seen);
    }

    const Tables& tables_;
    const History& history_;
    const ConsumerGroup& group_;
    Findings& findings_;
    std::vector<Call> deletions_;  // by invocation, with the running maximum of their ends
    std::vector<Call> commits_;    // acknowledged ones
    std::map<ProcessId, std::vector<std::uint32_t>> leaves_;
    std::map<ProcessId, TextId> members_;
    std::vector<Term> terms_;
    std::map<std::pair<ProcessId, std::int64_t>, std::size_t> latest_term_;
    std::map<std::pair<std::int64_t, KeyId>, Witness> owners_;  // by generation and key
    std::set<std::pair<std::size_t, KeyId>> claims_;            // by term
    std::vector<Witness> newest_;  // each generation that replaced the one before
};

}  // namespace

/// Rule 28: two members were assigned one key in one generation. Rule 29: a commit was invoked
/// after a higher generation had been assigned, and was acknowledged.
void generation_rules(const Tables& tables, Findings& findings) {
    for (const ConsumerGroup& group : tables.roster.groups()) {
        GenerationWalk{tables, group, findings}.run();
    }
}

}  // namespace brokersim::reports
