// Merges results, writes the reports, and returns the exit code.
#include "sim/campaign/publish.h"

#include "faults/not_simulated.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/text_input.h"
#include "files/varied_path.h"
#include "files/write_file.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/pages/bug_card.h"
#include "reports/pages/campaign_page.h"
#include "reports/results/store.h"
#include "scenarios/parser.h"
#include "scenarios/writer.h"
#include "sim/campaign/background.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/campaign_pins.h"
#include "sim/campaign/corpus_folder.h"
#include "sim/campaign/kept_scenarios.h"
#include "sim/harness/bundle.h"
#include "sim/harness/regress.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/seed_plan.h"
#include "sim/harness/subject.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"
#include "sim/process/own_executable.h"
#include "sim/process/run_program.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <set>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr std::size_t bundled_signatures_max = 250;
constexpr std::uintmax_t findings_bytes_max = std::uintmax_t{1} << 30U;

/// A run that kills its process cannot be observed. Its bundle only has what is needed to repeat
/// it.
void write_bare_bundle(const std::string& folder, const reports::Manifest& manifest,
                       const reports::SeedResult& seed, const std::string& kept,
                       const std::string& path) {
    ParseOutcome const outcome = parse_scenario(kept);
    if (!outcome.scenario) {
        return;
    }
    reports::Repro repro;
    repro.scenario_name = outcome.scenario->name;
    repro.scenario_path = path;
    repro.scenario_json = recorded_scenario(*outcome.scenario);
    repro.scenario_hash = fmt::format("{:016x}", outcome.scenario->hash);
    repro.seed = seed.seed;
    repro.source = manifest.source;
    repro.commit = manifest.commit;
    repro.dirty = manifest.dirty;
    repro.build = manifest.build;
    repro.mutant = seed.mutant;
    for (const Element& element : drawn_run(*outcome.scenario, seed.seed).plan) {
        repro.plan.push_back(reports::Repro::PlanElement{
            reports::canonical_json(write_element(element)), !element.scripted});
    }
    repro.verdict = seed.verdict;
    repro.violated = seed.violated;
    repro.signature = seed.signature;
    repro.signature_version = reports::signature_version;
    repro.summary = seed.summary;
    std::error_code error;
    files::create_directories(folder, error);
    if (!source_id().diff.empty()) {
        (void)write_file((files::path{folder} / "tree.diff").string(), source_id().diff);
    }
    std::string const path_of_repro = (files::path{folder} / "repro.json").string();
    if (auto const written = write_file(path_of_repro, reports::to_json(repro)); !written) {
        say(fmt::format("brokersim: cannot write {}: {}\n", path_of_repro, written.error()));
    }
}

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
        for (const reports::SeedResult& seed : finding->row.shortest) {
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

void replay_into_bundle(const files::path& folder, const std::string& kept_in,
                        const reports::Manifest& manifest, const reports::SeedResult& seed) {
    std::string path;
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        bool const its = one.hash == seed.scenario_hash && one.name == seed.scenario;
        path = its ? one.path : path;
    }
    if (path.empty()) {
        return;
    }
    std::string const kept = varied_path(kept_path(kept_in, manifest, path), seed.variation);
    path = varied_path(path, seed.variation);
    if (reports::is_unseen(seed)) {
        write_bare_bundle((folder / reports::bundle_path(seed)).string(), manifest, seed, kept,
                          path);
        return;
    }
    // Write the bundle in a child process, because the run may crash the process that plays it.
    std::string const executable =
        seed.mutant.empty() ? own_executable() : mutant_executable(seed.mutant);
    std::vector<std::string> words = {"bundle", kept,
                                      "--path", path,
                                      "--seed", fmt::format("{:#x}", seed.seed),
                                      "--out",  (folder / reports::bundles_root(seed)).string()};
    if (!seed.mutant.empty()) {
        // For a planted bug, write only repro.json, which is enough to replay the run.
        words.emplace_back("--repro-only");
    }
    if (!executable.empty()) {
        run_executable(executable, words);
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
    say(fmt::format("{} is of another campaign: {}\n", bundle.string(),
                    error ? error.message() : "moved to " + aside));
}

/// Writes the bundles of the findings. Returns how many are missing because the time ran out.
std::size_t write_bundles(const std::string& folder, const PublishOptions& options,
                          const reports::Manifest& manifest,
                          const std::vector<const reports::SignatureRow*>& rows) {
    std::size_t signatures = 0;
    std::size_t missing = 0;
    std::uintmax_t used = 0;
    std::int64_t const began = wall_clock_ns();
    for (const reports::SignatureRow* const row : rows) {
        if (++signatures > bundled_signatures_max) {
            break;
        }
        for (const reports::SeedResult& seed : row->shortest) {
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
                replay_into_bundle(folder, options.kept_in, manifest, seed);
            }
            used += trim_bundle(target.string(),
                                findings_bytes_max - std::min(used, findings_bytes_max));
        }
    }
    return missing;
}

/// For each new bug, and then for its other signatures, shrinks the shortest failing run while time
/// remains. Keeps the shrunk scenarios of earlier attempts.
void shrink_findings(const std::string& folder, const reports::Summary& summary,
                     const PublishOptions& options) {
    std::int64_t const began = wall_clock_ns();
    for (const reports::SummaryFinding* const finding : findings_by_rank(summary)) {
        const reports::SeedResult& seed = finding->row.shortest.front();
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
                         Streams::both, options.stop);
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
    ExitCode code = brokersim::code_of(summary.bad_pins);
    if (summary.nothing_ran) {
        code = worse(code, ExitCode::nothing_ran);
    }
    if (summary.proves_too_little()) {
        code = worse(code, ExitCode::inconclusive);
    }
    if (summary.is_incomplete()) {
        code = worse(code, ExitCode::incomplete);
    }
    if (!summary.troubles.empty() && !summary.holes.empty()) {
        code = worse(code, ExitCode::environment);
    }
    if (summary.red_bugs() > 0 || summary.findings_lost > 0 || !summary.canaries_found()) {
        code = worse(code, ExitCode::finding);
    }
    if (!summary.differences.empty()) {
        code = worse(code, ExitCode::nondeterminism);
    }
    return code;
}

}  // namespace

void read_bundles(const std::string& folder, reports::Summary& summary) {
    for (reports::SummaryBug& bug : summary.bugs) {
        for (reports::SummaryFinding& finding : bug.findings) {
            std::string const bundle = reports::bundle_path(finding.row.shortest.front());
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
    std::vector<std::string> const unplayed = unplayed_pins(manifest, merge);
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
    summary.not_simulated = what_is_missing(
        [&](FaultKind kind) { return summary.faults.contains(std::string{name_of(kind)}); });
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
    std::size_t missing = 0;
    if (options.bundles) {
        std::vector<const reports::SignatureRow*> rows;
        for (const reports::SummaryFinding* const finding : findings_by_rank(summary)) {
            rows.push_back(&finding->row);
        }
        reports::SignatureRow worst;  // follows the examples of the bugs
        for (const reports::SummaryBug& bug : summary.bugs) {
            if (bug.worst) {
                worst.shortest.push_back(*bug.worst);
            }
        }
        rows.insert(rows.begin() + std::ssize(summary.bugs), &worst);
        for (const reports::SignatureRow& row : summary.planted) {
            rows.push_back(&row);
        }
        missing = write_bundles(folder, options, manifest, rows);
        shrink_findings(folder, summary, options);
    }
    files::path const base{folder};
    read_bundles(folder, summary);
    std::vector<Page> pages = {{"merged.jsonl", merge.lines()},
                               {"summary.md", reports::summary_markdown(summary)},
                               {"summary.json", reports::summary_json(summary)},
                               {"junit.xml", reports::junit_xml(summary, merge)}};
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
        say(fmt::format(
            "{} bundles are not written yet; to write them:\n    {} merge {}{}\n", missing,
            program_call(), shell_quoted(folder),
            options.known_path.empty() ? "" : " --known " + shell_quoted(options.known_path)));
    }
    if (options.ci == "github") {
        print_bytes(reports::annotations(summary));
    }
    if (!wrong.empty()) {
        say(fmt::format("brokersim: cannot write the reports to {}: {}\n", folder, wrong));
        return worse(code_of(summary), ExitCode::environment);
    }
    std::string const readable = shell_quoted(folder);
    say(fmt::format("all of it: {0}/summary.md, or in a browser {0}/report.html\n", readable));
    return code_of(summary);
}

}  // namespace brokersim
