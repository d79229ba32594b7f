// The legality table, the traps, and the check of ids in `covers`.
#include "scenarios/src/format/catalogue.h"

#include "faults/mutant_table.h"
#include "files/suggest.h"
#include "scenarios/src/format/properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

constexpr std::string_view as_t03 = "legal if not idempotent and retried";

// Each row: id, fault, whether records may be lost, whether they may be duplicated. "never" means
// that it would be a bug. Loss with acks=0 is never counted.
constexpr std::array legality = {
    LegalityRow{"T01", "no fault", "never", "never"},
    LegalityRow{"T02", "request lost, or connection reset, before the append", "no ack exists",
                "never"},
    LegalityRow{"T03", "response lost or too late, and the client retries", "never",
                "legal if not idempotent, at most one per attempt"},
    LegalityRow{"T04",
                "process crash of the leader; its page cache survives and it becomes leader again",
                "never", as_t03},
    LegalityRow{"T05", "leader change, entry not committed", "legal with acks=1", as_t03},
    LegalityRow{"T06", "leader change, entry committed", "never", as_t03},
    LegalityRow{"T07", "power loss of the leader alone", "legal with acks=1 if not committed",
                as_t03},
    LegalityRow{"T08", "power loss of fewer brokers than a quorum",
                "legal with acks=1 if not committed", as_t03},
    LegalityRow{"T09", "power loss of a quorum or more at once", "legal with acks=1", as_t03},
    LegalityRow{"T10", "torn write in the unsynced tail", "as T07 to T09", as_t03},
    LegalityRow{"T11", "synced data silently reverted (a lying sync, a stale disk image)",
                "legal with acks=1; with acks=all only without a quorum of intact copies", as_t03},
    LegalityRow{"T12", "detectable damage on fewer brokers than a quorum", "never if committed",
                "never"},
    LegalityRow{"T13", "detectable damage on a quorum or more", "legal, and reported", "never"},
    LegalityRow{"T14", "a sync fails or the disk is full, on the leader",
                "legal with acks=1 if never committed", as_t03},
    LegalityRow{"T15", "a wiped disk whose broker keeps its identity",
                "legal with acks=1 if not committed", as_t03},
    LegalityRow{"T16", "forced reconfiguration, unclean election", "legal, and flagged", as_t03},
    LegalityRow{"T17", "producer state legally expired", "never", "legal, at most one per attempt"},
    LegalityRow{"T18", "a producer raises its epoch while the fate of a batch is unknown", "never",
                "legal for those batches"},
    LegalityRow{"T19", "graceful stop and restart", "never", "never"},
    LegalityRow{"T20", "clock jump, skew or pause",
                "legal with acks=1 if the leader lost leadership meanwhile and the record was not "
                "committed",
                as_t03},
};

constexpr std::array traps = {
    TrapRow{"raft-figure-8",
            "a quorum has an entry of an old term; it must not be committed by counting replicas"},
    TrapRow{"aba-write", "a write completes after its entries were truncated and replaced"},
    TrapRow{"disjoint-quorums-single-step",
            "two membership changes at once could create two separate quorums"},
    TrapRow{"crash-inside-recovery", "a broker crashes during recovery from a crash"},
    TrapRow{"crash-between-rename-and-directory-sync",
            "a broker loses power before the name of a new segment is durable"},
    TrapRow{"transfer-under-slow-disk", "leadership is transferred during a slow sync"},
    TrapRow{"sequence-wrap", "a producer's sequence number wraps from 2147483647 to 0"},
    TrapRow{"producer-expiry-at-window-edge",
            "a retry arrives just as its producer's state expires"},
    TrapRow{"client-clock-wrong",
            "a retry arrives after another client sent timestamps that are far off"},
    TrapRow{"damaged-voter-decides",
            "a quorum needs a voter that lost committed entries to disk damage"},
    TrapRow{"crash-serve-power-loss", "a broker serves from its page cache and then loses power"},
    TrapRow{"sigterm-inside-batch-window", "a broker is stopped while entries wait to be written"},
    TrapRow{"old-leader-isolated", "a leader loses its followers but keeps its clients"},
    TrapRow{"all-brokers-lose-power-with-torn-tails",
            "all brokers lose power, and every log ends in a torn frame"},
    TrapRow{"retry-after-failover",
            "the response to a batch is lost, and the retry reaches a new leader"},
};

constexpr int lessons = 36;  // `covers` accepts the incident lessons I-01 to I-36

bool is_lesson(std::string_view id) {
    for (int i = 1; i <= lessons; ++i) {
        if (id == fmt::format("I-{:02}", i)) {
            return true;
        }
    }
    return false;
}

constexpr std::string_view trap_prefix = "trap:";

}  // namespace

std::span<const LegalityRow> legality_table() {
    return legality;
}

std::span<const TrapRow> trap_table() {
    return traps;
}

bool covers_something(std::string_view id) {
    auto const is_row = [&](const LegalityRow& row) { return row.id == id; };
    std::span<const FaultRow> const faults = fault_rows();
    bool const is_fault = std::any_of(faults.begin(), faults.end(),
                                      [&](const FaultRow& row) { return row.id == id; });
    if (is_fault || std::any_of(legality.begin(), legality.end(), is_row) ||
        find_mutant(id) != nullptr) {
        return true;
    }
    if (id.substr(0, trap_prefix.size()) == trap_prefix) {
        return std::any_of(traps.begin(), traps.end(), [&](const TrapRow& row) {
            return row.name == id.substr(trap_prefix.size());
        });
    }
    return is_lesson(id) || is_invariant(id);
}

std::optional<std::string> nearest_cover(std::string_view id) {
    std::vector<std::string> trap_names;
    for (const TrapRow& row : traps) {
        trap_names.push_back(std::string{trap_prefix} + std::string{row.name});
    }
    std::vector<Candidate> candidates;
    for (const std::string& name : trap_names) {
        candidates.push_back({name});
    }
    for (const MutantRow& row : mutant_table()) {
        candidates.push_back({row.name});
    }
    return nearest(id, candidates);
}

}  // namespace brokersim
