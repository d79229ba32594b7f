// Page: the parts of every HTML report. One file without network access: it opens from a folder or
// from a CI artifact, prints, and is readable in a text browser. Nothing but the picture of a run
// (run_picture.h) needs a script, and a drawing stands in its place where scripts do not run.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// A whole page. title: any text; body: HTML; more_style: rules for parts that not every page has.
std::string html_page(std::string_view title, std::string_view body,
                      std::string_view more_style = "");

/// A section with a heading; folded: closed until the reader opens it.
std::string html_section(std::string_view heading, std::string_view body, bool folded = false);

/// Preformatted text of any bytes.
std::string html_text(std::string_view text);

/// A table of any texts; every row has as many cells as the head.
std::string html_table(const std::vector<std::string>& head,
                       const std::vector<std::vector<std::string>>& rows);

/// A command that one click selects, with a line above it about what it does.
std::string html_command(std::string_view does, std::string_view command);

}  // namespace brokersim::reports
