// Searches the library, and reads the files.
#include "sim/selection/scenarios.h"

#include "files/alike.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/varied_path.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/library.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/run_program.h"
#include "sim/selection/expectations.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

namespace brokersim {
namespace {

bool has_tags(const Scenario& scenario, const std::vector<std::string>& tags) {
    return std::all_of(tags.begin(), tags.end(), [&](const std::string& tag) {
        return std::any_of(scenario.tags.begin(), scenario.tags.end(),
                           [&](const std::string& own) { return folded(own) == folded(tag); });
    });
}

}  // namespace

std::vector<std::string> scenario_files(const std::vector<std::string>& names) {
    std::vector<std::string> paths;
    for (const std::string& name : names) {
        FoundScenarios const found = find_scenario(name, library_roots());
        if (std::error_code ignored; found.paths.empty()) {
            bool const is_folder = std::filesystem::is_directory(name, ignored);
            throw CommandError{is_folder ? ExitCode::nothing_ran : ExitCode::scenario, found.error};
        }
        paths.append_range(found.paths);
    }
    return paths;
}

std::string scenario_file(const std::string& name) {
    FoundScenarios const found = find_scenario(name, library_roots());
    if (found.paths.size() != 1) {
        throw CommandError{ExitCode::scenario,
                           found.error.empty() ? name + ": name one scenario" : found.error};
    }
    return found.paths.front();
}

std::optional<Scenario> load_scenario(const std::string& path, bool json) {
    ParseOutcome outcome = parse_scenario(path);
    if (!outcome.diagnostics.empty()) {
        if (json) {
            print_json(render_json(outcome.diagnostics));
        } else {
            say(render_text(outcome.diagnostics, 1));
        }
    }
    return std::move(outcome.scenario);
}
Scenario require_scenario(const std::string& path, bool json) {
    std::optional<Scenario> scenario = load_scenario(path, json);
    if (!scenario) {
        throw CommandError{ExitCode::scenario, ""};
    }
    return std::move(*scenario);
}

std::vector<std::string> with_children(const std::string& path) {
    if (split_child(path).path != path) {
        return {path};
    }
    std::vector<std::string> paths;
    for (const std::string& child : parse_scenario(path).children) {
        paths.push_back(path + "@" + child);
    }
    return paths.empty() ? std::vector{path} : paths;
}

void tell_first_child(const std::string& path) {
    if (std::vector<std::string> const children = with_children(path);
        children.size() > 1 && planted_mutant().empty()) {
        warn("this is only the first of the {} scenarios of a matrix: {}", children.size(),
             children.front());
    }
}
void for_each_selected(const Selection& selection,
                       const std::function<void(LoadedScenario)>& take) {
    std::string const patched =
        selection.patch.empty() ? "" : read_patch(selection.patch, Origin::outside).name;
    bool has_mistake = false;
    bool has_any = false;
    for (const std::string& name :
         selection.names.empty() ? std::vector{library_folder()} : selection.names) {
        for (const std::string& file : scenario_files({name})) {
            for (const std::string& child : with_children(file)) {
                std::string const path = with_path_option(child, plant_mark, selection.plant);
                std::optional<Scenario> scenario = load_scenario(path, selection.json);
                has_mistake = has_mistake || !scenario;
                if (std::error_code ignored; scenario && has_tags(*scenario, selection.tags)) {
                    has_any = true;
                    if (!patched.empty()) {
                        expect_patch(*scenario, patched);
                    }
                    take({path, std::move(*scenario), !std::filesystem::is_directory(name, ignored),
                          selection.patch});
                }
            }
        }
    }
    if (has_mistake) {
        throw CommandError{ExitCode::scenario, ""};
    }
    if (!has_any) {
        fail_with(ExitCode::nothing_ran, "no selected scenario has the tag {}",
                  fmt::join(selection.tags, " and "));
    }
}

std::optional<std::string> program_for(const Scenario& scenario) {
    std::string const wanted = mutant_name(scenario.plant);
    if (wanted == planted_mutant()) {
        return "";
    }
    if (wanted.empty()) {
        warn(
            "this executable has the planted bug {} and runs only scenarios that plant it; {} "
            "does not",
            planted_mutant(), scenario.name);
        return std::nullopt;
    }
    build_mutants({wanted});
    if (std::string executable = current_mutant(wanted); !executable.empty()) {
        return executable;
    }
    // An installed program has no planted bugs at all, so it prints the message only once.
    static bool told = false;
    if (installed_files().empty() || !std::exchange(told, true)) {
        warn("{} plants {} ({}), which is not built here", scenario.name, scenario.plant, wanted);
        say(how_to_build_mutants());
    }
    return std::nullopt;
}

void hand_over(const Scenario& scenario, const std::vector<std::string>& arguments) {
    std::optional<std::string> const program = program_for(scenario);
    if (!program) {
        throw CommandError{ExitCode::unsupported, ""};
    }
    if (!program->empty()) {
        become_executable(*program, arguments);
        fail_with(ExitCode::environment, "cannot start {}", *program);
    }
}

}  // namespace brokersim
