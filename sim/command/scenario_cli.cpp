// Options of the subcommands of `scenario`.
#include "sim/command/scenario_cli.h"

#include "scenarios/src/format/library.h"
#include "sim/command/out_option.h"
#include "sim/command/run_command.h"
#include "sim/command/scenario_command.h"

#include <CLI/CLI.hpp>

namespace brokersim {

struct ScenarioWords {
    CLI::App* app = nullptr;
    CLI::App* check = nullptr;
    CLI::App* list = nullptr;
    CLI::App* show = nullptr;
    CLI::App* create = nullptr;
    CLI::App* format = nullptr;
    CLI::App* doc = nullptr;
    CLI::App* preview = nullptr;

    std::vector<std::string> files;
    bool json = false;
    bool fix = false;
    std::string ci;
    ListScenarios listed;
    ShowScenario shown;
    std::string name;
    std::string base = own_system().empty() ? "base-three-brokers" : "system-swarm";
    std::string folder = own_folder();
    bool check_only = false;
    DocCommand topics;
    std::uint64_t seeds = 50;
};

ScenarioCli::ScenarioCli(CLI::App& app) : words_{std::make_unique<ScenarioWords>()} {
    ScenarioWords& w = *words_;
    constexpr std::uint64_t seeds_at_most = 1'000'000;
    w.app = app.add_subcommand("scenario", "write, check and explain scenarios");
    w.app->require_subcommand(1);

    w.create =
        w.app->add_subcommand("new", "create a scenario file with one fault and one expectation");
    w.create->add_option("name", w.name, "name of the scenario and its file")->required();
    w.create->add_option("--from", w.base, "the scenario that it extends")->capture_default_str();
    w.create->add_option("--in", w.folder, "folder for the file")
        ->check(is_folder_name())
        ->capture_default_str();

    w.check = w.app->add_subcommand("check", "report all mistakes in scenario files");
    w.check->add_option("scenario", w.files, "files, folders or names")->required();
    w.check->add_flag("--fix", w.fix, "first correct the mistakes that have one clear correction");
    w.check->add_flag("--json", w.json, "one JSON object per mistake on stdout");
    w.check->add_option("--ci", w.ci, "github: a workflow command per mistake on stdout")
        ->check(CLI::IsMember({"github"}));

    w.show =
        w.app->add_subcommand("show", "print a scenario as it runs, and where each value was set");
    w.show->add_option("scenario", w.shown.name, "file or name")->required();
    w.show->add_flag("--resolved", w.shown.resolved, "merged, with every default filled in");
    w.show->add_flag("--origin", w.shown.origin,
                     "one line per value, with the file and line that set it");
    w.show->add_option("--diff", w.shown.diff,
                       "only the values that differ from this other scenario");
    w.show->add_flag("--json", w.shown.json, "one JSON object per value on stdout");
    w.show
        ->add_option_function<std::string>(
            "--seed", [&w](const std::string& text) { w.shown.seed = seed_or_throw(text); },
            "the values that this seed draws")
        ->excludes("--resolved", "--origin", "--diff", "--json");

    w.preview = w.app->add_subcommand(
        "preview", "count how often each fault took effect; exit 6 if some part tests nothing");
    w.preview->add_option("scenario", w.name, "file or name")->required();
    w.preview->add_option("--seeds", w.seeds, "number of seeds")
        ->check(CLI::Range(std::uint64_t{0}, seeds_at_most))
        ->capture_default_str();
    w.preview->add_flag("--json", w.json, "one JSON object on stdout");

    w.doc =
        w.app->add_subcommand("doc", "explain a key, fault kind, knob, property, rule or probe");
    w.doc->add_option("word", w.topics.words,
                      "what to explain; properties, rules, probes and events give lists (default: "
                      "the format, on one page)");
    w.doc->add_flag("--schema", w.topics.schema, "print the JSON schema for editors");
    w.doc->add_flag("--coverage", w.topics.coverage,
                    "print which scenarios cover each row of the catalogues");

    w.format = w.app->add_subcommand("fmt", "format scenario files in place");
    w.format->add_option("scenario", w.files, "files, folders or names")->required();
    w.format->add_flag("--check", w.check_only,
                       "only list the files that would change (exit 1 if any)");

    w.list = w.app->add_subcommand("list", "list scenarios with their hash, tags and purpose");
    w.list->add_option("scenario", w.listed.names, "files, folders or names (default: all)");
    w.list->add_option("--tag", w.listed.tags, "only scenarios with this tag; may be repeated");
    w.list->add_flag("--json", w.listed.json, "one JSON object per scenario on stdout");
}

ScenarioCli::~ScenarioCli() = default;

bool ScenarioCli::asked() const {
    return words_->app->parsed();
}

ExitCode ScenarioCli::run(const std::vector<std::string>& arguments) const {
    const ScenarioWords& w = *words_;
    if (w.create->parsed()) {
        return new_scenario_command(w.name, w.base, w.folder);
    }
    if (w.check->parsed()) {
        return check_scenarios(w.files,
                               w.json         ? CheckOutput::json
                               : w.ci.empty() ? CheckOutput::text
                                              : CheckOutput::github,
                               w.fix);
    }
    if (w.show->parsed()) {
        return show_scenario(w.shown);
    }
    if (w.preview->parsed()) {
        return preview_command(w.name, w.seeds, w.json, arguments);
    }
    if (w.doc->parsed()) {
        return doc_command(w.topics);
    }
    if (w.format->parsed()) {
        return format_scenarios(w.files, w.check_only);
    }
    return list_scenarios_command(w.listed);
}

}  // namespace brokersim
