// Triage: sorts the failures of a campaign into bugs, and tells which of them are tolerated.
//
// A failure belongs to a known finding if one fits, else to a bug of the previous campaign, else to
// a cluster of the remaining failures. So a frequent old bug cannot absorb a rare new one.
#pragma once

#include "reports/results/bugs.h"
#include "reports/results/comparison.h"
#include "reports/results/merge.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// Names either a signature or a bug.
struct KnownFinding {
    std::string signature;
    std::string issue;
    std::string until;  // "2026-03-31": the last day on which it is tolerated
    std::string note;
    std::string scenario = {};  // the scenario that showed it; empty: not given
    BugMarks bug = {};

    [[nodiscard]] bool has_expired(std::string_view today) const { return until < today; }
    [[nodiscard]] const std::string& name() const {
        return signature.empty() ? bug.name : signature;
    }
};

/// The entry for the file of known findings that tolerates a bug for two weeks, on one line.
std::string known_entry(const BugMarks& bug, std::string_view scenario, std::string_view today);

// Attribution: chooses the symptom under which each failure is listed.
//
// A run lists its symptoms in order, and the first one normally names its bug. A later symptom is
// either a consequence of the first or a second bug. Where few runs fail, a second bug also fails
// runs of its own, and those list it. Where many fail, the first bug may precede it in every run.
// So a later symptom of several such runs is in doubt, and gets an entry of its own.

/// Moves the chosen symptom of each failure to the front. listed: the known bugs, and those of the
/// previous campaign.
void attribute(std::vector<SeedResult>& seeds, const RunCounts& runs,
               std::span<const BugMarks* const> listed);

/// The known findings and the previous campaign, with which triage compares the failures.
struct Background {
    std::vector<KnownFinding> known;
    std::string today;  // "2026-03-31"
    std::optional<PreviousCampaign> previous = {};
    bool only_new = false;  // tolerates the bugs of `previous`

    /// Whether this failure alone suffices to tell that it is tolerated.
    [[nodiscard]] bool tolerates(const SeedResult& failure) const;
};

/// All failures with the same signature and the same first symptom: two bugs may share a signature.
/// Those with a planted bug are not divided by symptoms.
struct SummaryFinding {
    enum class State : std::uint8_t { fresh, known, expired };

    std::string signature;
    std::string symptom;               // first_symptom() of its failures
    std::vector<SeedResult> failures;  // in the order of is_shorter()
    bool shares_signature = false;     // with a finding that has another symptom
    State state = State::fresh;
    std::string bug;      // the name of its bug; for a known signature, its group
    std::string note;     // why it is tolerated, or was
    std::string shrunk;   // path of its shrunk scenario, relative to the campaign's folder
    std::string failure;  // the content of failure.txt in its bundle; empty: there is none

    [[nodiscard]] const SeedResult& example() const { return failures.front(); }
    /// The failures that get a bundle, at most four.
    [[nodiscard]] std::span<const SeedResult> shortest() const {
        return std::span{failures}.first(std::min<std::size_t>(failures.size(), 4));
    }
    /// Its signature, plus its symptom if it shares the signature: "R7/x/none, R7.y".
    [[nodiscard]] std::string title() const {
        return shares_signature ? signature + ", " + symptom : signature;
    }
};
/// Orders runs by their number of events, then by seed.
bool is_shorter(const SeedResult& a, const SeedResult& b);
std::string_view name_of(SummaryFinding::State state);

struct SummaryBug {
    /// unknown: there is no previous campaign.
    enum class Age : std::uint8_t { unknown, fresh, ongoing };

    /// The most frequent first; all have the same state. The first one is the bug's example.
    std::vector<SummaryFinding> findings;
    BugRecord record;  // for a fresh bug, BugRate::other_runs are those of the previous campaign
    Age age = Age::unknown;
    std::uint64_t runs = 0;
    std::uint64_t harmful_runs = 0;         // in which clients saw damage
    std::optional<SeedResult> worst;        // the one of these with the most harm
    std::vector<std::string> shown_beside;  // other bugs that some of its runs show, too
    std::string smallest;                   // the text of a shrunk scenario; set by the caller

    [[nodiscard]] const std::string& name() const { return record.marks.name; }
    [[nodiscard]] const SeedResult& example() const { return findings.front().example(); }
    [[nodiscard]] std::vector<const SeedResult*> failures() const;
    [[nodiscard]] SummaryFinding::State state() const { return findings.front().state; }
    [[nodiscard]] bool is_tolerated() const { return state() == SummaryFinding::State::known; }
    /// Whether the shrinker ran out of reductions for `smallest`, and not out of time.
    [[nodiscard]] bool is_fully_shrunk() const;
    /// The scenario that it failed most often.
    [[nodiscard]] std::string usual_scenario() const;
};
std::string_view name_of(SummaryBug::Age age);

struct Triage {
    std::vector<SummaryBug> bugs;         // tolerated ones last, and ongoing ones before them
    std::vector<SummaryFinding> planted;  // found only in scenarios that plant a bug
    std::vector<BugRecord> absent;        // bugs of the previous campaign that no failure shows
    std::vector<KnownFinding> not_seen;   // known findings that no failure shows
};
Triage triage(const Merge& merge, const RunCounts& runs, const CampaignStamp& stamp,
              const Background& background);

}  // namespace brokersim::reports
