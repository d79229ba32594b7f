// `brokersim check --csv SENT RECEIVED`: judges a run from lists of sent and received messages.
//
// Data flow: formats.h parses a text into tables, columns.h assigns roles to their columns,
// detection.h picks the plausible pairs of readings, messages.h and verdict.h judge each pair, and
// list_report.h prints the verdict. If the pairs get different verdicts, `check` gives none and
// asks the user for the formats.
#pragma once

#include "reports/import/verdict.h"
#include "reports/judge/check.h"

#include <iosfwd>

namespace brokersim::reports::lists {

struct ListArgument {
    std::string path;  // "-": standard input
    FormatOption format = {};
    ColumnsOption columns = {};
};

struct ListCheck {
    ListArgument sent;
    ListArgument received;
    Assumptions known = {};
};

/// Judges the texts of both lists. The paths only appear in the commands that a question prints.
[[nodiscard]] tl::expected<ListVerdict, Question> check_texts(const ListCheck& check,
                                                              std::string_view sent,
                                                              std::string_view received);

/// Judges the files as run_check() judges a history, with the same exit codes and JSON.
[[nodiscard]] int run_list_check(const ListCheck& check, CheckOutput output, std::ostream& out,
                                 std::ostream& err) noexcept;

}  // namespace brokersim::reports::lists
