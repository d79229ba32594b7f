// Finds bundles and scenarios, and reads the fault plan that a bundle recorded.
#include "sim/findings/subject.h"

#include "faults/fault.h"
#include "files/escape.h"
#include "files/text_input.h"
#include "reports/diagnosis/timeline.h"
#include "reports/results/upgrade.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/extends.h"
#include "scenarios/writer.h"
#include "sim/findings/run_text.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/planted/source_id.h"
#include "sim/process/own_executable.h"
#include "sim/process/watched_process.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <expected>
#include <filesystem>
#include <ranges>
#include <string_view>

namespace brokersim {
namespace {

namespace files = std::filesystem;

/// The path of a bundle's repro.json: `name` itself, or a file in the folder `name`, which a
/// browser may have renamed. Empty if `name` is not a bundle.
files::path repro_of(const std::string& name) {
    std::error_code error;
    if (!files::is_directory(name, error)) {
        bool const is_named = files::path{name}.filename() == "repro.json" ||
                              (name.ends_with(".repro.json") && files::exists(name, error));
        return is_named || kind_of_file(name) == FileKind::bundle ? files::path{name}
                                                                  : files::path{};
    }
    files::path usual = files::path{name} / "repro.json";
    if (files::exists(usual, error)) {
        return usual;
    }
    std::vector<files::path> found;
    for (const files::directory_entry& entry : files::directory_iterator{name, error}) {
        if (kind_of_file(entry.path()) == FileKind::bundle) {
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

/// The recorded plan; nothing if this build cannot parse it.
std::optional<std::vector<Element>> read_plan(const Scenario& scenario,
                                              const reports::Repro& repro) {
    auto plan = parse_faults(
        scenario,
        {std::from_range, repro.plan | std::views::transform(&reports::Repro::PlanElement::json)});
    if (!plan) {
        return std::nullopt;
    }
    for (auto&& [element, recorded] : std::views::zip(*plan, repro.plan)) {
        element.scripted = !recorded.drawn;
    }
    return std::move(*plan);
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

Subject bundle_subject(const std::string& name) {
    files::path const path = repro_of(name);
    Text const read = value_or_fail(read_text(path.string()), ExitCode::cannot_judge,
                                    "cannot read " + path.string());
    std::expected<reports::Repro, std::string> repro = reports::parse_repro(read.text);
    if (!repro) {
        fail_with(ExitCode::cannot_judge, "{}:{}", path.string(), repro.error());
    }
    // Relative paths inside the scenario start at the folder that it came from.
    std::string const origin =
        repro->scenario_path.empty()
            ? (path.parent_path() / (repro->scenario_name + ".json")).string()
            : split_child(repro->scenario_path).path;
    ParseOutcome outcome = parse_scenario_text(origin, repro->scenario_json);
    if (!outcome.scenario) {
        fail_with(ExitCode::cannot_judge, "this build cannot read the scenario in {}\n{}",
                  path.string(), render_text(outcome.diagnostics, 1));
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
            fail_with(ExitCode::cannot_judge, "this build cannot read the recorded plan");
        }
    }
    subject.repro = std::move(*repro);
    return subject;
}

/// If the folder, which is no bundle itself, has bundles below it, names a few and fails.
void refuse_folder_of_bundles(const std::string& folder) {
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
    if (!found.empty()) {
        fail_with(ExitCode::usage, "{} is no bundle itself; below it are\n    {}", folder,
                  fmt::join(found, "\n    "));
    }
}

}  // namespace

std::expected<std::vector<Element>, std::string> parse_faults(
    const Scenario& scenario, const std::vector<std::string>& faults) {
    Scenario bare = scenario;
    bare.faults.script.clear();
    bare.faults.random.clear();
    bare.faults.swarm = false;
    bare.regressions.clear();
    bare.plant.clear();
    bare.expect = ExpectSpec{};
    bare.expect.holds = {"safety"};  // the parser accepts this with any workload and faults
    std::string text = write_scenario(bare);
    std::string const from = "\"faults\": {";
    std::size_t const at = text.find(from);
    if (at == std::string::npos) {
        return std::unexpected{"the scenario takes no faults"};
    }
    text.insert(at + from.size(), fmt::format("\"script\": [\n{}\n], ", fmt::join(faults, ",\n")));
    ParseOutcome const outcome = parse_scenario_text(scenario.path, text);
    if (!outcome.scenario || outcome.scenario->faults.script.size() != faults.size()) {
        return std::unexpected{render_text(outcome.diagnostics, 1)};
    }
    return std::vector<Element>{std::from_range, outcome.scenario->faults.script};
}

std::optional<PatchFile> Subject::patch() const {
    if (!repro || repro->patch.empty()) {
        return std::nullopt;
    }
    return value_or_fail(parse_patch(repro->mutant + ".patch", repro->patch, Origin::outside),
                         ExitCode::cannot_judge, name);
}

std::string Subject::patch_option() const {
    // build_patched() leaves a copy beside its program.
    return patch() ? " --patch " + shell_quoted(files::path{own_executable()}
                                                    .replace_filename(repro->mutant + ".patch")
                                                    .string())
                   : "";
}

void Subject::hand_over(const std::vector<std::string>& arguments) const {
    if (std::optional<PatchFile> const bug = patch(); !bug) {
        brokersim::hand_over(scenario, arguments);
    } else if (planted_mutant() != bug->name) {
        std::string const program = build_patched(*bug);
        become_executable(program, arguments);
        fail_with(ExitCode::environment, "cannot start {}", program);
    }
}

std::string Subject::reproducing_path() const {
    if (!repro || !repro->patch.empty()) {
        return repro ? "" : name;
    }
    std::optional<Scenario> const now = parse_scenario(repro->scenario_path).scenario;
    return !plan && now && now->hash == scenario.hash ? repro->scenario_path : "";
}

std::optional<Recalled> Subject::recalled() const {
    if (!repro || repro->source != source_id().source) {
        return std::nullopt;
    }
    Recalled known{repro->trace_hash, repro->signature};
    if (!repro->fewest_faults_are.empty()) {
        known.needed = {.is_minimal = repro->fewest_faults_are == "needed",
                        .ids = repro->fewest_faults};
    }
    return known;
}

std::string Subject::as_typed() const {
    return folder.empty() ? typed_run(name, seed) : shell_quoted(name);
}

RunStory tell_run(const Subject& subject, RunOptions options) {
    RunStory story;
    options.timeline = &story.timeline;
    story.result = run_subject(subject, options);
    story.has_diverged = subject.repro && subject.repro->trace_hash != story.result.trace_hash;
    if (story.has_diverged) {
        warn(
            "this build plays another run than the bundle recorded; `replay` shows where they "
            "diverge");
    }
    return story;
}

Investigation investigate(const Subject& subject, InvestigateFor purpose, RunStory& story) {
    std::string const kept =
        subject.folder.empty() ? ""
                               : read_bytes(subject.folder + "/" + investigation_file).value_or("");
    std::optional<Investigation> recalled =
        recall_investigation(kept, source_id().source, story.result);
    return recalled ? std::move(*recalled)
                    : investigate(subject.scenario, story.timeline, purpose, story.result);
}

std::uint32_t find_message(const reports::Timeline& timeline, const std::string& id) {
    std::optional<std::uint32_t> const message = timeline.find(reports::upgrade_message_id(id));
    if (!message) {
        fail_with(
            ExitCode::usage,
            "there is no message {} in this run. An id is PRODUCER/NUMBER: producers from 1 to "
            "{}, numbers from 0",
            id, timeline.messages.empty() ? 0 : timeline.messages.back().producer);
    }
    return *message;
}

FileKind kind_of_file(const std::string& path) {
    constexpr std::size_t enough = 4096;
    if (std::error_code error; !files::is_regular_file(path, error)) {
        return FileKind::unknown;
    }
    return kind_of(read_text(path, enough).value_or(Text{}).text);
}

bool is_bundle(const std::string& name) {
    return !repro_of(name).empty();
}

Subject find_subject(const SubjectWords& words) {
    const auto& [name, seed, json] = words;
    if (is_bundle(name)) {
        Subject recorded = bundle_subject(name);
        recorded.json = json;
        // Only the executable without a planted bug warns. It passes its command line on to the one
        // with the bug, which would repeat the warning.
        if (seed && *seed != recorded.seed && planted_mutant().empty()) {
            warn("--seed is ignored: the bundle has the seed {}", seed_text(recorded.seed));
        }
        return recorded;
    }
    refuse_folder_of_bundles(name);
    std::string const path = scenario_file(name);
    Text const read = value_or_fail(text_of_file(split_child(path).path), ExitCode::cannot_judge,
                                    "cannot read " + name);
    if (std::string_view const other = describe(kind_of(read.text)); !other.empty()) {
        fail_with(ExitCode::usage, "{} is {}", name, other);
    }
    Subject subject{.scenario = require_scenario(path, json), .name = path, .json = json};
    if (!seed && subject.scenario.run.seed_list.size() != 1) {
        fail_with(ExitCode::usage, "{} is a scenario, not a bundle: it needs --seed", name);
    }
    tell_first_child(path);
    subject.seed = seed ? *seed : subject.scenario.run.seed_list.front();
    return subject;
}

ExitCode observe(const SubjectWords& words, const std::vector<std::string>& arguments,
                 const std::function<ExitCode(const Subject&)>& work,
                 const std::function<ExitCode(const Subject&)>& on_timeout) {
    Subject const subject = find_subject(words);
    subject.hand_over(arguments);
    if (subject.is_unseen()) {
        fail_with(ExitCode::unsupported,
                  "this run ends its process ({}), so it cannot be observed; use `replay`",
                  subject.repro->signature);
    }
    auto const on_hang = [&](const ProcessEnd& end) -> ExitCode {
        if (end.is_timed_out) {
            return on_timeout(subject);
        }
        fail_with(ExitCode::unsupported,
                  "the run with seed {} hangs, so it cannot be observed; use `replay`\n  {}",
                  seed_text(end.at.seed), end.text);
    };
    return supervise([&] { return work(subject); }, on_hang);
}

RunResult run_subject(const Subject& subject, RunOptions options) {
    RunTimer timer{subject.seed, subject.scenario.run.wall_limit.nanoseconds(),
                   RunTimer::AtLimit::keep_running};
    options.watch = &timer;
    options.plan = subject.recorded_plan();
    options.recalled = subject.recalled();
    return run_once(subject.scenario, subject.seed, options);
}

}  // namespace brokersim
