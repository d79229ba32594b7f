// Starts programs with fork and exec.
#include "sim/process/run_program.h"

#include "files/installation.h"
#include "sim/process/exit_code.h"
#include "sim/process/signal_relay.h"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace brokersim {
namespace {

/// Replaces this process by a program, found by its path or in PATH. words: its arguments, after
/// the name by which it is called. Returns if it cannot be started.
void replace_process(const std::string& program, std::vector<std::string> words) {
    std::vector<char*> argv;
    for (std::string& word : words) {
        argv.push_back(word.data());
    }
    argv.push_back(nullptr);
    execvp(program.c_str(), argv.data());
}

/// The command line of another build of this program, which prints commands that begin like those
/// of this one.
std::vector<std::string> called_as_this(const std::vector<std::string>& arguments) {
    std::vector<std::string> words = {program_call()};
    words.insert(words.end(), arguments.begin(), arguments.end());
    return words;
}

}  // namespace

void become_executable(const std::string& path, const std::vector<std::string>& arguments) {
    replace_process(path, called_as_this(arguments));
}

int run_executable(const std::string& path, const std::vector<std::string>& arguments) {
    SignalRelay relay;
    pid_t const child = fork();
    if (child < 0) {
        return static_cast<int>(ExitCode::environment);
    }
    if (child == 0) {
        relay.enter_child();
        replace_process(path, called_as_this(arguments));
        _exit(static_cast<int>(ExitCode::environment));
    }
    int const status = relay.wait_for(child);
    if (!WIFEXITED(status)) {
        bool const is_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
        return static_cast<int>(is_killed ? ExitCode::environment : ExitCode::internal);
    }
    return WEXITSTATUS(status);
}

Captured run_captured(const std::vector<std::string>& command, Streams streams,
                      const StopSignal* stop) {
    constexpr int not_started = 127;
    constexpr int signalled = 128;
    int pipe_ends[2];
    if (pipe2(pipe_ends, O_CLOEXEC) != 0) {
        return Captured{not_started, "cannot create a pipe"};
    }
    pid_t const child = fork();
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGTERM);
        dup2(pipe_ends[1], STDOUT_FILENO);
        if (streams == Streams::both) {
            dup2(pipe_ends[1], STDERR_FILENO);
        }
        replace_process(command.front(), command);
        _exit(not_started);
    }
    close(pipe_ends[1]);
    Captured captured{not_started, ""};
    char buffer[4096];
    while (child > 0) {
        constexpr int look_every_ms = 100;
        if (stop != nullptr && stop->asked()) {
            kill(child, SIGTERM);
            stop = nullptr;
        }
        if (pollfd output{pipe_ends[0], POLLIN, 0};
            stop != nullptr && poll(&output, 1, look_every_ms) <= 0) {
            continue;
        }
        ssize_t const got = read(pipe_ends[0], buffer, sizeof buffer);
        if (got > 0) {
            captured.output.append(buffer, static_cast<std::size_t>(got));
        } else if (got == 0 || errno != EINTR) {
            break;
        }
    }
    close(pipe_ends[0]);
    int status = 0;
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    if (child > 0) {
        captured.code = WIFEXITED(status) ? WEXITSTATUS(status) : signalled + WTERMSIG(status);
    }
    return captured;
}

}  // namespace brokersim
