// Findings: all errors and warnings of one scenario, with their positions.
//
// A value with a reported error is `broken`. Semantic checks skip it, so that one mistake gives one
// error.
#pragma once

#include "scenarios/src/format/scalar.h"
#include "scenarios/src/syntax/diagnostic.h"
#include "scenarios/src/syntax/json_reader.h"

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The diagnostics of one scenario, and the files it was read from.
class Findings {
public:
    std::vector<SourceFile> files;
    std::vector<Diagnostic> diagnostics;

    void add(Span span, std::string pointer, ValueError error, std::vector<std::string> notes = {});
    void error(Span span, std::string pointer, std::string code, std::string message,
               std::string help = "", std::string replacement = "");
    void warn(Span span, std::string pointer, std::string code, std::string message,
              std::string help = "");
    /// Whether the limit of diagnostics is reached; it bounds work and memory.
    [[nodiscard]] bool full() const { return diagnostics.size() >= 500; }
    /// Whether an error was reported for the value at `pointer` or for a value inside it.
    [[nodiscard]] bool broken(std::string_view pointer) const;
    /// Returns the text "note: <what> is at file:line:column".
    [[nodiscard]] std::string place(std::string_view what, const Span& span) const;

private:
    std::set<std::string, std::less<>> broken_;
};

/// Appends a key or index to a JSON pointer (RFC 6901).
std::string pointer_to(std::string_view parent, std::string_view key);
std::string pointer_to(std::string_view parent, std::size_t index);

}  // namespace brokersim
