// Merge: combines many result files, in any order, even if a file is read more than once.
//
// A chunk counts once, by its number; a second result for it is compared with the first, which also
// checks determinism. A last line that a kill cut off is counted and ignored. A chunk without its
// own line does not count, even if some of its seeds have lines: it runs again. Any other line that
// cannot be read is damage, and is refused by name.
#pragma once

#include "reports/results/results.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {

/// Whether a seed counts as a finding. If it failed as its scenario expects, only with a planted
/// bug.
[[nodiscard]] inline bool is_finding(const SeedResult& seed) {
    return seed.verdict == "fail" && (!seed.expected || !seed.mutant.empty());
}

/// Whether the run cannot be observed, because it ended its process, was stopped, or was only slow.
[[nodiscard]] inline bool is_unseen(const SeedResult& seed) {
    return seed.trace_hash == 0 || seed.signature.find("/hang.wall_limit/") != std::string::npos;
}

/// All seeds with the same signature and the same first symptom: two bugs may share a signature.
/// Seeds with a planted bug are not divided by symptoms.
struct SignatureRow {
    std::string signature;
    std::string symptom;   // first_symptom() of bugs.h
    bool planted = false;  // found only in scenarios that plant a bug and expect it
    std::uint64_t seeds = 0;
    std::vector<SeedResult> shortest;  // at most four seeds, by events, then by seed
    bool shares_signature = false;     // with a row of another symptom
};
/// The signature, and the symptom if that tells it from another row: "R7/x/none, R7.y".
std::string title_of(const SignatureRow& row);

/// Adds a seed to the shortest ones of a row, if it is among them.
void keep_if_short(std::vector<SeedResult>& shortest, SeedResult seed);

class Merge {
public:
    /// Adds a whole file. Rejects damaged lines and those of other sources or another campaign, and
    /// notes that in refused().
    void add_file(std::string_view name, std::string_view text);

    /// The results, which do not depend on the order of files.
    [[nodiscard]] const std::map<std::uint64_t, ChunkResult>& chunks() const { return chunks_; }
    [[nodiscard]] std::vector<SeedResult> seeds() const;         // not passed, in complete chunks
    [[nodiscard]] std::vector<SignatureRow> signatures() const;  // most seeds first
    [[nodiscard]] const std::map<std::uint64_t, Recheck>& rechecks() const { return rechecks_; }
    [[nodiscard]] const std::vector<Trouble>& troubles() const { return troubles_; }
    /// By path; of several replays, the worst.
    [[nodiscard]] const std::map<std::string, PinResult>& pins() const { return pins_; }
    [[nodiscard]] const std::vector<std::string>& conflicts() const { return conflicts_; }
    [[nodiscard]] const std::vector<std::string>& refused() const { return refused_; }
    [[nodiscard]] std::uint64_t torn() const { return torn_; }
    /// The reason in the last line of each file, by the name of the file. Empty: its writer was
    /// killed or still runs, or the file is cut off.
    [[nodiscard]] const std::map<std::string, std::string>& endings() const { return endings_; }
    /// The chunks that any line names, whether or not they have their own line.
    [[nodiscard]] std::set<std::uint64_t> begun_chunks() const;
    /// Chunks of the product that count a failed seed which no line names: its finding is lost.
    [[nodiscard]] std::vector<const ChunkResult*> chunks_without_finding() const;
    [[nodiscard]] std::uint64_t duplicates() const { return duplicates_; }
    /// Canonical lines, sorted, without values that differ between equal runs: equal results give
    /// equal bytes.
    [[nodiscard]] std::string lines() const;

private:
    using SeedKey = std::pair<std::uint64_t, std::string>;  // k, scenario hash

    /// Returns false if the line is damaged.
    bool add_line(const ResultLine& line);
    /// Returns false if the file belongs to other sources or another campaign.
    bool add_start(const ResultLine& start);
    void add_trouble(const Trouble& trouble);
    void add_recheck(const Recheck& recheck);
    void add_chunk(const ChunkResult& chunk);
    void add_seed(const SeedResult& seed);

    std::string source_;
    std::string campaign_;
    std::map<std::uint64_t, ChunkResult> chunks_;
    std::map<SeedKey, SeedResult> seeds_;
    std::map<std::uint64_t, Recheck> rechecks_;
    std::vector<Trouble> troubles_;
    std::map<std::string, PinResult> pins_;
    std::vector<std::string> conflicts_;
    std::vector<std::string> refused_;
    std::map<std::string, std::string> endings_;
    std::uint64_t torn_ = 0;
    std::uint64_t duplicates_ = 0;
};

inline constexpr std::uint64_t seeds_per_chunk = 64;

}  // namespace brokersim::reports
