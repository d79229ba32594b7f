// Renders a summary as GitHub annotations.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "reports/pages/campaign_words.h"
#include "reports/results/summary.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace brokersim::reports {
namespace {

constexpr std::size_t annotations_max = 10;  // GitHub shows no more of a kind per step

/// One GitHub error annotation. file: empty if the error concerns no file.
std::string annotation(std::string_view file, std::string_view title, std::string_view text) {
    return fmt::format(
        "::error {}title={}::{}\n",
        file.empty() ? "" : fmt::format("file={},line=1,col=1,", escape_annotation(file, true)),
        escape_annotation(title, true), escape_annotation(text, false));
}

}  // namespace

std::string annotations(const Summary& summary) {
    std::vector<std::string> errors;
    for (const SummaryBug& bug : summary.bugs) {
        if (bug.is_tolerated()) {
            continue;
        }
        const SeedResult& seed = bug.example();
        auto const file = summary.scenario_files.find(seed.scenario_hash);
        errors.push_back(annotation(
            file == summary.scenario_files.end() ? "" : file->second, seed.signature,
            fmt::format("{} {}, in {} seeds. {}\n{}\nto tolerate it: {}", label_of(bug), bug.name(),
                        bug.runs, seed.summary, repro_command(summary.manifest, seed),
                        known_entry(summary, bug))));
    }
    for (const Problem& problem : problems_of(summary)) {
        // Pinned failures go first. Other problems go last, since many gaps could crowd out the
        // findings.
        errors.insert(problem.file.empty() ? errors.end() : errors.begin(),
                      annotation(problem.file, problem.name, problem.text));
    }
    std::size_t const shown = std::min(errors.size(), annotations_max);
    std::string text = fmt::to_string(fmt::join(std::span{errors}.first(shown), ""));
    if (errors.size() > shown) {
        broker::append_text(text, "{} more in the summary\n", errors.size() - shown);
    }
    return text;
}

}  // namespace brokersim::reports
