// LogModel: what a recovery may find, given the operations on a log and what the log has promised.
//
// The model lists the contents that the log has had since its last promise, one for each append and
// truncation. A crash may leave any of them. So no acknowledged entry is lost, no truncated entry
// returns once its truncation was acknowledged, and no entry is skipped. The same holds for term
// and vote, and for the snapshot. To promise is to acknowledge an operation or to report it as
// durable.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/hard_state.h"
#include "broker_core/base/ids.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

using broker::HardState;
using broker::LogIndex;
using broker::Term;

/// An entry of the log, or the snapshot that replaces the entries up to `index`.
struct Entry {
    LogIndex index;
    Term term;
    bool control = false;
    std::size_t size_bytes = 0;
    std::uint64_t hash = 0;  // of the payload

    static Entry of(LogIndex index, Term term, bool control, broker::ByteSpan payload);
    friend bool operator==(const Entry&, const Entry&) = default;
};

/// The result of one recovery.
struct Found {
    std::string_view refusal;  // static text: why the log did not start; empty: it did
    Entry snapshot;            // index 0: none
    std::vector<Entry> entries;
    HardState hard_state;

    [[nodiscard]] const Entry& last() const { return entries.empty() ? snapshot : entries.back(); }
    friend bool operator==(const Found&, const Found&) = default;
};

/// What is wrong with a recovery. The codes:
///   CRASHLOOP    the log refuses a legal image, or its recovery never ends
///   OFFSET_GAP   the indexes of its entries have a gap
///   PHANTOM      an entry or a snapshot was never written
///   TORN_BATCH   an entry lacks its whole payload
///   DOUBLE_VOTE  term or vote are stale or were never stored, or the term is below the log's
///   LOST_ACKED   an acknowledged entry is gone, or another one has its index
///   RESURRECTED  a truncated entry, or one that an earlier recovery lacked, is back
struct Judgement {
    std::string_view code;
    std::string text;

    friend bool operator==(const Judgement&, const Judgement&) = default;
};

class LogModel {
public:
    /// known: the entries that earlier processes have appended.
    explicit LogModel(std::vector<Entry> known = {}) : known_{std::move(known)} {}

    /// A recovery has made its result durable, which replaces all that was allowed before.
    void restart(const Found& found);
    void append(const Entry& entry);
    void truncate(LogIndex first);
    void store(const HardState& state) { votes_.push_back(state); }
    void compact(const Entry& snapshot) { snapshots_.push_back(snapshot); }

    /// Covers the present entry at `index`, and every append and truncation before it.
    void promise(LogIndex index);
    void promise_vote(const HardState& state);
    void promise_snapshot();
    /// Covers all entries, term and vote.
    void promise_all();
    /// Counts the promises that have ruled something out. While it stays the same, so does every
    /// judgement of what a crash could leave.
    [[nodiscard]] std::uint64_t promises() const { return promises_; }

    /// The present entries, after any snapshot that a recovery has found.
    [[nodiscard]] const std::vector<Entry>& entries() const { return logs_.back(); }
    [[nodiscard]] const Entry& snapshot() const { return snapshots_.back(); }
    /// Every entry that was ever appended.
    [[nodiscard]] const std::vector<Entry>& known() const { return known_; }

    /// Returns nullopt if the model allows what the recovery has found.
    [[nodiscard]] std::optional<Judgement> judge(const Found& found) const;

private:
    template <class Item>
    void rule_out_before(std::vector<Item>& items, std::vector<Item>::iterator first_allowed);
    [[nodiscard]] Judgement judge_entries(const Found& found) const;

    std::vector<Entry> known_;
    // Each list runs from the last promised value to the present one.
    std::vector<std::vector<Entry>> logs_ = std::vector<std::vector<Entry>>(1);
    std::vector<HardState> votes_{HardState{}};
    std::vector<Entry> snapshots_{Entry{}};
    std::uint64_t promises_ = 0;
};

}  // namespace brokersim::enumeration
