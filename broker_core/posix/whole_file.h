// Small files that are replaced as a whole.
#pragma once

#include "broker_core/base/result.h"
#include "broker_core/posix/posix_disk.h"

#include <string>

namespace broker::posix {

/// Replaces the file, or creates it; when this returns, content and name are durable. After a crash
/// in between there is the old file or the new one. It overtakes pending operations.
/// Errors: no_space, io_error.
Result<void> replace_file(PosixDisk& disk, const std::string& name, ByteSpan content);

/// Removes the file durably. Errors as above.
Result<void> remove_file(PosixDisk& disk, const std::string& name);

/// Creates the directory, and its parents, if they do not exist, and makes their names durable: a
/// power loss would otherwise take them with everything in them. Errors: io_error.
Result<void> make_directory(const std::string& path);

}  // namespace broker::posix
