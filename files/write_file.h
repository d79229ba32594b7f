// The one way out for files: nothing of a user's is ever half written.
//
// The new content is written beside the old and renamed over it once it is complete, with the mode
// of the old file, and through a link. Where a file cannot be replaced - it has other names or
// another owner, its folder takes no new file, or it is mounted by itself - it is overwritten once
// its space is reserved. Devices, pipes and the files behind standard output and standard error are
// written to as they are.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace brokersim {

/// The name that stands for standard output in every option that names a file to write. A file of
/// that name is ./-.
inline constexpr std::string_view standard_output = "-";

/// Writes a file, new or old. Errors: why it could not; a full disk leaves the old content.
std::expected<void, std::string> write_file(const std::string& path, std::string_view content);

/// Whether write_file() can work, as far as names and permissions tell: asked before long work
/// whose result goes there. Changes nothing. Errors: why it cannot.
std::expected<void, std::string> check_writable(const std::string& path);

/// The same for a folder, which may have to be created.
std::expected<void, std::string> check_folder(const std::string& path);

}  // namespace brokersim
