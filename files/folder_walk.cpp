// Not recursive_directory_iterator, which ends at the first unreadable folder without naming it.
#include "files/folder_walk.h"

#include <utility>

namespace brokersim {

void FolderWalk::require_complete() const {
    if (error) {
        throw std::system_error{error, "cannot list " + unreadable.string()};
    }
}

FolderWalk walk_folder(const std::filesystem::path& folder) {
    namespace fs = std::filesystem;
    FolderWalk walk;
    for (std::vector<fs::path> left{folder}; !left.empty();) {
        fs::path const next = std::move(left.back());
        left.pop_back();
        std::error_code error;
        for (fs::directory_iterator at{next, error}; !error && at != fs::directory_iterator{};
             at.increment(error)) {
            if (fs::path const name = at->path().filename();
                name.native().starts_with('.') || name == "lost+found") {
                continue;
            }
            walk.entries.push_back(*at);
            std::error_code ignored;
            if (!at->is_symlink(ignored) && at->is_directory(ignored)) {
                left.push_back(at->path());
            }
        }
        if (error && error != std::errc::no_such_file_or_directory &&
            error != std::errc::not_a_directory) {
            walk.unreadable = next;
            walk.error = error;
        }
    }
    return walk;
}

}  // namespace brokersim
