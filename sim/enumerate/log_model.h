// LogModel: what a recovery may find, given the operations on a log and what it acknowledged.
//
// The model keeps a list of the log's states, one per append and truncation. A crash may leave the
// state after the first k operations, for any k that covers all acknowledged operations: no
// acknowledged entry is lost, no truncated entry returns after its truncation was acknowledged, and
// no entry is skipped. The same holds for term and vote. To "promise" means here that the log
// acknowledged an operation or reported it as durable.
#pragma once

#include "broker_core/base/hard_state.h"
#include "broker_core/base/ids.h"
#include "broker_core/wal/wal.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

using broker::Bytes;
using broker::ByteSpan;
using broker::HardState;
using broker::LogIndex;
using broker::Term;

/// The ways in which the result of a recovery can be wrong.
enum class Finding : std::uint8_t {
    lost_acked,   // an acknowledged entry is gone, or another one has its index
    phantom,      // an entry that was never appended
    offset_gap,   // a gap between entries
    resurrected,  // a truncated entry, or one that an earlier recovery lacked, has reappeared
    torn_batch,   // an entry without its whole payload
    double_vote,  // a term or vote that is stale or was never stored, or a term below the log's
    crashloop,    // the log refuses a legal image, or its recovery never ends
};
inline constexpr std::size_t finding_count = 7;
/// "LOST_ACKED" and so on.
std::string_view name_of(Finding finding);

/// An entry that was appended: its index in LogModel::items().
using ItemId = std::uint32_t;
/// The id for a recovered entry that was never appended.
inline constexpr ItemId unknown_item = UINT32_MAX;
/// The id for a recovered entry whose index and term match an appended one, but whose payload does
/// not.
inline constexpr ItemId torn_item = UINT32_MAX - 1;

struct Item {
    LogIndex index;
    Term term;
    bool control = false;
    Bytes payload;
};

/// The result of one recovery.
struct Found {
    const char* refusal = nullptr;  // static text: why the log did not start
    LogIndex base;
    Term base_term;
    bool base_sound = true;     // the snapshot has the content that was written
    bool gap = false;           // the indexes have a gap
    std::vector<ItemId> items;  // entries after the base
    HardState hard_state;
    Term last_term;
    std::uint64_t fingerprint = 0;  // a hash of base, base_term and items

    friend bool operator==(const Found&, const Found&) = default;
};

/// What a recovery may find at one crash point, as inclusive ranges of log states, hard states and
/// snapshot indexes. Each range runs from the last acknowledged change to the last one begun.
struct Claims {
    std::uint32_t state_least = 0;
    std::uint32_t state_most = 0;
    std::uint32_t vote_least = 0;
    std::uint32_t vote_most = 0;
    LogIndex base_least;
    LogIndex base_most;

    friend bool operator==(const Claims&, const Claims&) = default;
};

struct Judgement {
    Finding finding;
    std::string text;
};

class LogModel {
public:
    LogModel();

    // Operations on the log.
    ItemId append(Item item);
    void truncate(LogIndex first);
    void store(const HardState& state);
    void write_base(LogIndex index);

    // These functions record what the log has acknowledged. promise() covers the entries up to
    // `index`, and every operation before them.
    void promise(LogIndex index);
    void promise_all();
    void promise_vote(const HardState& state);
    void promise_base() { base_least_ = base_most_; }
    [[nodiscard]] Claims claims() const;

    [[nodiscard]] const std::vector<Item>& items() const { return items_; }
    [[nodiscard]] LogIndex last_index() const { return LogIndex{states_.back().size()}; }
    /// The term of the current entry at `index`; 0 for index 0.
    [[nodiscard]] Term term_at(LogIndex index) const;

    /// Finds the id of an entry that was read. extras: additional known entries, with ids from
    /// items().size() on.
    [[nodiscard]] ItemId identify(const broker::wal::RecoveredEntry& entry,
                                  std::span<const Item> extras) const;
    /// Converts what the WAL recovered to a Found. extras: entries appended after the recording.
    [[nodiscard]] Found describe(const broker::wal::Booted& booted,
                                 std::span<const Item> extras) const;
    /// The content of the snapshot that replaces the log up to `index`.
    static Bytes snapshot_of(LogIndex index, Term term);

    /// Returns what is wrong with the recovered log `found`; nullopt if `claims` allow it.
    [[nodiscard]] std::optional<Judgement> judge(const Found& found, const Claims& claims) const;
    /// Whether the claims allow `found`. Faster than judge(), since it builds no text.
    [[nodiscard]] bool allows(const Found& found, const Claims& claims) const;
    /// Judges a later recovery, which must find exactly the log `expected` plus perhaps the entry
    /// `extra` that was appended since. may: `extra` is allowed. must: `extra` is required.
    [[nodiscard]] std::optional<Judgement> judge_again(const Found& found, const Found& expected,
                                                       ItemId extra, bool may, bool must) const;

private:
    using State = std::vector<ItemId>;

    [[nodiscard]] std::optional<Judgement> judge_contents(const Found& found) const;
    [[nodiscard]] std::optional<Judgement> judge_vote(const Found& found,
                                                      const Claims& claims) const;
    [[nodiscard]] std::string text_of(ItemId item) const;
    [[nodiscard]] bool is_state(const Found& found, std::uint32_t state) const;

    std::vector<Item> items_;
    std::vector<std::vector<ItemId>> by_index_;  // for each log index, all entries that it ever had
    std::vector<State> states_;
    /// By log index - 1: the element of states_ in which the entry was appended.
    std::vector<std::uint32_t> appended_at_;
    std::uint32_t promised_ = 0;  // index of the last acknowledged state
    std::vector<HardState> votes_;
    std::uint32_t vote_promised_ = 0;
    LogIndex base_least_;
    LogIndex base_most_;
    // The fingerprint of each state, as describe() computes it: [0] without a snapshot, [1] with
    // the snapshot at base_most_. Filled on demand.
    mutable std::vector<std::uint64_t> fingerprints_[2];
};

}  // namespace brokersim::enumeration
