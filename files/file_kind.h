// What a file is, by its content: names are changed by browsers, mail programs and people.
#pragma once

#include <cstdint>
#include <string_view>

namespace brokersim {

enum class FileKind : std::uint8_t {
    unknown,
    history,  // brokersim-history/1, or Jepsen's
    bundle,   // repro.json
    results,  // other files that a campaign writes
    known,    // known findings
    schema,   // for editors
    patch,
};

/// The characters that may precede the first operation of a Jepsen history.
inline constexpr std::string_view edn_openers = "[({, \t\n";
/// Whether the text begins as a Jepsen history does, and no JSON can.
bool begins_as_edn(std::string_view text);

/// Recognises a file by the keys that only this kind has. text: all of it, or its beginning.
FileKind kind_of(std::string_view text);

/// "a history of clients; `brokersim check` judges it": for messages about a file of another kind.
/// Empty if the kind is unknown.
std::string_view describe(FileKind kind);

}  // namespace brokersim
