// The manifest of a campaign: its seed, shard, build and scenarios, and their JSON form.
#pragma once

#include <algorithm>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// The manifest's entry for one scenario.
struct CampaignScenario {
    std::string name;
    std::string path;
    std::string hash;
    std::string mutant;   // the planted bug; empty: none
    std::string expects;  // "holds", "violates X", "voids"
    std::uint64_t weight = 1;
    std::uint64_t seeds_first = 1;  // number of seeds in the scenario's first chunk
    bool drawn = false;             // takes part in the weighted draw of further chunks
    /// Probes that some seed must reach, once `sometimes_after` seeds have run.
    std::vector<std::string> sometimes;
    std::uint64_t sometimes_after = 0;
    /// Chunks set aside after the first one, for a scenario that takes no part in the weighted
    /// draw.
    std::uint64_t chunks_reserved = 0;
    /// Seeds listed in the scenario file; they run first.
    std::vector<std::uint64_t> listed_seeds = {};
    /// The campaign-wide number of this scenario's first chunk. The scenario starts later if the
    /// initial chunks of the preceding scenario reach past this number.
    std::uint64_t first_chunk = 0;
    std::string system = {};  // empty: the broker

    /// Whether the scenario must not pass: it plants a bug, must violate a property, or must be
    /// void.
    [[nodiscard]] bool is_canary() const {
        return !mutant.empty() || expects == "voids" || expects.starts_with("violates ");
    }
    /// Its weight in the search for new bugs; 0: it takes no part.
    [[nodiscard]] std::uint64_t search_weight() const { return drawn && !is_canary() ? weight : 0; }
    friend bool operator==(const CampaignScenario&, const CampaignScenario&) = default;
};

/// The description of a campaign. A shard needs it to run its part, and a merge to find missing
/// parts.
struct Manifest {
    std::uint64_t campaign_seed = 0;
    std::uint64_t seeds = 0;  // total number of seeds; 0: as many as the time allows
    std::uint32_t shard = 0;  // index of this shard, from 0
    std::uint32_t shards = 1;
    std::string source;
    std::string commit;
    bool dirty = false;
    std::string build;
    bool canaries = true;
    std::int64_t budget_ns = 0;   // time limit of each shard; 0: none
    std::string note;             // a caveat, such as the changed lines that it cannot measure
    std::uint64_t not_built = 0;  // scenarios left out, because their planted bugs are not built
    std::vector<CampaignScenario> scenarios;
    // The command-line options that affect the verdict, if given; --resume reuses them.
    std::string known;
    std::optional<std::int64_t> timeout_ns;
    std::optional<std::uint64_t> memory_mib;
    std::string directory;  // base of relative paths; may be missing
    /// Pinned failures that the first shard must replay; may be missing.
    std::vector<std::string> pins;
    // How the shard that wrote the manifest searches; --resume reuses them.
    bool is_guided = false;
    std::string since = {};  // a commit
    std::string began = {};  // "2027-01-05T01:17:00Z"; may be missing
    // The campaign to compare with, and whether its bugs are tolerated; --resume reuses them.
    std::string previous = {};
    bool only_new = false;

    /// False if all scenarios name other systems, which have none of its probes or planted bugs.
    [[nodiscard]] bool plays_broker() const {
        return scenarios.empty() || std::ranges::contains(scenarios, "", &CampaignScenario::system);
    }
};
std::string to_json(const Manifest& manifest);
std::expected<Manifest, std::string> parse_manifest(std::string_view json);

}  // namespace brokersim::reports
