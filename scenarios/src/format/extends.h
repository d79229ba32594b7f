// Loads a scenario file and the files it extends, and merges them into one tree.
#pragma once

#include "files/text_input.h"
#include "scenarios/src/format/object_reader.h"
#include "scenarios/src/syntax/json_reader.h"

#include <optional>
#include <string>

namespace brokersim {

/// Reads the files that `path` extends, left to right, then `path` itself. Objects merge deeply;
/// lists, scalars and distributions are replaced as a whole; null deletes an inherited key. Names,
/// texts and tags are not inherited. Every value keeps the position in the file that contains it.
/// text: used instead of reading `path`, if given. Returns nullopt if a file is missing or not JSON
/// (reported: SCN001-004, SCN213, SCN214).
std::optional<JsonValue> load_tree(Findings& findings, const std::string& path,
                                   const std::optional<std::string>& text);

/// The text of the file, with a relative path in place of each name in its `extends`.
std::string with_paths_of_bases(const SourceFile& file);

/// Whether this object is a value that is drawn, such as {"uniform": ["1ms", "5ms"]}.
bool is_distribution(const JsonValue& value);

/// Resolves `written`, a path in the file `from`, relative to the working directory.
std::string path_beside(const std::string& from, const std::string& written);

/// The inverse of path_beside(): how the file `from` refers to `path`.
std::string path_written_in(const std::string& from, const std::string& path);

bool is_file(const std::string& path);

/// Returns the text of a file, cut just above the size limit. Errors: why it cannot be read.
std::expected<Text, std::string> text_of_file(const std::string& path);

std::string file_name_of(const std::string& path);
/// The file name without folder and extension.
std::string stem_of(const std::string& path);

}  // namespace brokersim
