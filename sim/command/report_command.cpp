// Repeats a run with observers and draws it, or reads the results of a campaign.
#include "sim/command/report_command.h"

#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/pages/campaign_page.h"
#include "reports/results/summary.h"
#include "sim/campaign/merge_command.h"
#include "sim/command/inevitable.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/subject.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

namespace brokersim {
namespace {

namespace files = std::filesystem;

ExitCode write_page(const std::string& path, const std::string& page) {
    if (auto const written = write_file(path, page); !written) {
        say(fmt::format("brokersim: cannot write {}: {}\n", path, written.error()));
        return ExitCode::environment;
    }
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
    std::string const own = (files::path{command.subject} / "report.html").string();
    std::string const out = command.out.empty() ? own : command.out;
    auto const inputs = inputs_of_reports(command.subject);
    if (!inputs) {
        auto const page = read_bytes(own);
        say(fmt::format("brokersim: {}\n{}", inputs.error(),
                        page ? "this is the page that the merge wrote\n" : ""));
        return page ? write_page(out, *page) : ExitCode::incomplete;
    }
    auto const parts = read_parts(*inputs);
    if (!parts) {
        return parts.error();
    }
    reports::Summary summary = summary_of(parts->results, parts->manifest, parts->options);
    read_bundles(command.subject, summary);
    say(reports::closing_text(summary, command.subject));
    return worse(write_page(out, reports::campaign_page(summary, link_base(out, command.subject))),
                 parts->results.refused().empty() ? ExitCode::ok : ExitCode::incomplete);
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
    reports::Timeline timeline;
    RunOptions options;
    options.timeline = &timeline;
    options.excerpt.emplace();
    options.full_report = true;
    options.find_needed_faults = true;
    options.plan = subject.recorded_plan();
    RunResult const result = run_subject(subject, options);
    bool const diverged = warn_if_diverged(subject, result.trace_hash);
    std::string const again = subject.as_typed();
    std::string out = command.out;
    if (subject.folder.empty()) {
        std::string usual = fmt::format("{}-{:x}.html", subject.scenario.name, subject.seed);
        // A scenario generated from a matrix may have a slash in its name, as in the rate 100/s.
        std::ranges::replace(usual, '/', '-');
        out = out.empty() ? usual : out;
    } else if (out.empty()) {
        out = (files::path{subject.folder} / "report.html").string();
        if (diverged && !keep_recorded_page(out)) {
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
            decision =
                find_decision(subject, result, command.futures.value_or(usual_futures), stop);
            say(reports::futures_sentence(*decision) + "\n" + decision->deciding_lines);
        }
    }
    PageExtras extras;
    extras.futures = decision ? &*decision : nullptr;
    extras.suspects = suspects_of(subject);
    return worse(write_page(out, page_of(of, result, timeline, again, extras)),
                 decision && decision->is_stopped ? stop.exit_code() : ExitCode::ok);
}

}  // namespace

ExitCode report_command(const ReportCommand& command, const std::vector<std::string>& arguments) {
    if (files::exists(files::path{command.subject} / "manifest.json") ||
        was_merged(command.subject)) {
        return report_campaign(command);
    }
    std::expected<Subject, ExitCode> const subject =
        find_watched(command.subject, command.seed, false, arguments);
    if (!subject) {
        return subject.error();
    }
    return observe([&] { return report_run(*subject, command); });
}

}  // namespace brokersim
