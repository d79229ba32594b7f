// Forks and executes. Between the two, the child makes only async-signal-safe calls.
#include "sim/process/subprocess.h"

#include <array>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

/// The arguments of execvpe(), built before the fork because that allocates.
class ExecCall {
public:
    explicit ExecCall(Program program) : program_{std::move(program)} {
        for (char** entry = environ; *entry != nullptr; ++entry) {
            std::string const text = *entry;
            if (!program_.environment.contains(text.substr(0, text.find('=')))) {
                variables_.push_back(text);
            }
        }
        for (const auto& [name, value] : program_.environment) {
            variables_.push_back(name + "=" + value);
        }
        argv_ = pointers_to(program_.words);
        envp_ = pointers_to(variables_);
    }

    /// Returns only if the program cannot be executed.
    int execute() const {
        if (program_.passed_descriptor >= 0) {
            fcntl(program_.passed_descriptor, F_SETFD, 0);
        }
        execvpe(program_.path.c_str(), argv_.data(), envp_.data());
        return ExitStatus::cannot_execute;
    }

private:
    static std::vector<char*> pointers_to(std::vector<std::string>& texts) {
        std::vector<char*> pointers;
        for (std::string& text : texts) {
            pointers.push_back(text.data());
        }
        pointers.push_back(nullptr);
        return pointers;
    }

    Program program_;
    std::vector<std::string> variables_;
    std::vector<char*> argv_;
    std::vector<char*> envp_;
};

void close_descriptor(int& descriptor) {
    if (descriptor >= 0) {
        close(std::exchange(descriptor, -1));
    }
}

/// input, output: the child's standard streams; -1: inherited. mask: the parent's signal mask.
[[noreturn]] void run_child(const std::function<int()>& work, const SubprocessOptions& options,
                            pid_t parent, int input, int output, sigset_t mask) noexcept {
    if (options.parent_death_signal != 0) {
        prctl(PR_SET_PDEATHSIG, options.parent_death_signal);
        if (getppid() != parent) {  // the parent died before prctl() took effect
            _exit(ExitStatus::cannot_execute);
        }
    }
    if (options.group == SubprocessOptions::Group::own_group) {
        setpgid(0, 0);
    } else if (options.group == SubprocessOptions::Group::own_session) {
        setsid();
    }
    if (input >= 0) {
        dup2(input, STDIN_FILENO);
    }
    if (output >= 0) {
        dup2(output, STDOUT_FILENO);
    }
    if (options.errors == SubprocessOptions::Errors::with_output) {
        dup2(STDOUT_FILENO, STDERR_FILENO);
    }
    for (int const number : options.ignored_signals) {
        std::signal(number, SIG_IGN);
    }
    for (int const number : {SIGINT, SIGTERM, SIGCHLD}) {
        sigdelset(&mask, number);
    }
    for (int const number : options.blocked_signals) {
        sigaddset(&mask, number);
    }
    pthread_sigmask(SIG_SETMASK, &mask, nullptr);
    _exit(work());
}

}  // namespace

int ExitStatus::shell_code() const {
    constexpr int first_signal_code = 128;
    return kind == Kind::exited      ? number
           : kind == Kind::signalled ? first_signal_code + number
                                     : cannot_execute;
}

Subprocess::Subprocess(const Program& program, const SubprocessOptions& options) {
    ExecCall const call{program};
    start([&call] { return call.execute(); }, options);
}

Subprocess::Subprocess(const std::function<int()>& work, const SubprocessOptions& options) {
    // Flush before the fork, or both processes would write the buffered text.
    std::fflush(stdout);
    start(work, options);
}

Subprocess::~Subprocess() {
    kill();
    close_descriptor(input_);
    close_descriptor(output_);
}

void Subprocess::start(const std::function<int()>& work, const SubprocessOptions& options) {
    using Input = SubprocessOptions::Input;
    using Output = SubprocessOptions::Output;
    has_own_session_ = options.group == SubprocessOptions::Group::own_session;
    std::array in{-1, -1};  // the read end and the write end
    std::array out{-1, -1};
    bool const has_pipes =
        (options.input == Input::inherited || pipe2(in.data(), O_CLOEXEC) == 0) &&
        (options.output != Output::pipe || pipe2(out.data(), O_CLOEXEC) == 0);
    if (options.input == Input::empty) {
        close_descriptor(in[1]);
    }
    // Signals stay pending until the child has set up how it handles them.
    sigset_t all;
    sigset_t mask;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &mask);
    pid_t const parent = getpid();
    pid_ = has_pipes ? fork() : -1;
    if (pid_ == 0) {
        run_child(work, options, parent, in[0],
                  options.output == Output::file ? options.file : out[1], mask);
    }
    if (pid_ < 0) {
        status_ = ExitStatus{ExitStatus::Kind::refused, errno};
    }
    pthread_sigmask(SIG_SETMASK, &mask, nullptr);
    close_descriptor(in[0]);
    close_descriptor(out[1]);
    input_ = in[1];
    output_ = out[0];
    if (output_ >= 0) {
        fcntl(output_, F_SETFL, O_NONBLOCK);
    }
}

bool Subprocess::write(const std::string& text) const {
    return ::write(input_, text.data(), text.size()) == static_cast<ssize_t>(text.size());
}

void Subprocess::read(std::string& text) {
    char buffer[65536];
    while (output_ >= 0) {
        ssize_t const got = ::read(output_, buffer, sizeof buffer);
        if (got > 0) {
            text.append(buffer, static_cast<std::size_t>(got));
        } else if (got < 0 && errno == EAGAIN) {
            return;
        } else if (got == 0 || errno != EINTR) {
            close_descriptor(output_);
        }
    }
}

std::vector<std::size_t> Subprocess::wait_for_output(
    const std::vector<const Subprocess*>& children) {
    constexpr int timeout_ms = 100;
    std::vector<pollfd> pipes;
    for (const Subprocess* const child : children) {
        pipes.push_back(pollfd{child->output_, POLLIN, 0});
    }
    poll(pipes.data(), pipes.size(), timeout_ms);
    std::vector<std::size_t> ready;
    for (std::size_t i = 0; i < pipes.size(); ++i) {
        if (pipes[i].revents != 0) {
            ready.push_back(i);
        }
    }
    return ready;
}

void Subprocess::signal(int number) const {
    if (!status_) {
        ::kill(pid_, number);
    }
}

void Subprocess::reap(int flags) {
    while (!status_) {
        int status = 0;
        pid_t const ended = waitpid(pid_, &status, flags);
        if (ended == 0) {
            return;
        }
        if (ended > 0) {
            status_ = WIFEXITED(status) ? ExitStatus{ExitStatus::Kind::exited, WEXITSTATUS(status)}
                                        : ExitStatus{ExitStatus::Kind::signalled, WTERMSIG(status)};
        } else if (errno != EINTR) {  // SIGCHLD is ignored, so the kernel has dropped the status
            status_ = ExitStatus{ExitStatus::Kind::refused, errno};
        }
    }
}

std::optional<ExitStatus> Subprocess::try_wait() {
    reap(WNOHANG);
    return status_;
}

ExitStatus Subprocess::wait() {
    reap(0);
    return *status_;
}

ExitStatus Subprocess::kill() {
    if (!try_wait()) {
        signal(SIGKILL);
        if (has_own_session_) {
            ::kill(-pid_, SIGKILL);
        }
    }
    return wait();
}

void replace_process(const Program& program) {
    ExecCall{program}.execute();
}

}  // namespace brokersim
