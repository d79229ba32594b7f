// Lists the files below a folder, and tells if some may be missing from the list.
#pragma once

#include <filesystem>
#include <system_error>
#include <vector>

namespace brokersim {

struct FolderWalk {
    /// In no order; subfolders included.
    std::vector<std::filesystem::directory_entry> entries;
    std::filesystem::path unreadable;  // a folder that could not be listed, if `error`
    std::error_code error;

    /// Throws std::system_error if a folder could not be listed.
    void require_complete() const;
};

/// Skips lost+found, and the hidden files and folders that editors and file managers keep for
/// themselves. Does not enter links to folders. A folder that does not exist is empty.
FolderWalk walk_folder(const std::filesystem::path& folder);

}  // namespace brokersim
