// Parses a file, or each child of its matrix, and reports each mistake once.
#include "scenarios/parser.h"

#include "files/varied_path.h"
#include "scenarios/src/check/check.h"
#include "scenarios/src/format/extends.h"
#include "scenarios/src/format/findings.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/matrix.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/systems.h"
#include "scenarios/writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace brokersim {
namespace {

/// Reads and checks a merged file. suffix: that of a child of a matrix, or "". A value with an
/// error keeps its default.
Scenario read_scenario(Findings& findings, const JsonValue& root, const std::string& path,
                       const std::string& suffix) {
    Scenario scenario;
    scenario.path = path;
    // The reader must not report a missing "format" key: that mistake has its own error code.
    ObjectReader object{findings, &root, "", "", {"format"}};
    read_object({std::move(object), &scenario.cluster.topics}, key_tables::file_keys, scenario);
    scenario.name += suffix.empty() ? "" : "@" + suffix;
    scenario.hash = hash_scenario(scenario);
    check_meaning(findings, root, scenario);
    return scenario;
}

/// Removes duplicates, which arise when several children of a matrix share a mistake.
void drop_repeated(std::vector<Diagnostic>& sorted) {
    sorted.erase(std::unique(sorted.begin(), sorted.end(),
                             [](const Diagnostic& a, const Diagnostic& b) {
                                 return a.file == b.file && a.line == b.line &&
                                        a.column == b.column && a.code == b.code &&
                                        a.pointer == b.pointer;
                             }),
                 sorted.end());
}

std::string known_children(const std::vector<std::string>& children) {
    return fmt::format("its variants are {}", fmt::join(children, ", "));
}

/// Parses every child of a matrix, to find mistakes in any of them. Returns the child with
/// `suffix`, or the first one.
std::optional<Scenario> read_children(Findings& findings, const JsonValue& root,
                                      const std::vector<MatrixChild>& matrix, const ChildPath& at,
                                      std::vector<std::string>& names) {
    std::optional<Scenario> chosen;
    for (const MatrixChild& child : matrix) {
        names.push_back(child.suffix);
        Scenario scenario =
            read_scenario(findings, apply_matrix(root, child), at.path, child.suffix);
        if (!chosen && (at.suffix.empty() || at.suffix == child.suffix)) {
            chosen = std::move(scenario);
        }
    }
    if (!chosen) {
        findings.error(root.find("matrix")->key_span, "/matrix", "SCN226",
                       fmt::format("the matrix has no variant {}", json_quoted(at.suffix)),
                       known_children(names));
    }
    return chosen;
}

/// Replaces the variation of the scenario by the one that its name on a command line gives.
void set_variation(Findings& findings, const JsonValue& root, const std::string& text,
                   Scenario& scenario) {
    if (auto read = read_variation(text)) {
        scenario.run.variation = std::move(*read);
        scenario.hash = hash_scenario(scenario);
    } else {
        findings.error(root.span, "", "SCN235", read.error());
    }
}

/// Plants the bug that the name on a command line gives, and expects that some seed finds it.
void set_plant(Findings& findings, const JsonValue& root, const std::string& bug,
               Scenario& scenario) {
    if (std::optional<ValueError> unknown = key_tables::unknown_bug(bug)) {
        findings.add(root.span, "", std::move(*unknown));
        return;
    }
    if (!has_planted_bugs(scenario.system)) {
        findings.error(root.span, "", "SCN236", "planted bugs are patches of the broker");
    }
    scenario.plant = bug;
    scenario.expect = {.kind = ExpectSpec::Kind::violates,
                       .violates = std::string{any_property},
                       .max_ack_gap = scenario.expect.max_ack_gap,
                       .that = scenario.expect.that};
    if (scenario.run.seed_list.empty()) {
        scenario.expect.in_seeds_at_least_ppb = 0;
    }
    scenario.regressions.clear();
    scenario.hash = hash_scenario(scenario);
}

/// Without its system, the knobs and probes of a scenario cannot be read.
bool has_known_system(Findings& findings, const JsonValue& root) {
    const JsonMember* const named = root.find("system");
    if (named == nullptr || !named->value.is(JsonValue::Kind::string)) {
        return true;
    }
    auto const system = find_system(named->value.text);
    if (!system) {
        findings.error(
            named->value.span, "/system", "SCN237",
            fmt::format("the system {} is not available", json_quoted(named->value.text)),
            system.error());
    }
    return system.has_value();
}

ParseOutcome parse(ChildPath at, const std::optional<std::string>& text) {
    std::string const variation = take_path_option(at.suffix, variation_mark);
    std::string const bug = take_path_option(at.suffix, plant_mark);
    Findings findings;
    ParseOutcome outcome;
    std::optional<JsonValue> const root = load_tree(findings, at.path, text);
    if (root && has_known_system(findings, *root)) {
        std::vector<MatrixChild> const matrix = read_matrix(findings, *root);
        if (!matrix.empty()) {
            outcome.scenario = read_children(findings, *root, matrix, at, outcome.children);
        } else {
            outcome.scenario = read_scenario(findings, *root, at.path, "");
            if (!at.suffix.empty()) {
                findings.error(root->span, "", "SCN226",
                               "this scenario has no matrix, so it has no variants");
            }
        }
        if (outcome.scenario && !variation.empty()) {
            set_variation(findings, *root, variation, *outcome.scenario);
        }
        if (outcome.scenario && !bug.empty()) {
            set_plant(findings, *root, bug, *outcome.scenario);
        }
    }
    outcome.diagnostics = std::move(findings.diagnostics);
    sort_diagnostics(outcome.diagnostics);
    drop_repeated(outcome.diagnostics);
    bool const errors =
        std::any_of(outcome.diagnostics.begin(), outcome.diagnostics.end(),
                    [](const Diagnostic& d) { return d.severity == Severity::error; });
    if (errors) {
        outcome.scenario.reset();
    }
    return outcome;
}

}  // namespace

ChildPath split_child(const std::string& path) {
    std::size_t const at = path.rfind('@');
    std::error_code ignored;
    if (at == std::string::npos || std::filesystem::is_regular_file(path, ignored)) {
        return {path, ""};
    }
    return {path.substr(0, at), path.substr(at + 1)};
}

ParseOutcome parse_scenario(const std::string& path) {
    return parse(split_child(path), std::nullopt);
}

ParseOutcome parse_scenario_text(const std::string& path, const std::string& text) {
    return parse({path, ""}, text);
}

SourceTree load_source(const std::string& path) {
    Findings findings;
    SourceTree tree;
    tree.root = load_tree(findings, split_child(path).path, std::nullopt);
    tree.files = std::move(findings.files);
    return tree;
}

}  // namespace brokersim
