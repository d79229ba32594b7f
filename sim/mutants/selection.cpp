// Selects patches by id, name, tier, file and folder, and writes their scenario files.
#include "sim/mutants/selection.h"

#include "files/text_input.h"
#include "files/write_file.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/writer.h"
#include "sim/harness/scenario_files.h"
#include "sim/mutants/needs.h"
#include "sim/mutants/patched_build.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/planted/source_id.h"
#include "sim/process/worker_process.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr std::string_view folder = "faults/mutants";
constexpr std::string_view swarm = "scenarios/library/swarm/nightly-swarm.json";

std::expected<PatchFile, ExitCode> read_or_say(const std::string& path, Origin origin) {
    auto patch = read_patch(path, origin);
    std::string wrong = patch ? "" : patch.error();
    for (const std::string& tag : patch ? patch->needs : std::vector<std::string>{}) {
        wrong = is_need(tag) ? wrong : fmt::format("needs: unknown tag {}", tag);
    }
    if (!wrong.empty()) {
        say(fmt::format("brokersim: {}: {}\n", path, wrong));
        return std::unexpected(ExitCode::scenario);
    }
    return *patch;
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

Prepared& refuse(Prepared& prepared, Readiness readiness, std::string why) {
    prepared.readiness = readiness;
    prepared.why = std::move(why);
    return prepared;
}

void find_executable(Prepared& prepared, const std::string& clean) {
    if (prepared.patch.is_catalogued()) {
        prepared.executable = mutant_executable(prepared.patch.name);
        if (prepared.executable.empty()) {
            refuse(prepared, Readiness::not_built, "not built");
            return;
        }
    } else {
        auto const tree = find_build_tree(clean);
        auto const built =
            tree ? build_patched(prepared.patch, *tree) : std::unexpected(tree.error());
        if (!built) {
            refuse(
                prepared,
                built.error().code == ExitCode::scenario ? Readiness::wrong : Readiness::not_built,
                built.error().text);
            return;
        }
        prepared.executable = *built;
    }
    if (source_of(prepared.executable) != source_id().source) {
        refuse(prepared, Readiness::not_built, "built from other sources than this executable");
    }
}

bool write_or_refuse(Prepared& prepared, const files::path& path, const std::string& text) {
    std::error_code error;
    files::create_directories(path.parent_path(), error);
    auto const written = write_file(path.string(), text);
    if (!written) {
        refuse(prepared, Readiness::unwritten,
               fmt::format("{} cannot be written: {}", path.string(), written.error()));
    }
    return written.has_value();
}

/// Writes the scenario file for the mutant, unless the library's file already plants it.
bool write_overlay(Prepared& prepared, const MutantsCommand& command) {
    ParseOutcome const under = parse_scenario(prepared.library_file);
    if (!under.scenario) {
        refuse(prepared, Readiness::wrong, render_text(under.diagnostics, 1));
        return false;
    }
    bool const as_it_is = under.scenario->plant.empty()
                              ? false
                              : mutant_name(under.scenario->plant) == prepared.patch.name;
    if (as_it_is) {
        prepared.path = prepared.library_file;
        return true;
    }
    // One folder per scenario, so that replay commands printed by earlier calls stay valid.
    files::path out = command.out;
    if (!command.scenario.empty()) {
        out /= fmt::format("{:016x}", under.scenario->hash);
    }
    files::path base = prepared.library_file;
    // A variant of a matrix ('@' in its name) needs a file of its own, because `extends` does not
    // inherit a matrix.
    if (under.scenario->name.find('@') != std::string::npos) {
        base = out / (prepared.patch.name + "-variant.json");
        if (!write_or_refuse(prepared, base, write_scenario(*under.scenario))) {
            return false;
        }
    }
    Overlay overlay;
    overlay.name = prepared.patch.name + "-planted";
    overlay.base = files::absolute(base)
                       .lexically_normal()
                       .lexically_relative(files::absolute(out).lexically_normal())
                       .string();
    overlay.under = &*under.scenario;
    bool const adds_needs = command.scenario.empty() && prepared.patch.scenario.empty();
    overlay.needs = adds_needs ? prepared.patch.needs : std::vector<std::string>{};
    overlay.plant = prepared.patch.is_catalogued() ? prepared.patch.name : "";
    overlay.violates = violated_by(prepared.patch);
    prepared.path = (out / (overlay.name + ".json")).string();
    if (!write_or_refuse(prepared, prepared.path, overlay_text(overlay))) {
        return false;
    }
    ParseOutcome const read = parse_scenario(prepared.path);
    if (!read.scenario) {
        refuse(prepared, Readiness::wrong, render_text(read.diagnostics, 1));
        return false;
    }
    return true;
}

/// A need of the mutant that the scenario lacks, in words; empty: none.
std::string missing_need(const Prepared& prepared, const MutantsCommand& command) {
    if (command.scenario.empty()) {
        for (const std::string& tag : prepared.patch.needs) {
            if (prepared.patch.scenario.empty() && !can_provide(tag)) {
                return fmt::format("it needs {}, which this build cannot provide", tag);
            }
        }
        return "";
    }
    ParseOutcome const asked = parse_scenario(prepared.library_file);
    for (const std::string& tag : prepared.patch.needs) {
        if (asked.scenario && !meets(*asked.scenario, tag)) {
            return fmt::format("it needs {}, which {} does not have", tag, asked.scenario->name);
        }
    }
    return "";
}

Prepared check_patch(const PatchFile& patch) {
    Prepared prepared;
    prepared.patch = patch;
    std::string const stale = patch.is_catalogued() ? stale_reason(patch, ".") : "";
    return stale.empty() ? prepared : refuse(prepared, Readiness::stale, stale);
}

void find_executables(std::vector<Prepared>& all, const std::string& clean) {
    std::vector<std::string> to_build;
    for (const Prepared& one : all) {
        if (one.readiness == Readiness::ready && one.patch.is_catalogued()) {
            to_build.push_back(one.patch.name);
        }
    }
    build_mutants(std::move(to_build));
    for (Prepared& one : all) {
        if (one.readiness == Readiness::ready) {
            find_executable(one, clean);
        }
    }
}

/// Finds the scenario, and refuses a mutant that is stale or whose needs cannot be provided.
Prepared check(const PatchFile& patch, const MutantsCommand& command) {
    Prepared prepared = check_patch(patch);
    prepared.library_file = scenario_of(patch);
    if (!command.scenario.empty()) {
        FoundScenarios const found = find_scenario(command.scenario, library_roots());
        if (found.paths.size() != 1) {
            return refuse(
                prepared, Readiness::wrong,
                found.error.empty() ? command.scenario + " is not a single scenario" : found.error);
        }
        prepared.library_file = found.paths.front();
    }
    if (prepared.readiness != Readiness::ready) {
        return prepared;
    }
    prepared.why = missing_need(prepared, command);
    // A scenario from --scenario still runs: it may find the bug without meeting the needs.
    if (!prepared.why.empty() && command.scenario.empty()) {
        prepared.readiness = Readiness::not_applicable;
    }
    return prepared;
}

void warn_of_matrix(const std::string& scenario) {
    for (const std::string& path : find_scenario(scenario, library_roots()).paths) {
        std::vector<std::string> const children = parse_scenario(path).children;
        if (children.size() > 1 && split_child(path).suffix.empty()) {
            say(fmt::format(
                "brokersim: of {} variants, only {}@{} runs; name another one likewise\n",
                children.size(), scenario, children.front()));
        }
    }
}

}  // namespace

std::expected<std::vector<PatchFile>, ExitCode> read_catalogue() {
    std::vector<std::string> const paths = patches_in(folder);
    if (paths.empty()) {
        say(
            fmt::format("brokersim: there are no patches in {}; run this command in a checkout of "
                        "brokersim\n",
                        folder));
        return std::unexpected(ExitCode::nothing_ran);
    }
    std::vector<PatchFile> patches;
    for (const std::string& path : paths) {
        auto patch = read_or_say(path, Origin::catalogue);
        if (!patch) {
            return std::unexpected(patch.error());
        }
        patches.push_back(std::move(*patch));
    }
    return patches;
}

std::expected<std::vector<PatchFile>, ExitCode> select(const std::vector<PatchFile>& catalogue,
                                                       const MutantsCommand& command) {
    for (const std::string& word : command.wanted) {
        bool const known = std::any_of(
            catalogue.begin(), catalogue.end(),
            [&](const PatchFile& patch) { return patch.id == word || patch.name == word; });
        if (!known) {
            say(fmt::format(
                "brokersim: there is no mutant {}; `brokersim mutants list` shows all\n", word));
            return std::unexpected(ExitCode::usage);
        }
    }
    bool const only_outside =
        command.wanted.empty() && command.tier.empty() && !command.patches.empty();
    // Default: the smoke tier; with --scenario, every mutant.
    std::string const fallback =
        !command.wanted.empty() || !command.scenario.empty() ? "all" : "smoke";
    std::string const tier = command.tier.empty() ? fallback : command.tier;
    std::vector<PatchFile> chosen;
    for (const PatchFile& patch : catalogue) {
        bool const named =
            command.wanted.empty() ||
            std::any_of(command.wanted.begin(), command.wanted.end(), [&](const std::string& word) {
                return patch.id == word || patch.name == word;
            });
        bool const in_tier = tier == "all" || tier == name_of(patch.tier);
        if (named && in_tier && patch.is_found_by_seeds() && !only_outside) {
            chosen.push_back(patch);
        } else if (named && patch.tier == Tier::dialogue && !command.wanted.empty()) {
            say(fmt::format("brokersim: no seed finds {}; the dialogue test {} does\n", patch.id,
                            patch.detectors.empty() ? "" : patch.detectors.front()));
        } else if (named && !in_tier && !command.wanted.empty()) {
            say(fmt::format("brokersim: --tier {} leaves out {}, whose tier is {}\n", tier,
                            patch.id, name_of(patch.tier)));
        }
    }
    return chosen;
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

std::vector<PatchFile> read_outside(const MutantsCommand& command, std::uint64_t& unusable) {
    std::vector<std::string> paths;
    for (const std::string& path : command.patches) {
        std::error_code error;
        if (!files::is_directory(path, error)) {
            paths.push_back(path);
            continue;
        }
        std::vector<std::string> const inside = patches_in(path);
        paths.insert(paths.end(), inside.begin(), inside.end());
    }
    std::vector<PatchFile> patches;
    for (const std::string& path : paths) {
        if (auto patch = read_or_say(path, Origin::outside)) {
            patches.push_back(std::move(*patch));
        } else {
            ++unusable;
        }
    }
    return patches;
}

std::string scenario_of(const PatchFile& patch) {
    if (patch.scenario.empty()) {
        return std::string{swarm};
    }
    files::path const in_library = files::path{"scenarios/library"} / patch.scenario;
    std::error_code error;
    return files::exists(in_library, error) ? in_library.string()
                                            : (files::path{"scenarios"} / patch.scenario).string();
}

std::vector<Prepared> prepare(const std::vector<PatchFile>& patches, const MutantsCommand& command,
                              const std::string& clean) {
    if (!command.scenario.empty()) {
        warn_of_matrix(command.scenario);
    }
    std::vector<Prepared> prepared;
    for (const PatchFile& patch : patches) {
        prepared.push_back(check(patch, command));
    }
    find_executables(prepared, clean);
    for (Prepared& one : prepared) {
        if (one.readiness == Readiness::ready) {
            write_overlay(one, command);
        }
    }
    return prepared;
}

std::vector<Prepared> prepare_executables(const std::vector<PatchFile>& patches,
                                          const std::string& clean) {
    std::vector<Prepared> prepared;
    std::ranges::transform(patches, std::back_inserter(prepared), check_patch);
    find_executables(prepared, clean);
    return prepared;
}

ExitCode exit_code_of(Readiness readiness) {
    switch (readiness) {
        case Readiness::ready:
        case Readiness::not_applicable:
            break;
        case Readiness::stale:
            return ExitCode::finding;
        case Readiness::wrong:
            return ExitCode::scenario;
        case Readiness::unwritten:
            return ExitCode::environment;
        case Readiness::not_built:
            return ExitCode::unsupported;
    }
    return ExitCode::ok;
}

}  // namespace brokersim
