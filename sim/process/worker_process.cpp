// Starts workers, and decides whether the seed or the machine is to blame when one ends.
#include "sim/process/worker_process.h"

#include "sim/process/exit_code.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <cstring>

namespace brokersim {
namespace {

std::string signal_name(int number) {
    const char* const name = sigabbrev_np(number);
    return name == nullptr ? fmt::format("signal.{}", number) : fmt::format("SIG{}", name);
}

WorkerEnd end_of(const ProcessEnd& end, std::int64_t timeout_ns) {
    using Kind = WorkerEnd::Kind;
    if (const Hang* const hang = std::get_if<Hang>(&end)) {
        return {Kind::hang, hang->text(), "hang.wall_limit", *hang};
    }
    if (std::holds_alternative<TimedOut>(end)) {
        return {Kind::hang,
                fmt::format("the seed took more than {} s and was stopped", timeout_ns / second_ns),
                "hang.wall_limit"};
    }
    ExitStatus const status = std::get<ExitStatus>(end);
    if (status.exited_with(static_cast<int>(ExitCode::environment))) {
        return {Kind::trouble, "out of memory, or a temporary file failed", "memory"};
    }
    if (status.exited_with(static_cast<int>(ExitCode::scenario))) {
        return {Kind::trouble, "the worker could not read its scenario"};
    }
    if (status.shell_code() == ExitStatus::cannot_execute) {
        return {Kind::trouble, "the worker could not be started"};
    }
    if (status.kind == ExitStatus::Kind::exited) {
        return {Kind::crash, fmt::format("the process ended with exit code {}", status.number),
                fmt::format("exit.{}", status.number)};
    }
    if (status.died_of(SIGKILL)) {
        return {Kind::trouble, "the worker was killed from outside (out of memory?)"};
    }
    std::string const name = signal_name(status.number);
    if (status.died_of(SIGHUP) || status.died_of(SIGXCPU)) {
        return {Kind::trouble, "the worker was ended from outside by " + name};
    }
    return {Kind::crash, "the process died of " + name, name};
}

std::unique_ptr<WatchedProcess> start_worker(const std::string& executable,
                                             const WorkerOptions& options) {
    std::signal(SIGPIPE, SIG_IGN);  // the worker may exit before a request is written
    Program program{executable,
                    {executable, "worker", fmt::format("--memory={}", options.memory_mib)}};
    if (options.environment == WorkerOptions::Environment::perturbed) {
        program.environment = {{"LC_ALL", "tr_TR.UTF-8"},
                               {"LANG", "tr_TR.UTF-8"},
                               {"TZ", "Pacific/Chatham"},
                               {"BROKERSIM_PADDING", std::string(4000, 'x')}};
    }
    // Workers ignore Ctrl-C and leave stopping to the parent: a worker that a signal ended would
    // count as crashed.
    return std::make_unique<WatchedProcess>(
        std::move(program), SubprocessOptions{.input = SubprocessOptions::Input::pipe,
                                              .output = SubprocessOptions::Output::pipe,
                                              .ignored_signals = {SIGINT, SIGTERM}});
}

}  // namespace

bool WorkerProcess::ask(const std::string& executable, const WorkerOptions& options,
                        const std::string& request) {
    if (!child_ || executable_ != executable || child_->process().try_wait() ||
        options.environment != WorkerOptions::Environment::same) {
        stop();
        child_ = start_worker(executable, options);
        executable_ = executable;
    }
    timeout_ns_ = options.seed_timeout_ns;
    child_->set_timeout(timeout_ns_);
    // If the write fails, poll() finds that the worker has ended.
    child_->process().write(fmt::format("limit {}\n{}\n", timeout_ns_, request));
    return child_->process().was_started();
}

std::vector<WorkerProcess::News> WorkerProcess::poll(const std::vector<WorkerProcess*>& workers) {
    std::vector<WatchedProcess*> children;
    for (const WorkerProcess* const worker : workers) {
        children.push_back(worker->child_.get());
    }
    std::vector<News> all;
    for (auto& [lines, end] : WatchedProcess::poll(children)) {
        WorkerProcess& worker = *workers[all.size()];
        News& news = all.emplace_back(News{std::move(lines)});
        if (end) {
            news.end = end_of(*end, worker.timeout_ns_);
        } else if (!news.lines.empty()) {
            worker.child_->set_timeout(worker.timeout_ns_);
        }
    }
    return all;
}

std::string source_of(const std::string& executable) {
    WatchedProcess child{Program{executable, {executable, "source"}},
                         {.input = SubprocessOptions::Input::empty,
                          .output = SubprocessOptions::Output::pipe,
                          .errors = SubprocessOptions::Errors::with_output}};
    child.set_timeout(2 * second_ns);
    for (;;) {
        auto const [lines, end] = WatchedProcess::poll({&child}).front();
        if (!lines.empty() || end) {
            return lines.empty() ? "" : lines.front();
        }
    }
}

}  // namespace brokersim
