// Scores one mutant: the figures of its campaigns, and whether they are good enough.
#pragma once

#include "sim/mutants/measure.h"
#include "sim/planted/patch_file.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The size of the first detecting run after shrinking. virtual_ns: the length of that whole run.
struct MinimalSize {
    std::uint64_t brokers = 0;
    std::uint64_t faults = 0;
    std::uint64_t messages = 0;
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;

    friend bool operator==(const MinimalSize&, const MinimalSize&) = default;
};

/// How often the nightly swarm found the bug without settings for this mutant.
struct SwarmScore {
    std::uint64_t campaigns = 0;
    std::uint64_t found = 0;
    std::uint64_t budget = 0;  // seeds per campaign
};

/// The figures of a mutant, as the scoreboard stores them.
struct AcceptedScore {
    std::string id;
    std::string name;
    std::string tier;
    std::string scenario;
    std::uint64_t campaigns = 0;
    std::uint64_t found = 0;
    std::uint64_t budget = 0;
    std::uint64_t median = 0;  // seeds until detection; budget + 1: not found
    std::uint64_t p95 = 0;
    std::string detector;  // the check that most often fired first; empty: none
    std::string history;   // the anomaly that the clients' history alone shows; empty: none
    std::optional<MinimalSize> minimal;
    std::optional<SwarmScore> swarm;
};

/// The result of measuring a mutant now. A campaign that did not find the bug counts as budget + 1
/// seeds.
struct MutantScore {
    PatchFile patch;
    AcceptedScore figures;
    std::uint64_t slowest = 0;         // most seeds until detection
    std::vector<std::uint64_t> seeds;  // seeds until detection, by campaign
    std::int64_t virtual_ns = 0;       // virtual time until detection; median over campaigns
    std::int64_t wall_ns = 0;          // sum over all campaigns
    std::uint64_t runs = 0;
    std::uint64_t voided = 0;
    std::vector<FalseAlarm> false_alarms;
    std::vector<std::string> troubles;
    std::string repro;  // command that repeats the detection; empty: not found

    /// Whether the first check to fire differs from the first detector that the patch names.
    [[nodiscard]] bool is_later_than_expected() const;
    /// Whether the bug was found as often as its tier demands: in every campaign, or for the
    /// nightly tier in four of five.
    [[nodiscard]] bool is_found() const;
    /// Whether more than one run in ten was void or inconclusive; then the figures prove nothing.
    [[nodiscard]] bool is_unproven() const { return voided * 10 > runs; }
};

/// The id of the check that fired first. Rule L5 (endless work) is reported as HANG, unless the
/// leader merely replicates wastefully.
std::string detector_of(const reports::SeedResult& result);

/// The n-th percentile of `values`, by nearest rank; 0 for an empty list.
std::uint64_t nearest_rank(std::vector<std::uint64_t> values, std::uint64_t percent);

/// Computes the score. budget: seeds per campaign. Campaigns that failed because of the machine
/// count only as `troubles`.
MutantScore score_of(const PatchFile& patch, const std::string& scenario, std::uint64_t budget,
                     const std::vector<CampaignOutcome>& outcomes);

/// One sentence for each deviation from the accepted figures: another first detector, a median
/// above ten seeds and above four times the accepted one, or a larger minimal scenario. Only
/// figures of the same scenario are compared.
std::vector<std::string> differences(const MutantScore& now, const AcceptedScore& accepted);

/// The heading of the score table, and one row of it.
std::string score_head();
std::string score_line(const MutantScore& score, const AcceptedScore* accepted);

}  // namespace brokersim
