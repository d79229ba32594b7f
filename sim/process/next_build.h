// NextBuild: restarts a command whenever its executable was rebuilt.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace brokersim {

class NextBuild {
public:
    /// Remembers the current executable; any later one is the next build.
    NextBuild();

    /// Waits for the next build and replaces this process by it, with the same arguments. Returns
    /// only if the executable cannot be found or started.
    void become(const std::vector<std::string>& arguments) const;

private:
    [[nodiscard]] std::filesystem::file_time_type built_at() const;

    std::string path_;
    std::filesystem::file_time_type since_;
};

}  // namespace brokersim
