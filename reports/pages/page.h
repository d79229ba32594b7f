// Page: the building blocks of every HTML report. A report is one file that needs no network: it
// opens from a folder or a CI artifact, prints, and is readable in a text browser. Only the picture
// of a run (run_picture.h) needs a script, and a static drawing replaces it where scripts do not
// run.
#pragma once

#include "reports/terms/exhibit.h"

#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// A whole page. title: plain text; body: HTML; more_style: extra CSS for this page.
std::string html_page(std::string_view title, std::string_view body,
                      std::string_view more_style = "");

/// A section with a heading; folded: closed until the reader opens it.
std::string html_section(std::string_view heading, std::string_view body, bool folded = false);

/// Escapes arbitrary bytes and wraps them in <pre>.
std::string html_text(std::string_view text);

/// A table of plain texts, which are escaped; every row must have as many cells as `head`,
/// unless that is empty.
std::string html_table(const std::vector<std::string>& head,
                       const std::vector<std::vector<std::string>>& rows);

/// A list of plain texts, which are escaped; empty without any.
std::string html_list(const std::vector<std::string>& items);

/// Empty for an exhibit without rows.
std::string html_exhibit(const Exhibit& exhibit);

/// A shell command that one click selects, below the caption `does`.
std::string html_command(std::string_view does, std::string_view command);

}  // namespace brokersim::reports
