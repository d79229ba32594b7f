// Each child process writes one line per task. If it dies, a new one takes its remaining tasks.
#include "sim/process/pool.h"

#include "sim/process/watched_process.h"
#include "sim/process/worker_count.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <system_error>
#include <unistd.h>

namespace brokersim {
namespace {

class TaskPool {
public:
    using Task = std::function<std::string(std::uint64_t number)>;
    /// Returns the answer of a task whose process ended without giving one.
    using OnLoss = std::function<std::string(std::uint64_t number, const ProcessEnd& end)>;
    enum class Caller : std::uint8_t { waits, takes_a_share };

    TaskPool(std::uint64_t count, Task task, OnLoss on_loss, std::uint32_t jobs = 0)
        : task_{std::move(task)},
          on_loss_{std::move(on_loss)},
          answers_(count),
          shares_(std::min<std::uint64_t>(count, jobs > 0 ? jobs : count_workers().workers)) {
        for (std::size_t i = 0; i < shares_.size(); ++i) {
            shares_[i].next = i;
        }
    }

    /// Returns the answers in order, up to the first that is missing because of `stop`.
    std::vector<std::string> run(Caller caller, const StopSignal* stop) {
        if (caller == Caller::takes_a_share && !shares_.empty()) {
            std::for_each(shares_.begin() + 1, shares_.end(), [&](Share& share) { start(share); });
            for (Share& own = shares_.front(); !is_done(own);) {
                record(own, task_(own.next));
            }
        }
        while ((stop == nullptr || !stop->asked()) && advance()) {
        }
        for (const Share& share : shares_) {
            answers_.resize(std::min<std::uint64_t>(answers_.size(), share.next));
        }
        return std::move(answers_);
    }

private:
    /// The tasks of one child process: `next`, `next + shares_.size()`, and so on.
    struct Share {
        std::uint64_t next = 0;
        std::unique_ptr<WatchedProcess> child;
    };

    [[nodiscard]] bool is_done(const Share& share) const { return share.next >= answers_.size(); }

    void record(Share& share, std::string answer) {
        answers_.at(share.next) = std::move(answer);
        share.next += shares_.size();
    }

    /// Starts a child process for the share, unless the share is finished or already has one.
    void start(Share& share) {
        auto const work = [&] {
            for (; !is_done(share); share.next += shares_.size()) {
                dprintf(STDOUT_FILENO, "%s\n", task_(share.next).c_str());
            }
            return 0;
        };
        while (!share.child && !is_done(share)) {
            share.child = std::make_unique<WatchedProcess>(
                work, SubprocessOptions{.output = SubprocessOptions::Output::pipe});
            if (!share.child->process().was_started()) {
                on_end(share, share.child->process().wait());
            }
        }
    }

    void on_end(Share& share, const ProcessEnd& end) {
        share.child.reset();
        if (!is_done(share)) {
            record(share, on_loss_(share.next, end));
        }
    }

    /// Waits briefly for answers. Returns false when all children have ended.
    bool advance() {
        std::vector<Share*> busy;
        std::vector<WatchedProcess*> children;
        for (Share& share : shares_) {
            start(share);
            if (share.child) {
                busy.push_back(&share);
                children.push_back(share.child.get());
            }
        }
        if (busy.empty()) {
            return false;
        }
        std::vector<WatchedProcess::News> news = WatchedProcess::poll(children);
        for (std::size_t i = 0; i < busy.size(); ++i) {
            for (std::string& line : news[i].lines) {
                record(*busy[i], std::move(line));
            }
            if (news[i].end) {
                on_end(*busy[i], *news[i].end);
            }
        }
        return true;
    }

    Task task_;
    OnLoss on_loss_;
    std::vector<std::string> answers_;
    std::vector<Share> shares_;
};

std::string answer_of_lost_run(std::uint64_t /*number*/, const ProcessEnd& end) {
    const ExitStatus* const status = std::get_if<ExitStatus>(&end);
    if (status == nullptr) {
        return std::string{hung_answer};
    }
    if (status->kind == ExitStatus::Kind::refused) {
        throw std::system_error{status->number, std::generic_category(),
                                "cannot start another process"};
    }
    if (status->died_of(SIGKILL)) {
        throw std::system_error{std::make_error_code(std::errc::operation_canceled),
                                "a variation was killed from outside (out of memory?)"};
    }
    return std::string{crashed_answer};
}

}  // namespace

std::vector<std::string> run_isolated(std::uint64_t count, const IsolatedRun& run,
                                      std::int64_t limit_ns, const StopSignal& stop) {
    auto const task = [&](std::uint64_t number) {
        RunTimer timer{number, limit_ns, RunTimer::AtLimit::keep_running};
        return run(number, timer);
    };
    return TaskPool{count, task, answer_of_lost_run}.run(TaskPool::Caller::waits, &stop);
}

std::vector<std::string> run_tasks(std::uint64_t count,
                                   const std::function<std::string(std::uint64_t)>& task,
                                   std::uint32_t jobs, const StopSignal& stop) {
    auto const on_loss = [](std::uint64_t, const ProcessEnd&) { return std::string{}; };
    return TaskPool{count, task, on_loss, jobs}.run(TaskPool::Caller::waits, &stop);
}

std::uint64_t sum_on_all_cores(std::uint64_t count,
                               const std::function<std::uint64_t(std::uint64_t)>& value) {
    auto const task = [&](std::uint64_t number) { return std::to_string(value(number)); };
    TaskPool pool{count, task,
                  [&](std::uint64_t number, const ProcessEnd&) { return task(number); }};
    std::uint64_t sum = 0;
    for (const std::string& answer : pool.run(TaskPool::Caller::takes_a_share, nullptr)) {
        sum += std::stoull(answer);
    }
    return sum;
}

}  // namespace brokersim
