// A JSON tree in which every key and value has its line, column and length. It is built here
// because nlohmann's own tree has no positions.
//
// The reader is strict: duplicate keys, more than 1 MiB, nesting deeper than 32, invalid UTF-8 and
// numbers out of range are errors with a position. It never throws, and its run time is linear in
// the size of the text, also for malicious input.
#pragma once

#include "scenarios/src/syntax/diagnostic.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

inline constexpr std::size_t max_document_bytes = 1 << 20;
inline constexpr std::size_t max_document_depth = 32;

struct JsonMember;

struct JsonValue {
    enum class Kind : std::uint8_t {
        null,
        boolean,
        number,
        string,
        list,
        object
    } kind = Kind::null;
    Span span;  // position in the file; for a list or object, of its opening bracket
    bool boolean = false;
    std::string text;                 // string: decoded; number: as written
    std::vector<JsonValue> items;     // list
    std::vector<JsonMember> members;  // object, in the order of the file
    std::vector<std::string>
        comments;  // comments above the value; only attach_comments() sets them

    /// The member called `key`, or nullptr.
    [[nodiscard]] const JsonMember* find(std::string_view key) const;
    [[nodiscard]] bool is(Kind other) const { return kind == other; }
};

struct JsonMember {
    std::string key;
    Span key_span;
    JsonValue value;
};

/// Names a kind for messages: "an object", "a string" and so on.
std::string_view describe(JsonValue::Kind kind);

/// A file in memory.
struct SourceFile {
    std::string path;
    std::string text;

    /// Line `number`, from 1, without its end; "" beyond the last.
    [[nodiscard]] std::string line(std::uint32_t number) const;
};

struct JsonError {
    Span span;
    std::string code;  // SCN001, SCN002, SCN004
    std::string message;
    std::string help;
};

struct JsonDocument {
    std::optional<JsonValue> root;  // nullopt if the text is not JSON
    /// A duplicate key is an error, but `root` is still set and holds the key's first value.
    std::vector<JsonError> errors;
};

/// Reads `source`. file: index of the file in all spans. comments: whether `//` and `/* */` are
/// allowed (.jsonc); otherwise they are errors.
JsonDocument read_json(const SourceFile& source, std::uint32_t file, bool comments);

}  // namespace brokersim
