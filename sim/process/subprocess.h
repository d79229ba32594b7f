// Subprocess: a child process that runs a program or a function. The only place that forks.
#pragma once

#include <csignal>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// How a child process ended.
struct ExitStatus {
    /// refused: the machine had no process or pipe to spare, so the child never existed.
    enum class Kind : std::uint8_t { exited, signalled, refused };
    /// The exit code of a child whose program cannot be executed, as in a shell.
    static constexpr int cannot_execute = 127;

    Kind kind = Kind::exited;
    int number = 0;  // the exit code, the signal, or errno

    [[nodiscard]] bool exited_with(int code) const {
        return *this == ExitStatus{Kind::exited, code};
    }
    [[nodiscard]] bool died_of(int signal) const {
        return *this == ExitStatus{Kind::signalled, signal};
    }
    /// The code that a shell reports: 128 + N after signal N, 127 if the child did not start.
    [[nodiscard]] int shell_code() const;
    bool operator==(const ExitStatus&) const = default;
};

struct Program {
    std::string path;                                // without a slash, it is searched in PATH
    std::vector<std::string> words;                  // argv; the first is the program's name
    std::map<std::string, std::string> environment;  // added to the environment of this process
    int passed_descriptor = -1;                      // stays open in the program; -1: none
};

struct SubprocessOptions {
    enum class Input : std::uint8_t { inherited, pipe, empty };
    enum class Output : std::uint8_t { inherited, pipe, file };
    enum class Errors : std::uint8_t { inherited, with_output };
    /// Ctrl-C at the terminal reaches only a child in the inherited process group.
    enum class Group : std::uint8_t { inherited, own_group, own_session };

    Input input = Input::inherited;
    Output output = Output::inherited;
    int file = -1;  // the descriptor for Output::file
    Errors errors = Errors::inherited;
    Group group = Group::inherited;
    int parent_death_signal = SIGKILL;  // sent to the child when this process dies; 0: none
    /// The signals that the child ignores or blocks from its first instruction on. It also inherits
    /// the parent's blocked signals, except SIGINT, SIGTERM and SIGCHLD.
    std::vector<int> ignored_signals;
    std::vector<int> blocked_signals;
    bool inherits_descriptors = false;  // for a program whose arguments may name /dev/fd/N
};

class Subprocess {
public:
    /// Starts a program. Safe in a process with threads. A failure to start shows in the status.
    Subprocess(const Program& program, const SubprocessOptions& options);
    /// Runs `work` in a copy of this process, which exits with its result. The child never returns
    /// into the caller: an exception aborts it. It inherits its process group.
    Subprocess(const std::function<int()>& work, const SubprocessOptions& options);
    Subprocess(const Subprocess&) = delete;
    Subprocess& operator=(const Subprocess&) = delete;
    /// Kills the child if it still runs.
    ~Subprocess();

    [[nodiscard]] int pid() const { return pid_; }
    [[nodiscard]] bool was_started() const {
        return !status_ || status_->kind != ExitStatus::Kind::refused;
    }

    /// Writes to the input pipe; returns false if the child has closed it and SIGPIPE is ignored.
    bool write(const std::string& text) const;
    void close_input();
    /// Appends to `text` all that has arrived in the output pipe. Does not block.
    void read(std::string& text);
    /// Whether there is an output pipe whose end read() has not reached.
    [[nodiscard]] bool has_output() const { return output_ >= 0; }
    /// Waits up to 0.1 s until one of the children has written, or has closed its output pipe.
    /// Returns the indexes of these children.
    static std::vector<std::size_t> wait_for_output(const std::vector<const Subprocess*>& children);

    /// Sends a signal, unless the child is known to have ended.
    void signal(int number) const;
    /// The status if the child has ended. Does not block.
    std::optional<ExitStatus> try_wait();
    ExitStatus wait();
    /// Sends SIGKILL and waits. A child that still runs in its own session dies with its whole
    /// process group.
    ExitStatus kill();

private:
    void reap(int flags);

    int pid_ = -1;
    int input_ = -1;
    int output_ = -1;
    bool has_own_session_ = false;
    std::optional<ExitStatus> status_;
};

/// Replaces this process by the program, with the same environment, so that a debugger follows.
/// Returns if that fails.
void replace_process(const Program& program);

}  // namespace brokersim
