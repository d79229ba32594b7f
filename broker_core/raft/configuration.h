// The members of a partition's Raft group: voters (two sets of them during a change) and learners.
//
// A change of any number of voters goes through a joint configuration, in which every election and
// every commit needs a majority of the old voters and one of the new (Raft paper, section 6). A
// node uses the latest configuration in its log, committed or not.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"

#include <algorithm>
#include <functional>
#include <span>
#include <vector>

namespace broker::raft {

inline bool is_among(const std::vector<Member>& members, const Member& member) {
    return std::ranges::find(members, member) != members.end();
}

inline std::vector<BrokerId> ids_of(const std::vector<Member>& members) {
    std::vector<BrokerId> ids(members.size());
    std::ranges::transform(members, ids.begin(), &Member::id);
    return ids;
}

struct Configuration {
    std::vector<Member> voters;    // ascending; in a joint configuration the new voters
    std::vector<Member> outgoing;  // ascending; the old voters of a joint configuration, else empty
    std::vector<Member> learners;  // ascending; receive the log, but count towards no quorum

    [[nodiscard]] bool joint() const { return !outgoing.empty(); }
    [[nodiscard]] bool is_voter(const Member& member) const {
        return is_among(voters, member) || is_among(outgoing, member);
    }
    [[nodiscard]] bool contains(const Member& member) const {
        return is_voter(member) || is_among(learners, member);
    }
    /// All members, ascending, without duplicates.
    [[nodiscard]] std::vector<Member> members() const;

    /// Whether the members for which `holds` is true are a majority (of both sets, if joint).
    template <class Holds>
    [[nodiscard]] bool is_quorum(Holds holds) const {
        return is_majority(voters, holds) && (outgoing.empty() || is_majority(outgoing, holds));
    }
    /// The largest index that a quorum has reached; `reached` returns it for one member.
    template <class Reached>
    [[nodiscard]] LogIndex quorum_index(Reached reached, std::vector<LogIndex>& scratch) const {
        LogIndex const index = majority_index(voters, reached, scratch);
        return outgoing.empty() ? index
                                : std::min(index, majority_index(outgoing, reached, scratch));
    }

    friend bool operator==(const Configuration&, const Configuration&) = default;

private:
    template <class Holds>
    static bool is_majority(const std::vector<Member>& set, Holds holds) {
        auto const count = static_cast<std::size_t>(std::count_if(set.begin(), set.end(), holds));
        return count >= set.size() / 2 + 1;
    }
    template <class Reached>
    static LogIndex majority_index(const std::vector<Member>& set, Reached reached,
                                   std::vector<LogIndex>& scratch) {
        // In descending order, the element at half the size has been reached by a majority. For so
        // few elements an insertion sort is the fastest.
        scratch.resize(set.size());
        for (std::size_t sorted = 0; sorted < set.size(); ++sorted) {
            LogIndex const index = reached(set[sorted]);
            std::size_t place = sorted;
            for (; place > 0 && scratch[place - 1] < index; --place) {
                scratch[place] = scratch[place - 1];
            }
            scratch[place] = index;
        }
        return scratch.empty() ? LogIndex{} : scratch[set.size() / 2];
    }
};

/// Whether `target` is a valid change: not joint, at least one voter, members ascending, each
/// broker at most once per list, and different from `from`. Errors: invalid, with the reason.
Result<void> check_change(const Configuration& from, const Configuration& target);

/// What a control entry of the log is for: the first byte of its payload. An entry without payload
/// is a no-op.
enum class ControlKind : std::uint8_t {
    no_op = 0,           // the first entry of a leader's term (Raft paper, section 8)
    configuration = 1,   // the members from here on
    log_start = 2,       // the partition's: records before an offset are gone
    deletion = 3,        // the partition ends here: nothing of a client ever stands behind it
    producer_clock = 4,  // so much time has passed, for the expiry of idempotent producers
    // From here on offsets count records: control entries occupy none (partition/offsets.h). A
    // leader begins its term with it, in place of a no-op.
    count_records = 5,
};
ControlKind control_kind(ByteSpan payload);

/// {kind u8, counts u8 of voters, outgoing, learners, then members {id u32, disk u64}}, little
/// endian.
Bytes encode_configuration(const Configuration& configuration);
/// Ignores the bytes behind the members. Errors: corrupt.
Result<Configuration> decode_configuration(ByteSpan payload);

/// Returns a term beyond any that the lost voters may have reached, in a range reserved for the
/// remaining ones: if these are lost as well and others are forced to continue, both groups may
/// have had leaders. Terms are 32 bits wide in record batches (leader epochs).
Term forced_term(Term known, BrokerId first_voter);

/// The first entry of a term in a log.
struct TermStart {
    LogIndex index;
    Term term;
    /// The checksum of that entry, in which the leader has put a random number. Index and term name
    /// an entry only while no voter forgets its vote; with the mark they always do. 0: unknown.
    std::uint32_t mark = 0;

    friend bool operator==(const TermStart&, const TermStart&) = default;
};

/// Replaces the log up to and including `index`.
struct Snapshot {
    LogIndex index;  // 0: no snapshot, the log begins with index 1
    Term term;       // of the entry at `index`
    Configuration configuration;
    Bytes state;                     // of the layer above Raft, as of that entry
    std::vector<TermStart> terms{};  // the newest ones up to that entry, ascending

    friend bool operator==(const Snapshot&, const Snapshot&) = default;
};
/// {index u64, term u64, length u32, so many bytes, state, crc32c u32}, little endian. Those bytes
/// are the configuration, and then {index u64, term u64, mark u32} for each of `terms`.
Bytes encode_snapshot(const Snapshot& snapshot);
/// Errors: corrupt. A snapshot is used as a whole or not at all.
Result<Snapshot> decode_snapshot(ByteSpan bytes);

}  // namespace broker::raft
