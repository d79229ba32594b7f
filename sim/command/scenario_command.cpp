// The subcommands of `scenario`, which inspect, check and write scenario files.
#include "sim/command/scenario_command.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/json_text.h"
#include "files/output.h"
#include "files/suggest.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "scenarios/parser.h"
#include "scenarios/src/doc/schema.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/layout.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/load/origin.h"
#include "scenarios/src/load/template.h"
#include "sim/harness/preview.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/scenario_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <optional>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

/// The files that `names` select. If there are none, prints why and sets the exit code.
std::optional<std::vector<std::string>> find_all(const std::vector<std::string>& names,
                                                 ExitCode& code) {
    std::vector<std::string> paths;
    for (const std::string& name : names) {
        const FoundScenarios found = find_scenario(name, library_roots());
        if (found.paths.empty()) {
            say(fmt::format("brokersim: {}\n",
                            found.error.empty() ? name + ": no scenario found" : found.error));
            std::error_code ignored;
            code = fs::is_directory(name, ignored) ? ExitCode::nothing_ran : ExitCode::scenario;
            return std::nullopt;
        }
        paths.insert(paths.end(), found.paths.begin(), found.paths.end());
    }
    return paths;
}

/// The one file that `name` selects; prints an error if it selects none or several.
std::optional<std::string> find_one(const std::string& name) {
    ExitCode ignored = ExitCode::ok;
    std::optional<std::vector<std::string>> const paths = find_all({name}, ignored);
    if (paths && paths->size() != 1) {
        say(fmt::format("brokersim: {}: name one scenario\n", name));
    }
    return paths && paths->size() == 1 ? std::optional{paths->front()} : std::nullopt;
}

/// Prints why a scenario file could not be written.
void say_unwritten(const std::string& path, const std::string& why) {
    say(fmt::format("brokersim: cannot write {}: {}; it was not changed\n", path, why));
}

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

/// Writes an edited text back in the encoding that its file had. Returns false and prints the
/// reason if that fails.
bool write_back(const std::string& path, const Text& edited) {
    if (edited.form.compressed) {
        say_unwritten(path, "it is compressed");
        return false;
    }
    auto const written = write_file(path, encode(edited.text, edited.form));
    if (!written) {
        say_unwritten(path, written.error());
    }
    return written.has_value();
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

/// Applies the replacements to the files. Returns a line for each; nothing if a file cannot be
/// written.
std::optional<std::vector<std::string>> make_edits(std::vector<Diagnostic> diagnostics) {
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
        if (!write_back(path, text)) {
            return std::nullopt;
        }
    }
    std::reverse(made.begin(), made.end());
    return made;
}

}  // namespace

ExitCode check_scenarios(const std::vector<std::string>& names, CheckOutput output, bool fix) {
    ExitCode code = ExitCode::ok;
    std::optional<std::vector<std::string>> const paths = find_all(names, code);
    if (!paths) {
        return code;
    }
    // --fix makes several passes, because one mistake may hide others.
    constexpr int rounds_max = 10;
    for (int round = 0; fix && round < rounds_max; ++round) {
        std::optional<std::vector<std::string>> const edits = make_edits(read_all(*paths, code));
        if (!edits) {
            return ExitCode::environment;
        }
        if (edits->empty()) {
            break;
        }
        say(fmt::format("{}{} {} applied\n", fmt::join(*edits, ""), edits->size(),
                        edits->size() == 1 ? "edit" : "edits"));
    }
    std::vector<Diagnostic> const all = read_all(*paths, code);
    switch (output) {
        case CheckOutput::json:
            print_json(render_json(all));
            break;
        case CheckOutput::github:
            for (const Diagnostic& d : all) {
                print_bytes(github_line(d));
            }
            break;
        case CheckOutput::text:
            if (!all.empty()) {
                say(render_text(all, paths->size()));
                say(fmt::format("`{} scenario doc {}` explains it\n", program_call(),
                                all.front().code));
            }
            break;
    }
    if (code == ExitCode::ok) {
        say(fmt::format("{} {} checked\n", paths->size(),
                        paths->size() == 1 ? "scenario" : "scenarios"));
    }
    return code;
}

ExitCode list_scenarios_command(const ListScenarios& command) {
    ExitCode code = ExitCode::ok;
    std::optional<std::vector<std::string>> const found =
        find_all(command.names.empty() ? library_roots() : command.names, code);
    if (!found) {
        return code;
    }
    std::size_t listed = 0;
    for (const std::string& path : *found) {
        for (const std::string& child : with_children(path)) {
            std::optional<Scenario> const scenario = load_scenario(child, command.json);
            if (!scenario) {
                code = ExitCode::scenario;
                continue;
            }
            if (!has_tags(*scenario, command.tags)) {
                continue;
            }
            ++listed;
            if (command.json) {
                std::string tags;
                for (const std::string& tag : scenario->tags) {
                    tags += (tags.empty() ? "" : ",") + json_quoted(tag);
                }
                print_json_line(fmt::format(
                    R"({{"v":1,"name":{},"path":{},"hash":"{:016x}","tags":[{}],"why":{}}})",
                    json_quoted(scenario->name), json_quoted(child), scenario->hash, tags,
                    json_quoted(scenario->why)));
            } else {
                print_line(fmt::format("{:<44} {:016x}  [{}]\n    {}", scenario->name,
                                       scenario->hash, fmt::join(scenario->tags, " "),
                                       scenario->why));
            }
        }
    }
    if (listed == 0 && code == ExitCode::ok) {
        say(fmt::format("brokersim: no selected scenario has the tag {}\n",
                        fmt::join(command.tags, " and ")));
        return ExitCode::nothing_ran;
    }
    return code;
}

namespace {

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

void print_rows(const std::vector<OriginRow>& rows, bool origin, bool json) {
    for (const OriginRow& row : rows) {
        if (json) {
            print_json_line(fmt::format(R"({{"v":1,"pointer":{},"value":{},"origin":{}}})",
                                        json_quoted(row.pointer), row.value,
                                        json_quoted(row.origin)));
        } else if (origin) {
            print_line(fmt::format("{:<44} {:<40} {}", row.pointer, row.value, row.origin));
        }
    }
}

}  // namespace

ExitCode show_scenario(const ShowScenario& command) {
    std::optional<std::string> const path = find_one(command.name);
    if (!path) {
        return ExitCode::scenario;
    }
    std::optional<Scenario> const scenario = load_scenario(*path, command.json);
    if (!scenario) {
        return ExitCode::scenario;
    }
    if (!command.diff.empty()) {
        std::optional<std::string> const second = find_one(command.diff);
        std::optional<Scenario> const other =
            second ? load_scenario(*second, command.json) : std::nullopt;
        return other ? print_diff(origins_of(*path, *scenario), origins_of(*second, *other),
                                  command.json)
                     : ExitCode::scenario;
    }
    if (command.seed) {
        std::ranges::for_each(drawn_run(*scenario, *command.seed).values, print_line);
    } else if (command.origin || command.json) {
        print_rows(origins_of(*path, *scenario), command.origin, command.json);
    } else if (command.resolved) {
        print_json(resolved_text(*scenario));
    } else if (auto const read = read_text(split_child(*path).path)) {
        print_text(read->text);
    } else {
        say(fmt::format("brokersim: cannot read {}: {}\n", *path, read.error()));
        return ExitCode::environment;
    }
    say(fmt::format("{}  hash {:016x}\n", scenario->name, scenario->hash));
    return ExitCode::ok;
}

ExitCode new_scenario_command(const std::string& asked, const std::string& base,
                              const std::string& usual_folder) {
    // The name may also be given as the path of the new file.
    fs::path const typed{asked};
    std::string const folder =
        typed.has_parent_path() ? typed.parent_path().string() : usual_folder;
    std::string const name =
        typed.extension() == ".json" ? typed.stem().string() : typed.filename().string();
    std::optional<std::string> const from = find_one(base);
    std::optional<Scenario> const extended = from ? load_scenario(*from, false) : std::nullopt;
    if (!extended) {
        return ExitCode::scenario;
    }
    if (!split_child(*from).suffix.empty()) {
        say(fmt::format(
            "brokersim: --from {}: a scenario extends a file, not one child of its matrix; "
            "leave out the @ part, and set those values in the new file\n",
            base));
        return ExitCode::usage;
    }
    if (!find_scenario(name, library_roots()).paths.empty()) {
        say(fmt::format("brokersim: a scenario named {} already exists\n", name));
        return ExitCode::usage;
    }
    std::string const path = (fs::path{folder} / (name + ".json")).lexically_normal().string();
    auto const beside = [&](const fs::path& file) {
        return fs::absolute(file)
            .lexically_normal()
            .lexically_relative(fs::absolute(folder).lexically_normal())
            .generic_string();
    };
    // An installed base is referred to by name, because its path may differ on another machine.
    std::string const source = split_child(*from).path;
    bool const by_name = fs::path{source}.is_absolute() && !fs::exists(base);
    std::string const schema = schema_path();
    NewScenario const what{
        name, fs::path{schema}.is_absolute() ? "file://" + escape_url_path(schema) : beside(schema),
        by_name ? fs::path{source}.stem().string() : beside(source)};
    std::string const text = new_scenario(what, *extended);
    ParseOutcome const outcome = parse_scenario_text(path, text);
    if (!outcome.scenario) {
        say(render_text(outcome.diagnostics, 1));
        return ExitCode::scenario;
    }
    std::error_code failed;
    fs::create_directories(folder, failed);
    if (fs::exists(path)) {
        say(fmt::format("brokersim: {} exists already\n", path));
        return ExitCode::usage;
    }
    if (auto const written = write_file(path, text); !written) {
        say(fmt::format("brokersim: cannot write {}: {}\n", path, written.error()));
        return ExitCode::environment;
    }
    print_line(path);
    say(
        fmt::format("next:\n"
                    "    {1} scenario check {0}\n"
                    "    {1} scenario preview {0} --seeds 50\n"
                    "    {1} run {0}\n",
                    path, program_call()));
    return ExitCode::ok;
}

ExitCode format_scenarios(const std::vector<std::string>& names, bool check) {
    ExitCode code = ExitCode::ok;
    std::optional<std::vector<std::string>> const paths = find_all(names, code);
    if (!paths) {
        return code;
    }
    for (const std::string& path : *paths) {
        std::expected<Text, std::string> const read = read_text(path);
        std::string const laid = read ? format_scenario({path, read->text}) : "";
        if (!read) {
            say(fmt::format("brokersim: cannot read {}: {}\n", path, read.error()));
            code = ExitCode::scenario;
        } else if (laid.empty()) {
            say(
                fmt::format("brokersim: {} is not JSON; the file was not changed. `{} scenario "
                            "check` says why\n",
                            path, program_call()));
            code = ExitCode::scenario;
        } else if (laid == read->text) {
            continue;
        } else if (check) {
            print_line(path);
            code = worse(code, ExitCode::finding);
        } else if (!write_back(path, Text{laid, read->form})) {
            return ExitCode::environment;
        }
    }
    return code;
}

ExitCode preview_command(const std::string& name, std::uint64_t seeds, bool json,
                         const std::vector<std::string>& arguments) {
    std::optional<std::string> const path = find_one(name);
    std::optional<Scenario> const scenario = path ? load_scenario(*path, json) : std::nullopt;
    if (!scenario) {
        return ExitCode::scenario;
    }
    if (seeds == 0) {
        say("brokersim: zero seeds: nothing to preview\n");
        return ExitCode::nothing_ran;
    }
    if (std::optional<ExitCode> const handed = hand_over(*scenario, arguments)) {
        return *handed;
    }
    ExitCode code = ExitCode::ok;
    for (const std::string& child_path : with_children(*path)) {
        std::optional<Scenario> const child = parse_scenario(child_path).scenario;
        if (!child) {
            return ExitCode::scenario;
        }
        Preview const preview = preview_scenario(*child, seeds_of(*child, std::nullopt, seeds));
        if (json) {
            print_json_line(preview_json(*child, preview));
        } else {
            print_text(preview_text(*child, preview));
        }
        code = preview.warnings.empty() ? code : ExitCode::inconclusive;
    }
    return code;
}

}  // namespace brokersim
