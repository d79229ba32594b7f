// `scenario doc`: the guide, single words, the schema, and which scenario covers what.
#include "faults/mutant_table.h"
#include "files/installation.h"
#include "files/output.h"
#include "reports/finding.h"
#include "scenarios/parser.h"
#include "scenarios/src/doc/doc.h"
#include "scenarios/src/doc/schema.h"
#include "scenarios/src/format/catalogue.h"
#include "scenarios/src/format/library.h"
#include "sim/command/command_line.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {
namespace {

void print_coverage() {
    std::map<std::string, std::string> covered;
    for (const std::string& path : scenario_files(library_roots())) {
        ParseOutcome const outcome = parse_scenario(path);
        if (!outcome.scenario) {
            continue;
        }
        for (const std::string& id : outcome.scenario->covers) {
            std::string& names = covered[id];
            names += (names.empty() ? "" : " ") + std::filesystem::path{path}.stem().string();
        }
    }
    auto const row = [&covered](const std::string& id, std::string_view text) {
        auto const found = covered.find(id);
        print_line(fmt::format("{:<46} {}\n    {}", id, text,
                               found == covered.end() ? "-" : found->second));
    };
    for (const LegalityRow& legality : legality_table()) {
        row(std::string{legality.id}, legality.text);
    }
    for (const FaultRow& fault : fault_rows()) {
        row(std::string{fault.id}, fault.absent.empty()
                                       ? std::string{fault.text}
                                       : fmt::format("{} ({})", fault.text, fault.absent));
    }
    for (const TrapRow& trap : trap_table()) {
        row(fmt::format("trap:{}", trap.name), trap.text);
    }
    for (const MutantRow& mutant : mutant_table()) {
        row(std::string{mutant.id}, mutant.name);
    }
}

/// Scenarios of the library with `word` in their names.
std::string scenarios_about(const std::string& word) {
    std::string text;
    for (const std::string& path : find_scenario(library_folder(), library_roots()).paths) {
        std::string const name = std::filesystem::path{path}.stem().string();
        if (word.size() > 2 && name.find(word) != std::string::npos) {
            text += fmt::format("    {}\n", path);
        }
    }
    return text;
}

/// Where to read about LOST_ACKED or judge.lost_excused; empty if the judge has no such code.
std::string about_judge_code(std::string_view word) {
    constexpr std::string_view prefix = "judge.";
    std::string name{word};
    if (word.starts_with(prefix)) {
        name.erase(0, prefix.size());
        std::ranges::transform(name, name.begin(),
                               [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    }
    if (std::ranges::find(reports::all_codes, name, reports::code_name) ==
        reports::all_codes.end()) {
        return "";
    }
    return fmt::format("{}: a code of the judge; see {}\n", name,
                       shipped_path("docs/reference/rules.md"));
}

struct DocCommand {
    std::vector<std::string> words;  // empty: the guide
    bool schema = false;             // print the JSON schema instead
    bool coverage = false;           // print which scenario covers which row of the catalogues
};

ExitCode doc_command(const DocCommand& command) {
    if (command.schema) {
        print_json(editor_schema());
        return ExitCode::ok;
    }
    if (command.coverage) {
        print_coverage();
        return ExitCode::ok;
    }
    if (command.words.empty()) {
        print_text(format_guide());
        return ExitCode::ok;
    }
    for (const std::string& word : command.words) {
        std::string const text = explain_word(word).value_or("") + about_judge_code(word);
        if (text.empty()) {
            std::string const mentions = mentions_of(word) + scenarios_about(word);
            if (!mentions.empty()) {
                print_text(
                    fmt::format("{}: no word of scenarios, but named in\n{}", word, mentions));
                continue;
            }
            std::optional<std::string> const near = nearest_topic(word);
            fail_with(ExitCode::usage, "{} is not known{}", word,
                      near ? fmt::format("; did you mean {}?", *near) : "");
        }
        print_text(text);
    }
    return ExitCode::ok;
}

}  // namespace

void add_doc_command(CommandLine& line) {
    static DocCommand topics;
    CLI::App& doc = line.add(
        "doc", "explain a key, fault kind, knob, property, rule or probe",
        [] { return doc_command(topics); }, line.get_subcommand("scenario"));
    doc.add_option("word", topics.words,
                   "what to explain; properties, rules, probes, events and measurements give lists "
                   "(default: the format, on one page)");
    doc.add_flag("--schema", topics.schema, "print the JSON schema for editors");
    doc.add_flag("--coverage", topics.coverage,
                 "print which scenarios cover each row of the catalogues");
}

}  // namespace brokersim
