// Diagnostic: one error or warning about a scenario file, and how it is printed for people and
// tools.
#pragma once

#include "files/escape.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The position of a token, from its first character, including quotes.
struct Span {
    std::uint32_t file = 0;    // index into the files read for one scenario
    std::uint32_t line = 1;    // from 1
    std::uint32_t column = 1;  // from 1, in characters (code points)
    std::uint32_t length = 1;  // in characters

    friend bool operator==(const Span&, const Span&) = default;
};

/// The position in `text` of the character at this line and column of a Span.
std::size_t byte_at(const std::string& text, std::uint32_t line, std::uint32_t column);

enum class Severity : std::uint8_t { error, warning };

/// Codes are stable: SCN0xx format errors, SCN2xx semantic errors, SCN1xx warnings.
struct Diagnostic {
    std::string file;
    std::uint32_t line = 1;
    std::uint32_t column = 1;
    std::uint32_t end_column = 2;  // one past the last character
    std::string pointer;           // JSON pointer of the value, "" for the whole document
    std::string code;              // "SCN010"
    Severity severity = Severity::error;
    std::string message;
    std::string help;         // the suggested edit, if there is one
    std::string replacement;  // new text for the token, if the edit is unambiguous
    std::vector<std::string> notes;
    std::string source_line;  // the line of the file, without its end
};

/// Sorts by file, line, column, then code.
void sort_diagnostics(std::vector<Diagnostic>& diagnostics);

/// For people: `file:line:column: error[CODE]: message`, the source line with a caret, help and
/// notes. Prints at most 20 diagnostics and the number of the others, then a line with totals.
std::string render_text(const std::vector<Diagnostic>& diagnostics, std::size_t files);

/// For tools: one JSON object per line.
std::string render_json(const std::vector<Diagnostic>& diagnostics);

}  // namespace brokersim
