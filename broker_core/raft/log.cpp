// Look-up, truncation and compaction of the log in memory.
#include "broker_core/raft/log.h"

#include "broker_core/base/check.h"
#include "broker_core/base/crc32c.h"

#include <algorithm>
#include <utility>

namespace broker::raft {
namespace {

/// Whether these terms have no other entry at this index, as far as they reach back.
bool admits(const std::vector<TermStart>& terms, LogIndex index, Term term, std::uint32_t mark) {
    auto const behind = std::ranges::upper_bound(terms, index, {}, &TermStart::index);
    if (behind == terms.begin()) {
        return terms.empty() || term < behind->term;
    }
    const TermStart& start = *std::prev(behind);
    return start.term == term && (start.mark == mark || start.mark == 0 || mark == 0);
}

}  // namespace

std::uint32_t mark_of(const EntryView& first) {
    return first.control ? crc32c(first.payload) : 0;
}

Log::Log(std::vector<Entry> entries, Snapshot snapshot, EntryHeads heads)
    : snapshot_{std::move(snapshot)},
      snapshot_bytes_{encode_snapshot(snapshot_)},
      terms_{snapshot_.terms},
      heads_{std::move(heads)},
      shed_{snapshot_.index + heads_.size()} {
    std::vector<Entry> complete;  // the last heads that lack nothing, newest first
    while (!heads_.empty() && heads_.back().shed_bytes == 0) {
        EntryHead const head = heads_.back();
        complete.push_back(
            Entry{head.term, head.control, Bytes{head.payload.begin(), head.payload.end()}});
        heads_.truncate(heads_.size() - 1);
        shed_ = shed_.previous();
    }
    last_ = shed_;
    last_term_ = snapshot_.term;
    for (LogIndex index = first_index(); index <= shed_; ++index) {
        if (std::exchange(last_term_, term_at(index)) != term_at(index)) {
            note_term(index, unpack(index));
        }
    }
    for (auto entry = complete.rbegin(); entry != complete.rend(); ++entry) {
        append(std::move(*entry));
    }
    for (Entry& entry : entries) {
        bool const is_whole = entry.shed_bytes == 0;
        append(std::move(entry));
        while (!is_whole && !entries_.empty()) {
            shed_next(SIZE_MAX);
        }
    }
}

const Entry& Log::unpack(LogIndex index) const {
    EntryHead const head = heads_.at(head_position(index));
    unpacked_.term = head.term;
    unpacked_.control = head.control;
    unpacked_.payload.assign(head.payload.begin(), head.payload.end());
    unpacked_.shed_bytes = head.shed_bytes;
    return unpacked_;
}

void Log::note_term(LogIndex index, const Entry& first) {
    terms_.push_back(
        {index, first.term, raft::mark_of({first.term, first.control, first.payload})});
}

bool Log::may_match(LogIndex index, Term term, std::uint32_t mark) const {
    return index < start() ? term <= snapshot_.term && admits(terms_, index, term, mark)
                           : matches(index, term, mark);
}

LogIndex Log::first_conflict(const Snapshot& other) const {
    // Two logs that differ at one index differ at all later ones.
    auto const indexes = std::views::iota(first_index().value(), last_.value() + 1);
    auto const agreed = std::ranges::partition_point(indexes, [&](std::uint64_t number) {
        LogIndex const index{number};
        Term const term = term_at(index);
        return index < other.index && term <= other.term &&
               admits(other.terms, index, term, mark_of(term));
    });
    return first_index() + static_cast<std::uint64_t>(agreed - indexes.begin());
}

std::vector<TermStart> Log::terms_up_to(LogIndex index) const {
    constexpr std::ptrdiff_t terms_max = 1000;
    auto const end = std::ranges::upper_bound(terms_, index, {}, &TermStart::index);
    return {end - std::min(terms_max, end - terms_.begin()), end};
}

LogIndex Log::last_possible_match(LogIndex index, Term term) const {
    LogIndex at = std::min(index, last_index());
    if (at < start() || term_at(at) <= term) {
        return at;
    }
    // Terms never decrease along a log, so the entries with a term <= `term` are a prefix.
    LogIndex before = start();  // it ends here or later, and before `at`
    while (before.next() < at) {
        LogIndex const middle = before + (at.value() - before.value()) / 2;
        (term_at(middle) <= term ? before : at) = middle;
    }
    // Not even the start can match: the entry that does is no longer in the log.
    return before == start() && term_at(before) > term ? before.previous() : before;
}

void Log::shed_next(std::size_t head_bytes) {
    CHECK(shed_ < last_index());
    const Entry& entry = entries_.front();
    ByteSpan const payload = entry.payload;
    ByteSpan const kept =
        entry.control ? payload : payload.first(std::min(payload.size(), head_bytes));
    auto const dropped = static_cast<std::uint32_t>(payload.size() - kept.size());
    heads_.push_back(EntryHead{entry.term, entry.control, entry.shed_bytes + dropped, kept});
    whole_bytes_ -= payload.size();
    entries_.pop_front();
    shed_ = shed_.next();
}

void Log::truncate(LogIndex first) {
    CHECK(first > start());
    CHECK(first <= last_index());
    for (; last_ > shed_ && last_ >= first; last_ = last_.previous()) {
        whole_bytes_ -= entries_.back().payload.size();
        entries_.pop_back();
    }
    if (shed_ >= first) {
        heads_.truncate(head_position(first));
        shed_ = first.previous();
        last_ = shed_;
    }
    last_term_ = term_at(last_);
    std::erase_if(terms_, [first](const TermStart& start) { return start.index >= first; });
}

void Log::compact(Snapshot snapshot) {
    CHECK(matches(snapshot.index, snapshot.term));
    for (; shed_ < snapshot.index; shed_ = shed_.next()) {
        whole_bytes_ -= entries_.front().payload.size();
        entries_.pop_front();
    }
    heads_.drop_front(std::min(heads_.size(), snapshot.index.value() - start().value()));
    terms_.erase(terms_.begin(),
                 std::ranges::upper_bound(terms_, snapshot.index, {}, &TermStart::index));
    terms_.insert(terms_.begin(), snapshot.terms.begin(), snapshot.terms.end());
    snapshot_bytes_ = encode_snapshot(snapshot);
    snapshot_ = std::move(snapshot);
}

void Log::reset(Snapshot snapshot) {
    heads_.clear();
    entries_.clear();
    shed_ = snapshot.index;
    last_ = shed_;
    last_term_ = snapshot.term;
    whole_bytes_ = 0;
    terms_ = snapshot.terms;
    snapshot_bytes_ = encode_snapshot(snapshot);
    snapshot_ = std::move(snapshot);
}

}  // namespace broker::raft
