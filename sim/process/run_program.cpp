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

namespace brokersim {
namespace {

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

}  // namespace

bool is_debugged() {
    std::string const status = read_bytes("/proc/self/status").value_or("");
    return (status.find("TracerPid:") != std::string::npos &&
            status.find("TracerPid:\t0\n") == std::string::npos) ||
           environment("LD_PRELOAD").find("vgpreload") != std::string::npos;
}

ExitCode supervise(const std::function<ExitCode()>& work, const OnHang& on_hang) {
    if (is_debugged()) {
        return work();
    }
    // Blocked before the child exists, so that no signal is lost in between.
    sigset_t held;
    sigset_t former;
    sigemptyset(&held);
    for (int const number : {SIGINT, SIGTERM, SIGCHLD}) {
        sigaddset(&held, number);
    }
    sigprocmask(SIG_BLOCK, &held, &former);
    // exit(), so that sanitizers and profilers write their reports.
    WatchedProcess child{[&]() -> int { std::exit(static_cast<int>(finish_process(work))); }, {}};
    if (!child.process().was_started()) {
        sigprocmask(SIG_SETMASK, &former, nullptr);
        return work();
    }
    std::optional<ProcessEnd> end;
    while (!(end = child.check())) {
        timespec const timeout{0, second_ns / 10};
        siginfo_t info{};
        // Do not forward a signal from the terminal, since the child has received it as well.
        if (int const number = sigtimedwait(&held, &info, &timeout);
            number > 0 && number != SIGCHLD && info.si_code != SI_KERNEL) {
            child.process().signal(number);
        }
    }
    if (end->kind == ProcessEnd::Kind::hang) {
        return on_hang(*end);
    }
    if (end->status.died_of(SIGKILL)) {
        say("brokersim: the process of the run was killed from outside (out of memory?)\n");
        return ExitCode::environment;
    }
    if (end->status.kind == ExitStatus::Kind::signalled) {
        die_of(end->status.number);
    }
    return static_cast<ExitCode>(end->status.shell_code());
}

void become_executable(const std::string& path, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), program_call());
    replace_process({path, std::move(arguments)});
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
