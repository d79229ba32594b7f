// Keeps the contents that a crash may leave of a log, and names how a recovery differs from them.
#include "sim/enumerate/log_model.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

namespace brokersim::enumeration {
namespace {

using std::ranges::contains;

Judgement about(const Entry& entry, std::string_view code, std::string_view what) {
    return {code,
            fmt::format("entry {} of term {} {}", entry.index.value(), entry.term.value(), what)};
}

}  // namespace

Entry Entry::of(LogIndex index, Term term, bool control, broker::ByteSpan payload) {
    return {index, term, control, payload.size(),
            payload.empty() ? 0 : broker::hash_bytes(payload)};
}

void LogModel::restart(const Found& found) {
    logs_ = {found.entries};
    votes_ = {found.hard_state};
    snapshots_ = {found.snapshot};
    ++promises_;
}

void LogModel::append(const Entry& entry) {
    logs_.push_back(entries());
    logs_.back().push_back(entry);
    if (!contains(known_, entry)) {
        known_.push_back(entry);
    }
}

void LogModel::truncate(LogIndex first) {
    logs_.push_back(entries());
    std::erase_if(logs_.back(), [=](const Entry& entry) { return entry.index >= first; });
}

template <class Item>
void LogModel::rule_out_before(std::vector<Item>& items,
                               std::vector<Item>::iterator first_allowed) {
    if (first_allowed != items.begin() && first_allowed != items.end()) {
        items.erase(items.begin(), first_allowed);
        ++promises_;
    }
}

void LogModel::promise(LogIndex index) {
    if (auto const entry = std::ranges::find(entries(), index, &Entry::index);
        entry != entries().end()) {
        rule_out_before(logs_, std::ranges::find_if(
                                   logs_, [&](const auto& log) { return contains(log, *entry); }));
    }
}

void LogModel::promise_vote(const HardState& state) {
    rule_out_before(votes_, std::ranges::find(votes_, state));
}

void LogModel::promise_snapshot() {
    rule_out_before(snapshots_, snapshots_.end() - 1);
}

void LogModel::promise_all() {
    rule_out_before(logs_, logs_.end() - 1);
    rule_out_before(votes_, votes_.end() - 1);
}

std::optional<Judgement> LogModel::judge(const Found& found) const {
    if (!found.refusal.empty()) {
        return Judgement{"CRASHLOOP", std::string{found.refusal}};
    }
    auto const is_compacted = [&](const Entry& one) { return one.index <= found.snapshot.index; };
    bool const has_allowed_entries = std::ranges::any_of(logs_, [&](const std::vector<Entry>& log) {
        return std::ranges::equal(std::views::drop_while(log, is_compacted), found.entries);
    });
    if (!has_allowed_entries) {
        return judge_entries(found);
    }
    if (!contains(votes_, found.hard_state) || found.last().term > found.hard_state.term) {
        return Judgement{
            "DOUBLE_VOTE",
            fmt::format("term {} and vote {} were recovered; acknowledged were {} and {}; the log "
                        "has term {}",
                        found.hard_state.term.value(), found.hard_state.vote.value(),
                        votes_.front().term.value(), votes_.front().vote.value(),
                        found.last().term.value())};
    }
    if (found.snapshot.index < snapshots_.front().index) {
        return Judgement{"LOST_ACKED", fmt::format("the snapshot up to entry {} is gone",
                                                   snapshots_.front().index.value())};
    }
    if (!contains(snapshots_, found.snapshot)) {
        return Judgement{"PHANTOM", "the recovered snapshot was never written"};
    }
    return std::nullopt;
}

Judgement LogModel::judge_entries(const Found& found) const {
    LogIndex next = found.snapshot.index;
    for (const Entry& entry : found.entries) {
        if (entry.index != ++next) {
            return about(entry, "OFFSET_GAP", "follows a gap");
        }
        if (!contains(known_, entry)) {
            bool const is_torn = std::ranges::any_of(known_, [&](const Entry& other) {
                return other.index == entry.index && other.term == entry.term;
            });
            return is_torn ? about(entry, "TORN_BATCH", "has another payload than was appended")
                           : about(entry, "PHANTOM", "was never appended");
        }
    }
    auto const logs_with = [this](const Entry& entry) {
        return std::ranges::count_if(logs_, [&](const auto& log) { return contains(log, entry); });
    };
    for (const Entry& entry : logs_.front()) {
        if (entry.index > found.snapshot.index && logs_with(entry) == std::ssize(logs_) &&
            !contains(found.entries, entry)) {
            return about(entry, "LOST_ACKED", "was acknowledged or recovered, but is gone");
        }
    }
    for (const Entry& entry : found.entries) {
        if (logs_with(entry) == 0) {
            return about(entry, "RESURRECTED", "had durably left the log, but is back");
        }
    }
    return {"RESURRECTED", "these entries were never in the log at the same time"};
}

}  // namespace brokersim::enumeration
