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
    Call last_commit = {};           // the acknowledged one that began last

    [[nodiscard]] std::uint32_t joined() const { return has_join ? join.completed : join.began(); }
};

class GenerationWalk {
public:
    GenerationWalk(const Tables& tables, const ConsumerGroup& group, Findings& findings)
        : tables_{tables}, history_{tables.history}, group_{group}, findings_{findings} {
        for (const Call& call : group.calls) {
            const History::Op& op = history_.ops()[call.last_op()];
            OpType const outcome = tables.outcome_of(call);
            commits_name_generations_ |=
                op.kind == OpKind::commit && membership_of(history_, call).generation != absent;
            if (op.kind == OpKind::join && call.invoked != none) {
                joins_[op.process].push_back(call.invoked);
            }
            if (op.kind == OpKind::delete_group && outcome != OpType::fail) {
                deletions_.push_back({call.began(), outcome == OpType::ok ? call.completed : none});
            } else if (op.kind == OpKind::leave && outcome != OpType::fail) {
                leaves_[op.process].push_back(call.began());
            } else if (op.kind == OpKind::commit && outcome == OpType::ok && stays(call)) {
                commits_.push_back(call);
            }
        }
        for (auto& [process, invocations] : joins_) {
            std::ranges::sort(invocations);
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
            if (!names_generation || tables_.outcome_of(call) != OpType::ok) {
                continue;
            }
            if (membership_of(history_, call).generation == absent) {
                if (op.kind == OpKind::commit && !op.is_transactional &&
                    !commits_name_generations_) {
                    on_bare_commit(call, op.process);
                }
                continue;
            }
            std::size_t const term = term_of(call, op);
            if (op.kind == OpKind::assign) {
                on_assign(call, op, term);
            } else if (op.kind == OpKind::commit) {
                on_commit(call, term);
            }
        }
        // A coordinator that has forgotten a generation refuses the commits of its members.
        for (const Rivals& rivals : perhaps_restarted_) {
            const Term& first = terms_[rivals.first.term];
            const Call& commit = first.last_commit;
            if (history_.config.realtime && first.has_join &&
                commit.completed < tables_.roster.offsets_lost() &&
                commit.began() > rivals.second.op) {
                report(rivals);
            }
        }
    }

private:
    using ByProcess = std::map<ProcessId, std::vector<std::uint32_t>>;  // ascending positions

    /// An op that shows that the coordinator has stored a generation.
    struct Witness {
        std::size_t term;
        std::uint32_t op;
    };

    /// Two assignments of one key under one number of a generation.
    struct Rivals {
        KeyId key;
        Witness first;
        Witness second;
    };

    /// Whether the commit at once gives the group an offset that stays until a deletion or expiry.
    [[nodiscard]] bool stays(const Call& call) const {
        return !history_.ops()[call.began()].is_transactional &&
               std::ranges::any_of(offsets_of(history_, call), [&](const KeyOffset& entry) {
                   return tables_.keys[entry.key].deleted == none;
               });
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
        return has_between(leaves_, early.process, since, now) ||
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
        last_assign_[op.process] = {index, now};
        for (KeyId const key : history_.listed(op)) {
            assignments_[key].push_back({index, now});
            // A revocation repeats the keys that stay.
            if (!claims_.emplace(index, key).second) {
                continue;
            }
            findings_.look(Code::two_owners);
            auto const at = owners_.try_emplace({term.generation, key}, Witness{index, now}).first;
            const Term& rival = terms_[at->second.term];
            if (!may_be_one_member(rival, term, now)) {
                Rivals const rivals{key, at->second, {index, now}};
                if (may_have_restarted(rival, term, now)) {
                    perhaps_restarted_.push_back(rivals);
                } else {
                    report(rivals);
                }
            }
            at->second = {index, now};
        }
        witness({index, now});
    }

    void report(const Rivals& rivals) {
        const Term& term = terms_[rivals.second.term];
        findings_.add(Code::two_owners,
                      {findings_.key(rivals.key), findings_.group(group_.name),
                       Findings::number("generation", term.generation),
                       findings_.process(term.process), Findings::number("op", rivals.second.op),
                       findings_.process(terms_[rivals.first.term].process, "other"),
                       Findings::number("other_op", rivals.first.op)});
    }

    static void note_commit(Term& term, const Call& call) {
        if (term.last_commit.completed == none || call.began() > term.last_commit.began()) {
            term.last_commit = call;
        }
    }

    [[nodiscard]] static bool has_between(const ByProcess& positions, ProcessId process,
                                          std::uint32_t after, std::uint32_t before) {
        auto const its = positions.find(process);
        return its != positions.end() && has_between(its->second, after, before);
    }

    /// A client may rejoin in the background, but not while it keeps a key that has gone to another
    /// member. So only such a key shows that the commit is of a former generation.
    void on_bare_commit(const Call& call, ProcessId process) {
        auto const last = last_assign_.find(process);
        if (last == last_assign_.end() || !history_.config.realtime ||
            tables_.roster.offsets_lost() < call.completed) {
            return;
        }
        Term& term = terms_[last->second.term];
        if (!term.has_join || term.join.invoked == none || last->second.op > call.began() ||
            has_between(joins_, process, term.join.invoked, call.completed) ||
            has_between(leaves_, process, term.join.invoked, call.completed)) {
            return;
        }
        findings_.look(Code::zombie_commit);
        for (const KeyOffset& entry : offsets_of(history_, call)) {
            const std::vector<Witness>& all = assignments_[entry.key];
            auto const next = std::ranges::lower_bound(all, call.began(), {}, &Witness::op);
            if (next == all.begin()) {
                continue;
            }
            const Witness& newest = *std::prev(next);
            const Term& owner = terms_[newest.term];
            // An empty group takes the commits of anyone.
            if (has_between(leaves_, owner.process, newest.op, call.completed)) {
                continue;
            }
            note_commit(term, call);
            if (owner.generation > term.generation && newest.op > last->second.op &&
                !may_be_one_member(term, owner, call.completed)) {
                report_zombie(call, term, entry, newest);
            }
        }
    }

    void on_commit(const Call& call, std::size_t index) {
        Term& term = terms_[index];
        note_commit(term, call);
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
        for (const KeyOffset& entry : offsets_of(history_, call)) {
            report_zombie(call, term, entry, newest);
        }
    }

    void report_zombie(const Call& call, const Term& term, const KeyOffset& entry,
                       const Witness& newer) {
        findings_.add(
            Code::zombie_commit,
            {findings_.key(entry.key), findings_.group(group_.name),
             Findings::number("generation", term.generation), findings_.process(term.process),
             Findings::number("op", call.completed), Findings::number("offset", entry.offset),
             Findings::number("newer", terms_[newer.term].generation),
             Findings::number("newer_op", newer.op)});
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
    bool commits_name_generations_ = false;
    ByProcess leaves_;
    ByProcess joins_;  // their invocations
    std::map<ProcessId, Witness> last_assign_;
    std::map<KeyId, std::vector<Witness>> assignments_;
    std::vector<Rivals> perhaps_restarted_;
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
