// Writing the bundle of a finding.
#pragma once

#include "reports/diagnosis/futures.h"
#include "reports/results/bundle.h"
#include "scenarios/src/format/scenario.h"
#include "sim/run.h"

#include <cstdint>
#include <expected>
#include <string>

namespace brokersim {

/// The run that a bundle records. write_bundle() repeats it with observers.
struct BundleOf {
    const Scenario& scenario;
    std::string path;  // the scenario's path, as typed on a command line
    std::uint64_t seed = 0;
    const std::vector<Element>* plan = nullptr;  // the recorded fault plan; nullptr: draw it
    bool repro_only = false;  // write only repro.json, from which the other files can be made
};

/// The scenario as a bundle stores it: resolved, and without its `regressions`.
std::string recorded_scenario(Scenario scenario);

/// The content of repro.json for a run.
reports::Repro make_repro(const BundleOf& of, const RunResult& result,
                          const reports::Timeline& timeline);

/// Optional sections of a run's HTML page.
struct PageExtras {
    const reports::FutureCurve* futures = nullptr;
    std::string suspects;  // the text of `locate`
};
/// The HTML page of a run that was made with a timeline. subject: as typed on a command line.
std::string page_of(const BundleOf& of, const RunResult& result, const reports::Timeline& timeline,
                    const std::string& subject, const PageExtras& extras = {});
/// The bundle file in which `locate` saves its ranking, which `report` then shows.
inline constexpr const char* suspects_file = "functions.txt";

/// Writes the bundle to `root`/SIGNATURE/SEED, at most 8 MiB, and returns that folder. The folder
/// name gets a suffix if another scenario's bundle is already there. repro.json is written last, so
/// a folder that has it is complete. Errors: why the folder cannot be written, such as a full disk.
std::expected<std::string, std::string> write_bundle(const std::string& root, const BundleOf& of);

/// If the bundle is larger than `room` bytes, removes all files but repro.json. Returns its size.
std::uintmax_t trim_bundle(const std::string& folder, std::uintmax_t room);

}  // namespace brokersim
