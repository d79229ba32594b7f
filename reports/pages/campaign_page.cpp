// Renders the findings first, then the coverage: canaries, faults, probes and checks.
#include "reports/pages/campaign_page.h"

#include "files/escape.h"
#include "reports/pages/page.h"
#include "reports/pages/untested_text.h"

#include <fmt/core.h>

#include <sstream>

namespace brokersim::reports {
namespace {

std::string verdict_of(const Summary& summary) {
    std::vector<Problem> const problems = problems_of(summary);
    std::string verdict = "no new finding";
    if (summary.red() > 0) {
        verdict = fmt::format("red signatures: {}", summary.red());
    } else if (!problems.empty()) {
        verdict = summary.is_incomplete() ? "incomplete" : "not passed";
    }
    std::string out = fmt::format("<h1><span class=\"verdict {}\">{}</span></h1>\n",
                                  summary.red() > 0 || !problems.empty() ? "bad" : "good", verdict);
    for (const Problem& problem : problems) {
        out += fmt::format("<p class=\"bad\">{}</p>\n", escape_xml(problem.line()));
    }
    std::istringstream caveats{caveats_text(summary)};
    for (std::string line; std::getline(caveats, line);) {
        out += fmt::format("<p>{}</p>\n", escape_xml(line));
    }
    return out;
}

std::string findings_of(const Summary& summary, const std::string& link_base) {
    if (summary.findings.empty()) {
        return "<p>No rule was violated in a scenario that must pass.</p>\n";
    }
    std::string out;
    for (const SummaryFinding& finding : summary.findings) {
        out += fmt::format(
            "<{0}><code>{1}</code> <span class=\"{2}\">{3}</span></{0}>\n<p>{4}{5} seeds. "
            "{6}</p>\n",
            finding.is_repeated ? "h4" : "h3", escape_xml(title_of(finding.row)),
            finding.state == SummaryFinding::State::known ? "soft" : "bad", name_of(finding.state),
            finding.is_repeated ? "Probably the same bug as above. " : "", finding.row.seeds,
            escape_xml(finding.note));
        for (const SeedResult& seed : finding.row.shortest) {
            bool const has_page = !is_unseen(seed) && seed.mutant.empty();
            out += fmt::format(
                "<p>{} <a href=\"{}/{}\">{} {:#x}</a></p>\n", escape_xml(seed.summary),
                escape_url_path(link_base) + escape_xml(bundle_path(seed)),
                has_page ? "report.html" : "repro.json", escape_xml(seed.scenario), seed.seed);
            out += html_command("to reproduce it", repro_command(summary.manifest, seed));
        }
    }
    return out;
}

std::string faults_of(const Summary& summary) {
    std::vector<std::vector<std::string>> rows;
    for (const auto& [kind, sums] : summary.faults) {
        rows.push_back({kind, fmt::format("{}", sums.elements.scheduled),
                        fmt::format("{}", sums.elements.effective), fmt::format("{}", sums.seeds),
                        fmt::format("{}", sums.seeds_effective)});
    }
    return html_table({"fault", "scheduled", "effective", "seeds with it", "seeds with an effect"},
                      rows);
}

std::string canaries_of(const Summary& summary) {
    std::vector<std::vector<std::string>> rows;
    for (const Canary& canary : summary.canaries) {
        rows.push_back(
            {canary.scenario, canary.mutant, fmt::format("{}", canary.seeds),
             canary.is_found() ? fmt::format("found in {}", canary.found) : "NOT FOUND"});
    }
    return html_table({"scenario", "planted bug", "seeds", "result"}, rows);
}

std::string list_of(const std::vector<std::string>& items) {
    std::string out = "<ul>";
    for (const std::string& item : items) {
        out += fmt::format("<li>{}</li>\n", escape_xml(item));
    }
    return out + "</ul>\n";
}

}  // namespace

std::string campaign_page(const Summary& summary, const std::string& link_base) {
    constexpr double nanoseconds_per_hour = 3.6e12;
    std::string body = verdict_of(summary);
    body += html_table(
        {"seeds", "passed", "failed", "void", "inconclusive", "virtual hours", "acknowledged"},
        {{fmt::format("{}", summary.seeds), fmt::format("{}", summary.passed),
          fmt::format("{}", summary.failed), fmt::format("{}", summary.voided),
          fmt::format("{}", summary.inconclusive),
          fmt::format("{:.1f}", static_cast<double>(summary.virtual_ns) / nanoseconds_per_hour),
          fmt::format("{}", summary.acked)}});
    body += html_section("Findings", findings_of(summary, link_base));
    if (!summary.canaries.empty()) {
        body += html_section("Planted bugs that had to be found", canaries_of(summary),
                             summary.canaries_found());
    }
    body += untested_html(summary.untested);
    body += html_section("Faults", faults_of(summary));
    if (!summary.probes_missed.empty()) {
        body += html_section("Never reached", list_of(summary.probes_missed));
    }
    if (std::vector<std::string> const never = never_made(summary.checks); !never.empty()) {
        body += html_section("Checks never made", list_of(never));
    }
    return html_page("brokersim campaign", body);
}

}  // namespace brokersim::reports
