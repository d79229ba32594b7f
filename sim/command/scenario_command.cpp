// The subcommands of `scenario`, which inspect, check and write scenario files.
#include "files/installation.h"
#include "files/output.h"
#include "files/suggest.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/stored_members.h"
#include "scenarios/src/format/extends.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/layout.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/load/origin.h"
#include "scenarios/src/load/template.h"
#include "sim/command/command_line.h"
#include "sim/command/commands.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

/// A GitHub workflow command, which shows the message beside the line.
std::string github_line(const Diagnostic& d) {
    return fmt::format(
        "::{} file={},line={},col={},endColumn={}::{}: {}\n",
        d.severity == Severity::error ? "error" : "warning", escape_annotation(d.file, true),
        d.line, d.column, d.end_column, d.code,
        escape_annotation(d.message + (d.help.empty() ? "" : " (" + d.help + ")"), false));
}

/// Parses the files and returns all their diagnostics. Sets `code` to ExitCode::scenario if a file
/// cannot run.
std::vector<Diagnostic> read_all(const std::vector<std::string>& paths, ExitCode& code) {
    std::vector<Diagnostic> all;
    code = ExitCode::ok;
    for (const std::string& path : paths) {
        ParseOutcome const outcome = parse_scenario(path);
        code = outcome.scenario ? code : ExitCode::scenario;
        all.insert(all.end(), outcome.diagnostics.begin(), outcome.diagnostics.end());
    }
    return all;
}

/// Writes an edited text back in the encoding that its file had.
void write_back(const std::string& path, const Text& edited) {
    auto const written = edited.form.compressed
                             ? std::unexpected<std::string>{"it is compressed"}
                             : write_file(path, encode(edited.text, edited.form));
    if (!written) {
        fail_with(ExitCode::environment, "cannot write {}: {}; it was not changed", path,
                  written.error());
    }
}

/// Whether a suggested spelling is too uncertain for --fix, being more than one edit away. Two
/// edits can reverse a word's meaning ("unpause", "min_events") or drop its unit ("linger_ms").
bool is_guess(const Diagnostic& diagnostic, std::string_view token) {
    return diagnostic.help.starts_with("did you mean") && token.starts_with('"') &&
           edit_distance(token, diagnostic.replacement) > 1;
}

/// Removes the member of an object whose key begins here, with one comma, and its line if that
/// becomes empty. Requires valid JSON.
void erase_member(std::string& text, std::size_t begin) {
    constexpr std::string_view blanks = " \t\r\n";
    std::string const plain = blank_comments(text);
    std::size_t end = begin;
    for (int depth = 0; depth > 0 || (plain[end] != ',' && plain[end] != '}'); ++end) {
        if (plain[end] == '"') {
            while (plain[++end] != '"') {
                end += plain[end] == '\\' ? 1U : 0U;
            }
        }
        depth += plain[end] == '{' || plain[end] == '[' ? 1 : 0;
        depth -= plain[end] == '}' || plain[end] == ']' ? 1 : 0;
    }
    std::size_t const before = plain.find_last_not_of(blanks, begin - 1);
    if (plain[end] == ',') {
        // What follows on its line moves up to its place; else the blanks before it go.
        std::size_t const next = text.find_first_not_of(" \t", end + 1);
        bool const ends_line = text[next] == '\r' || text[next] == '\n';
        std::size_t const from = ends_line ? text.find_last_not_of(blanks, begin - 1) + 1 : begin;
        text.erase(from, next - from);
        return;
    }
    std::size_t const last = plain.find_last_not_of(blanks, end - 1) + 1;
    // The line end behind a comment must stay.
    std::size_t const from =
        text.find_last_not_of(blanks, begin - 1) == before ? before + 1 : begin;
    text.erase(from, last - from);
    if (plain[before] == ',') {
        text.erase(before, 1);
    }
}

/// Applies the replacements to the files. Returns a line for each.
std::vector<std::string> make_edits(std::vector<Diagnostic> diagnostics) {
    sort_diagnostics(diagnostics);
    std::map<std::string, Text> texts;
    std::vector<std::string> made;
    const Diagnostic* after = nullptr;
    // Backwards, so that earlier positions stay valid.
    for (auto one = diagnostics.rbegin(); one != diagnostics.rend(); ++one) {
        bool const again = after != nullptr && after->file == one->file &&
                           after->line == one->line && one->end_column > after->column;
        bool const removes = one->code == deleted_knob_code;
        if ((one->replacement.empty() && !removes) || again) {
            continue;
        }
        after = &*one;
        auto known = texts.find(one->file);
        if (known == texts.end()) {
            known = texts.emplace(one->file, read_text(one->file).value_or(Text{})).first;
        }
        std::string& text = known->second.text;
        std::size_t const begin = byte_at(text, one->line, one->column);
        std::size_t const end = byte_at(text, one->line, one->end_column);
        if (removes) {
            // An axis of a matrix has no such key, and names the variants, so its author decides.
            if (!one->pointer.ends_with("/" + text.substr(begin + 1, end - begin - 2))) {
                continue;
            }
            made.push_back(fmt::format("{}:{}:{}: {} is removed\n", one->file, one->line,
                                       one->column, text.substr(begin, end - begin)));
            erase_member(text, begin);
            continue;
        }
        if (is_guess(*one, text.substr(begin, end - begin))) {
            continue;
        }
        made.push_back(fmt::format("{}:{}:{}: {} is now {}\n", one->file, one->line, one->column,
                                   text.substr(begin, end - begin), one->replacement));
        text.replace(begin, end - begin, one->replacement);
    }
    for (const auto& [path, text] : texts) {
        write_back(path, text);
    }
    std::reverse(made.begin(), made.end());
    return made;
}

/// fix: first corrects the mistakes that have one clear correction. ci: "github", or empty.
ExitCode check_scenarios(const std::vector<std::string>& paths, bool fix, bool json,
                         const std::string& ci) {
    ExitCode code = ExitCode::ok;
    // --fix makes several passes, because one mistake may hide others.
    constexpr int rounds_max = 10;
    for (int round = 0; fix && round < rounds_max; ++round) {
        std::vector<std::string> const edits = make_edits(read_all(paths, code));
        if (edits.empty()) {
            break;
        }
        say("{}{} {} applied\n", fmt::join(edits, ""), edits.size(),
            edits.size() == 1 ? "edit" : "edits");
    }
    std::vector<Diagnostic> all = read_all(paths, code);
    for (Diagnostic& left : all) {
        if (fix && !left.replacement.empty()) {
            left.notes.emplace_back(
                "this is a guess, which might change the meaning, so --fix has left it");
        }
    }
    if (json) {
        print_json(render_json(all));
    } else if (!ci.empty()) {
        std::ranges::for_each(all, print_bytes, github_line);
    } else if (!all.empty()) {
        say(render_text(all, paths.size()));
        say("`{} scenario doc {}` explains it\n", program_call(), all.front().code);
    }
    if (code == ExitCode::ok) {
        say("{} {} checked\n", paths.size(), paths.size() == 1 ? "scenario" : "scenarios");
    }
    return code;
}

ExitCode list_selected(Selection selection) {
    selection.names = selection.names.empty() ? library_roots() : selection.names;
    for_each_selected(selection, [&](const LoadedScenario& one) {
        const Scenario& scenario = one.scenario;
        if (selection.json) {
            print_json_line(reports::json_text({{"v", 1},
                                                {"name", scenario.name},
                                                {"path", one.path},
                                                {"hash", reports::hash_text(scenario.hash)},
                                                {"tags", scenario.tags},
                                                {"why", scenario.why}}));
        } else {
            print_line(fmt::format("{:<44} {:016x}  [{}]\n    {}", scenario.name, scenario.hash,
                                   fmt::join(scenario.tags, " "), scenario.why));
        }
    });
    return ExitCode::ok;
}

ExitCode print_diff(const std::vector<OriginRow>& own, const std::vector<OriginRow>& other,
                    bool json) {
    std::map<std::string, std::pair<std::string, std::string>> values;
    for (const OriginRow& row : own) {
        values[row.pointer].first = row.value;
    }
    for (const OriginRow& row : other) {
        values[row.pointer].second = row.value;
    }
    for (const auto& [pointer, pair] : values) {
        if (pair.first == pair.second) {
            continue;
        }
        if (json) {
            print_json_line(fmt::format(R"({{"v":1,"pointer":{},"value":{},"other":{}}})",
                                        json_quoted(pointer),
                                        pair.first.empty() ? "null" : pair.first,
                                        pair.second.empty() ? "null" : pair.second));
        } else {
            print_line(fmt::format("{}: {} | {}", pointer, pair.first.empty() ? "-" : pair.first,
                                   pair.second.empty() ? "-" : pair.second));
        }
    }
    return ExitCode::ok;
}

struct ShowScenario {
    std::string name;
    bool resolved = false;              // with every default filled in; else as written
    bool origin = false;                // one line per value, with the file and line that set it
    std::string diff;                   // another scenario to compare with; empty: none
    std::optional<std::uint64_t> seed;  // print only the values that this seed draws
    bool json = false;
};

ExitCode show_scenario(const ShowScenario& command) {
    std::string const path = scenario_file(command.name);
    Scenario const scenario = require_scenario(path, command.json);
    if (!command.diff.empty()) {
        std::string const other = scenario_file(command.diff);
        return print_diff(origins_of(path, scenario),
                          origins_of(other, require_scenario(other, command.json)), command.json);
    }
    if (command.seed) {
        std::ranges::for_each(drawn_run(scenario, *command.seed).values, print_line);
    } else if (command.json) {
        for (const OriginRow& row : origins_of(path, scenario)) {
            print_json_line(fmt::format(R"({{"v":1,"pointer":{},"value":{},"origin":{}}})",
                                        json_quoted(row.pointer), row.value,
                                        json_quoted(row.origin)));
        }
    } else if (command.origin) {
        for (const OriginRow& row : origins_of(path, scenario)) {
            print_line(fmt::format("{:<44} {:<40} {}", row.pointer, row.value, row.origin));
        }
    } else if (command.resolved) {
        print_json(resolved_text(scenario));
    } else {
        print_text(value_or_fail(text_of_file(split_child(path).path), ExitCode::environment,
                                 "cannot read " + path)
                       .text);
    }
    say("{}  hash {:016x}\n", scenario.name, scenario.hash);
    return ExitCode::ok;
}

/// Writes FOLDER/NAME.json, or the file whose path is given as the name; never overwrites one.
ExitCode new_scenario_command(const std::string& asked, const std::string& base,
                              const std::string& usual_folder) {
    // The name may also be given as the path of the new file.
    fs::path const typed{asked};
    std::string const folder =
        typed.has_parent_path() ? typed.parent_path().string() : usual_folder;
    std::string const name =
        typed.extension() == ".json" ? typed.stem().string() : typed.filename().string();
    std::string const from = scenario_file(base);
    Scenario const extended = require_scenario(from);
    if (!split_child(from).suffix.empty()) {
        fail_with(ExitCode::usage,
                  "--from {}: a scenario extends a file, not one child of its matrix; "
                  "leave out the @ part, and set those values in the new file",
                  base);
    }
    if (!find_scenario(name, library_roots()).paths.empty()) {
        fail_with(ExitCode::usage, "a scenario named {} already exists", name);
    }
    std::string const path = (fs::path{folder} / (name + ".json")).lexically_normal().string();
    auto const beside = [&](const fs::path& file) {
        return fs::absolute(file)
            .lexically_normal()
            .lexically_relative(fs::absolute(folder).lexically_normal())
            .generic_string();
    };
    // An installed base is referred to by name, because its path may differ on another machine.
    std::string const source = split_child(from).path;
    bool const by_name = fs::path{source}.is_absolute() && !fs::exists(base);
    std::string const schema = schema_path();
    NewScenario const what{
        name, fs::path{schema}.is_absolute() ? "file://" + escape_url_path(schema) : beside(schema),
        by_name ? fs::path{source}.stem().string() : beside(source)};
    std::string const text = new_scenario(what, extended);
    ParseOutcome const outcome = parse_scenario_text(path, text);
    if (!outcome.scenario) {
        say(render_text(outcome.diagnostics, 1));
        return ExitCode::scenario;
    }
    std::error_code failed;
    fs::create_directories(folder, failed);
    if (fs::exists(path)) {
        fail_with(ExitCode::usage, "{} exists already", path);
    }
    require_written(write_file(path, text), path);
    print_line(path);
    say("next:\n"
        "    {1} scenario check {0}\n"
        "    {1} scenario preview {0} --seeds 50\n"
        "    {1} run {0}\n",
        path, program_call());
    return ExitCode::ok;
}

/// check: changes nothing, and lists the files that would change.
ExitCode format_scenarios(const std::vector<std::string>& paths, bool check) {
    ExitCode code = ExitCode::ok;
    for (const std::string& path : paths) {
        if (path.ends_with(".patch")) {
            continue;  // a canary without a file of its own
        }
        std::expected<Text, std::string> const read = read_text(path);
        std::string const laid = read ? format_scenario({path, read->text}) : "";
        if (!read) {
            warn("cannot read {}: {}", path, read.error());
            code = ExitCode::scenario;
        } else if (laid.empty()) {
            warn(
                "{} is not JSON; the file was not changed. `{} scenario "
                "check` says why",
                path, program_call());
            code = ExitCode::scenario;
        } else if (laid == read->text) {
            continue;
        } else if (check) {
            print_line(path);
            code = worse(code, ExitCode::finding);
        } else {
            write_back(path, Text{laid, read->form});
        }
    }
    return code;
}

}  // namespace

void add_scenario_commands(CommandLine& line) {
    static std::vector<std::string> files;
    static bool json = false;
    static bool fix = false;
    static std::string ci;
    static Selection listed;
    static ShowScenario shown;
    static std::string name;
    static std::string base = own_system().empty() ? "base-three-brokers" : "system-swarm";
    static std::string folder = own_folder();
    static bool check_only = false;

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
        [] { return check_scenarios(scenario_files(files), fix, json, ci); }, scenario);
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

    add_preview_command(line);
    add_doc_command(line);

    CLI::App& format = line.add(
        "fmt", "format scenario files in place",
        [] { return format_scenarios(scenario_files(files), check_only); }, scenario);
    format.add_option("scenario", files, "files, folders or names")->required();
    format.add_flag("--check", check_only, "only list the files that would change (exit 1 if any)");

    CLI::App& list = line.add(
        "list", "list scenarios with their hash, tags and purpose",
        [] { return list_selected(listed); }, scenario);
    list.add_option("scenario", listed.names, "files, folders or names (default: all)");
    list.add_option("--tag", listed.tags, "only scenarios with this tag; may be repeated");
    list.add_flag("--json", listed.json, "one JSON object per scenario on stdout");
}

}  // namespace brokersim
