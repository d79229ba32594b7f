// Parses a scenario file into a checked Scenario, or into a list of all its errors.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "scenarios/src/syntax/diagnostic.h"
#include "scenarios/src/syntax/json_reader.h"

#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// scenario: present if there is no error; for a file with a matrix, the first child. diagnostics:
/// all errors and warnings, sorted by file and position. children: the suffixes of the matrix
/// ("acks=1,brokers=3"), in order.
struct ParseOutcome {
    std::optional<Scenario> scenario;
    std::vector<Diagnostic> diagnostics;
    std::vector<std::string> children;
};

/// Reads the file at `path` and the files it extends. "PATH@SUFFIX" is one child of a matrix, or
/// has options (files/varied_path.h). Never throws because of the content of a file. Limits: 1 MiB
/// per file, 64 files, 64 children and 500 diagnostics.
ParseOutcome parse_scenario(const std::string& path);

/// Parses `text` as if it were the file at `path`; the files it extends are read from disk.
ParseOutcome parse_scenario_text(const std::string& path, const std::string& text);

/// A file merged with the files it extends, without defaults: shows where a value came from.
struct SourceTree {
    std::optional<JsonValue> root;
    std::vector<SourceFile> files;
};
SourceTree load_source(const std::string& path);

/// Splits "PATH@SUFFIX"; the suffix is empty if a file has the whole name.
struct ChildPath {
    std::string path;
    std::string suffix;
};
ChildPath split_child(const std::string& path);

}  // namespace brokersim
