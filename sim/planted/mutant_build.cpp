// Asks ninja for the executables of planted bugs.
#include "sim/planted/mutant_build.h"

#include "files/installation.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"
#include "sim/process/own_executable.h"
#include "sim/process/print.h"
#include "sim/process/worker_count.h"
#include "sim/process/worker_process.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <fcntl.h>
#include <filesystem>
#include <set>
#include <sstream>
#include <sys/file.h>
#include <unistd.h>

namespace brokersim {
namespace {

bool is_current(const std::string& name) {
    return !current_mutant(name).empty();
}

std::filesystem::path build_folder() {
    return std::filesystem::path{own_executable()}.parent_path().parent_path();
}

/// Only one command at a time may build in a folder; the others wait.
class BuildLock {
public:
    explicit BuildLock(const std::filesystem::path& folder)
        : file_{::open((folder / "planted.lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644)} {
        if (file_ >= 0) {
            ::flock(file_, LOCK_EX);
        }
    }
    BuildLock(const BuildLock&) = delete;
    BuildLock& operator=(const BuildLock&) = delete;
    ~BuildLock() {
        if (file_ >= 0) {
            ::close(file_);
        }
    }

private:
    int file_;
};

std::string cause_in(const std::string& output) {
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        if (line.find("error: ") != std::string::npos) {
            // merge.py reports its errors as C++ comments; strip the comment marker.
            return line.starts_with("// ") ? line.substr(3) : line;
        }
    }
    return "ninja failed";
}

}  // namespace

std::string current_mutant(const std::string& name) {
    std::string const executable = mutant_executable(name);
    return executable.empty() || source_of(executable) != source_id().source ? "" : executable;
}

std::string how_to_build_mutants() {
    return installed_files().empty()
               ? "to build them:\n    cmake --build --preset release --target mutants\n"
               : "planted bugs are a package of their own: install brokersim-planted, or from a "
                 "checkout of the same sources `cmake --build --preset release --target mutants && "
                 "cmake --install build/release --prefix PREFIX --component planted`\n";
}

Captured run_ninja(const std::string& folder, const std::vector<std::string>& arguments) {
    std::vector<std::string> command = {"env", "NINJA_STATUS=[%f/%t] ", "ninja", "-C", folder};
    command.push_back(fmt::format("-j{}", count_workers().workers));
    command.append_range(arguments);
    constexpr std::chrono::seconds pause{10};
    auto next = std::chrono::steady_clock::now() + pause;
    return run_captured(command, Streams::both, nullptr, [&](std::string_view output) {
        if (std::chrono::steady_clock::now() < next || !output.contains("\n[")) {
            return;
        }
        output.remove_prefix(output.rfind("\n[") + 2);
        say(fmt::format("brokersim: built {}\n", output.substr(0, output.find(']'))));
        next = std::chrono::steady_clock::now() + pause;
    });
}

bool can_build_mutants() {
    std::error_code ignored;
    return planted_mutant().empty() &&
           std::filesystem::exists(build_folder() / "build.ninja", ignored);
}

void build_mutants(std::vector<std::string> names) {
    if (!can_build_mutants()) {
        return;
    }
    std::filesystem::path const folder = build_folder();
    std::sort(names.begin(), names.end());
    names.erase(std::unique(names.begin(), names.end()), names.end());
    // The planted bugs whose build has failed. They are not built again.
    static std::set<std::string> failed;
    std::erase_if(
        names, [](const std::string& name) { return failed.contains(name) || is_current(name); });
    if (names.empty()) {
        return;
    }
    BuildLock const lock{folder};
    std::erase_if(names, is_current);  // another command may have built them meanwhile
    if (names.empty()) {
        return;
    }
    say(names.size() == 1 ? fmt::format("brokersim: building the planted bug {}\n", names.front())
                          : fmt::format("brokersim: building {} planted bugs\n", names.size()));
    // A patch that no longer applies must not stop the others.
    std::vector<std::string> command = {"-k", "0"};
    for (const std::string& name : names) {
        command.push_back(planted_program(name));
    }
    run_ninja(folder, command);
    std::erase_if(names, is_current);
    failed.insert(names.begin(), names.end());
    for (const std::string& name : names) {
        Captured const built = run_ninja(folder, {planted_program(name)});
        say(fmt::format("brokersim: the planted bug {} cannot be built: {}\n", name,
                        built.code != 0 ? cause_in(built.output)
                                        : "the sources have changed since brokersim was built"));
    }
}

std::string build_target(const std::string& target) {
    if (!can_build_mutants()) {
        return {};
    }
    std::filesystem::path const folder = build_folder();
    BuildLock const lock{folder};
    say(fmt::format("brokersim: building {}\n", target));
    Captured const built = run_ninja(folder, {target});
    return built.code == 0 ? "" : cause_in(built.output);
}

std::string search_executable() {
    std::string path =
        (std::filesystem::path{own_executable()}.parent_path() / "brokersim-search").string();
    auto const is_usable = [&path] { return source_of(path) == source_id().source; };
    if (is_usable()) {
        return path;
    }
    build_target("brokersim-search");
    return is_usable() ? path : "";
}

std::string mutant_for_debugger(const std::string& name) {
    build_mutants({name});
    if (can_build_mutants() && is_current(name)) {
        std::filesystem::path const folder = build_folder();
        BuildLock const lock{folder};
        if (run_ninja(folder, {"debug-" + name}).code == 0) {
            return (folder / "sim" / "mutants" / ("debug-" + name)).string();
        }
    }
    return current_mutant(name);
}

}  // namespace brokersim
