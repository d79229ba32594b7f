// A matrix: one file gives a scenario for each combination of values, called a child or variant.
#pragma once

#include "scenarios/src/format/findings.h"

#include <string>
#include <utility>
#include <vector>

namespace brokersim {

inline constexpr std::size_t matrix_children_at_most = 64;

/// One combination: its name, and the values that it sets.
struct MatrixChild {
    std::string suffix;                                     // "acks=1,brokers=3"
    std::vector<std::pair<std::string, JsonValue>> values;  // by JSON pointer
};

/// Lists the combinations of the matrix in `root`; the last path varies fastest. Empty if there is
/// no matrix. Reports SCN012, SCN016 and SCN226.
std::vector<MatrixChild> read_matrix(Findings& findings, const JsonValue& root);

/// Returns `root` with the values of `child` and without the matrix.
JsonValue apply_matrix(JsonValue root, const MatrixChild& child);

/// The JSON pointers of all values that the matrix sets, to report where a value came from.
std::vector<std::string> matrix_pointers(const JsonValue& root);

}  // namespace brokersim
