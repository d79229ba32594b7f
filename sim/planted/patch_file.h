// PatchFile: a planted bug as its patch file describes it, and whether the patch still applies.
//
//   # key: value     keys id, title, story, source, needs, trigger, detectors, tier; also budget,
//                    scenario, canary; the lines of title, story, source and trigger are joined
//   --- a/PATH       then one unified diff against one existing source of broker_core
//   +++ b/PATH
// Unknown, repeated or missing keys are errors. In a patch from outside the catalogue, any text may
// precede the diff, as `git diff` and `git format-patch` write it.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// How reliably a bug must be found. smoke: within its budget in every campaign, at every change.
/// directed: the same, but nightly. nightly: in four of five campaigns of the swarm. dialogue: a
/// mistake of policy that breaks no promise; a dialogue test finds it, and no seed. impossible: the
/// broker's design rules the bug out.
enum class Tier : std::uint8_t { smoke, nightly, directed, dialogue, impossible };
std::string_view name_of(Tier tier);

struct PatchFile {
    std::string path;
    std::string diff;  // the part that `patch` reads, as UTF-8 with line feeds
    std::string name;  // file name without extension
    std::string id;    // empty: from outside the catalogue
    std::string title;
    std::string story;
    std::string source;
    std::vector<std::string> needs;  // tags of features that the scenario must have
    std::string trigger;
    /// The rule ids and anomaly codes that should detect the bug, the earliest to fire listed
    /// first.
    std::vector<std::string> detectors;
    Tier tier = Tier::nightly;
    std::optional<std::uint64_t> budget;  // seeds per campaign; empty: the tier's default
    std::string scenario;                 // relative to the library; empty: the swarm
    bool is_canary = false;               // it is a scenario itself, which extends `scenario`
    std::string target;                   // the source that it changes

    [[nodiscard]] bool is_catalogued() const { return !id.empty(); }
    [[nodiscard]] bool is_found_by_seeds() const {
        return tier != Tier::dialogue && tier != Tier::impossible;
    }
    /// Seeds per campaign; default 10, or 10,000 in the nightly tier.
    [[nodiscard]] std::uint64_t seeds_max() const;
};

enum class Origin : std::uint8_t { catalogue, outside };

/// Parses `text`, the content of `path`. Errors: a sentence that names the key or the line.
std::expected<PatchFile, std::string> parse_patch(const std::string& path, std::string_view text,
                                                  Origin origin);
/// Reads and parses a file. An error ends the command.
PatchFile read_patch(const std::string& path, Origin origin);

/// Checks that the patch applies without fuzz to the sources below `root`. Returns "", or why it
/// does not apply, with its target and hunks. Needs the program `patch`.
std::string stale_reason(const PatchFile& patch, const std::string& root);

}  // namespace brokersim
