// Merges results, writes the reports, and returns the exit code.
#include "sim/campaign/publish.h"

#include "faults/fault_type.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/text_input.h"
#include "files/varied_path.h"
#include "files/write_file.h"
#include "reports/pages/bug_card.h"
#include "reports/pages/campaign_page.h"
#include "reports/results/bundle.h"
#include "reports/results/store.h"
#include "reports/results/triage.h"
#include "scenarios/parser.h"
#include "sim/campaign/background.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/seed_plan.h"
#include "sim/findings/bundle.h"
#include "sim/planted/mutant.h"
#include "sim/process/exit_code.h"
#include "sim/process/own_executable.h"
#include "sim/process/print.h"
#include "sim/process/run_program.h"
#include "sim/runner/protocol.h"
#include "sim/runner/runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr std::size_t bundled_signatures_max = 250;
constexpr std::uintmax_t findings_bytes_max = std::uintmax_t{1} << 30U;

/// The example of every bug first, then the bugs' other findings.
std::vector<const reports::SummaryFinding*> findings_by_rank(const reports::Summary& summary) {
    std::vector<const reports::SummaryFinding*> findings;
    for (const reports::SummaryBug& bug : summary.bugs) {
        findings.push_back(&bug.findings.front());
    }
    for (const reports::SummaryBug& bug : summary.bugs) {
        for (const reports::SummaryFinding& finding : std::span{bug.findings}.subspan(1)) {
            findings.push_back(&finding);
        }
    }
    return findings;
}

/// Points the printed replay commands at the campaign's copy of a scenario if the original has been
/// edited or removed, or cannot be found from the working directory.
void name_kept_copies(const std::string& folder, reports::Summary& summary) {
    std::set<std::string> failed;
    for (const reports::SummaryFinding* const finding : findings_by_rank(summary)) {
        for (const reports::SeedResult& seed : finding->shortest()) {
            failed.insert(seed.scenario_hash);
        }
    }
    for (reports::CampaignScenario& one : summary.manifest.scenarios) {
        if (!failed.contains(one.hash)) {
            continue;
        }
        std::optional<Scenario> const now = parse_scenario(one.path).scenario;
        if (!now || fmt::format("{:016x}", now->hash) != one.hash) {
            one.path = kept_path(folder, summary.manifest, one.path);
        }
    }
}

/// Whether this process writes the seed's bundle. A shard writes bundles only for seeds that it
/// ran.
bool is_own(const reports::SeedResult& seed, const reports::Manifest& manifest, bool whole) {
    return whole || seed.k / reports::seeds_per_chunk % manifest.shards == manifest.shard;
}

/// Copies the seed's bundle from a shard's folder, and returns whether one had it. Writing it anew
/// would need the build that found it.
bool copy_bundle(const std::vector<std::string>& parts, const reports::SeedResult& seed,
                 const files::path& target) {
    for (const std::string& part : parts) {
        files::path const source = files::path{part} / reports::bundle_path(seed);
        std::error_code error;
        if (!files::exists(source / "repro.json", error)) {
            continue;
        }
        files::create_directories(target, error);
        files::copy(source, target,
                    files::copy_options::recursive | files::copy_options::overwrite_existing,
                    error);
        if (!error) {
            return true;
        }
        // The copy failed. Remove repro.json, which would mark the bundle as complete.
        files::remove(target / "repro.json", error);
        files::remove(target / "shrunk.json", error);  // a partial copy would never be replaced
    }
    return false;
}

/// Plays the seed again to write its bundle below `folder`. kept_in: see PublishOptions.
void replay_into_bundle(const files::path& folder, const std::string& kept_in,
                        const reports::Manifest& manifest, const reports::SeedResult& seed,
                        Runner& runner) {
    auto const scenario =
        std::ranges::find_if(manifest.scenarios, [&](const reports::CampaignScenario& one) {
            return one.hash == seed.scenario_hash && one.name == seed.scenario;
        });
    if (scenario == manifest.scenarios.end()) {
        return;
    }
    // For a planted bug, repro.json is enough.
    SeedRequest const request{
        .path = varied_path(kept_path(kept_in, manifest, scenario->path), seed.variation),
        .seed = seed.seed,
        .executable = seed.mutant.empty() ? own_executable() : mutant_executable(seed.mutant),
        .bug = seed.mutant,
        .bundles = folder / reports::bundles_root(seed),
        .repro_only = !seed.mutant.empty(),
        .shown_path = varied_path(scenario->path, seed.variation)};
    std::string error;
    if (!reports::is_unseen(seed) && !request.executable.empty()) {
        SeedOutcome const outcome = runner.play(request);
        error = outcome.end ? outcome.end->text : outcome.bundle_error;
    } else if (std::optional<Scenario> const kept = parse_scenario(request.path).scenario;
               kept && reports::is_unseen(seed)) {
        SourceId const source{manifest.source, manifest.commit, manifest.dirty, source_id().diff,
                              manifest.build};
        error = write_unseen_bundle(request.bundles, {*kept, request.shown_path, seed.seed}, seed,
                                    source)
                    .error_or("");
    }
    if (!error.empty()) {
        warn("no bundle was written: {}", error);
    }
}

/// Renames the bundle at this seed's path if it records a run of another campaign, as after an
/// earlier merge into the same folder.
void set_foreign_aside(const files::path& bundle, const reports::Manifest& manifest,
                       const reports::SeedResult& seed) {
    auto const text = read_text((bundle / "repro.json").string());
    auto const repro = reports::parse_repro(text ? text->text : "");
    if (!repro) {
        return;
    }
    // Also accept a bundle from the running build, because a merge writes missing bundles itself.
    bool const has_own_run = repro->trace_hash == seed.trace_hash ||
                             repro->source == manifest.source ||
                             repro->source == source_id().source;
    // The hash in a bundle includes the variation.
    bool const has_own_scenario = seed.variation.empty()
                                      ? repro->scenario_hash == seed.scenario_hash
                                      : repro->scenario_name == seed.scenario;
    if (has_own_scenario && has_own_run) {
        return;
    }
    std::error_code error;
    std::string aside;
    for (int number = 1; aside.empty() || files::exists(aside, error); ++number) {
        aside = fmt::format("{}-earlier-{}", bundle.string(), number);
    }
    files::rename(bundle, aside, error);
    say("{} is of another campaign: {}\n", bundle.string(),
        error ? error.message() : "moved to " + aside);
}

/// The seeds that get a bundle, the most useful first.
std::vector<reports::SeedResult> seeds_to_bundle(const reports::Summary& summary) {
    std::vector<const reports::SummaryFinding*> findings = findings_by_rank(summary);
    for (const reports::SummaryFinding& planted : summary.planted) {
        findings.push_back(&planted);
    }
    std::vector<reports::SeedResult> seeds;
    for (std::size_t rank = 0; rank < std::min(findings.size(), bundled_signatures_max); ++rank) {
        seeds.append_range(findings[rank]->shortest());
        if (rank < summary.bugs.size() && summary.bugs[rank].worst) {
            seeds.push_back(*summary.bugs[rank].worst);
        }
    }
    return seeds;
}

/// Writes the bundles of the findings. Returns how many are missing because the time ran out.
std::size_t write_bundles(const std::string& folder, const PublishOptions& options,
                          const reports::Manifest& manifest,
                          const std::vector<reports::SeedResult>& seeds) {
    Runner runner{{.jobs = 1}};
    std::size_t missing = 0;
    std::uintmax_t used = 0;
    std::int64_t const began = wall_clock_ns();
    for (const reports::SeedResult& seed : seeds) {
        files::path const target = files::path{folder} / reports::bundle_path(seed);
        if (!is_own(seed, manifest, options.whole)) {
            continue;
        }
        set_foreign_aside(target, manifest, seed);
        if (files::exists(target / "repro.json")) {
            continue;
        }
        if (wall_clock_ns() - began > options.bundles_ns || options.is_stopped()) {
            ++missing;
            continue;
        }
        if (!copy_bundle(options.merged.folders, seed, target)) {
            replay_into_bundle(folder, options.kept_in, manifest, seed, runner);
        }
        used +=
            trim_bundle(target.string(), findings_bytes_max - std::min(used, findings_bytes_max));
    }
    return missing;
}

/// For each new bug, and then for its other signatures, shrinks the shortest failing run while time
/// remains. Keeps the shrunk scenarios of earlier attempts.
void shrink_findings(const std::string& folder, const reports::Summary& summary,
                     const PublishOptions& options) {
    std::int64_t const began = wall_clock_ns();
    for (const reports::SummaryFinding* const finding : findings_by_rank(summary)) {
        const reports::SeedResult& seed = finding->example();
        std::string const bundle = reports::bundle_path(seed);
        files::path const shrunk = files::path{folder} / bundle / "shrunk.json";
        std::int64_t const left_s = (options.shrink_ns - (wall_clock_ns() - began)) / second_ns;
        bool const is_new = finding->state != reports::SummaryFinding::State::known;
        bool const own = is_own(seed, summary.manifest, options.whole);
        for (const std::string& part : options.merged.folders) {
            auto const bytes = read_bytes((files::path{part} / bundle / "shrunk.json").string());
            if (bytes && !files::exists(shrunk)) {
                (void)write_file(shrunk.string(), *bytes);  // atomic: the whole file or none
            }
        }
        bool const has_time = left_s > 0 && !options.is_stopped();
        if (!files::exists(shrunk) && is_new && own && !reports::is_unseen(seed) && has_time) {
            constexpr std::int64_t one_max_s = 60;
            run_captured({own_executable(), "shrink", (files::path{folder} / bundle).string(),
                          "--json", "--budget", std::to_string(std::min(left_s, one_max_s))},
                         {.stop = options.stop});
            if (options.is_stopped()) {
                // Shrinking was interrupted; a resumed campaign would take the file for finished.
                files::remove(shrunk);
            }
        }
    }
}

/// Replaces the tickets of an earlier report. Returns what is wrong; empty: nothing.
std::string write_tickets(const files::path& folder, const reports::Summary& summary) {
    std::error_code error;
    for (const files::directory_entry& old : files::directory_iterator{folder, error}) {
        auto const text = read_text(old.path().string(), reports::ticket_mark.size());
        if (text && text->text.starts_with(reports::ticket_mark)) {
            files::remove(old.path(), error);
        }
    }
    for (const auto& [file, markdown] : reports::tickets_of(summary)) {
        files::create_directories(folder, error);
        if (auto const written = write_file((folder / file).string(), markdown); !written) {
            return fmt::format("tickets/{}: {}", file, written.error());
        }
    }
    return "";
}

ExitCode code_of(const reports::Summary& summary) {
    constexpr std::array by_kind = {ExitCode::finding, ExitCode::nondeterminism,
                                    ExitCode::incomplete, ExitCode::nothing_ran,
                                    ExitCode::inconclusive};
    ExitCode code =
        summary.red_bugs() + summary.findings_lost > 0 ? ExitCode::finding : ExitCode::ok;
    for (const reports::Problem& problem : reports::problems_of(summary)) {
        code = worse(code, by_kind.at(std::to_underlying(problem.kind)));
    }
    if (!summary.troubles.empty() && !summary.holes.empty()) {
        code = worse(code, ExitCode::environment);
    }
    return code;
}

}  // namespace

void read_bundles(const std::string& folder, reports::Summary& summary) {
    for (reports::SummaryBug& bug : summary.bugs) {
        for (reports::SummaryFinding& finding : bug.findings) {
            std::string const bundle = reports::bundle_path(finding.example());
            if (auto const read = read_text(fmt::format("{}/{}/failure.txt", folder, bundle))) {
                finding.failure = read->text;
            }
            if (auto const read = read_text(fmt::format("{}/{}/shrunk.json", folder, bundle))) {
                finding.shrunk = bundle + "/shrunk.json";
                bug.smallest = bug.smallest.empty() ? read->text : bug.smallest;
            }
        }
    }
}

reports::Summary summary_of(const reports::Merge& merge, const reports::Manifest& manifest,
                            const PublishOptions& options) {
    reports::Summary summary = reports::summarise(merge, manifest, options.background,
                                                  holes_of(merge, manifest, options.whole));
    for (const std::string& path : unended_shards(merge, manifest, options.whole)) {
        summary.refused.push_back(path +
                                  ": its last line is missing: the campaign was killed or still "
                                  "runs, or the file is cut off");
    }
    summary.stopped = stopped_shards(merge, manifest, options.whole);
    std::vector<std::string> unplayed = manifest.pins;
    std::erase_if(unplayed, [&](const std::string& pin) { return merge.pins().contains(pin); });
    if (!unplayed.empty() && (options.whole || manifest.shard == 0)) {
        summary.stopped.push_back(fmt::format(
            "{} of {} pinned failures were not replayed, such as {}: --resume{} replays them",
            unplayed.size(), manifest.pins.size(), unplayed.front(),
            manifest.shards == 1 ? "" : " of part 1"));
    }
    // A single shard may rightly have no chunk, or only scenarios with planted bugs.
    if (!options.whole) {
        summary.nothing_ran =
            summary.chunks == 0 &&
            SeedPlan{manifest}.chunks_of(manifest.shard, manifest.shards) != std::uint64_t{0};
        // Only the merge of all shards can tell whether the campaign searched for new bugs.
        summary.never_searched = false;
    }
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        summary.scenario_files[one.hash] = split_child(one.path).path;
    }
    name_kept_copies(options.kept_in, summary);
    add_facts_of_checkout(summary);
    summary.not_simulated = what_is_missing([&](FaultKind kind) {
        return summary.sampled.faults.contains(std::string{name_of(kind)});
    });
    return summary;
}

namespace {

using Page = std::pair<const char*, std::string>;  // name and text

/// Writes the reports of a campaign, or none if they lack space. Returns what is wrong; empty:
/// nothing.
std::string write_reports(const files::path& folder, const std::vector<Page>& pages,
                          const reports::Merge& merge) {
    std::uintmax_t needed_bytes = 0;
    for (const auto& [name, text] : pages) {
        needed_bytes += text.size();
    }
    if (std::error_code unknown; files::space(folder, unknown).available < needed_bytes) {
        return std::make_error_code(std::errc::no_space_on_device).message();
    }
    std::string wrong = reports::write_store((folder / "merged.sqlite").string(), merge);
    if (!wrong.empty()) {
        return wrong;
    }
    for (const auto& [name, text] : pages) {
        if (auto const written = write_file((folder / name).string(), text); !written) {
            return fmt::format("{}: {}", name, written.error());
        }
    }
    return "";
}

}  // namespace

ExitCode publish(const std::string& folder, const reports::Merge& merge,
                 const reports::Manifest& manifest, const PublishOptions& options) {
    reports::Summary summary = summary_of(merge, manifest, options);
    std::size_t const missing = write_bundles(folder, options, manifest, seeds_to_bundle(summary));
    shrink_findings(folder, summary, options);
    files::path const base{folder};
    read_bundles(folder, summary);
    std::vector<Page> pages = {{"merged.jsonl", merge.lines()},
                               {"summary.md", reports::summary_markdown(summary)},
                               {"summary.json", reports::summary_json(summary)},
                               {"junit.xml", reports::junit_xml(summary)}};
    bool const is_merge = !options.merged.folders.empty();
    if (std::vector<std::string> const corpora =
            shard_corpora_in(is_merge ? options.merged.folders : std::vector{folder});
        !corpora.empty()) {
        pages.emplace_back(joined_corpus_file, write_corpus(gather_corpus(corpora)));
    }
    if (is_merge) {
        pages.emplace_back(last_merge_file, last_merge_json(folder, options.merged));
    }
    // report.html is written last, so that a kill cannot leave a merged report.html without
    // last-merge.json, from which `report` learns the inputs.
    pages.emplace_back("report.html", reports::campaign_page(summary));
    std::string wrong = write_reports(base, pages, merge);
    wrong = wrong.empty() ? write_tickets(base / "tickets", summary) : wrong;
    if (!is_merge && wrong.empty()) {
        std::error_code ignored;
        files::remove(base / last_merge_file, ignored);
    }
    say(reports::closing_text(summary, folder));
    if (missing > 0) {
        say("{} bundles are not written yet; to write them:\n    {} merge {}{}\n", missing,
            program_call(), shell_quoted(folder),
            options.known_path.empty() ? "" : " --known " + shell_quoted(options.known_path));
    }
    if (options.ci == "github") {
        print_bytes(reports::annotations(summary));
    }
    if (!wrong.empty()) {
        warn("cannot write the reports to {}: {}", folder, wrong);
        return worse(code_of(summary), ExitCode::environment);
    }
    std::string const readable = shell_quoted(folder);
    say("all of it: {0}/summary.md, or in a browser {0}/report.html\n", readable);
    return code_of(summary);
}

}  // namespace brokersim
