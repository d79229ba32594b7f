// Options of the subcommands of `scenario`.
#include "scenarios/src/format/library.h"
#include "sim/command/command_line.h"
#include "sim/command/scenario_command.h"

namespace brokersim {

void add_scenario_commands(CommandLine& line) {
    static std::vector<std::string> files;
    static bool json = false;
    static bool fix = false;
    static std::string ci;
    static ListScenarios listed;
    static ShowScenario shown;
    static std::string name;
    static std::string base = own_system().empty() ? "base-three-brokers" : "system-swarm";
    static std::string folder = own_folder();
    static bool check_only = false;
    static DocCommand topics;
    static std::uint64_t seeds = 50;
    constexpr std::uint64_t seeds_at_most = 1'000'000;
    CLI::App* const scenario = line.add_subcommand("scenario", "write, check and explain scenarios")
                                   ->require_subcommand(1);

    CLI::App& create = line.add(
        "new", "create a scenario file with one fault and one expectation",
        [] { return new_scenario_command(name, base, folder); }, scenario);
    create.add_option("name", name, "name of the scenario and its file")->required();
    create.add_option("--from", base, "the scenario that it extends")->capture_default_str();
    add_folder(create, "--in", folder, "folder for the file")->capture_default_str();

    CLI::App& check = line.add(
        "check", "report all mistakes in scenario files",
        [] {
            return check_scenarios(files,
                                   json         ? CheckOutput::json
                                   : ci.empty() ? CheckOutput::text
                                                : CheckOutput::github,
                                   fix);
        },
        scenario);
    check.add_option("scenario", files, "files, folders or names")->required();
    check.add_flag("--fix", fix, "first correct the mistakes that have one clear correction");
    check.add_flag("--json", json, "one JSON object per mistake on stdout");
    check.add_option("--ci", ci, "github: a workflow command per mistake on stdout")
        ->check(CLI::IsMember({"github"}));

    CLI::App& show = line.add(
        "show", "print a scenario as it runs, and where each value was set",
        [] { return show_scenario(shown); }, scenario);
    show.add_option("scenario", shown.name, "file or name")->required();
    show.add_flag("--resolved", shown.resolved, "merged, with every default filled in");
    show.add_flag("--origin", shown.origin,
                  "one line per value, with the file and line that set it");
    show.add_option("--diff", shown.diff, "only the values that differ from this other scenario");
    show.add_flag("--json", shown.json, "one JSON object per value on stdout");
    add_seed(show, shown.seed, "the values that this seed draws")
        ->excludes("--resolved", "--origin", "--diff", "--json");

    CLI::App& preview = line.add(
        "preview", "count how often each fault took effect; exit 6 if some part tests nothing",
        [&] { return preview_command(name, seeds, json, line.arguments); }, scenario);
    preview.add_option("scenario", name, "file or name")->required();
    preview.add_option("--seeds", seeds, "number of seeds")
        ->check(CLI::Range(std::uint64_t{0}, seeds_at_most))
        ->capture_default_str();
    preview.add_flag("--json", json, "one JSON object on stdout");

    CLI::App& doc = line.add(
        "doc", "explain a key, fault kind, knob, property, rule or probe",
        [] { return doc_command(topics); }, scenario);
    doc.add_option("word", topics.words,
                   "what to explain; properties, rules, probes and events give lists (default: "
                   "the format, on one page)");
    doc.add_flag("--schema", topics.schema, "print the JSON schema for editors");
    doc.add_flag("--coverage", topics.coverage,
                 "print which scenarios cover each row of the catalogues");

    CLI::App& format = line.add(
        "fmt", "format scenario files in place", [] { return format_scenarios(files, check_only); },
        scenario);
    format.add_option("scenario", files, "files, folders or names")->required();
    format.add_flag("--check", check_only, "only list the files that would change (exit 1 if any)");

    CLI::App& list = line.add(
        "list", "list scenarios with their hash, tags and purpose",
        [] { return list_scenarios_command(listed); }, scenario);
    list.add_option("scenario", listed.names, "files, folders or names (default: all)");
    list.add_option("--tag", listed.tags, "only scenarios with this tag; may be repeated");
    list.add_flag("--json", listed.json, "one JSON object per scenario on stdout");
}

}  // namespace brokersim
