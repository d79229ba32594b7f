// Renders a summary as JUnit XML: findings and other problems of the campaign become failed cases.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "reports/pages/campaign_words.h"
#include "reports/results/bugs.h"
#include "reports/results/summary.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace brokersim::reports {
namespace {

/// The failures of one bug.
struct Case {
    const SummaryBug* bug = nullptr;
    const SeedResult* seed = nullptr;  // the representative seed, as in the other reports
    bool known = false;
    std::vector<const SeedResult*> more;
};

struct Suite {
    std::uint64_t held = 0;
    std::vector<const Case*> cases;
    /// For each signature, the number of this suite's failed seeds that are reported under a test
    /// case of another suite.
    std::map<std::string, std::uint64_t> elsewhere;
};

/// The cases, in the order of the bugs.
std::vector<Case> cases_of(const Summary& summary, const std::vector<SeedResult>& seeds) {
    std::vector<Case> cases;
    std::map<std::pair<std::string, std::string>, std::size_t> by_row;
    for (const SummaryBug& bug : summary.bugs) {
        for (const SummaryFinding& finding : bug.findings) {
            by_row[{finding.row.signature, finding.row.symptom}] = cases.size();
        }
        cases.push_back(Case{&bug, &bug.example(), bug.is_tolerated(), {}});
    }
    for (const SeedResult& seed : seeds) {
        auto const place = by_row.find({seed.signature, first_symptom(seed)});
        if (!is_finding(seed) || place == by_row.end()) {
            continue;
        }
        Case& one = cases[place->second];
        if (seed.k != one.seed->k || seed.scenario_hash != one.seed->scenario_hash) {
            one.more.push_back(&seed);
        }
    }
    return cases;
}

/// Lists the other seeds of a case: "3 more seeds fail alike: 0x1, 0x2, 0x3".
std::string more_text(const Case& one) {
    constexpr std::size_t listed_max = 20;
    if (one.more.empty()) {
        return "";
    }
    std::string text =
        fmt::format("\n{} more seed{} fail{} alike:", one.more.size(),
                    one.more.size() == 1 ? "" : "s", one.more.size() == 1 ? "s" : "");
    for (std::size_t i = 0; i < std::min(one.more.size(), listed_max); ++i) {
        const SeedResult& seed = *one.more[i];
        text += fmt::format("{} {:#x}{}", i == 0 ? "" : ",", seed.seed,
                            seed.scenario == one.seed->scenario ? "" : " of " + seed.scenario);
    }
    return text + (one.more.size() > listed_max ? ", .." : "");
}

std::string case_text(const Summary& summary, const std::string& suite, const Case& one) {
    const SeedResult& seed = *one.seed;
    std::string text = fmt::format(
        "  <testcase classname=\"{}\" name=\"seed {:#x}\">\n"
        "   <properties><property name=\"seed\" value=\"{:#x}\"/>"
        "<property name=\"source\" value=\"{}\"/>"
        "<property name=\"trace_hash\" value=\"{:016x}\"/>"
        "<property name=\"signature\" value=\"{}\"/>"
        "<property name=\"bug\" value=\"{}\"/></properties>\n",
        escape_xml(suite), seed.seed, seed.seed, escape_xml(summary.manifest.source),
        seed.trace_hash, escape_xml(seed.signature), escape_xml(one.bug->name()));
    if (one.known) {
        text += fmt::format("   <skipped message=\"known: {}\"/>\n", escape_xml(seed.signature));
    } else {
        text +=
            fmt::format("   <failure message=\"{}\">{}\n{}{}\nto tolerate it: {}</failure>\n",
                        escape_xml(seed.signature),
                        escape_xml(repro_command(summary.manifest, seed)), escape_xml(seed.summary),
                        escape_xml(more_text(one)), escape_xml(known_entry(summary, *one.bug)));
    }
    return text + "  </testcase>\n";
}

}  // namespace

std::string junit_xml(const Summary& summary, const Merge& merge) {
    std::map<std::string, Suite> suites;
    for (const auto& [number, chunk] : merge.chunks()) {
        suites[chunk.scenario].held += chunk.expected;
    }
    std::vector<SeedResult> const seeds = merge.seeds();
    std::vector<Case> const cases = cases_of(summary, seeds);
    for (const Case& one : cases) {
        suites[one.seed->scenario].cases.push_back(&one);
        for (const SeedResult* const seed : one.more) {
            if (seed->scenario != one.seed->scenario) {
                ++suites[seed->scenario].elsewhere[one.seed->signature];
            }
        }
    }
    std::string xml =
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"brokersim\">\n";
    auto const head = [&](const std::string& name, std::size_t tests, std::size_t failures,
                          std::size_t skipped) {
        broker::append_text(
            xml, " <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" skipped=\"{}\">\n",
            escape_xml(name), tests, failures, skipped);
    };
    for (const auto& [name, suite] : suites) {
        auto const skipped = static_cast<std::size_t>(std::count_if(
            suite.cases.begin(), suite.cases.end(), [](const Case* one) { return one->known; }));
        head(name, suite.cases.size() + suite.elsewhere.size() + 1, suite.cases.size() - skipped,
             skipped + suite.elsewhere.size());
        broker::append_text(xml, "  <testcase classname=\"{}\" name=\"{} seeds held\"/>\n",
                            escape_xml(name), suite.held);
        for (const Case* const one : suite.cases) {
            xml += case_text(summary, name, *one);
        }
        for (const auto& [signature, failed] : suite.elsewhere) {
            broker::append_text(xml,
                                "  <testcase classname=\"{}\" name=\"{} seeds failed\"><skipped "
                                "message=\"listed in another suite: {}\"/></testcase>\n",
                                escape_xml(name), failed, escape_xml(signature));
        }
        xml += " </testsuite>\n";
    }
    std::vector<Problem> const problems = problems_of(summary);
    if (!problems.empty()) {
        head("campaign", problems.size(), problems.size(), 0);
        for (const Problem& problem : problems) {
            broker::append_text(xml,
                                "  <testcase classname=\"campaign\" name=\"{}\"><failure "
                                "message=\"{}\"/></testcase>\n",
                                escape_xml(problem.name), escape_xml(problem.text));
        }
        xml += " </testsuite>\n";
    }
    return xml + "</testsuites>\n";
}

}  // namespace brokersim::reports
