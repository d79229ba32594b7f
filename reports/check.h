// `brokersim check`: judges a history from any source and prints the result as JSON or in words.
#pragma once

#include "reports/finding.h"
#include "reports/judge/trust.h"

#include <cstddef>
#include <iosfwd>
#include <string>
#include <string_view>

namespace brokersim::reports {

/// One finding as a sentence that names the message, offset or broker.
[[nodiscard]] std::string in_words(const Finding& finding);

/// The human-readable report: the number of findings per code with the first ten as sentences,
/// records of other runs grouped by run, what was read, whether the loss figure can be trusted, and
/// the sums.
[[nodiscard]] std::string report_text(const Judgement& judgement, const Trust& trust);

/// The part of the report about records read and lost.
[[nodiscard]] std::string trust_text(const Judgement& judgement, const Trust& trust);

/// The last lines on stderr: verdict, first finding, and the command that repeats the check.
/// `final_read` describes any gap in the final read (final_reads.h).
[[nodiscard]] std::string closing_block(const Judgement& judgement, std::string_view path,
                                        std::size_t ops, std::string_view final_read = {});

enum class CheckOutput : unsigned char { text, json };

/// Judges the file at `path`, or `in` if path is "-". The report, or the Judgement as one line of
/// JSON, goes to `out`; errors and the closing block go to `err`. Returns the exit code: 0 PASS, 1
/// FAIL, 6 INCONCLUSIVE, 70 a bug in the judge (broken accounting), 75 out of memory, 125
/// malformed or unreadable. Never throws.
[[nodiscard]] int run_check(const std::string& path, std::istream& in, CheckOutput output,
                            std::ostream& out, std::ostream& err) noexcept;
/// The same, reading standard input for "-".
[[nodiscard]] int run_check(const std::string& path, CheckOutput output, std::ostream& out,
                            std::ostream& err) noexcept;

}  // namespace brokersim::reports
