// Merge: combines many result files, in any order, even if a file is read more than once.
//
// A chunk counts once, by its number; a second result for it is compared with the first, which also
// checks determinism. A last line that a kill cut off (a torn line) is counted and ignored. A chunk
// without a "chunk" line does not count, even if some of its seeds have lines: it runs again. Any
// other unreadable line is reported as damaged, with its file and line number.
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

/// Whether a seed counts as a finding: it failed, and either its scenario does not expect that or
/// it has a planted bug.
[[nodiscard]] inline bool is_finding(const SeedResult& seed) {
    return seed.verdict == "fail" && (!seed.expected || !seed.mutant.empty());
}

/// Whether the run cannot be observed in a replay, because it killed its process, was stopped, or
/// exceeded the wall-clock limit.
[[nodiscard]] inline bool is_unseen(const SeedResult& seed) {
    return seed.trace_hash == 0 || seed.signature.find("/hang.wall_limit/") != std::string::npos;
}

class Merge {
public:
    /// Adds a whole file. Rejects damaged lines, and files from other sources or another campaign,
    /// and notes each rejection in refused().
    void add_file(std::string_view name, std::string_view text);

    /// The results, which do not depend on the order of files.
    [[nodiscard]] const std::map<std::uint64_t, ChunkResult>& chunks() const { return chunks_; }
    /// The seeds that did not pass, from complete chunks.
    [[nodiscard]] std::vector<SeedResult> seeds() const;
    [[nodiscard]] const std::map<std::uint64_t, Recheck>& rechecks() const { return rechecks_; }
    [[nodiscard]] const std::vector<Trouble>& troubles() const { return troubles_; }
    /// The worst replay result of each pinned failure, by path.
    [[nodiscard]] const std::map<std::string, PinResult>& pins() const { return pins_; }
    [[nodiscard]] const ReachedCode& code() const { return code_; }
    [[nodiscard]] const std::vector<std::string>& conflicts() const { return conflicts_; }
    [[nodiscard]] const std::vector<std::string>& refused() const { return refused_; }
    [[nodiscard]] std::uint64_t torn() const { return torn_; }
    /// By file name: the reason in the file's "end" line. Empty if its writer was killed or still
    /// runs, or if the file is truncated.
    [[nodiscard]] const std::map<std::string, std::string>& endings() const { return endings_; }
    /// The chunks that any line mentions, whether or not they have a "chunk" line.
    [[nodiscard]] std::set<std::uint64_t> begun_chunks() const;
    /// Chunks without a planted bug that count more failures than they have "seed" lines, which
    /// means that the record of a finding is missing.
    [[nodiscard]] std::vector<const ChunkResult*> chunks_without_finding() const;
    [[nodiscard]] std::uint64_t duplicates() const { return duplicates_; }
    /// The results as sorted canonical lines without wall-clock times, so that equal results give
    /// equal bytes.
    [[nodiscard]] std::string lines() const;

private:
    using SeedKey = std::pair<std::uint64_t, std::string>;  // (SeedResult::k, scenario hash)

    /// foreign: it starts a file of other sources or another campaign. contradictory: its counts do
    /// not add up.
    enum class Line : std::uint8_t { added, foreign, unreadable, contradictory };

    /// ending: gets the reason of an "end" line.
    Line add_line(std::string_view line, std::string& ending);
    void add_trouble(const Trouble& trouble);
    void add_recheck(const Recheck& recheck);
    void add_chunk(const ChunkResult& chunk);
    void add_seed(const SeedResult& seed);

    std::string campaign_;  // its sources and seed, by the first "start" line
    std::map<std::uint64_t, ChunkResult> chunks_;
    std::map<SeedKey, SeedResult> seeds_;
    std::map<std::uint64_t, Recheck> rechecks_;
    std::vector<Trouble> troubles_;
    std::map<std::string, PinResult> pins_;
    ReachedCode code_;
    std::vector<std::string> conflicts_;
    std::vector<std::string> refused_;
    std::map<std::string, std::string> endings_;
    std::uint64_t torn_ = 0;
    std::uint64_t duplicates_ = 0;
};

inline constexpr std::uint64_t seeds_per_chunk = 64;

}  // namespace brokersim::reports
