// Readers of the formats that a regular expression describes: the user's own, a format string of
// kcat, and the labels of the console consumer. Each named group is a column.
#include "reports/import/cells.h"
#include "reports/import/formats.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim::reports::lists {
namespace {

using Groups = std::vector<re2::StringPiece>;

bool match(const Pattern& pattern, std::string_view text, RE2::Anchor anchor, Groups& groups) {
    groups.resize(static_cast<std::size_t>(pattern.NumberOfCapturingGroups()) + 1);
    return pattern.Match(text, 0, text.size(), anchor, groups.data(),
                         static_cast<int>(groups.size()));
}

void store(const Pattern& pattern, const Groups& groups, Table& table) {
    for (const auto& [number, name] : pattern.CapturingGroupNames()) {
        table.set(name, groups[static_cast<std::size_t>(number)]);
    }
}

/// Translates a format string of kcat. If %S precedes %s, the payload may have line ends; the first
/// pattern then ends before it, and the second begins behind it.
OrMisfit<std::array<std::string, 2>> kcat_patterns(std::string_view format) {
    static const Pattern token{R"((?s)(%.|\\x[[:xdigit:]]{1,2}|\\.|.))"};
    constexpr std::string_view letters = "stkhpoSKT";
    constexpr std::array<std::string_view, letters.size()> fields{
        "(?P<value>.*)",    "(?P<topic>.*?)",      "(?P<key>.*?)",
        "(?P<headers>.*?)", "(?P<partition>\\d+)", "(?P<offset>\\d+)",
        "(?P<size>-?\\d+)", "(?P<keysize>-?\\d+)", "(?P<timestamp>-?\\d+)"};
    std::array<std::string, 2> patterns;
    std::string* pattern = patterns.data();
    std::string seen;  // the letter of each field, and a dot for other text
    std::string next;
    for (re2::StringPiece rest{format}; RE2::Consume(&rest, token, &next);) {
        bool const is_field = next[0] == '%' && next != "%%";
        if (is_field &&
            (letters.find(next.back()) == letters.npos || (!seen.empty() && seen.back() != '.'))) {
            return misfit(0,
                          "each field of the format string must be one of %s %p %o %t %k %h %S %K "
                          "%T, with some text between two fields");
        }
        if (next == "%s" && seen.find('S') != seen.npos) {
            pattern = &patterns[1];
        } else if (is_field) {
            *pattern += fields.at(letters.find(next.back()));
        } else if (next.starts_with("\\x") && next.size() > 2) {
            *pattern += "\\x{" + next.substr(2) + "}";
        } else if (next == "\\n" || next == "\n") {
            *pattern += seen.empty() ? "" : "\n";
        } else if (next != "\\r") {  // read_text() has turned \r\n into \n
            *pattern += next == "\\t" ? "\t" : RE2::QuoteMeta(next.substr(next.size() - 1));
        }
        seen += is_field ? next.substr(1) : patterns[0].empty() ? "" : ".";
    }
    if (std::ranges::count(seen, 's') != 1) {
        return misfit(0, "the format string must have %s once");
    }
    pattern->resize(pattern->size() - (pattern->ends_with('\n') ? 1 : 0));
    *pattern += "(?:\n|$)";
    return patterns;
}

}  // namespace

OrMisfit<Table> read_regex(std::string_view text, const Layout& layout) {
    static const Pattern role{"value|topic|partition|offset|answer"};
    Pattern const pattern{layout.argument};
    if (!pattern.ok()) {
        return misfit(0, cited(pattern.error()));
    }
    if (!pattern.NamedCapturingGroups().contains("value") ||
        !std::ranges::all_of(pattern.NamedCapturingGroups(),
                             [](auto& group) { return role.is(group.first); })) {
        return misfit(0,
                      "it needs a group (?P<value>..), and may name others topic, partition, "
                      "offset or answer");
    }
    Table table;
    Groups groups;
    std::size_t skipped = 0;
    for (Lines lines{text}; lines.next();) {
        if (match(pattern, lines.text(), RE2::UNANCHORED, groups)) {
            table.add_row(lines.number());
            store(pattern, groups, table);
        } else if (skipped++ == 0) {
            table.remark = fmt::format("such as line {}: {}", lines.number(), cited(lines.text()));
        }
    }
    if (skipped > 0) {
        table.remark = fmt::format("{} lines do not match the pattern, {}", skipped, table.remark);
    }
    return table.lines.empty() && skipped > 0 ? misfit(0, table.remark)
                                              : OrMisfit<Table>{std::move(table)};
}

OrMisfit<Table> read_kcat(std::string_view text, const Layout& layout) {
    auto const patterns = kcat_patterns(layout.argument);
    if (!patterns) {
        return std::unexpected{patterns.error()};
    }
    Pattern const head{patterns->front()};
    Pattern const tail{patterns->back()};
    Table table;
    Groups groups;
    for (Lines lines{text}; lines.next(); lines.skip_through(groups[0].end() - 1)) {
        table.add_row(lines.number());
        bool fits = match(head, lines.rest(), RE2::ANCHOR_START, groups);
        store(head, groups, table);
        if (fits && !tail.pattern().empty()) {
            auto const size =
                groups[static_cast<std::size_t>(head.NamedCapturingGroups().at("size"))];
            std::string_view const rest = lines.rest().substr(groups[0].size());
            auto const bytes =
                static_cast<std::size_t>(std::max<std::int64_t>(plain_number(size).value_or(0), 0));
            table.set("value", rest.substr(0, bytes));
            fits =
                bytes <= rest.size() && match(tail, rest.substr(bytes), RE2::ANCHOR_START, groups);
            store(tail, groups, table);
        }
        if (!fits) {
            return misfit(lines.number(),
                          "the line does not match the format string. Each record must end a line, "
                          "and payloads with line ends need %S before %s, or `kcat -J`");
        }
    }
    return table;
}

OrMisfit<Table> read_console(std::string_view text, const Layout& layout) {
    std::string const separator = " *" + RE2::QuoteMeta(layout.argument) + " *";
    // Only the first record decides which labels there are: a later payload may look like one.
    Lines first{text};
    first.next();
    std::string regex;
    std::size_t columns = 1;
    for (const char* const label : {R"((?P<timestamp>(?:Create|LogAppend)Time:-?\d+|NO_TIMESTAMP))",
                                    R"(Partition:(?P<partition>\d+))", R"(Offset:(?P<offset>\d+))",
                                    R"(Delivery:(?P<delivery>\w+))", R"(Epoch:(?P<epoch>\w+))"}) {
        if (Pattern{'^' + regex + label + separator}.is_in(first.text())) {
            regex += label + separator;
            ++columns;
        }
    }
    bool const has_labels = columns > 1;
    for (std::size_t const all =
             std::max(layout.columns.is_in_order() ? layout.columns.columns.size() : 0,
                      columns + layout.unlabelled);
         columns < all; ++columns) {
        regex += fmt::format("(?P<cell{}>.*?){}", columns, separator);
    }
    Pattern const pattern{regex + "(?P<value>.*)"};
    Table table;
    Groups groups;
    for (Lines lines{text}; lines.next();) {
        if (!has_labels || !match(pattern, lines.text(), RE2::ANCHOR_BOTH, groups)) {
            return misfit(lines.number(), "no labelled cells such as Partition:0 before a payload");
        }
        table.add_row(lines.number());
        store(pattern, groups, table);
    }
    return table;
}

}  // namespace brokersim::reports::lists
