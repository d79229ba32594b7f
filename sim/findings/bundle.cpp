// Repeats a failed run twice: once for its story, and once to investigate it.
#include "sim/findings/bundle.h"

#include "faults/fault.h"
#include "files/escape.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/lanes.h"
#include "reports/history/json_fields.h"
#include "reports/pages/run_page.h"
#include "reports/results/results.h"
#include "scenarios/writer.h"
#include "sim/findings/run_text.h"
#include "sim/planted/mutant.h"
#include "sim/run/scripted_plan.h"
#include "sim/trace.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr std::size_t bundle_bytes_max = std::size_t{8} << 20U;
constexpr std::size_t named_messages_max = 10'000;

/// The command-line words that name the run: its scenario and seed, which work on every machine. A
/// scenario made while shrinking has no file, and none names a patch, so then the words name the
/// bundle.
std::string subject_of(const BundleOf& of, const files::path& root, const files::path& folder) {
    return of.path.empty() || !of.patch.empty()
               ? shell_quoted((root.filename() / folder.lexically_relative(root)).string())
               : typed_run(of.path, of.seed);
}

/// The scenario with its fault plan as a script, for a person to read, run and change.
std::string scripted_scenario(const BundleOf& of, const RunResult& result) {
    Scenario scripted = with_script(of.scenario, result.plan, of.seed);
    scripted.name = "scenario";  // matches the file name scenario.json
    return write_scenario(scripted);
}

reports::Repro make_repro(const BundleOf& of, const RunResult& result,
                          const reports::Timeline& timeline, const SourceId& id = source_id()) {
    reports::Repro repro;
    repro.scenario_name = of.scenario.name;
    repro.scenario_path = of.path;
    Scenario recorded = of.scenario;
    recorded.regressions.clear();
    repro.scenario_json = write_scenario(recorded);
    repro.scenario_hash = fmt::format("{:016x}", of.scenario.hash);
    repro.seed = of.seed;
    repro.source = id.source;
    repro.commit = id.commit;
    repro.dirty = id.dirty;
    repro.build = id.build;
    repro.mutant = of.patch.empty() ? mutant_name(of.scenario.plant) : of.patch_name;
    repro.patch = of.patch;
    for (const Element& element : result.plan) {
        repro.plan.push_back(reports::Repro::PlanElement{
            reports::canonical_json(write_element(element)), !element.scripted});
    }
    repro.trace_hash = result.trace_hash;
    repro.checkpoint_every = Trace::checkpoint_every;
    repro.checkpoints = result.checkpoints;
    repro.events = result.events;
    repro.virtual_ns = result.virtual_ns;
    repro.verdict = name_of(result.verdict);
    repro.violated = result.violated;
    repro.signature = result.signature;
    repro.signature_version = reports::signature_version;
    repro.failed_at = result.diagnosis.event;
    std::span const affected{result.diagnosis.messages};
    for (std::uint32_t const message :
         affected.first(std::min(affected.size(), named_messages_max))) {
        repro.messages.push_back(timeline.message_id(message));
    }
    repro.summary = failure_sentence(result);
    for (const FaultLine& fault : result.faults) {
        repro.faults.push_back(reports::Repro::FaultRow{fault.id, std::string{name_of(fault.kind)},
                                                        fault.target, fate_text(fault.fate)});
    }
    if (const std::optional<reports::NeededFaults>& needed = result.diagnosis.needed) {
        repro.fewest_faults_are = needed->is_minimal ? "needed" : "sufficient";
        repro.fewest_faults = needed->ids;
    }
    return repro;
}

using BundleFiles = std::vector<std::pair<const char*, std::string>>;  // name and content

std::optional<reports::Repro> repro_in(const files::path& folder) {
    auto const text = read_text((folder / "repro.json").string());
    auto repro = reports::parse_repro(text ? text->text : "");
    return repro ? std::optional{std::move(*repro)} : std::nullopt;
}

/// Chooses the bundle's folder. Scenarios share their default seeds, and one bug fails many of
/// them, so a bundle replaces only a bundle of the same scenario (which may have been edited or
/// moved).
files::path folder_for(const files::path& root, const reports::Repro& repro) {
    files::path folder =
        root /
        reports::signature_folder(repro.signature.empty() ? repro.verdict : repro.signature) /
        fmt::format("{:016x}", repro.seed);
    std::optional<reports::Repro> const earlier = repro_in(folder);
    if (earlier && (earlier->scenario_name != repro.scenario_name ||
                    (earlier->scenario_path != repro.scenario_path &&
                     earlier->scenario_hash != repro.scenario_hash))) {
        folder +=
            fmt::format("-{:016x}", broker::hash_text(repro.scenario_name + repro.scenario_path));
    }
    return folder;
}

std::expected<std::string, std::string> write_files(const files::path& folder,
                                                    const reports::Repro& recorded,
                                                    const BundleFiles& others) {
    std::error_code error;
    files::create_directories(folder, error);
    if (error) {
        return std::unexpected(fmt::format("{}: {}", folder.string(), error.message()));
    }
    if (auto const earlier = repro_in(folder);
        earlier && earlier->scenario_hash != recorded.scenario_hash) {
        // The existing shrunk.json belongs to an older version of the scenario.
        files::remove(folder / "shrunk.json", error);
    }
    std::string const repro = reports::to_json(recorded);
    std::size_t used = repro.size();
    std::expected<void, std::string> written;
    for (const auto& [name, text] : others) {
        if (text.empty() || used + text.size() > bundle_bytes_max) {
            files::remove(folder / name, error);  // an earlier run with this seed may have left it
        } else if (written) {
            used += text.size();
            written = write_file((folder / name).string(), text);
        }
    }
    written = written ? write_file((folder / "repro.json").string(), repro) : written;
    if (!written) {
        return std::unexpected(
            fmt::format("cannot write {}: {}", folder.string(), written.error()));
    }
    return folder.string();
}

/// Builds all files of the bundle except repro.json.
BundleFiles files_of(const BundleOf& of, RunResult& result, const reports::Timeline& timeline,
                     const std::string& history, PageExtras extras) {
    Investigation const found = investigate(of.scenario, timeline, InvestigateFor::bundle, result);
    reports::LaneFilter lanes;
    if (!result.diagnosis.messages.empty()) {
        lanes.messages = {result.diagnosis.messages.front()};
    }
    // All of these can be made again from repro.json. The most useful come first, because files
    // that exceed the size limit are left out.
    return {{"tree.diff", source_id().diff},
            {"scenario.json", scripted_scenario(of, result)},
            {"failure.txt", failure_text(result)},
            {"explain.txt", reports::explain_text(timeline, result.diagnosis)},
            {"report.txt", report_text(result)},
            {"events.txt", found.events},
            {"timeline.txt", reports::lanes_text(timeline, lanes)},
            {"report.html", page_of(of, result, timeline, found.states, extras)},
            {"trace.hash", reports::encode_marks(found.marks)},
            {"history.jsonl", history},
            {investigation_file, investigation_json(found, result, source_id().source)}};
}

}  // namespace

std::string page_of(const BundleOf& of, const RunResult& result, const reports::Timeline& timeline,
                    std::string_view states, const PageExtras& extras) {
    reports::Repro const repro = make_repro(of, result, timeline);
    std::string story;
    if (result.verdict == RunVerdict::fail) {
        story = reports::explain_text(timeline, result.diagnosis);
    }
    std::string headline = result.judged ? headline_of(result) : "";
    if (result.verdict == RunVerdict::void_run && !result.void_reasons.empty()) {
        headline = result.void_reasons.front();
    } else if (result.verdict == RunVerdict::inconclusive && !result.inconclusive_reasons.empty()) {
        headline = result.inconclusive_reasons.front();
    }
    bool const is_harmless = result.judged && result.judgement.anomalies.empty();
    return reports::run_page(reports::RunPage{
        repro, timeline, result.diagnosis, story, report_text(result), extras.subject, headline,
        extras.futures, extras.suspects, is_harmless, excuses_of(result), result.send_rates,
        result.ack_gap, extras.campaign, states});
}

std::string campaign_page_from(const std::string& bundle) {
    constexpr int depth_max = 4;  // CAMPAIGN/findings/[VARIATION/]SIGNATURE/SEED
    std::error_code error;
    files::path folder = files::weakly_canonical(files::absolute(bundle, error), error);
    std::string up = "../";
    for (int depth = 1; depth <= depth_max; ++depth, up += "../") {
        bool const is_findings = folder.filename() == "findings";
        folder = folder.parent_path();
        if (is_findings && (files::exists(folder / "manifest.json", error) ||
                            files::exists(folder / "report.html", error))) {
            return up + "report.html";
        }
    }
    return "";
}

WrittenBundle write_bundle(const std::string& root, const BundleOf& of) {
    reports::Timeline timeline;
    std::string history;
    RunOptions options;
    options.timeline = &timeline;
    options.history_json = of.repro_only ? nullptr : &history;
    options.history_bytes_max = bundle_bytes_max;
    options.excerpt.emplace();
    options.full_report = true;
    options.find_needed_faults = !of.repro_only;
    options.plan = of.plan;
    RunResult result = run_once(of.scenario, of.seed, options);
    reports::Repro const repro = make_repro(of, result, timeline);
    files::path const folder = folder_for(root, repro);
    BundleFiles const others = of.repro_only ? BundleFiles{}
                                             : files_of(of, result, timeline, history,
                                                        {.subject = subject_of(of, root, folder),
                                                         .campaign = campaign_page_from(folder)});
    return {write_files(folder, repro, others), std::move(result)};
}

std::expected<std::string, std::string> write_unseen_bundle(const std::string& root,
                                                            const BundleOf& of,
                                                            const reports::SeedResult& seed,
                                                            const SourceId& source) {
    RunResult const planned{.verdict = RunVerdict::fail,
                            .violated = seed.violated,
                            .signature = seed.signature,
                            .plan = drawn_run(of.scenario, of.seed).plan};
    reports::Repro repro = make_repro(of, planned, {}, source);
    repro.summary = seed.summary;
    return write_files(folder_for(root, repro), repro, {{"tree.diff", source.diff}});
}

std::uintmax_t trim_bundle(const std::string& folder, std::uintmax_t room) {
    std::uintmax_t used = 0;
    std::vector<files::path> others;
    std::error_code error;
    for (const files::directory_entry& entry : files::directory_iterator{folder, error}) {
        used += entry.file_size(error);
        if (entry.path().filename() != "repro.json") {
            others.push_back(entry.path());
        }
    }
    if (used <= room) {
        return used;
    }
    for (const files::path& other : others) {
        files::remove(other, error);
    }
    return files::file_size(files::path{folder} / "repro.json", error);
}

}  // namespace brokersim
