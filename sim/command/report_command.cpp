// `brokersim report`: a finding, a run or a campaign as one HTML file.
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/pages/campaign_page.h"
#include "sim/campaign/merge_parts.h"
#include "sim/command/command_line.h"
#include "sim/command/futures.h"
#include "sim/findings/bundle.h"
#include "sim/findings/run_text.h"
#include "sim/process/print.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

namespace brokersim {
namespace {

struct ReportCommand {
    SubjectWords subject;                   // or the folder of a campaign
    bool inevitable = false;                // adds the failure-rate curve of `replay --inevitable`
    std::uint64_t futures = usual_futures;  // reruns per point of that curve
    std::string out;  // empty: report.html in the folder, or a file in the current one
};

namespace files = std::filesystem;

ExitCode write_page(const std::string& path, const std::string& page) {
    require_written(write_file(path, page), path);
    if (path != standard_output) {
        print_line(path);
    }
    return ExitCode::ok;
}

/// The path from the folder of `page` to `campaign`; empty if it is the same folder, or unknown.
std::string link_base(const std::string& page, const std::string& campaign) {
    std::error_code ignored;
    files::path const base =
        files::relative(campaign, files::absolute(page, ignored).parent_path(), ignored);
    return page == standard_output || base == "." ? "" : (base / "").string();
}

ExitCode report_campaign(const ReportCommand& command) {
    std::string const own = (files::path{command.subject.name} / "report.html").string();
    std::string const out = command.out.empty() ? own : command.out;
    auto const inputs = inputs_of_reports(command.subject.name);
    if (!inputs) {
        auto const page = read_bytes(own);
        say("brokersim: {}\n{}", inputs.error(),
            page ? "this is the page that the merge wrote\n" : "");
        return page ? write_page(out, *page) : ExitCode::incomplete;
    }
    MergedParts const parts = read_parts(*inputs);
    reports::Summary summary = summary_of(parts.results, parts.manifest, parts.options);
    read_bundles(command.subject.name, summary);
    say(reports::closing_text(summary, command.subject.name));
    return worse(
        write_page(out, reports::campaign_page(summary, link_base(out, command.subject.name))),
        parts.results.refused().empty() ? ExitCode::ok : ExitCode::incomplete);
}

/// The ranking that `locate` saved in the bundle; empty if there is none.
std::string suspects_of(const Subject& subject) {
    constexpr std::size_t enough = 64 * 1024;
    files::path const path = files::path{subject.folder} / suspects_file;
    std::error_code ignored;
    if (subject.folder.empty() || !files::is_regular_file(path, ignored)) {
        return "";
    }
    auto const read = read_text(path.string(), enough);
    return read ? read->text : "";
}

/// Renames an existing page to report.recorded.html, because this build does not reproduce the run
/// that it shows. Returns false and prints the reason if the rename fails.
bool keep_recorded_page(const files::path& page) {
    files::path const kept = page.parent_path() / "report.recorded.html";
    std::error_code error;
    if (!files::exists(page, error) || files::exists(kept, error)) {
        return true;
    }
    files::rename(page, kept, error);
    say(error ? fmt::format("brokersim: cannot write {}: {}\n", kept.string(), error.message())
              : fmt::format("the former page is now {}\n", kept.string()));
    return !error;
}

ExitCode report_run(const Subject& subject, const ReportCommand& command) {
    RunStory story = tell_run(
        subject, {.full_report = true, .excerpt = ExcerptOptions{}, .find_needed_faults = true});
    const auto& [result, timeline, has_diverged] = story;
    std::string const again = subject.as_typed();
    std::string out = command.out;
    if (subject.folder.empty()) {
        std::string usual = fmt::format("{}-{:x}.html", subject.scenario.name, subject.seed);
        // A scenario generated from a matrix may have a slash in its name, as in the rate 100/s.
        std::ranges::replace(usual, '/', '-');
        out = out.empty() ? usual : out;
    } else if (out.empty()) {
        out = (files::path{subject.folder} / "report.html").string();
        if (has_diverged && !keep_recorded_page(out)) {
            return ExitCode::environment;
        }
    }
    BundleOf const of{subject.scenario, subject.repro ? subject.repro->scenario_path : again,
                      subject.seed, subject.recorded_plan()};
    StopSignal const stop;
    std::optional<reports::FutureCurve> decision;
    if (result.verdict == RunVerdict::fail) {
        say(failure_text(result));
        if (command.inevitable) {
            decision = find_decision(subject, result, command.futures, stop);
            say(reports::futures_sentence(*decision) + "\n" + decision->deciding_lines);
        }
    }
    std::string const campaign = subject.folder.empty() ? "" : campaign_page_from(subject.folder);
    std::string const page =
        page_of(of, result, timeline, investigate(subject, InvestigateFor::page, story).states,
                {again, campaign.empty() ? "" : link_base(out, subject.folder) + campaign,
                 decision ? &*decision : nullptr, suspects_of(subject)});
    return worse(write_page(out, page),
                 decision && decision->is_stopped ? stop.exit_code() : ExitCode::ok);
}

}  // namespace

void add_report_command(CommandLine& line) {
    static ReportCommand report;
    CLI::App& command = line.add("report", "write a finding or a campaign as one HTML file", [&] {
        const std::string& name = report.subject.name;
        if (files::exists(files::path{name} / "manifest.json") || was_merged(name)) {
            return report_campaign(report);
        }
        return observe(report.subject, line.arguments,
                       [](const Subject& subject) { return report_run(subject, report); });
    });
    add_subject(command, report.subject,
                "a bundle, the folder of a campaign, or a scenario with --seed");
    CLI::Option* const with_curve =
        command.add_flag("--inevitable", report.inevitable,
                         "add the event after which the run fails, whatever follows");
    command
        .add_option("--seeds", report.futures, "runs of --inevitable for each event (default 40)")
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000}))
        ->needs(with_curve);
    command.add_option("--out", report.out, "output file (default: report.html in the folder)");
}

}  // namespace brokersim
