// Waits until the executable was replaced, is complete, and can be executed.
#include "sim/process/next_build.h"

#include "sim/process/own_executable.h"
#include "sim/process/subprocess.h"

#include <chrono>
#include <system_error>
#include <thread>
#include <unistd.h>

namespace brokersim {

NextBuild::NextBuild() : path_{own_executable()}, since_{built_at()} {}

std::filesystem::file_time_type NextBuild::built_at() const {
    std::error_code error;
    std::filesystem::file_time_type const time = std::filesystem::last_write_time(path_, error);
    return error ? std::filesystem::file_time_type::min() : time;
}

void NextBuild::become(const std::vector<std::string>& arguments) const {
    if (path_.empty()) {
        return;
    }
    constexpr std::chrono::milliseconds look_every{200};
    std::filesystem::file_time_type last = since_;
    for (;;) {
        std::this_thread::sleep_for(look_every);
        std::filesystem::file_time_type const now = built_at();
        // Unchanged for a while, so the linker has finished.
        if (now != since_ && now == last && access(path_.c_str(), X_OK) == 0) {
            break;
        }
        last = now;
    }
    std::vector<std::string> words{path_};
    words.insert(words.end(), arguments.begin(), arguments.end());
    replace_process({path_, words});
}

}  // namespace brokersim
