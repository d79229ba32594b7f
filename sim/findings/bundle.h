// Writing the bundle of a finding.
#pragma once

#include "reports/diagnosis/futures.h"
#include "scenarios/src/format/scenario.h"
#include "sim/inspect/investigation.h"
#include "sim/planted/source_id.h"
#include "sim/run.h"

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace brokersim {

/// The run that a bundle records. write_bundle() repeats it with observers.
struct BundleOf {
    const Scenario& scenario;
    std::string path;  // the scenario's path, as typed on a command line
    std::uint64_t seed = 0;
    const std::vector<Element>* plan = nullptr;  // the recorded fault plan; nullptr: draw it
    bool repro_only = false;  // write only repro.json, from which the other files can be made
    /// A bug from outside the catalogue that this program has, as a diff, and its name.
    std::string patch = {};
    std::string patch_name = {};
};

struct PageExtras {
    std::string subject;        // as typed on a command line
    std::string campaign = {};  // the link to the page of its campaign; empty: it has none
    const reports::FutureCurve* futures = nullptr;
    std::string suspects = {};  // the text of `locate`
};
/// The HTML page of a run that was made with a timeline, and investigated.
std::string page_of(const BundleOf& of, const RunResult& result, const reports::Timeline& timeline,
                    std::string_view states, const PageExtras& extras);
/// The path from the folder of a bundle to the page of the campaign that holds it; empty: none
/// does.
std::string campaign_page_from(const std::string& bundle);

/// Where bundles go unless a command names another folder.
inline constexpr const char* usual_bundles = "runs/last";

/// The bundle file in which `locate` saves its ranking, which `report` then shows.
inline constexpr const char* suspects_file = "functions.txt";

struct WrittenBundle {
    /// Errors: why the folder cannot be written, such as a full disk.
    std::expected<std::string, std::string> folder;
    RunResult run;
};

/// Writes the bundle to `root`/SIGNATURE/SEED, at most 8 MiB. The folder name gets a suffix if
/// another scenario's bundle is already there. repro.json is written last, so a folder that has it
/// is complete.
WrittenBundle write_bundle(const std::string& root, const BundleOf& of);

/// The same for a run that crashes or hangs, which cannot be observed: its bundle has only what a
/// replay needs. source: of the program that played it.
std::expected<std::string, std::string> write_unseen_bundle(const std::string& root,
                                                            const BundleOf& of,
                                                            const reports::SeedResult& seed,
                                                            const SourceId& source);

/// If the bundle is larger than `room` bytes, removes all files but repro.json. Returns its size.
std::uintmax_t trim_bundle(const std::string& folder, std::uintmax_t room);

}  // namespace brokersim
