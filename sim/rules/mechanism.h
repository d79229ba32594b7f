// Mechanisms: the ways in which a broker can differ from the model, from the disk upwards.
//
// Several rules notice one bug, and one rule notices many bugs. So campaigns list findings by the
// first difference at the moment of the violation (first_difference.h). No verdict and no signature
// depends on it.
#pragma once

#include <bitset>
#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <vector>

namespace brokersim {

// clang-format off
#define BROKERSIM_MECHANISMS(X)                                                                    \
    /* The log reports as stored what the disk lacks. */                                           \
    X(write_error_ignored, "a write failed, and the log counts its entries as stored")             \
    X(sync_error_ignored, "a sync failed, and the log counts its entries as durable")              \
    X(full_disk_ignored, "a write found no space, and the log counts its entries as stored")       \
    X(short_write_ignored, "a write was cut short, and the log never wrote the rest")              \
    X(live_segment_removed, "the log removed a segment that no durable snapshot covers")           \
    X(replaced_entry_counted, "the log counts an index as stored by a write that it truncated")    \
    X(write_not_completed, "the log counts entries as stored that no completed write holds")       \
    X(name_not_synced, "the log counts on a segment, and no sync covers its name")                 \
    X(write_not_synced, "the log counts a write as durable that no completed sync covers")         \
    X(frames_behind_gap, "the frames stand behind a gap, where no recovery reaches them")          \
    X(hard_state_not_synced, "the log reports term and vote as durable before their sync")         \
    /* A log in memory differs from the committed log. */                                          \
    X(entry_altered, "a broker holds other bytes under the index and term of an entry")            \
    X(leader_lacks_entry, "a leader lacks an entry that an earlier term has committed")            \
    X(other_entry_committed, "a broker commits an entry of another history")                       \
    /* A leader counts copies that the disks lack. */                                              \
    X(confirmed_ahead_of_log, "a leader counts an entry that its follower has not stored")         \
    X(quorum_miscounted, "a leader commits an entry that no quorum has stored")                    \
    /* The state of a partition differs from the fold of its log. */                               \
    X(producer_clock_ahead, "the clock that expires producers is ahead of the log's marks")        \
    X(producer_table_differs, "the table of producers differs from the batches in the log")        \
    X(size_miscounted, "a replica miscounts the bytes that retention decides by")
// clang-format on

enum class Mechanism : std::uint8_t {
#define BROKERSIM_MECHANISM_ENUMERATOR(name, words) name,
    BROKERSIM_MECHANISMS(BROKERSIM_MECHANISM_ENUMERATOR)
#undef BROKERSIM_MECHANISM_ENUMERATOR
};

/// "short_write_ignored".
std::string_view name_of(Mechanism mechanism);
/// "a write was cut short, and the log never wrote the rest".
std::string_view words_of(Mechanism mechanism);

/// The differences at one moment.
class Mechanisms {
public:
    Mechanisms() = default;
    Mechanisms(std::initializer_list<Mechanism> mechanisms) {
        for (Mechanism const mechanism : mechanisms) {
            add_if(true, mechanism);
        }
    }

    Mechanisms& add_if(bool fits, Mechanism mechanism) {
        if (fits) {
            bits_.set(static_cast<std::size_t>(mechanism));
        }
        return *this;
    }
    [[nodiscard]] bool empty() const { return bits_.none(); }
    [[nodiscard]] bool contains(Mechanism mechanism) const {
        return bits_.test(static_cast<std::size_t>(mechanism));
    }
    /// The one of the lowest layer. Requires !empty().
    [[nodiscard]] Mechanism first() const;
    [[nodiscard]] std::vector<Mechanism> all() const;

    friend Mechanisms operator&(Mechanisms one, const Mechanisms& other) {
        one.bits_ &= other.bits_;
        return one;
    }
    friend Mechanisms operator|(Mechanisms one, const Mechanisms& other) {
        one.bits_ |= other.bits_;
        return one;
    }
    friend bool operator==(const Mechanisms&, const Mechanisms&) = default;

    static constexpr std::size_t most = 128;

private:
    std::bitset<most> bits_;
};

}  // namespace brokersim
