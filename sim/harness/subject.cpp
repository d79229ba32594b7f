// Finds bundles and scenarios, and reads the fault plan that a bundle recorded.
#include "sim/harness/subject.h"

#include "files/escape.h"
#include "files/file_kind.h"
#include "files/text_input.h"
#include "scenarios/parser.h"
#include "scenarios/src/draw/draw_streams.h"
#include "scenarios/src/format/library.h"
#include "scenarios/writer.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/planted/mutant.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace brokersim {
namespace {

namespace files = std::filesystem;

bool is_repro(const files::path& path) {
    std::error_code error;
    if (!files::is_regular_file(path, error)) {
        return false;
    }
    constexpr std::size_t enough = 4096;
    auto const begin = read_text(path.string(), enough);
    return begin && kind_of(begin->text) == FileKind::bundle;
}

/// The path of a bundle's repro.json: `name` itself, or a file in the folder `name`, which a
/// browser may have renamed. Empty if `name` is not a bundle.
files::path repro_of(const std::string& name) {
    std::error_code error;
    if (!files::is_directory(name, error)) {
        bool const is_named = files::path{name}.filename() == "repro.json" ||
                              (name.ends_with(".repro.json") && files::exists(name, error));
        return is_named || is_repro(name) ? files::path{name} : files::path{};
    }
    files::path usual = files::path{name} / "repro.json";
    if (files::exists(usual, error)) {
        return usual;
    }
    std::vector<files::path> found;
    for (const files::directory_entry& entry : files::directory_iterator{name, error}) {
        if (is_repro(entry.path())) {
            found.push_back(entry.path());
        }
    }
    std::sort(found.begin(), found.end());
    auto const named = std::find_if(found.begin(), found.end(), [](const files::path& path) {
        return path.filename().string().starts_with("repro");
    });
    // Several renamed files are not one bundle but a collection, such as the folder of pins.
    return named != found.end() ? *named : found.size() == 1 ? found.front() : files::path{};
}

/// The recorded plan, parsed as a script; nothing if this build cannot parse it.
std::optional<std::vector<Element>> read_plan(const Scenario& scenario,
                                              const reports::Repro& repro) {
    Scenario bare = scenario;
    bare.faults.script.clear();
    bare.faults.random.clear();
    bare.faults.swarm = false;
    bare.regressions.clear();
    bare.plant.clear();
    bare.expect = ExpectSpec{};
    bare.expect.holds = {"safety"};  // the parser accepts this with any workload and faults
    std::string text = write_scenario(bare);
    std::string script;
    for (const reports::Repro::PlanElement& element : repro.plan) {
        script += (script.empty() ? "" : ",") + element.json;
    }
    std::string const from = "\"faults\": {";
    std::size_t const at = text.find(from);
    if (at == std::string::npos) {
        return std::nullopt;
    }
    text.insert(at + from.size(), "\"script\": [" + script + "], ");
    ParseOutcome const outcome = parse_scenario_text(scenario.path, text);
    if (!outcome.scenario || outcome.scenario->faults.script.size() != repro.plan.size()) {
        return std::nullopt;
    }
    std::vector<Element> plan;
    for (std::size_t i = 0; i < repro.plan.size(); ++i) {
        Element element = outcome.scenario->faults.script[i];
        element.scripted = !repro.plan[i].drawn;
        plan.push_back(std::move(element));
    }
    return plan;
}

bool same_plan(const std::vector<Element>& drawn, const reports::Repro& repro) {
    if (drawn.size() != repro.plan.size()) {
        return false;
    }
    for (std::size_t i = 0; i < drawn.size(); ++i) {
        if (reports::canonical_json(write_element(drawn[i])) != repro.plan[i].json) {
            return false;
        }
    }
    return true;
}

std::expected<Subject, ExitCode> bundle_subject(const std::string& name) {
    files::path const path = repro_of(name);
    auto const read = read_text(path.string());
    if (!read) {
        say(fmt::format("brokersim: cannot read {}: {}\n", path.string(), read.error()));
        return std::unexpected(ExitCode::cannot_judge);
    }
    std::expected<reports::Repro, std::string> repro = reports::parse_repro(read->text);
    if (!repro) {
        say(fmt::format("brokersim: {}:{}\n", path.string(), repro.error()));
        return std::unexpected(ExitCode::cannot_judge);
    }
    // Relative paths inside the scenario start at the folder that it came from.
    std::string const origin =
        repro->scenario_path.empty()
            ? (path.parent_path() / (repro->scenario_name + ".json")).string()
            : split_child(repro->scenario_path).path;
    ParseOutcome outcome = parse_scenario_text(origin, repro->scenario_json);
    if (!outcome.scenario) {
        say(fmt::format("brokersim: this build cannot read the scenario in {}\n{}", path.string(),
                        render_text(outcome.diagnostics, 1)));
        return std::unexpected(ExitCode::cannot_judge);
    }
    Subject subject;
    subject.scenario = std::move(*outcome.scenario);
    subject.scenario.name = repro->scenario_name;
    subject.seed = repro->seed;
    subject.name = name;
    subject.folder = path.has_parent_path() ? path.parent_path().string() : ".";
    if (!same_plan(drawn_run(subject.scenario, subject.seed).plan, *repro)) {
        subject.plan = read_plan(subject.scenario, *repro);
        if (!subject.plan) {
            say("brokersim: this build cannot read the recorded plan\n");
            return std::unexpected(ExitCode::cannot_judge);
        }
    }
    subject.repro = std::move(*repro);
    return subject;
}

/// The bundles below this folder, at most a few.
std::vector<std::string> bundles_below(const std::string& folder) {
    constexpr std::size_t enough = 3;
    std::vector<std::string> found;
    std::error_code error;
    for (files::recursive_directory_iterator at{folder, error};
         !error && at != files::recursive_directory_iterator{} && found.size() < enough;
         at.increment(error)) {
        if (is_bundle(at->path().string())) {
            found.push_back(at->path().string());
            at.disable_recursion_pending();
        }
    }
    return found;
}

/// Whether the folder, which is not a bundle, has bundles below it. Prints them.
bool has_bundles_below(const std::string& folder) {
    std::vector<std::string> const below = bundles_below(folder);
    if (!below.empty()) {
        say(fmt::format("brokersim: {} is no bundle itself; below it are\n    {}\n", folder,
                        fmt::join(below, "\n    ")));
    }
    return !below.empty();
}

}  // namespace

std::string Subject::reproducing_path() const {
    if (!repro) {
        return name;
    }
    std::optional<Scenario> const now = parse_scenario(repro->scenario_path).scenario;
    return !plan && now && now->hash == scenario.hash ? repro->scenario_path : "";
}

std::string Subject::as_typed() const {
    return folder.empty() ? typed_run(name, seed) : shell_quoted(name);
}

bool warn_if_diverged(const Subject& subject, std::uint64_t trace_hash) {
    if (!subject.repro || subject.is_unseen() || subject.repro->trace_hash == trace_hash) {
        return false;
    }
    say("brokersim: this build plays another run than the bundle recorded; `replay` shows where "
        "they diverge\n");
    return true;
}

bool is_bundle(const std::string& name) {
    return !repro_of(name).empty();
}

std::expected<Subject, ExitCode> find_subject(const std::string& name,
                                              std::optional<std::uint64_t> seed, bool json) {
    if (is_bundle(name)) {
        std::expected<Subject, ExitCode> recorded = bundle_subject(name);
        if (recorded) {
            recorded->json = json;
        }
        // Only the executable without a planted bug warns. It passes its command line on to the one
        // with the bug, which would repeat the warning.
        if (recorded && seed && *seed != recorded->seed && planted_mutant().empty()) {
            say(fmt::format("brokersim: --seed is ignored: the bundle has the seed {}\n",
                            seed_text(recorded->seed)));
        }
        return recorded;
    }
    FoundScenarios const found = find_scenario(name, library_roots());
    if (found.paths.size() != 1) {
        if (has_bundles_below(name)) {
            return std::unexpected(ExitCode::usage);
        }
        say(fmt::format("brokersim: {}\n", found.error.empty()
                                               ? name + ": name one scenario, or a bundle"
                                               : found.error));
        return std::unexpected(ExitCode::scenario);
    }
    auto const read = read_text(split_child(found.paths.front()).path);
    if (!read) {
        say(fmt::format("brokersim: cannot read {}: {}\n", name, read.error()));
        return std::unexpected(ExitCode::cannot_judge);
    }
    if (std::string_view const other = describe(kind_of(read->text)); !other.empty()) {
        say(fmt::format("brokersim: {} is {}\n", name, other));
        return std::unexpected(ExitCode::usage);
    }
    if (!seed && has_bundles_below(name)) {
        return std::unexpected(ExitCode::usage);
    }
    std::optional<Scenario> scenario = load_scenario(found.paths.front(), json);
    if (!scenario) {
        return std::unexpected(ExitCode::scenario);
    }
    if (!seed && scenario->run.seed_list.size() != 1) {
        say(fmt::format("brokersim: {} is a scenario, not a bundle: it needs --seed\n", name));
        return std::unexpected(ExitCode::usage);
    }
    tell_first_child(found.paths.front());
    Subject subject;
    subject.json = json;
    subject.seed = seed ? *seed : scenario->run.seed_list.front();
    subject.scenario = std::move(*scenario);
    subject.name = found.paths.front();
    return subject;
}

std::expected<Subject, ExitCode> find_watched(const std::string& name,
                                              std::optional<std::uint64_t> seed, bool json,
                                              const std::vector<std::string>& arguments) {
    std::expected<Subject, ExitCode> subject = find_subject(name, seed, json);
    if (!subject) {
        return subject;
    }
    if (std::optional<ExitCode> const handed = hand_over(subject->scenario, arguments)) {
        return std::unexpected(*handed);
    }
    if (subject->is_unseen()) {
        say(
            fmt::format("brokersim: this run ends its process ({}), so it cannot be observed; "
                        "use `replay`\n",
                        subject->repro->signature));
        return std::unexpected(ExitCode::unsupported);
    }
    return subject;
}

ExitCode observe(const std::function<ExitCode()>& work) {
    return supervise(work, refuse_hung_run);
}

ExitCode refuse_hung_run(const Hang& hang) {
    say(fmt::format("brokersim: this run hangs, so it cannot be observed; use `replay`\n  {}\n",
                    hang.text()));
    return ExitCode::unsupported;
}

RunResult run_subject(const Subject& subject, const RunOptions& options) {
    RunTimer timer{subject.seed, subject.scenario.run.wall_limit.nanoseconds(),
                   RunTimer::AtLimit::keep_running};
    RunOptions timed = options;
    timed.watch = &timer;
    return run_once(subject.scenario, subject.seed, timed);
}

}  // namespace brokersim
