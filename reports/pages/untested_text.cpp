// Renders the discovery curve and the lists of functions.
#include "reports/pages/untested_text.h"

#include "broker_core/base/append_text.h"
#include "reports/pages/page.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace brokersim::reports {
namespace {

std::string elapsed_text(std::int64_t elapsed_ns) {
    return fmt::format("{:.1f} s", static_cast<double>(elapsed_ns) / 1e9);
}

std::string function_lines(std::span<const UntestedFunction> functions, std::string_view indent) {
    std::string text;
    for (const UntestedFunction& function : functions) {
        broker::append_text(text, "{}{}\n", indent, text_of(function));
    }
    return text;
}

std::string reached_sentence(const Untested& untested) {
    return fmt::format(
        "runs reached {} of {} lines at which the broker branches{}; {} functions were never "
        "entered",
        untested.reached, untested.lines,
        untested.curve.empty()
            ? ""
            : ", the last new one after " + elapsed_text(untested.curve.back().elapsed_ns),
        std::ranges::count(untested.functions, false, &UntestedFunction::is_entered));
}

std::string changed_sentence(const Untested& untested) {
    std::size_t missed = 0;
    for (const UntestedFunction& function : untested.changed_functions) {
        missed += function.lines.size();
    }
    return missed == 0
               ? fmt::format("runs reached all {} changed lines", untested.changed)
               : fmt::format("no run reached {} of {} changed lines", missed, untested.changed);
}

}  // namespace

std::string untested_lines(const Untested& untested) {
    constexpr std::size_t shown_max = 10;
    if (untested.lines == 0) {
        return "";
    }
    std::string text = reached_sentence(untested) + "\n";
    if (untested.changed > 0) {
        std::span const functions{untested.changed_functions};
        text += changed_sentence(untested) + "\n" +
                function_lines(functions.first(std::min(functions.size(), shown_max)), "  ");
    }
    return text;
}

std::string untested_markdown(const Untested& untested) {
    if (untested.lines == 0) {
        return "";
    }
    std::string text = "## Not tested\n\n";
    if (untested.changed > 0) {
        text += changed_sentence(untested) + "\n\n" +
                function_lines(untested.changed_functions, "    ") + "\n";
    }
    text += reached_sentence(untested) + "\n\n| after | lines |\n|--:|--:|\n";
    for (const DiscoveryPoint& point : untested.curve) {
        broker::append_text(text, "| {} | {} |\n", elapsed_text(point.elapsed_ns), point.lines);
    }
    return text + "\n<details><summary>Lines that no run reached</summary>\n\n" +
           function_lines(untested.functions, "    ") + "\n</details>\n\n";
}

std::string untested_html(const Untested& untested) {
    if (untested.lines == 0) {
        return "";
    }
    std::vector<std::vector<std::string>> curve;
    for (const DiscoveryPoint& point : untested.curve) {
        curve.push_back({elapsed_text(point.elapsed_ns), std::to_string(point.lines)});
    }
    std::string const changed =
        untested.changed == 0
            ? ""
            : html_section("Changed lines",
                           html_text(changed_sentence(untested) + "\n" +
                                     function_lines(untested.changed_functions, "")));
    return changed +
           html_section("Discovery", "<p>" + reached_sentence(untested) + "</p>\n" +
                                         html_table({"after", "lines"}, curve)) +
           html_section("Lines that no run reached",
                        html_text(function_lines(untested.functions, "")), true);
}

}  // namespace brokersim::reports
