// Checks each fact, then takes it into the model and into the story of the run.
#include "sim/kernel/reported_logs.h"

#include "broker_core/base/hash.h"
#include "sim/observer.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <ranges>

namespace brokersim {
namespace {

using reports::Change;

ReportedLog empty_log(std::size_t nodes) {
    ReportedLog log;
    log.members.voters.resize(nodes);
    std::ranges::iota(log.members.voters, 1U);
    return log;
}

}  // namespace

ReportedLogs::ReportedLogs(std::uint32_t nodes, Of of, Violations& violations, Trace& trace)
    : of_{std::move(of)},
      violations_{violations},
      trace_{trace},
      logs_(nodes, empty_log(nodes)),
      before_crash_(nodes) {}

template <class... Arguments>
bool ReportedLogs::require(RuleId id, bool holds, std::uint32_t node, std::uint64_t index,
                           fmt::format_string<const Arguments&...> predicate,
                           const Arguments&... arguments) {
    return brokersim::require(
        violations_, id, holds, {node, broker::PartitionId{of_.log}, broker::LogIndex{index}}, "{}",
        holds ? std::string{}
              : fmt::format(predicate, arguments...) +
                    (of_.label.empty() ? "" : fmt::format(" ({})", of_.label)));
}

std::string ReportedLogs::name_of(std::uint32_t node) const {
    return fmt::format("n{}/{}{}{}", node, log(node).incarnation, of_.label.empty() ? "" : " ",
                       of_.label);
}

void ReportedLogs::note(std::uint32_t node, std::string_view fact, std::uint64_t number) {
    trace_.fold(broker::hash_text(fact) ^ number);
    trace_.line([&] { return fmt::format("{} {} {}", name_of(node), fact, number); });
}

void ReportedLogs::moment(std::uint32_t node, Change change) const {
    if (RunObserver* const observer = trace_.observer()) {
        const ReportedLog& own = log(node);
        observer->on_moment({.change = change,
                             .node = node,
                             .incarnation = own.incarnation,
                             .partition = of_.log,
                             .term = own.term,
                             .index = own.committed,
                             .synced = own.stored,
                             .last = own.last()});
    }
}

void ReportedLogs::rungs(std::uint32_t node, const ReportedLog& of, Change step,
                         std::uint64_t after, std::uint64_t last) const {
    RunObserver* const observer = trace_.observer();
    if (observer == nullptr || !log(node).is_recovered) {
        return;
    }
    for (std::uint64_t index = std::max(after, of.start) + 1; index <= last; ++index) {
        const ReportedLog::Entry& entry = of.at(index);
        for (const reports::TracedMessage& message : entry.messages) {
            observer->on_rung(message, {.change = step,
                                        .node = node,
                                        .incarnation = of.incarnation,
                                        .partition = of_.log,
                                        .term = entry.term,
                                        .index = index});
        }
    }
}

void ReportedLogs::on_start(std::uint32_t node, std::uint32_t incarnation) {
    ReportedLog& own = logs_[node - 1];
    std::uint64_t const ever_committed = own.ever_committed;
    if (own.is_recovered) {
        before_crash_[node - 1] = std::move(own);
    }
    own = empty_log(logs_.size());
    own.ever_committed = ever_committed;
    own.incarnation = incarnation;
    if (of_.log == 0) {  // the first log tells of the process
        moment(node, Change::started);
    }
    moment(node, Change::opened);
}

void ReportedLogs::on_recovered(std::uint32_t node) {
    ReportedLog& own = logs_[node - 1];
    const ReportedLog& before = before_crash_[node - 1];
    own.is_recovered = true;
    std::uint64_t kept = before.start;
    while (kept < before.last() && own.covers(kept + 1, before.at(kept + 1).term)) {
        ++kept;
    }
    rungs(node, before, Change::lost, kept, before.last());
    std::uint64_t const missing = std::min(kept, own.last()) + 1;
    require("R24.lost", before.stored < missing, node, missing,
            "had stored its log up to entry {}, and recovered it without entry {}", before.stored,
            missing);
    moment(node, Change::serving);
}

void ReportedLogs::on_down(std::uint32_t node, Change how) {
    logs_[node - 1].leads = false;
    if (of_.log == 0) {
        moment(node, how);
    }
}

void ReportedLogs::leads(std::uint32_t node, std::uint64_t term) {
    ReportedLog& own = logs_[node - 1];
    if (own.leads && own.term == term) {
        return;
    }
    follows(node, term);
    note(node, "leads in term", term);
    own.leads = true;
    std::uint32_t const first = leaders_.emplace(term, node).first->second;
    require("R1", first == node, node, 0, "leads in term {}, as n{} did", term, first);
    for (const auto& [index, commit] : std::views::reverse(committed_)) {
        if (commit.in_term <= term) {
            require("R4", own.covers(index, commit.term), node, index,
                    "leads in term {} without entry {} of term {}, which was committed in term {}",
                    term, index, commit.term, commit.in_term);
            break;
        }
    }
    if (last_leader_ != node) {
        former_leader_ = std::exchange(last_leader_, node);
    }
    moment(node, Change::became_leader);
    of_.announce("leader_elected", node);
}

void ReportedLogs::follows(std::uint32_t node, std::uint64_t term) {
    ReportedLog& own = logs_[node - 1];
    require("R9.term", term >= own.term, node, 0, "goes back from term {} to term {}", own.term,
            term);
    if (std::exchange(own.leads, false)) {
        note(node, "steps down in term", own.term);
        moment(node, Change::stepped_down);
        of_.announce("leader_stepped_down", node);
    }
    own.term = term;
}

void ReportedLogs::check_identity(std::uint32_t node, std::uint64_t index, std::uint64_t term,
                                  std::string_view data) {
    Identity const found{broker::hash_bytes(broker::as_bytes(data)), log(node).term_at(index - 1)};
    trace_.fold(found.content ^ term);
    Identity& known = identities_.try_emplace({index, term}, found).first->second;
    bool const is_same =
        known.content == found.content && known.previous_term == found.previous_term;
    // A node may write another entry in place of one that it alone had, and lost in a crash.
    std::uint32_t const others = known.held_by & ~(1U << node);
    require("R3", is_same || others == 0, node, index,
            "has an entry {} of term {} that differs from that of n{} in {}", index, term,
            std::countr_zero(others),
            known.content == found.content ? "the term before it" : "its content");
    if (!is_same && others == 0) {
        known = found;
    }
    known.held_by |= 1U << node;
}

void ReportedLogs::appended(std::uint32_t node, std::uint64_t index, std::uint64_t term,
                            std::string_view data) {
    ReportedLog& own = logs_[node - 1];
    trace_.line(
        [&] { return fmt::format("{} appends entry {} of term {}", name_of(node), index, term); });
    if (!require("R14.gap", index == own.last() + 1, node, 0,
                 "appends entry {} to a log that ends with entry {}", index, own.last())) {
        return;
    }
    require("R14.term", term >= own.term_at(index - 1), node, index,
            "appends entry {} of term {} after one of term {}", index, term,
            own.term_at(index - 1));
    check_identity(node, index, term, data);
    own.entries.push_back({term, {}});
    if (trace_.observer() != nullptr) {
        own.entries.back().messages = of_.messages_in(data);
    }
    rungs(node, own, Change::appended, index - 1, index);
    if (own.is_recovered) {
        own.ever_committed = std::min(own.ever_committed, index - 1);
    }
}

void ReportedLogs::truncated(std::uint32_t node, std::uint64_t index) {
    ReportedLog& own = logs_[node - 1];
    if (index > own.last()) {
        return;
    }
    note(node, "truncates its log from entry", index);
    // A deposed leader may still replace an entry that a later one has committed on other nodes.
    auto const commit = committed_.find(index);
    bool const is_owed = commit != committed_.end() && index <= own.stored &&
                         own.covers(index, commit->second.term) &&
                         commit->second.in_term <= own.term;
    require("R13", index > own.committed && !is_owed, node, index,
            "truncates entry {}, which is committed", index);
    std::uint64_t const kept = std::max(index, own.start + 1) - 1;
    rungs(node, own, Change::truncated, kept, own.last());
    own.entries.resize(kept - own.start);
    own.stored = std::min(own.stored, kept);
    own.committed = std::min(own.committed, kept);
    own.applied = std::min(own.applied, kept);
    of_.announce("log_truncated", node);
}

void ReportedLogs::snapshot(std::uint32_t node, std::uint64_t index, std::uint64_t term) {
    ReportedLog& own = logs_[node - 1];
    if (index <= own.start) {
        return;
    }
    note(node, "has a snapshot up to entry", index);
    if (auto const commit = committed_.find(index); commit != committed_.end()) {
        require("R22", commit->second.term == term, node, index,
                "has a snapshot at entry {} of term {}; the committed one is of term {}", index,
                term, commit->second.term);
    }
    if (own.covers(index, term)) {
        committed(node, std::max(own.committed, index));
        own.entries.erase(own.entries.begin(),
                          own.entries.begin() + static_cast<std::ptrdiff_t>(index - own.start));
        of_.announce("log_compacted", node);
    } else {
        require("R23", !own.leads, node, 0, "installs a snapshot while it leads");
        own.entries.clear();
        own.stored = 0;
        own.committed = index;
        own.applied = std::min(own.applied, index);
        if (own.is_recovered) {
            of_.announce("snapshot_installed", node);
        }
    }
    own.start = index;
    own.start_term = term;
}

void ReportedLogs::stored(std::uint32_t node, std::uint64_t index) {
    ReportedLog& own = logs_[node - 1];
    reports_stores_ = true;
    if (!require("R15.stored", index <= own.last(), node, 0,
                 "has stored entry {} of a log that ends with entry {}", index, own.last()) ||
        index <= own.stored) {
        return;
    }
    note(node, "has stored up to entry", index);
    for (std::uint64_t next = std::max(own.stored + 1, own.start); next <= index; ++next) {
        if (auto const known = identities_.find({next, own.term_at(next)});
            known != identities_.end()) {
            known->second.stored_by |= 1U << node;
        }
    }
    rungs(node, own, Change::synced, own.stored, index);
    own.stored = index;
}

void ReportedLogs::check_quorum(std::uint32_t node, std::uint64_t index) {
    const ReportedLog& own = log(node);
    std::uint32_t const stored_by = identities_.at({index, own.at(index).term}).stored_by;
    std::size_t const voters = own.members.voters.size();
    auto const copies = static_cast<std::size_t>(std::ranges::count_if(
        own.members.voters, [=](sys::NodeId voter) { return (stored_by >> voter & 1U) != 0; }));
    require("R7.quorum", 2 * copies > voters, node, index,
            "commits entry {} in term {}, which {} of {} voters have stored", index, own.term,
            copies, voters);
}

void ReportedLogs::committed(std::uint32_t node, std::uint64_t index) {
    ReportedLog& own = logs_[node - 1];
    committers_ |= 1U << node;
    require("R9.commit", index >= own.committed, node, 0, "goes back from commit index {} to {}",
            own.committed, index);
    if (!require("R15.commit", index <= own.last(), node, 0,
                 "commits entry {} of a log that ends with entry {}", index, own.last()) ||
        index <= own.committed) {
        return;
    }
    note(node, "commits up to entry", index);
    if (own.leads && reports_stores_ && index > committed()) {
        check_quorum(node, index);
    }
    for (std::uint64_t next = own.committed + 1; next <= index; ++next) {
        std::uint64_t const term = own.at(next).term;
        const Commit& commit =
            committed_.try_emplace(next, term, std::max(own.term, term)).first->second;
        require("R6", commit.term == term, node, next,
                "commits entry {} of term {}; the committed one is of term {}", next, term,
                commit.term);
    }
    rungs(node, own, Change::committed, own.ever_committed, index);
    own.committed = index;
    own.ever_committed = std::max(own.ever_committed, index);
    moment(node, Change::commit_moved);
    of_.announce("raft_committed", node);
}

void ReportedLogs::applied(std::uint32_t node, std::uint64_t index) {
    ReportedLog& own = logs_[node - 1];
    trace_.fold(index);
    require("R5.order", index > own.applied, node, index, "applies entry {} after entry {}", index,
            own.applied);
    require("R5.uncommitted", index <= own.committed, node, index,
            "applies entry {}, and has committed up to entry {}", index, own.committed);
    own.applied = index;
}

void ReportedLogs::members(std::uint32_t node, sys::Members members) {
    ReportedLog& own = logs_[node - 1];
    std::ranges::sort(members.voters);
    std::ranges::sort(members.learners);
    if (members.voters != own.members.voters || members.learners != own.members.learners) {
        trace_.line([&] {
            return fmt::format("{} has the voters [{}] and the learners [{}]", name_of(node),
                               fmt::join(members.voters, " "), fmt::join(members.learners, " "));
        });
        own.members = std::move(members);
    }
}

std::optional<std::uint32_t> ReportedLogs::leader() const {
    std::optional<std::uint32_t> found;
    for (std::uint32_t node = 1; node <= logs_.size(); ++node) {
        if (log(node).leads && (!found || log(node).term > log(*found).term)) {
            found = node;
        }
    }
    return found;
}

const sys::Members& ReportedLogs::members() const {
    std::optional<std::uint32_t> const leading = leader();
    return leading ? log(*leading).members
                   : std::ranges::max_element(logs_, {}, &ReportedLog::committed)->members;
}

}  // namespace brokersim
