// The judge's tables: which value was at which offset, who reported it, and which excuses apply.
//
// Every offset that an op names gets a slot. A slot holds its first sighting in place and links
// further ones, so that a healthy history costs 16 bytes per offset and one step per record. A
// sighting is a distinct (offset, value) of one key, with flags for the kind of op that reported
// it. The terms (J1 to J23) are defined in judge.h.
#pragma once

#include "reports/history/pairing.h"
#include "reports/judge/group_roster.h"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>
#include <vector>

namespace brokersim::reports {

/// One distinct (offset, value) that was read or acked in a key. Each offset has a table slot,
/// whose first Sighting also holds the flags of the offset.
struct Sighting {
    std::uint32_t message = none;
    std::uint32_t next_in_slot = none;
    std::uint32_t next_of_message = none;
    std::uint8_t flags = 0;       // flags of (offset, value)
    std::uint8_t slot_flags = 0;  // flags of the offset; valid in the first sighting of a slot
};

namespace sighting {
/// A poll returned it, and not from a log that was legally lost (J7).
inline constexpr std::uint8_t polled = 1;
inline constexpr std::uint8_t drained = 2;
inline constexpr std::uint8_t acked = 4;      // an ack that is not void names the offset (J9)
inline constexpr std::uint8_t delivered = 8;  // polled, and that poll did not fail
inline constexpr std::uint8_t observed = polled | drained;  // read by a client (J8)
inline constexpr std::uint8_t slot_control = 1;
inline constexpr std::uint8_t slot_corrupt = 2;        // some reader listed it as corrupt
inline constexpr std::uint8_t slot_drain_corrupt = 4;  // the drain listed it as corrupt
}  // namespace sighting

namespace message_flag {
inline constexpr std::uint8_t excused = 1;  // its loss would be legal (J6)
/// The message's ack is disregarded, since its loss is legal and no read confirms its offset (J9).
inline constexpr std::uint8_t void_ack = 2;
inline constexpr std::uint8_t visible = 4;       // the message was read at some offset (J8)
inline constexpr std::uint8_t in_drain = 8;      // the drain has the value
inline constexpr std::uint8_t below_start = 16;  // acked or read below the drain's log start
inline constexpr std::uint8_t missing = 32;      // ACKED, and readers should have seen it (J12)
inline constexpr std::uint8_t read_early = 64;   // a poll returned it before its invocation
inline constexpr std::uint8_t foreign = 128;  // read, although failed or not sent to this key (J8)
/// compaction may have removed it from the drain (J14)
inline constexpr std::uint16_t removed = 256;
}  // namespace message_flag

/// The offsets that ops name in one key.
struct Extent {
    std::int64_t first = offset_max;
    std::int64_t last = -number_max;
    std::uint64_t count = 0;  // how often ops name an offset, including repetitions

    void widen(std::int64_t offset) {
        first = std::min(first, offset);
        last = std::max(last, offset);
    }
    [[nodiscard]] std::uint64_t width() const {
        return count == 0
                   ? 0
                   : static_cast<std::uint64_t>(last) - static_cast<std::uint64_t>(first) + 1;
    }
    /// Whether each offset from `first` to `last` gets a slot. Else only those that ops name do.
    [[nodiscard]] bool is_dense() const { return width() <= 4 * count + 64; }
};

/// The slots of one key, its drain, and the ops that may excuse its losses.
struct KeyTable {
    std::int64_t base = 0;  // offset of the first slot, if dense
    std::uint32_t first_slot = 0;
    std::uint32_t slot_count = 0;
    std::uint32_t sparse_first = none;  // start in Tables::sparse_; none if the key is dense
    std::uint32_t drain_op = none;
    std::int64_t start = 0;             // log start of the drain
    std::int64_t hw = 0;                // high watermark of the drain
    std::uint32_t first_budget = none;  // positions of budget_exceeded covering this key
    std::uint32_t last_budget = none;
    std::uint32_t last_leader = none;
    std::uint32_t deleted = none;         // position of the first `deleted` op
    std::int64_t ok_polled_max = absent;  // highest non-void offset of ok polls (J11)
    bool named = false;                   // at least one op names this key

    [[nodiscard]] bool drained() const { return drain_op != none; }
    /// Whether a budget_exceeded on this key comes after `position`.
    [[nodiscard]] bool budget_after(std::uint32_t position) const {
        return last_budget != none && last_budget > position;
    }
};

struct CompletedPoll {
    std::uint32_t op;
    std::uint32_t invoked;  // equal to `op` if the poll has no invocation
    bool reads_uncommitted;
};

/// The evidence of readers about a transaction (J22). A member is `none` without such evidence.
struct Visibility {
    std::uint32_t first_read = none;  // the first op that showed it to be committed
    std::uint32_t shown = none;       // the first message of it that is visible
    std::uint32_t passed = none;      // the first message of it that readers passed
};

class Tables {
public:
    explicit Tables(const History& judged) : history{judged} {}

    /// Fills the tables. Returns an error if the history is malformed; the tables are then
    /// unusable.
    [[nodiscard]] std::optional<Malformed> build();

    const History& history;
    Pairing pairing;
    Roster roster;  // empty unless rebalances are unknown, or an op subscribes or concerns a group
    std::vector<KeyTable> keys;
    /// The first Sighting of each offset, indexed by slot, followed by all further ones.
    std::vector<Sighting> sightings;
    std::vector<CompletedPoll> polls;
    std::vector<std::uint32_t> assigns;  // positions of assign, subscribe, reset and leave ops
    std::int64_t ignored = 0;            // ops that no rule uses
    std::uint64_t records_with_hw = 0;   // polled records whose response has a high watermark
    bool is_polled_above_hw = false;
    std::vector<Visibility> visibilities;  // by transaction
    /// The first read of each message that came before the commit of its transaction (rule 30).
    struct EarlyRead {
        std::uint32_t message;
        std::uint32_t op;
        std::int64_t offset;
        bool is_in_cycle = false;  // this read was too early, or another one of the cycle
    };
    std::vector<EarlyRead> uncommitted_reads;

    /// The messages that are not ordinary. An ordinary message is ACKED with an offset, was read
    /// there and nowhere else, is in the drain if its key has one, has no other flag but `excused`,
    /// is not counted (J15), and its key was not deleted. Nearly all are, and no rule about single
    /// messages can report one, so these rules only count them. A rule that can report an ordinary
    /// message must visit `pairing.messages`.
    std::vector<std::reference_wrapper<Message>> unusual;
    std::uint64_t ordinary = 0;
    /// How many of the `ordinary` messages are in keys that were drained.
    std::uint64_t ordinary_drained = 0;

    [[nodiscard]] const KeyTable& key_of(const Message& message) const { return keys[message.key]; }
    [[nodiscard]] const Send* send_of(const Message& message) const {
        return message.send == none ? nullptr : &pairing.sends[message.send];
    }
    [[nodiscard]] bool is_acked(const Message& message) const {
        const Send* send = send_of(message);
        return send != nullptr && send->status == Status::acked;
    }
    /// J6 excuses no loss of a record that a consumer has read.
    [[nodiscard]] static bool may_be_lost(const Message& message) {
        return (message.flags & (message_flag::excused | message_flag::visible)) ==
               message_flag::excused;
    }
    [[nodiscard]] bool is_failed(const Message& message) const {
        const Send* send = send_of(message);
        return send != nullptr && send->status == Status::failed;
    }
    /// Whether the message is in the drain or, if its key has no drain, was polled.
    [[nodiscard]] bool is_found(const Message& message) const {
        return message.has(key_of(message).drained() ? message_flag::in_drain
                                                     : message_flag::visible);
    }
    /// Whether the message was acked without an offset and never read, in a log whose start has
    /// moved.
    [[nodiscard]] bool is_unplaced(const Message& message) const;
    /// Whether a transaction has committed (ok), has not (fail), or may have (info), by what its
    /// producer was told or else by what readers show (J22).
    [[nodiscard]] OpType outcome_of(std::uint32_t transaction) const;
    /// The outcome of a call of a group. Offsets and handling share that of their transaction.
    [[nodiscard]] OpType outcome_of(const Call& call) const;
    /// The key with the smallest name to which the value was sent; no_key if there is none.
    [[nodiscard]] KeyId smallest_sent_key(ValueId value) const;

    /// Calls on_poll(CompletedPoll) and, for each op of `assigns` that may have taken place,
    /// on_assign(position), in the order of the history, up to the last poll.
    template <class OnPoll, class OnAssign>
    void each_consumer_op(OnPoll on_poll, OnAssign on_assign) const {
        auto assign = assigns.begin();
        for (const CompletedPoll& poll : polls) {
            for (; assign != assigns.end() && *assign < poll.op; ++assign) {
                OpType const type = history.ops()[*assign].type;
                if (type == OpType::ok || type == OpType::info) {
                    on_assign(*assign);
                }
            }
            on_poll(poll);
        }
    }

    [[nodiscard]] std::int64_t offset_of(const KeyTable& key, std::uint32_t slot) const {
        std::uint32_t const place = slot - key.first_slot;
        return key.sparse_first == none ? key.base + place : sparse_[key.sparse_first + place];
    }
    [[nodiscard]] std::int64_t offset_of_sighting(std::uint32_t index) const {
        const Sighting& sighting = sightings[index];
        return offset_of(keys[pairing.messages[sighting.message].key], slot_of_sighting(index));
    }
    /// The first slot of the key whose offset is >= `offset`, or the end of its slots.
    [[nodiscard]] std::uint32_t lower_slot(const KeyTable& key, std::int64_t offset) const {
        if (key.sparse_first != none) {
            return lower_sparse_slot(key, offset);
        }
        std::int64_t const place =
            std::clamp<std::int64_t>(offset, key.base, key.base + key.slot_count) - key.base;
        return key.first_slot + static_cast<std::uint32_t>(place);
    }

    /// Visits the offsets of the message's sightings that have one of `flags`, in any order.
    template <class Visit>
    void for_each_offset(const Message& message, std::uint8_t flags, Visit visit) const {
        for (std::uint32_t index = message.sightings; index != none;
             index = sightings[index].next_of_message) {
            if ((sightings[index].flags & flags) != 0) {
                visit(offset_of_sighting(index));
            }
        }
    }
    /// The offsets at which the message was read, ascending.
    [[nodiscard]] std::vector<std::int64_t> visible_offsets(const Message& message) const;
    /// The lowest offset among sightings with one of `flags`; absent if there is none.
    [[nodiscard]] std::int64_t min_offset(const Message& message, std::uint8_t flags) const {
        std::int64_t least = absent;
        for_each_offset(message, flags, [&](std::int64_t offset) {
            least = least == absent ? offset : std::min(least, offset);
        });
        return least;
    }
    /// The lowest offset at which the message was read or acked (J10); absent if there is none.
    [[nodiscard]] std::int64_t low(const Message& message) const {
        return min_offset(message, sighting::observed | sighting::acked);
    }
    /// The flags of all sightings in a slot.
    [[nodiscard]] std::uint8_t flags_in(std::uint32_t slot) const {
        std::uint8_t flags = 0;
        for (std::uint32_t index = slot; index != none; index = sightings[index].next_in_slot) {
            flags |= sightings[index].flags;
        }
        return flags;
    }
    /// Whether at most one value, and no control entry or corruption, was reported in a slot.
    [[nodiscard]] bool is_undisputed(std::uint32_t slot) const {
        return sightings[slot].next_in_slot == none && sightings[slot].slot_flags == 0;
    }
    /// J10: whether clients know of a record at this offset.
    [[nodiscard]] bool known(std::uint32_t slot) const {
        const Sighting& first = sightings[slot];
        return (first.slot_flags & sighting::slot_control) == 0 &&
               (first.message != none || (first.slot_flags & sighting::slot_corrupt) != 0);
    }
    /// J11: whether readers have read past the offset. Off for logs that may have lost records and
    /// grown again, where readers may have passed the offset before that.
    [[nodiscard]] bool overtaken(const KeyTable& key, std::int64_t offset) const {
        return !history.config.retention && !history.config.compacted && key.first_budget == none &&
               key.ok_polled_max > offset && was_passed(key, offset);
    }
    /// The number of copies that the attempts of a message can explain (J4). Requires that it was
    /// read.
    [[nodiscard]] std::uint32_t copies_allowed(const Message& message) const;
    /// Whether a poll's observation of `message` at `offset` is void (J7). A response may predate a
    /// budget_exceeded that came while it was in flight, so what counts is the moment when both the
    /// poll and the message had been sent.
    [[nodiscard]] bool is_void(const KeyTable& key, const CompletedPoll& poll,
                               const Message& message, std::int64_t offset) const {
        const Send* const send = send_of(message);
        if (poll.reads_uncommitted && send != nullptr && send->is_transactional &&
            send->status != Status::acked) {
            return true;
        }
        std::uint32_t const sent = send == nullptr || send->invoked == none ? 0 : send->invoked;
        return key.budget_after(std::min(std::max(poll.invoked, sent), poll.op)) &&
               is_void_after_budget(key, message, offset);
    }

private:
    std::optional<Malformed> scan_ops();
    void scan_poll(const History::Op& op);
    void scan_group_op(const History::Op& op, std::uint32_t position);
    void name_key(KeyId key);
    void extend(KeyId key, std::int64_t offset);
    void extend_all(KeyId key, std::span<const std::int64_t> offsets);
    void lay_out_slots();
    void gather_sparse();
    [[nodiscard]] std::uint32_t lower_sparse_slot(const KeyTable& key, std::int64_t offset) const;
    void mark_excused(Message& message) const;
    void see_drains();
    void see_polls();
    void see_ack(std::uint32_t index);
    void classify(Message& message);
    [[nodiscard]] bool is_ordinary(const Message& message) const;
    void see_messages();
    /// For messages that were acked without an offset and never read, decides from the offsets of
    /// neighbouring sequence numbers whether they are missing (J12) or below the log start
    /// (judge_brackets.cpp).
    void place_unseen();
    // Defined in judge_unknown.cpp.
    void find_last_sent();
    void find_passed();
    /// Whether a consumer got a record below the offset and then, next, one above it; or, if
    /// rebalances or its fetch offset are known, one poll covered it. Requires that the key has no
    /// drain.
    [[nodiscard]] bool was_passed(const KeyTable& key, std::int64_t offset) const;
    // Flags messages that compaction may have removed (judge_compaction.cpp).
    void mark_removed();
    // Decides READ_BEFORE_SEND for messages that share a payload (judge_counted.cpp).
    void recount_early_reads();
    // Defined in judge_transactions.cpp.
    void see_transactions();
    /// Adds to `dependencies` what a transaction reads from another one before its own commit.
    void see_committed_read(std::uint32_t position, KeyId key, History::Range records,
                            std::vector<EarlyRead>& dependencies);
    void see_fetched_offsets(const ConsumerGroup& group);
    void see_cycles(const std::vector<EarlyRead>& dependencies);
    [[nodiscard]] bool is_passed(const Message& message, const Transaction& transaction) const;

    [[nodiscard]] bool is_void_after_budget(const KeyTable& key, const Message& message,
                                            std::int64_t offset) const;
    [[nodiscard]] std::uint32_t slot_of_sighting(std::uint32_t index) const {
        return index < slot_total_ ? index : further_slots_[index - slot_total_];
    }
    /// The sighting of that message in that slot, or none. Follows both chains in parallel, so that
    /// one value at very many offsets, or many values at one, do not make the judge quadratic.
    [[nodiscard]] std::uint32_t find(std::uint32_t slot, std::uint32_t message) const;
    void see(std::uint32_t slot, std::uint32_t message, std::uint8_t flags);
    void mark_slots(const KeyTable& key, History::Range offsets, std::uint8_t flags);

    std::vector<Extent> extents_;
    std::vector<std::int64_t> sparse_;
    std::vector<std::uint32_t> further_slots_;  // slot of sightings beyond the first ones
    std::uint32_t slot_total_ = 0;
    bool has_group_ops_ = false;
    // Only for histories in which something is unknown (judge_unknown.cpp):
    std::vector<std::uint32_t> last_sent_;  // by slot: latest invocation among the records below it
    /// by key: open ranges of offsets that consumers read past
    std::vector<std::vector<std::pair<std::int64_t, std::int64_t>>> passed_;
    std::uint32_t last_crash_ = none;
    std::uint32_t last_leader_all_ = none;
    std::uint32_t first_budget_all_ = none;
    std::uint32_t last_budget_all_ = none;
};

}  // namespace brokersim::reports
