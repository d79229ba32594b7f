// Selects patches by id, name, tier, file and folder, and writes their scenario files.
#include "sim/mutants/selection.h"

#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/hex_text.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/writer.h"
#include "sim/mutants/needs.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr std::string_view folder = "faults/mutants";
constexpr std::string_view swarm = "scenarios/library/swarm/nightly-swarm.json";

PatchFile read_with_needs(const std::string& path, Origin origin) {
    PatchFile patch = read_patch(path, origin);
    if (auto const unknown = std::ranges::find_if_not(patch.needs, is_need);
        unknown != patch.needs.end()) {
        fail_with(ExitCode::scenario, "{}: needs: unknown tag {}", path, *unknown);
    }
    return patch;
}

std::vector<std::string> patches_in(const files::path& where) {
    std::vector<std::string> paths;
    std::error_code error;
    for (const files::directory_entry& entry : files::directory_iterator{where, error}) {
        std::string const name = entry.path().filename().string();
        bool const is_patch = name.ends_with(".patch") || name.ends_with(".diff");
        if (is_patch && !name.starts_with('.')) {
            paths.push_back(entry.path().string());
        }
    }
    std::sort(paths.begin(), paths.end());
    return paths;
}

/// The value for `expect.violates` in the mutant's scenario: the first of the patch's detectors
/// that is valid there, or else "safety".
std::string violated_by(const PatchFile& patch) {
    auto const codes = anomaly_codes();
    for (const std::string& id : patch.detectors) {
        if (!ids_of_property(id).empty() ||
            std::find(codes.begin(), codes.end(), id) != codes.end()) {
            return id;
        }
    }
    return "safety";
}
std::vector<PatchFile> select_from_catalogue(const MutantsCommand& command) {
    std::vector<PatchFile> patches = read_catalogue();
    const std::vector<std::string>& wanted = command.wanted;
    for (const std::string& word : wanted) {
        if (!std::ranges::contains(patches, word, &PatchFile::id) &&
            !std::ranges::contains(patches, word, &PatchFile::name)) {
            fail_with(ExitCode::usage, "there is no mutant {}; `brokersim mutants list` shows all",
                      word);
        }
    }
    if (wanted.empty() && command.tier.empty() && !command.patches.empty()) {
        return {};
    }
    std::string const tier = !command.tier.empty()                        ? command.tier
                             : wanted.empty() && command.scenario.empty() ? "smoke"
                                                                          : "all";
    std::erase_if(patches, [&](const PatchFile& patch) {
        bool const is_named =
            std::ranges::contains(wanted, patch.id) || std::ranges::contains(wanted, patch.name);
        bool const is_in_tier = tier == "all" || tier == name_of(patch.tier);
        if (is_named && patch.tier == Tier::dialogue) {
            warn("no seed finds {}; the dialogue test {} does", patch.id,
                 patch.detectors.empty() ? "" : patch.detectors.front());
        } else if (is_named && !is_in_tier) {
            warn("--tier {} leaves out {}, whose tier is {}", tier, patch.id, name_of(patch.tier));
        }
        return !(is_named || wanted.empty()) || !is_in_tier || !patch.is_found_by_seeds();
    });
    return patches;
}

Scenario parse_or_fail(const std::string& path) {
    ParseOutcome outcome = parse_scenario(path);
    if (!outcome.scenario) {
        throw CommandError{ExitCode::scenario, render_text(outcome.diagnostics, 1)};
    }
    return std::move(*outcome.scenario);
}

/// Returns the scenario file to run: the library's if that plants the mutant, else a new one that
/// extends it.
std::string write_overlay(const PatchFile& patch, const std::string& library_file,
                          const Scenario& under, const MutantsCommand& command) {
    if (mutant_name(under.plant) == patch.name) {
        return library_file;
    }
    // One folder per scenario, so that replay commands printed by earlier calls stay valid.
    files::path const out =
        files::path{command.out} / (command.scenario.empty() ? "" : reports::hash_text(under.hash));
    std::error_code error;
    files::create_directories(out, error);
    files::path base = library_file;
    // `extends` inherits no matrix, and cannot leave the repository as a user's file may.
    if (under.name.contains('@') || !command.scenario.empty()) {
        base = out / (patch.name + "-base.json");
        Scenario copy = under;
        copy.cluster.image.clear();  // it has no effect, and its file stays behind
        require_written(write_file(base, write_scenario(copy)), base);
    }
    Overlay const overlay{.name = patch.name + "-planted",
                          .base = files::absolute(base).lexically_normal().lexically_relative(
                              files::absolute(out).lexically_normal()),
                          .under = &under,
                          .needs = command.scenario.empty() && patch.scenario.empty()
                                       ? patch.needs
                                       : std::vector<std::string>{},
                          .plant = patch.is_catalogued() ? patch.name : "",
                          .violates = violated_by(patch)};
    std::string path = out / (overlay.name + ".json");
    require_written(write_file(path, overlay_text(overlay)), path);
    parse_or_fail(path);
    return path;
}

}  // namespace

std::vector<PatchFile> read_catalogue() {
    std::vector<PatchFile> patches;
    for (const std::string& path : patches_in(folder)) {
        patches.push_back(read_with_needs(path, Origin::catalogue));
    }
    if (patches.empty()) {
        fail_with(ExitCode::nothing_ran,
                  "there are no patches in {}; run this command in a checkout of brokersim",
                  folder);
    }
    return patches;
}

std::vector<PatchFile> select_patches(const MutantsCommand& command, ExitCode& code) {
    std::vector<PatchFile> patches = select_from_catalogue(command);
    for (const std::string& given : command.patches) {
        std::error_code error;
        for (const std::string& path :
             files::is_directory(given, error) ? patches_in(given) : std::vector{given}) {
            code = worse(code, reporting_errors([&] {
                             patches.push_back(read_with_needs(path, Origin::outside));
                             return ExitCode::ok;
                         }));
        }
    }
    if (patches.empty()) {
        fail_with(worse(code, ExitCode::nothing_ran), "no mutants selected");
    }
    return patches;
}

std::vector<ImpossibleBug> read_impossible() {
    std::vector<ImpossibleBug> bugs;
    TextInput file{(files::path{folder} / "impossible.txt").string()};
    while (auto const next = file.next_line()) {
        std::string const line{*next};
        std::size_t const space = line.find(' ');
        std::size_t const colon = line.find(": ", space);
        if (colon != std::string::npos) {
            bugs.push_back(ImpossibleBug{line.substr(0, space),
                                         line.substr(space + 1, colon - space - 1),
                                         line.substr(colon + 2)});
        }
    }
    return bugs;
}

std::string scenario_of(const PatchFile& patch) {
    if (patch.is_canary || patch.scenario.empty()) {
        return patch.is_canary ? patch.path : std::string{swarm};
    }
    files::path const in_library = files::path{"scenarios/library"} / patch.scenario;
    std::error_code error;
    return files::exists(in_library, error) ? in_library.string()
                                            : (files::path{"scenarios"} / patch.scenario).string();
}
Prepared prepare(const PatchFile& patch, const MutantsCommand& command) {
    Prepared prepared{patch, {.bug = patch.name, .patch = patch.is_catalogued() ? "" : patch.path}};
    if (std::string const stale = patch.is_catalogued() ? stale_reason(patch, ".") : "";
        !stale.empty()) {
        throw CommandError{ExitCode::finding, stale};
    }
    if (!command.measures_search()) {
        prepared.library_file =
            command.scenario.empty() ? scenario_of(patch) : scenario_file(command.scenario);
        Scenario const under = parse_or_fail(prepared.library_file);
        for (const std::string& tag : patch.needs) {
            if (command.scenario.empty() && patch.scenario.empty() && !can_provide(tag)) {
                fail_with(ExitCode::ok, "it needs {}, which this build cannot provide", tag);
            }
            // That scenario still runs: it may find the bug without meeting the needs.
            if (!command.scenario.empty() && prepared.missing_need.empty() && !meets(under, tag)) {
                prepared.missing_need =
                    fmt::format("it needs {}, which {} does not have", tag, under.name);
            }
        }
        prepared.request.path = write_overlay(patch, prepared.library_file, under, command);
    }
    prepared.request.executable =
        patch.is_catalogued() ? current_mutant(patch.name) : build_patched(patch);
    if (prepared.request.executable.empty()) {
        fail_with(ExitCode::unsupported, "not built from the sources of this executable");
    }
    return prepared;
}

}  // namespace brokersim
