// Finds and loads scenarios, and passes them to other executables.
#include "sim/harness/scenario_files.h"

#include "files/alike.h"
#include "files/installation.h"
#include "files/output.h"
#include "scenarios/parser.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/run_program.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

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

bool has_tags(const Scenario& scenario, const std::vector<std::string>& tags) {
    return std::all_of(tags.begin(), tags.end(), [&](const std::string& tag) {
        return std::any_of(scenario.tags.begin(), scenario.tags.end(),
                           [&](const std::string& own) { return folded(own) == folded(tag); });
    });
}

std::optional<ExitCode> hand_over(const Scenario& scenario,
                                  const std::vector<std::string>& arguments) {
    std::string const wanted = scenario.plant.empty() ? "" : mutant_name(scenario.plant);
    if (wanted == planted_mutant()) {
        return std::nullopt;
    }
    if (wanted.empty()) {
        say(fmt::format(
            "brokersim: this executable has the planted bug {} and runs only scenarios that "
            "plant it; {} does not\n",
            planted_mutant(), scenario.name));
        return ExitCode::unsupported;
    }
    build_mutants({wanted});
    std::string const executable = current_mutant(wanted);
    if (executable.empty()) {
        // An installed program has no planted bugs at all, so it prints the message only once.
        static bool told = false;
        if (installed_files().empty() || !std::exchange(told, true)) {
            say(fmt::format("brokersim: {} plants {} ({}), which is not built here\n{}",
                            scenario.name, scenario.plant, wanted, how_to_build_mutants()));
        }
        return ExitCode::unsupported;
    }
    return static_cast<ExitCode>(run_executable(executable, arguments));
}

void tell_first_child(const std::string& path) {
    if (std::vector<std::string> const children = with_children(path);
        children.size() > 1 && planted_mutant().empty()) {
        say(fmt::format("brokersim: this is only the first of the {} scenarios of a matrix: {}\n",
                        children.size(), children.front()));
    }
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

}  // namespace brokersim
