// Reads and writes single values of a scenario file as integers: durations, sizes, rates,
// probabilities, words.
#pragma once

#include "scenarios/src/format/keys.h"
#include "scenarios/src/syntax/json_reader.h"

#include <cstdint>
#include <expected>
#include <string>

namespace brokersim {

/// An error in a value; the caller knows the position.
struct ValueError {
    std::string code;
    std::string message;
    std::string help = {};
    std::string replacement = {};  // the corrected token, if the correction is unambiguous
};

/// Converts `value` to a number according to `row`, and checks its range. Errors: SCN004, 011, 012,
/// 014, 017, 018, 019, 021.
std::expected<std::int64_t, ValueError> read_scalar(const KeyRow& row, const JsonValue& value);

/// Reads a seed: "42" or "0x2a".
std::expected<std::uint64_t, ValueError> read_seed(const JsonValue& value);

/// Writes a number in the shortest exact form of its type: 1500 ms as "1500ms".
std::string write_scalar(const KeyRow& row, std::int64_t value);
std::string write_duration(std::int64_t nanoseconds);
std::string write_size(std::int64_t bytes);
std::string write_probability(std::int64_t parts_per_billion);

}  // namespace brokersim
