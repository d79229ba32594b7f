// Comparison: what has changed since the previous campaign, which is known by its summary.json.
//
// A summary also carries the bugs that its campaign did not see, until enough runs have passed. So
// a rare bug that skips a night is not new when it returns.
#pragma once

#include "reports/results/bugs.h"
#include "reports/results/manifest.h"

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// Identifies a campaign for its readers. Either part may be unknown, and is then empty.
struct CampaignStamp {
    std::string commit;
    std::string began;  // "2027-01-05T01:17:00Z"
};

/// How often a bug has failed one scenario in one campaign.
struct BugRate {
    std::uint64_t failed = 0;
    std::uint64_t runs = 0;
    std::uint64_t other_runs = 0;  // of the scenario in other campaigns, where the bug did not show
};
using BugRates = std::map<std::string, BugRate>;  // by scenario

/// The chance that all failures fall into `runs` and none into `other_runs`, if the bug was there
/// all the time. This is the exact test for two Poisson rates.
double chance_of_coincidence(const BugRates& rates);
/// The failures that `other_runs` would have had at the same rate.
double failures_expected(const BugRates& rates);
/// Below this chance, reports say that a bug has come or gone.
inline constexpr double coincidence_max = 0.01;

/// The record of a bug that a campaign passes on to the next.
struct BugRecord {
    BugMarks marks;
    std::string title;
    BugRates rates;  // of the last campaign that saw it
    CampaignStamp first_seen;
    std::optional<CampaignStamp> not_seen_in;  // the campaign before first_seen, if there was one
};

/// The runs of one scenario that reached each probe. Runs of a guided search do not count.
struct ProbeShares {
    std::uint64_t runs = 0;
    std::map<std::string, std::uint64_t> reached;  // by probe
};
using ProbesByScenario = std::map<std::string, ProbeShares>;

struct PreviousCampaign {
    CampaignStamp stamp;
    std::string identity;                       // its campaign seed and sources
    std::map<std::string, std::uint64_t> runs;  // by scenario
    std::vector<BugRecord> bugs;                // those that it saw or carried on
    ProbesByScenario probes;
    /// The functions that no run entered, each as "FILE FUNCTION". Only a guided campaign knows.
    std::optional<std::set<std::string>> never_entered;
};

/// A probe that runs reach less than half as often as before, beyond what chance explains.
struct LessReached {
    std::string probe;
    std::uint64_t runs = 0;
    double expected = 0;  // at the previous rates
};
std::vector<LessReached> less_reached(const ProbesByScenario& before, const ProbesByScenario& now);

struct Comparison {
    CampaignStamp previous;
    std::vector<std::string> commits;  // since then, newest first; set by the caller, who has git
    std::vector<BugRecord> absent;     // earlier bugs that this campaign has not seen
    std::vector<LessReached> less_reached;
    std::vector<std::string> no_longer_entered;  // functions, as UntestedFunction's text_of()
};

/// The error says what is wrong with the text.
std::expected<PreviousCampaign, std::string> parse_previous_campaign(std::string_view summary_json);

/// PreviousCampaign::identity of the campaign with this manifest.
std::string identity_of(const Manifest& manifest);

}  // namespace brokersim::reports
