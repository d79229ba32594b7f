// Waits for a child, relays signals to it, and turns its end into an exit code.
#include "sim/process/run_program.h"

#include "files/installation.h"
#include "files/text_input.h"
#include "sim/process/environment.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"
#include "sim/process/subprocess.h"
#include "sim/process/wall_clock.h"

#include <csignal>
#include <cstdlib>
#include <optional>
#include <sys/resource.h>
#include <variant>

namespace brokersim {
namespace {

/// Holds back SIGINT and SIGTERM, so that a child can stop in good order before its parent does.
/// Create it before the child, so that no signal is lost in between.
class SignalRelay {
public:
    SignalRelay() {
        sigemptyset(&held_);
        for (int const number : {SIGINT, SIGTERM, SIGCHLD}) {
            sigaddset(&held_, number);
        }
        sigprocmask(SIG_BLOCK, &held_, &former_);
    }
    SignalRelay(const SignalRelay&) = delete;
    SignalRelay& operator=(const SignalRelay&) = delete;
    /// Delivers the last relayed signal to this process.
    ~SignalRelay() {
        if (relayed_ != 0) {
            std::raise(relayed_);
        }
        sigprocmask(SIG_SETMASK, &former_, nullptr);
    }

    /// Waits up to 0.1 s for a signal or the end of the child.
    void relay_to(const Subprocess& child) {
        timespec const timeout{0, second_ns / 10};
        siginfo_t info{};
        if (int const number = sigtimedwait(&held_, &info, &timeout);
            number > 0 && number != SIGCHLD) {
            relayed_ = number;
            // Do not forward a signal from the terminal, since the child has received it as well.
            if (info.si_code != SI_KERNEL) {
                child.signal(number);
            }
        }
    }
    /// Discards the signals received so far, because the child has acted on them.
    void forget() {
        timespec const at_once{};
        while (sigtimedwait(&held_, nullptr, &at_once) > 0) {
        }
        relayed_ = 0;
    }

private:
    sigset_t held_{};
    sigset_t former_{};
    int relayed_ = 0;
};

/// Ends this process as its child ended, but leaves the child's core file alone.
[[noreturn]] void die_of(int number) {
    rlimit const no_core{};
    setrlimit(RLIMIT_CORE, &no_core);
    std::signal(number, SIG_DFL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    std::raise(number);
    std::abort();
}

/// The call of another build of brokersim. It gets this program's name as argv[0], so that the
/// commands that it prints for the user begin with the same name.
Program other_build(const std::string& path, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), program_call());
    return {path, std::move(arguments)};
}

/// Runs `work` in a child process under the watchdog. Returns nullopt if no child could start.
std::optional<ExitCode> run_watched(const std::function<ExitCode()>& work, const OnHang& on_hang,
                                    const OnTimeout& on_timeout) {
    SignalRelay relay;
    // exit(), so that sanitizers and profilers write their reports.
    WatchedProcess child{[&]() -> int { std::exit(static_cast<int>(finish_process(work))); }, {}};
    if (!child.process().was_started()) {
        return std::nullopt;
    }
    std::optional<ProcessEnd> end;
    while (!(end = child.check())) {
        relay.relay_to(child.process());
    }
    const ExitStatus* const status = std::get_if<ExitStatus>(&*end);
    if (status == nullptr) {
        const Hang* const hang = std::get_if<Hang>(&*end);
        return hang != nullptr ? on_hang(*hang) : on_timeout();
    }
    if (status->died_of(SIGKILL)) {
        say("brokersim: the process of the run was killed from outside (out of memory?)\n");
        return ExitCode::environment;
    }
    if (status->kind == ExitStatus::Kind::signalled) {
        die_of(status->number);
    }
    auto const code = static_cast<ExitCode>(status->shell_code());
    if (code == ExitCode::interrupted || code == ExitCode::terminated) {
        relay.forget();
    }
    return code;
}

}  // namespace

bool is_debugged() {
    std::string const status = read_bytes("/proc/self/status").value_or("");
    return (status.find("TracerPid:") != std::string::npos &&
            status.find("TracerPid:\t0\n") == std::string::npos) ||
           environment("LD_PRELOAD").find("vgpreload") != std::string::npos;
}

ExitCode supervise(const std::function<ExitCode()>& work, const OnHang& on_hang,
                   const OnTimeout& on_timeout) {
    std::optional<ExitCode> const code =
        is_debugged() ? std::nullopt : run_watched(work, on_hang, on_timeout);
    return code ? *code : work();
}

int run_executable(const std::string& path, const std::vector<std::string>& arguments) {
    SignalRelay relay;
    Subprocess child{other_build(path, arguments), {.inherits_descriptors = true}};
    while (!child.try_wait()) {
        relay.relay_to(child);
    }
    ExitStatus const status = child.wait();
    if (status.shell_code() == ExitStatus::cannot_execute || status.died_of(SIGKILL)) {
        return static_cast<int>(ExitCode::environment);
    }
    return status.kind == ExitStatus::Kind::exited ? status.number
                                                   : static_cast<int>(ExitCode::internal);
}

void become_executable(const std::string& path, const std::vector<std::string>& arguments) {
    replace_process(other_build(path, arguments));
}

Captured run_captured(const std::vector<std::string>& command, CaptureOptions options) {
    using Errors = SubprocessOptions::Errors;
    Subprocess child{Program{command.front(), command},
                     {.input = SubprocessOptions::Input::pipe,
                      .output = SubprocessOptions::Output::pipe,
                      .errors = options.with_errors ? Errors::with_output : Errors::inherited,
                      .parent_death_signal = SIGTERM}};
    child.write(options.input);
    child.close_input();
    std::string output;
    while (child.has_output()) {
        if (options.stop != nullptr && options.stop->asked()) {
            child.signal(SIGTERM);
            options.stop = nullptr;
        }
        Subprocess::wait_for_output({&child});
        child.read(output);
        if (options.watch) {
            options.watch(output);
        }
    }
    return {child.wait().shell_code(), std::move(output)};
}

}  // namespace brokersim
