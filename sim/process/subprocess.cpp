// GLib starts programs. No library runs a function in a copy of the process, so that calls fork().
#include "sim/process/subprocess.h"

#include "files/glib.h"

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

void close_descriptor(int& descriptor) {
    if (descriptor >= 0) {
        close(std::exchange(descriptor, -1));
    }
}

/// While it exists, signals stay pending, so that a child can first set up how it handles them.
struct Birth {
    explicit Birth(const SubprocessOptions& wanted) : options{wanted} {
        // GLib resets these, so that a child would not outlive its terminal under nohup.
        for (int const number : {SIGHUP, SIGINT, SIGTERM, SIGPIPE}) {
            if (struct sigaction own{};
                sigaction(number, nullptr, &own) == 0 && own.sa_handler == SIG_IGN) {
                ignored.push_back(number);
            }
        }
        sigset_t all;
        sigfillset(&all);
        pthread_sigmask(SIG_BLOCK, &all, &mask);
    }
    Birth(const Birth&) = delete;
    Birth& operator=(const Birth&) = delete;
    ~Birth() { pthread_sigmask(SIG_SETMASK, &mask, nullptr); }

    /// Makes only async-signal-safe calls.
    void set_up_child() {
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
        if (options.errors == SubprocessOptions::Errors::with_output) {
            dup2(STDOUT_FILENO, STDERR_FILENO);
        }
        for (int const number : ignored) {
            std::signal(number, SIG_IGN);
        }
        for (int const number : {SIGINT, SIGTERM, SIGCHLD}) {
            sigdelset(&mask, number);
        }
        for (int const number : options.blocked_signals) {
            sigaddset(&mask, number);
        }
        pthread_sigmask(SIG_SETMASK, &mask, nullptr);
    }

    const SubprocessOptions& options;
    std::vector<int> ignored = options.ignored_signals;
    pid_t parent = getpid();
    sigset_t mask{};
};

/// The path, and then the argv that exec takes.
std::vector<char*> words_of(const Program& program) {
    std::vector words{const_cast<char*>(program.path.c_str())};
    for (const std::string& word : program.words) {
        words.push_back(const_cast<char*>(word.c_str()));
    }
    words.push_back(nullptr);
    return words;
}

}  // namespace

int ExitStatus::shell_code() const {
    constexpr int first_signal_code = 128;
    return kind == Kind::exited      ? number
           : kind == Kind::signalled ? first_signal_code + number
                                     : cannot_execute;
}

Subprocess::Subprocess(const Program& program, const SubprocessOptions& options)
    : has_own_session_{options.group == SubprocessOptions::Group::own_session} {
    using Input = SubprocessOptions::Input;
    g_auto(GStrv) variables = g_get_environ();
    for (const auto& [name, value] : program.environment) {
        variables = g_environ_setenv(variables, name.c_str(), value.c_str(), 1);
    }
    auto const flags = static_cast<GSpawnFlags>(
        G_SPAWN_DO_NOT_REAP_CHILD | G_SPAWN_SEARCH_PATH | G_SPAWN_FILE_AND_ARGV_ZERO |
        G_SPAWN_CLOEXEC_PIPES |
        (options.inherits_descriptors ? G_SPAWN_LEAVE_DESCRIPTORS_OPEN : 0) |
        (options.input == Input::inherited ? G_SPAWN_CHILD_INHERITS_STDIN : 0));
    const int* const passed = &program.passed_descriptor;
    Birth birth{options};
    g_autoptr(GError) error = nullptr;
    if (g_spawn_async_with_pipes_and_fds(
            nullptr, words_of(program).data(), variables, flags,
            [](void* own) { static_cast<Birth*>(own)->set_up_child(); }, &birth, -1, options.file,
            -1, passed, passed, *passed < 0 ? 0 : 1, &pid_,
            options.input == Input::pipe ? &input_ : nullptr,
            options.output == SubprocessOptions::Output::pipe ? &output_ : nullptr, nullptr,
            &error) == 0) {
        bool const is_refused = error->domain != G_SPAWN_ERROR || error->code == G_SPAWN_ERROR_FORK;
        status_ = is_refused ? ExitStatus{ExitStatus::Kind::refused, EAGAIN}
                             : ExitStatus{ExitStatus::Kind::exited, ExitStatus::cannot_execute};
    }
    fcntl(output_, F_SETFL, O_NONBLOCK);
}

Subprocess::Subprocess(const std::function<int()>& work, const SubprocessOptions& options) {
    // Flush before the fork, or both processes would write the buffered text.
    std::fflush(stdout);
    std::array in{-1, -1};  // the read end and the write end
    std::array out{-1, -1};
    Birth birth{options};
    bool const is_fed = options.input == SubprocessOptions::Input::pipe;
    bool const is_piped = options.output == SubprocessOptions::Output::pipe;
    bool const has_pipes = (!is_fed || pipe2(in.data(), O_CLOEXEC) == 0) &&
                           (!is_piped || pipe2(out.data(), O_CLOEXEC) == 0);
    pid_ = has_pipes ? fork() : -1;
    if (pid_ == 0) {
        [&]() noexcept {
            dup2(is_fed ? in[0] : STDIN_FILENO, STDIN_FILENO);
            dup2(is_piped ? out[1] : STDOUT_FILENO, STDOUT_FILENO);
            birth.set_up_child();
            _exit(work());
        }();
    }
    if (pid_ < 0) {
        status_ = ExitStatus{ExitStatus::Kind::refused, errno};
    }
    close_descriptor(in[0]);
    close_descriptor(out[1]);
    input_ = in[1];
    output_ = out[0];
    fcntl(output_, F_SETFL, O_NONBLOCK);
}

Subprocess::~Subprocess() {
    kill();
    close_descriptor(input_);
    close_descriptor(output_);
}

bool Subprocess::write(const std::string& text) const {
    return ::write(input_, text.data(), text.size()) == static_cast<ssize_t>(text.size());
}

void Subprocess::close_input() {
    close_descriptor(input_);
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
    execvp(program.path.c_str(), &words_of(program)[1]);
}

}  // namespace brokersim
