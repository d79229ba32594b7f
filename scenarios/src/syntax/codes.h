// The codes of diagnostics: what each means and how to fix it.
#pragma once

#include <span>
#include <string_view>

namespace brokersim {

/// Codes are stable. SCN0xx: format errors, SCN2xx: semantic errors, SCN1xx: warnings.
struct CodeRow {
    std::string_view code;
    std::string_view title;  // what is wrong
    std::string_view text;   // why it is reported, and what to do
    std::string_view bad;    // an example that gets this code; may be empty
    std::string_view good;   // the corrected example
};

std::span<const CodeRow> code_table();

/// The row of a code, or nullptr.
const CodeRow* find_code(std::string_view code);

}  // namespace brokersim
