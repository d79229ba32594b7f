// The committed offset of one group in one key, as a register that commits write concurrently
// (J17).
#pragma once

#include "reports/history/pairing.h"

#include <map>
#include <vector>

namespace brokersim::reports {

/// A commit, or a deletion of the group.
struct OffsetWrite {
    enum class Author : std::uint8_t { member, administrator };
    /// The group has no offset.
    static constexpr std::int64_t unset = -1;

    std::int64_t offset = unset;
    std::uint32_t op = none;            // the line that reports name
    std::uint32_t visible_from = 0;     // no read that ended earlier can show it
    std::uint32_t invoked = 0;          // it replaces the writes that were acknowledged earlier
    std::uint32_t acknowledged = none;  // none: it may take effect at any time
    Author author = Author::member;
    bool goes_back = false;  // below the commit that was acknowledged before
    bool may_reset = false;  // unset or out of range, so that auto.offset.reset applies
};

/// A read that took place between two ops and returned an offset in [low, high].
struct OffsetRead {
    std::int64_t low;
    std::int64_t high;
    std::uint32_t began;
    std::uint32_t ended;
};

class OffsetRegister {
public:
    /// Requires the order of acknowledgement, and no add() after seal().
    void add(const OffsetWrite& write);
    void seal();

    /// The write that was acknowledged last before that op; nullptr if there is none.
    [[nodiscard]] const OffsetWrite* latest(std::uint32_t before) const;
    /// A write that the read may legally show, with the highest offset; nullptr if there is none.
    [[nodiscard]] const OffsetWrite* find_current(const OffsetRead& read) const;
    /// A write that the read may legally have met, and after which a member resets its position.
    [[nodiscard]] const OffsetWrite* find_resetting(const OffsetRead& read) const;
    /// Whether a write that the read shows had begun, although others may have replaced it.
    [[nodiscard]] bool was_written(const OffsetRead& read) const;

private:
    /// Writes in the order of `visible_from`, each with the most durable one up to it.
    struct Entry {
        std::uint32_t write;
        std::uint32_t last_to_end = none;
    };
    using Entries = std::vector<Entry>;
    struct Acknowledged {
        std::uint32_t write;
        std::uint32_t replaced_before;  // the highest `invoked` up to it
    };

    void seal(Entries& entries) const;
    [[nodiscard]] const Acknowledged* acknowledged_before(std::uint32_t position) const;
    [[nodiscard]] const OffsetWrite* current_among(const Entries& entries,
                                                   const OffsetRead& read) const;

    std::vector<OffsetWrite> writes_;
    std::vector<Acknowledged> acknowledged_;
    std::map<std::int64_t, Entries, std::greater<>> by_offset_;
    Entries resetting_;
};

}  // namespace brokersim::reports
