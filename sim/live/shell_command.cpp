// Starts, polls and ends a shell.
#include "sim/live/shell_command.h"

#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <fcntl.h>
#include <thread>
#include <unistd.h>

namespace brokersim {

ShellCommand::ShellCommand(const ShellScript& script) : output_{std::tmpfile()} {
    const std::string& command = script.text;
    if (output_ == nullptr) {
        fail_with(ExitCode::environment, "no temporary file for the output of `{}`: {}", command,
                  std::strerror(errno));
    }
    ::fcntl(::fileno(output_.get()), F_SETFD, FD_CLOEXEC);
    shell_.emplace(Program{"/bin/sh", {"/bin/sh", "-c", command}, script.variables},
                   SubprocessOptions{.input = SubprocessOptions::Input::empty,
                                     .output = SubprocessOptions::Output::file,
                                     .file = ::fileno(output_.get()),
                                     .errors = SubprocessOptions::Errors::with_output,
                                     .group = SubprocessOptions::Group::own_session,
                                     .parent_death_signal = 0});
    if (!shell_->was_started()) {
        fail_with(ExitCode::environment, "`{}` cannot be started: {}", command,
                  std::strerror(shell_->wait().number));
    }
}

std::optional<int> ShellCommand::exit_code_within(std::chrono::milliseconds patience) {
    auto const until = std::chrono::steady_clock::now() + patience;
    while (!exit_code() && std::chrono::steady_clock::now() < until) {
        std::this_thread::sleep_for(std::chrono::milliseconds{2});
    }
    return exit_code();
}

std::optional<int> ShellCommand::exit_code() {
    std::optional<ExitStatus> const status = shell_->try_wait();
    return status ? std::optional{status->shell_code()} : std::nullopt;
}

std::string ShellCommand::output() const {
    constexpr std::size_t shown_max = 16'384;
    std::string text(shown_max, '\0');
    ssize_t const got = ::pread(::fileno(output_.get()), text.data(), text.size(), 0);
    text.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    return text;
}

}  // namespace brokersim
