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

namespace brokersim {

ShellCommand::ShellCommand(const std::string& command) : output_{std::tmpfile()} {
    if (output_ == nullptr) {
        throw LiveError{ExitCode::environment,
                        fmt::format("no temporary file for the output of `{}`: {}", command,
                                    std::strerror(errno))};
    }
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, ::fileno(output_.get()), STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, ::fileno(output_.get()), STDERR_FILENO);
    ::fcntl(::fileno(output_.get()), F_SETFD, FD_CLOEXEC);
    std::array<const char*, 4> const words = {"/bin/sh", "-c", command.c_str(), nullptr};
    int const error = ::posix_spawn(&pid_, words[0], &actions, nullptr,
                                    const_cast<char* const*>(words.data()), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) {
        throw LiveError{ExitCode::environment,
                        fmt::format("`{}` cannot be started: {}", command, std::strerror(error))};
    }
}

ShellCommand::~ShellCommand() {
    using namespace std::chrono_literals;
    auto const until = std::chrono::steady_clock::now() + 5s;
    while (!exit_code()) {
        if (std::chrono::steady_clock::now() >= until) {
            ::kill(pid_, SIGKILL);
        }
        std::this_thread::sleep_for(10ms);
    }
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
