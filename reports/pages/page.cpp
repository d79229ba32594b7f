// The style sheet and the building blocks. Colour never carries information alone: there is always
// a word or a shape too.
#include "reports/pages/page.h"

#include "files/escape.h"

#include <fmt/core.h>

namespace brokersim::reports {
namespace {

constexpr std::string_view style = R"(
:root{color-scheme:light dark;--ink:#1b1f24;--soft:#5b6673;--paper:#fff;
--line:#d5dbe1;--shade:#f3f5f7;
--leads:#1f6feb;--follows:#b9d3f5;--recovers:#d9a300;--down:#8d949c;
--fault:#b45309;--bad:#c62828;--good:#2e7d32}
@media(prefers-color-scheme:dark){:root{--ink:#e4e8ec;--soft:#9aa5b1;--paper:#14181d;--line:#323a43;
--shade:#1d232a;--leads:#58a0ff;--follows:#2c4a70;--recovers:#c79a1c;--down:#5a626b;--fault:#e08a3c;
--bad:#ff7b72;--good:#7ccf80}}
body{font:15px/1.5 system-ui,sans-serif;color:var(--ink);background:var(--paper);margin:0 auto;
max-width:1180px;padding:16px 24px}
h1{font-size:22px;margin:8px 0}h2{font-size:17px;margin:28px 0 8px}summary h2{display:inline}
pre,code,td.code{font:13px/1.45 ui-monospace,monospace}
pre{background:var(--shade);border:1px solid var(--line);padding:10px 12px;overflow-x:auto}
pre.command{user-select:all;margin:2px 0 10px}
table{border-collapse:collapse}td,th{border-bottom:1px solid var(--line);padding:4px 14px 4px 0;
text-align:left;vertical-align:top}th{color:var(--soft);font-weight:600}
.wide{overflow-x:auto}.soft{color:var(--soft)}.verdict{font-weight:700;text-transform:uppercase}
.bad{color:var(--bad)}.good{color:var(--good)}
svg{width:100%;min-width:760px;height:auto}svg text{font:11px system-ui,sans-serif;fill:var(--ink)}
svg .soft{fill:var(--soft)}.leads{fill:var(--leads)}.follows{fill:var(--follows)}
.bare{fill:none;stroke:var(--follows)}.recovers{fill:var(--recovers)}
.down{fill:none;stroke:var(--down);stroke-dasharray:3 3}
.fault{fill:var(--fault)}.idle{fill:none;stroke:var(--fault);stroke-dasharray:2 3}
.grid{stroke:var(--line)}.violation{stroke:var(--bad);stroke-width:2}
.failed{fill:var(--bad)}.gap{fill:var(--bad);opacity:.12}svg .end{text-anchor:end}
.bad-text{fill:var(--bad)!important}
.station{fill:var(--paper);stroke:var(--ink)}.commit{fill:none;stroke:var(--leads);stroke-width:1.6}
.commit.b1{stroke-dasharray:6 3}.commit.b2{stroke-dasharray:2 2}.commit.b3{stroke-dasharray:8 2 2 2}
@media(max-width:600px){body{padding:8px 12px}}
@media print{body{max-width:none}details{display:block}svg{min-width:0}h2{break-after:avoid}
pre{white-space:pre-wrap;overflow-wrap:anywhere;font-size:10px}td{overflow-wrap:anywhere}}
)";

}  // namespace

std::string html_page(std::string_view title, std::string_view body, std::string_view more_style) {
    return fmt::format(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta name=\"viewport\" content=\"width=device-width\">\n<title>{}</title>\n"
        "<style>{}{}</style>\n</head>\n<body>\n{}</body>\n</html>\n",
        escape_xml(title), style, more_style, body);
}

std::string html_section(std::string_view heading, std::string_view body, bool folded) {
    if (folded) {
        return fmt::format("<details><summary><h2>{}</h2></summary>\n{}</details>\n",
                           escape_xml(heading), body);
    }
    return fmt::format("<section><h2>{}</h2>\n{}</section>\n", escape_xml(heading), body);
}

std::string html_text(std::string_view text) {
    return fmt::format("<pre>{}</pre>\n", escape_xml(text));
}

std::string html_table(const std::vector<std::string>& head,
                       const std::vector<std::vector<std::string>>& rows) {
    std::string out = "<div class=\"wide\"><table><thead><tr>";
    for (const std::string& cell : head) {
        out += fmt::format("<th>{}</th>", escape_xml(cell));
    }
    out += "</tr></thead>\n<tbody>\n";
    for (const std::vector<std::string>& row : rows) {
        out += "<tr>";
        for (const std::string& cell : row) {
            out += fmt::format("<td>{}</td>", escape_xml(cell));
        }
        out += "</tr>\n";
    }
    return out + "</tbody></table></div>\n";
}

std::string html_list(const std::vector<std::string>& items) {
    std::string out;
    for (const std::string& item : items) {
        out += fmt::format("<li>{}</li>\n", escape_xml(item));
    }
    return items.empty() ? "" : "<ul>" + out + "</ul>\n";
}

std::string html_exhibit(const Exhibit& exhibit) {
    if (exhibit.rows.empty()) {
        return "";
    }
    return fmt::format("<p class=\"soft\">{}:</p>\n{}", escape_xml(exhibit.title),
                       html_table(exhibit.head, exhibit.rows));
}

std::string html_command(std::string_view does, std::string_view command) {
    return fmt::format("<div class=\"soft\">{}</div><pre class=\"command\">{}</pre>\n",
                       escape_xml(does), escape_xml(command));
}

}  // namespace brokersim::reports
