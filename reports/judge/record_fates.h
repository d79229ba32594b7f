// The fate of each record of one key in one group: how often it was handled, and if not once, why.
//
// The group passes an offset when it commits, begins or resets beyond it. A record that is never
// handled takes the cause of the first pass after its last receipt (J18).
#pragma once

#include "reports/judge/readable_logs.h"

#include <functional>
#include <queue>
#include <vector>

namespace brokersim::reports {

/// Why a group handled a record never, or again.
enum class Cause : std::uint8_t {
    not_reached,
    // Never handled.
    committed_early,
    reset_to_latest,
    late_start,  // the group's first position, if no op explains it
    moved_by_administrator,
    sought_ahead,
    expired,
    unexplained,  // a member began further on, and the history lacks the reason
    // Handled again.
    uncommitted,
    zombie,
    reset_to_earliest,
    rewound,
    // Both.
    broker,
    legal_loss,
};

struct Blame {
    Cause cause = Cause::not_reached;
    std::uint32_t op = none;

    friend bool operator==(const Blame&, const Blame&) = default;
};

/// Why a member reads a key from where it does, and so who is to blame for the consequences.
struct Origin {
    Blame skip{Cause::unexplained};
    /// Explains the repetition of records that were last handled before `rewound_at`.
    Blame rewind{Cause::uncommitted};
    std::uint32_t rewound_at = 0;
};

class RecordFates {
public:
    struct Fate {
        Blame blame;  // for never handling it, or else for the first repetition
        std::uint32_t last_handled = none;
        bool is_received = false;
        bool is_repeated = false;
        bool by_zombie = false;  // the last handler had lost the partition
    };
    /// Neighbouring records with one cause.
    struct Run {
        Blame blame;
        std::uint32_t first_slot;
        std::uint32_t last_slot;
        std::int64_t records = 1;
    };
    enum class Handler : std::uint8_t { owner, zombie };

    RecordFates(const Tables& tables, const ReadableLogs& logs, KeyId key);

    /// The group moves on to `offset`.
    void pass(std::int64_t offset, Blame blame);
    /// A member receives the record in the poll at `op`.
    void receive(std::uint32_t slot, std::uint32_t op);
    void handle(std::uint32_t slot, std::uint32_t op, const Origin& origin, Handler handler);
    /// Call it after all handling. It counts only if the group has passed the record without any.
    void may_have_handled(std::uint32_t slot, std::uint32_t op);
    /// Settles the causes, and returns the runs of records that were handled never or again.
    [[nodiscard]] std::vector<Run> conclude();

    [[nodiscard]] bool has_received() const { return lowest_received_ != none; }
    [[nodiscard]] const Fate& of(std::uint32_t slot) const {
        return fates_[slot - key_.first_slot];
    }

private:
    Fate& at(std::uint32_t slot) { return fates_[slot - key_.first_slot]; }
    void pass_unreceived(std::uint32_t end, Blame blame);
    [[nodiscard]] Cause settled(std::uint32_t slot) const;
    /// Appends a run of one record, or extends the last run by it.
    void extend(std::vector<Run>& runs, const Run& run) const;

    const Tables& tables_;
    const ReadableLogs& logs_;
    KeyId id_;
    const KeyTable& key_;
    std::vector<Fate> fates_;
    /// The slots that were received and not passed since.
    std::priority_queue<std::uint32_t, std::vector<std::uint32_t>, std::greater<>> in_hand_;
    std::vector<Run> repeats_;
    std::uint32_t frontier_;  // all slots below it were received or passed
    std::uint32_t lowest_received_ = none;
};

}  // namespace brokersim::reports
