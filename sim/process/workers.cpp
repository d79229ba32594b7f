// Starts workers, and passes lines between them and the jobs.
#include "sim/process/workers.h"

#include "files/installation.h"
#include "files/output.h"
#include "sim/process/exit_code.h"
#include "sim/process/run_program.h"
#include "sim/process/subprocess.h"
#include "sim/process/watched_process.h"
#include "sim/process/worker_count.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>
#include <fcntl.h>
#include <iostream>
#include <map>
#include <sys/resource.h>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

std::unique_ptr<WatchedProcess> start_worker(const Call& call, std::uint64_t memory_mib,
                                             const Serve& serve) {
    // Workers leave stopping to the parent: one that Ctrl-C ended would count as crashed.
    SubprocessOptions const options{.input = SubprocessOptions::Input::pipe,
                                    .output = SubprocessOptions::Output::pipe,
                                    .ignored_signals = {SIGINT, SIGTERM}};
    if (call.executable.empty()) {
        flush_text();  // or both processes would write it
        auto const work = [&] { return serve_requests(serve, memory_mib); };
        return std::make_unique<WatchedProcess>(
            [&]() -> int { std::exit(static_cast<int>(finish_process(work))); }, options);
    }
    // The commands that a worker writes for the user begin with its first word.
    Program program{call.executable,
                    {program_call(), "worker", fmt::format("--memory={}", memory_mib)}};
    if (call.is_perturbed) {
        program.environment = {{"LC_ALL", "tr_TR.UTF-8"},
                               {"LANG", "tr_TR.UTF-8"},
                               {"TZ", "Pacific/Chatham"},
                               {"BROKERSIM_PADDING", std::string(4000, 'x')}};
    }
    return std::make_unique<WatchedProcess>(std::move(program), options);
}

/// If the worker has ended, the next poll finds that.
void write_line(WatchedProcess& worker, const std::string& line) {
    auto* const former = std::signal(SIGPIPE, SIG_IGN);
    worker.process().write(line + "\n");
    std::signal(SIGPIPE, former);
}

}  // namespace

bool Workers::choose_worker(Slot& slot, const Call& call) {
    std::vector<Child>& children = slot.children;
    auto const fitting = std::ranges::find_if(children, [&](const Child& child) {
        return child.executable == call.executable && child.is_perturbed == call.is_perturbed &&
               !child.process->process().try_wait();
    });
    if (fitting != children.end()) {
        std::swap(*fitting, children.back());
        return true;
    }
    // A job may alternate between two executables, as with and without a planted bug.
    if (children.size() == 2) {
        children.erase(children.begin());
    }
    children.push_back(
        {call.executable, call.is_perturbed, start_worker(call, memory_mib_, serve_)});
    return children.back().process->process().was_started();
}

void Workers::send(Slot& slot) {
    static bool const may_fork = !is_debugged();
    for (auto& at = *slot.call; at != std::default_sentinel; ++at) {
        Call& call = *at;
        if ((may_fork || !call.executable.empty()) && choose_worker(slot, call)) {
            slot.children.back().process->set_timeout(call.timeout_ns);
            write_line(*slot.children.back().process, call.request);
            return;
        }
        if (call.executable.empty()) {
            call.answer = serve_(call.request);
        } else {
            call.answer = std::unexpected{
                ProcessEnd{.text = "cannot start another process", .cause = "refused"}};
        }
    }
    slot.call.reset();
    slot.job.reset();
    std::erase_if(slot.children, [](const Child& child) { return child.is_perturbed; });
}

void Workers::run(const std::function<std::optional<Job>()>& next_job,
                  const std::function<bool()>& goes_on) {
    // A job refers to its caller's variables, so none may outlive this call, however that ends.
    std::unique_ptr<std::vector<Slot>, void (*)(std::vector<Slot>*)> const drop_jobs{
        &slots_, [](std::vector<Slot>* slots) {
            for (Slot& slot : *slots) {
                if (slot.job) {
                    slot = {};
                }
            }
        }};
    for (bool has_work = true; has_work && goes_on();) {
        has_work = false;
        std::vector<Slot*> busy;
        std::vector<WatchedProcess*> workers;
        for (Slot& slot : slots_) {
            if (!slot.job && (slot.job = next_job())) {
                has_work = true;
                slot.call = slot.job->begin();
                send(slot);
            }
            if (slot.job) {
                has_work = true;
                busy.push_back(&slot);
                workers.push_back(slot.children.back().process.get());
            }
        }
        if (busy.empty()) {
            continue;
        }
        std::vector<WatchedProcess::News> news = WatchedProcess::poll(workers);
        for (std::size_t i = 0; i < busy.size(); ++i) {
            Call& call = **busy[i]->call;
            if (news[i].line) {
                call.answer = std::move(*news[i].line);
            } else if (news[i].end) {
                call.answer = std::unexpected{std::move(*news[i].end)};
            } else {
                continue;
            }
            ++*busy[i]->call;
            send(*busy[i]);
        }
    }
}

void Workers::in_order(std::uint64_t count, const std::function<Call(std::uint64_t)>& call_at,
                       const std::function<bool(std::uint64_t, Call&)>& take,
                       const std::function<bool()>& goes_on) {
    // How far the other jobs may run ahead of a slow call.
    std::uint64_t const ahead_max = 256 * slots_.size();
    std::map<std::uint64_t, Call> answered;
    std::uint64_t begun = 0;
    std::uint64_t taken = 0;
    auto const job = [&](std::uint64_t number) -> Job {
        Call call = call_at(number);
        co_yield call;
        answered.emplace(number, std::move(call));
        for (; taken < count && answered.contains(taken); ++taken) {
            count = take(taken, answered.extract(taken).mapped()) ? count : 0;
        }
    };
    auto const next_job = [&] {
        return begun < std::min(count, taken + ahead_max) ? std::optional{job(begun++)}
                                                          : std::nullopt;
    };
    run(next_job, [&] { return taken < count && goes_on(); });
}

bool Workers::dismiss() {
    bool are_sound = true;
    for (Slot& slot : slots_) {
        for (const Child& child : std::exchange(slot.children, {})) {
            if (Subprocess& process = child.process->process(); !process.try_wait()) {
                write_line(*child.process, "");
                are_sound = process.wait().exited_with(0) && are_sound;
            }
        }
    }
    return are_sound;
}

ExitCode serve_requests(const Serve& serve, std::uint64_t memory_mib) {
    // A sanitizer has reserved terabytes of addresses already.
    if (memory_mib > 0 && dlsym(RTLD_DEFAULT, "__sanitizer_print_stack_trace") == nullptr) {
        rlimit const limit{memory_mib << 20U, memory_mib << 20U};
        setrlimit(RLIMIT_AS, &limit);
    }
    // What a system under test prints must not pass for an answer.
    std::FILE* const answers = fdopen(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0), "w");
    dup2(STDERR_FILENO, STDOUT_FILENO);
    for (std::string request; std::getline(std::cin, request) && !request.empty();) {
        if (answers == nullptr || std::fputs((serve(request) + "\n").c_str(), answers) < 0 ||
            std::fflush(answers) != 0) {
            return ExitCode::environment;
        }
    }
    return ExitCode::ok;
}

std::vector<std::string> run_isolated(
    std::uint64_t count, const std::function<std::string(std::uint64_t, RunWatch&)>& run,
    std::int64_t limit_ns, const StopSignal& stop) {
    auto const serve = [&](const std::string& number) {
        RunTimer timer{0, limit_ns, RunTimer::AtLimit::keep_running};
        return run(std::stoull(number), timer);
    };
    std::vector<std::string> answers;
    auto const take = [&](std::uint64_t, Call& call) {
        if (!call.answer && call.answer.error().kind == ProcessEnd::Kind::trouble) {
            throw CommandError{ExitCode::environment, call.answer.error().text};
        }
        answers.push_back(call.answer ? *call.answer : call.answer.error().rule());
        return true;
    };
    Workers{count_workers().workers, 0, serve}.in_order(
        count, [](std::uint64_t number) { return Call{std::to_string(number)}; }, take,
        [&] { return !stop.asked(); });
    return answers;
}

}  // namespace brokersim
