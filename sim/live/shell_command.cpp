// Starts, polls and ends a shell.
#include "sim/live/shell_command.h"

#include "sim/live/live_error.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <vector>

namespace brokersim {
namespace {

/// NAME=VALUE of each variable.
std::vector<std::string> environment_of(const ShellScript& script) {
    std::vector<std::string> entries;
    for (char** inherited = environ; *inherited != nullptr; ++inherited) {
        std::string entry = *inherited;
        if (!script.variables.contains(entry.substr(0, entry.find('=')))) {
            entries.push_back(std::move(entry));
        }
    }
    for (const auto& [name, value] : script.variables) {
        entries.push_back(fmt::format("{}={}", name, value));
    }
    return entries;
}

}  // namespace

ShellCommand::ShellCommand(const ShellScript& script) : output_{std::tmpfile()} {
    const std::string& command = script.text;
    if (output_ == nullptr) {
        throw LiveError{ExitCode::environment,
                        fmt::format("no temporary file for the output of `{}`: {}", command,
                                    std::strerror(errno))};
    }
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, ::fileno(output_.get()), STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, ::fileno(output_.get()), STDERR_FILENO);
    ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawnattr_t attributes;
    ::posix_spawnattr_init(&attributes);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
    ::fcntl(::fileno(output_.get()), F_SETFD, FD_CLOEXEC);
    std::array<const char*, 4> const words = {"/bin/sh", "-c", command.c_str(), nullptr};
    std::vector<std::string> entries = environment_of(script);
    std::vector<char*> environment(entries.size() + 1);
    std::ranges::transform(entries, environment.begin(),
                           [](std::string& entry) { return entry.data(); });
    int const error = ::posix_spawn(&pid_, words[0], &actions, &attributes,
                                    const_cast<char* const*>(words.data()), environment.data());
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) {
        throw LiveError{ExitCode::environment,
                        fmt::format("`{}` cannot be started: {}", command, std::strerror(error))};
    }
}

ShellCommand::~ShellCommand() {
    if (!exit_code()) {
        ::kill(-pid_, SIGKILL);
        while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
        }
    }
}

std::optional<int> ShellCommand::exit_code_within(std::chrono::milliseconds patience) {
    auto const until = std::chrono::steady_clock::now() + patience;
    while (!exit_code() && std::chrono::steady_clock::now() < until) {
        std::this_thread::sleep_for(std::chrono::milliseconds{2});
    }
    return code_;
}

std::optional<int> ShellCommand::exit_code() {
    constexpr int signalled = 128;
    int status = 0;
    if (!code_ && ::waitpid(pid_, &status, WNOHANG) != 0) {
        code_ = WIFEXITED(status) ? WEXITSTATUS(status) : signalled + WTERMSIG(status);
    }
    return code_;
}

std::string ShellCommand::output() const {
    constexpr std::size_t shown_max = 16'384;
    std::string text(shown_max, '\0');
    ssize_t const got = ::pread(::fileno(output_.get()), text.data(), text.size(), 0);
    text.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    return text;
}

}  // namespace brokersim
