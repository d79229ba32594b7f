// Renders a summary as JUnit XML: findings and other problems of the campaign become failed cases.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "reports/pages/campaign_words.h"
#include "reports/results/summary.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace brokersim::reports {
namespace {

/// A suite whose cases keep their names from one campaign to the next.
class Suite {
public:
    enum class State : std::uint8_t { passed, failed, skipped };

    explicit Suite(std::string name) : name_{std::move(name)} {}

    /// A name that the suite has already gets a number. inside: elements.
    void add(const std::string& name, State state, std::int64_t wall_ns, std::string_view inside) {
        names_.insert(name);
        std::size_t const uses = names_.count(name);
        broker::append_text(
            cases_, "  <testcase classname=\"{}\" name=\"{}{}\" time=\"{}\">{}</testcase>\n",
            escape_xml(name_), escape_xml(name), uses > 1 ? fmt::format(" ({})", uses) : "",
            seconds(wall_ns), inside);
        failures_ += state == State::failed ? 1U : 0U;
        skipped_ += state == State::skipped ? 1U : 0U;
        wall_ns_ += wall_ns;
    }

    [[nodiscard]] std::string xml() const {
        return names_.empty() ? ""
                              : fmt::format(
                                    " <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" "
                                    "skipped=\"{}\" time=\"{}\">\n{} </testsuite>\n",
                                    escape_xml(name_), names_.size(), failures_, skipped_,
                                    seconds(wall_ns_), cases_);
    }

private:
    static std::string seconds(std::int64_t ns) {
        return fmt::format("{:.3f}", static_cast<double>(ns) / 1e9);
    }

    std::string name_;
    std::string cases_;
    std::multiset<std::string> names_;
    std::size_t failures_ = 0;
    std::size_t skipped_ = 0;
    std::int64_t wall_ns_ = 0;
};

std::string property(std::string_view name, std::string_view value) {
    return fmt::format(R"(<property name="{}" value="{}"/>)", name, escape_xml(value));
}

/// Lists the other seeds of a bug: "3 more seeds fail alike: 0x1, 0x2, 0x3".
std::string more_text(const SummaryBug& bug) {
    constexpr std::size_t listed_max = 20;
    const SeedResult& example = bug.example();
    std::vector<std::string> more;
    for (const SeedResult* const other : bug.failures()) {
        bool const is_of_same = other->scenario == example.scenario;
        if (!is_of_same || other->seed != example.seed) {
            more.push_back(
                fmt::format("{:#x}{}", other->seed, is_of_same ? "" : " of " + other->scenario));
        }
    }
    if (more.empty()) {
        return "";
    }
    return fmt::format("\n{} more {} alike: {}{}", more.size(),
                       more.size() == 1 ? "seed fails" : "seeds fail",
                       fmt::join(std::span{more}.first(std::min(more.size(), listed_max)), ", "),
                       more.size() > listed_max ? ", .." : "");
}

void add_bug(Suite& suite, const Summary& summary, const SummaryBug& bug) {
    const SeedResult& seed = bug.example();
    std::string inside = fmt::format(
        "\n   <properties>{}{}{}{}{}{}</properties>\n   ", property("scenario", seed.scenario),
        property("seed", fmt::format("{:#x}", seed.seed)),
        property("source", summary.manifest.source),
        property("trace_hash", fmt::format("{:016x}", seed.trace_hash)),
        property("signature", seed.signature), property("bug", bug.name()));
    if (bug.is_tolerated()) {
        broker::append_text(inside, R"(<skipped message="known: {}"/>)",
                            escape_xml(seed.signature));
    } else {
        broker::append_text(
            inside, "<failure message=\"{}\">{}\n{}{}\nto tolerate it: {}</failure>",
            escape_xml(seed.signature), escape_xml(repro_command(summary.manifest, seed)),
            escape_xml(seed.summary), escape_xml(more_text(bug)),
            escape_xml(known_entry(summary, bug)));
    }
    std::int64_t wall_ns = 0;
    for (const SeedResult* const failure : bug.failures()) {
        wall_ns += failure->wall_ns;
    }
    suite.add(bug.name(), bug.is_tolerated() ? Suite::State::skipped : Suite::State::failed,
              wall_ns, inside + "\n  ");
}

/// The suite of each scenario has one case. Its failures stand in the suite of the bugs.
std::string scenario_suites(const Summary& summary) {
    std::map<std::string, ChunkResult> totals = summary.scenarios;
    for (const ChunkResult& canary : summary.canaries) {
        totals[canary.scenario].add(canary);
    }
    std::map<std::string, std::uint64_t> in_bugs;  // failed seeds, without the expected ones
    for (const SummaryBug& bug : summary.bugs) {
        for (const auto& [scenario, rate] : bug.record.rates) {
            in_bugs[scenario] += rate.failed;
        }
    }
    std::string xml;
    for (const auto& [name, total] : totals) {
        std::string inside = fmt::format(
            "<properties>{}{}</properties>", property("seeds_held", std::to_string(total.expected)),
            property("lost_legally", std::to_string(total.lost_legally)));
        if (in_bugs[name] > 0) {
            broker::append_text(inside, R"(<skipped message="{} failed: see the suite bugs"/>)",
                                count_of(in_bugs[name], "seed"));
        }
        Suite suite{name};
        suite.add("seeds", in_bugs[name] > 0 ? Suite::State::skipped : Suite::State::passed,
                  total.wall_ns, inside);
        xml += suite.xml();
    }
    return xml;
}

}  // namespace

std::string junit_xml(const Summary& summary) {
    Suite bugs{"bugs"};
    for (const SummaryBug& bug : summary.bugs) {
        add_bug(bugs, summary, bug);
    }
    Suite problems{"campaign"};
    for (const Problem& problem : problems_of(summary)) {
        problems.add(problem.name, Suite::State::failed, 0,
                     fmt::format(R"(<failure message="{}"/>)", escape_xml(problem.text)));
    }
    return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"brokersim\">\n" +
           scenario_suites(summary) + bugs.xml() + problems.xml() + "</testsuites>\n";
}

}  // namespace brokersim::reports
