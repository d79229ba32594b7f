// Starts, signals and reaps a broker process.
#include "sim/live/broker_process.h"

#include "sim/live/live_error.h"
#include "sim/planted/mutant.h"
#include "sim/process/own_executable.h"
#include "sim/process/worker_process.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace brokersim {

BrokerProcess::BrokerProcess(const std::vector<std::string>& command, const std::string& log,
                             std::string watch)
    : watch_path_{std::move(watch)} {
    std::vector<char*> words;
    for (const std::string& word : command) {
        words.push_back(const_cast<char*>(word.c_str()));  // execv() does not change them
    }
    words.push_back(nullptr);
    constexpr mode_t readable_by_all = 0644;
    int const output =
        ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, readable_by_all);
    if (output < 0) {
        throw LiveError{ExitCode::environment,
                        fmt::format("{} cannot be written: {}", log, std::strerror(errno))};
    }
    pid_t const parent = ::getpid();
    // The child inherits the mask, so a SIGTERM waits until brokerd reads it. Else this program's
    // handler would swallow it, or it would kill the broker before its main().
    sigset_t stop;
    sigset_t before;
    ::sigemptyset(&stop);
    ::sigaddset(&stop, SIGTERM);
    ::pthread_sigmask(SIG_BLOCK, &stop, &before);
    pid_ = ::fork();
    if (pid_ == 0) {
        // Only calls that are safe after a fork of a program with threads.
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        ::setpgid(0, 0);  // Ctrl-C is for this program, which ends its brokers itself
        if (::getppid() == parent) {
            ::dup2(output, STDOUT_FILENO);
            ::dup2(output, STDERR_FILENO);
            ::execv(words[0], words.data());
        }
        constexpr int exit_not_started = 127;
        ::_exit(exit_not_started);
    }
    int const why = errno;
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    ::close(output);
    if (pid_ < 0) {
        throw LiveError{ExitCode::environment,
                        fmt::format("no process could be started: {}", std::strerror(why))};
    }
}

BrokerProcess::~BrokerProcess() {
    kill();
}

void BrokerProcess::signal(int number) const {
    if (pid_ > 0) {
        ::kill(pid_, number);
    }
}

void BrokerProcess::kill() {
    if (pid_ > 0) {
        ::kill(pid_, SIGKILL);
        while (::waitpid(pid_, &status_, 0) < 0 && errno == EINTR) {
        }
        pid_ = -1;
    }
}

std::optional<std::string> BrokerProcess::ended() {
    if (pid_ > 0 && ::waitpid(pid_, &status_, WNOHANG) == 0) {
        return std::nullopt;
    }
    pid_ = -1;
    return WIFSIGNALED(status_) ? fmt::format("signal {}", WTERMSIG(status_))
                                : fmt::format("exit code {}", WEXITSTATUS(status_));
}

const broker::posix::Watched& BrokerProcess::look() {
    if (!watch_) {
        auto opened =
            broker::posix::WatchFile::open(watch_path_, broker::posix::WatchFile::Use::read);
        if (opened) {
            watch_.emplace(std::move(*opened));
        }
    }
    if (broker::posix::Watched now; watch_ && watch_->read(now)) {
        seen_ = now;
    }
    return seen_;
}

std::string brokerd_executable(const std::string& plant) {
    std::string const bug = plant.empty() ? "" : mutant_name(plant);
    std::filesystem::path const here = std::filesystem::path{own_executable()}.parent_path();
    std::string const name = bug.empty() ? "brokerd" : "brokerd-" + bug;
    // The first two are of an installation, the others of a build.
    std::array const folders = {here, here / "../lib/brokersim", here / "../broker_core/posix",
                                here / "../sim/mutants"};
    for (const std::filesystem::path& folder : folders) {
        std::error_code ignored;
        if (std::filesystem::exists(folder / name, ignored)) {
            // A link stays unresolved, because its name selects the bug.
            return (std::filesystem::weakly_canonical(folder, ignored) / name).string();
        }
    }
    throw LiveError{
        ExitCode::unsupported,
        bug.empty() ? fmt::format("brokerd is not beside {}; --brokerd names it", own_executable())
                    : fmt::format("no brokerd with the planted bug {} is built; "
                                  "`cmake --build build/release --target {}` makes it, and "
                                  "--brokerd names one in another place",
                                  bug, name)};
}

}  // namespace brokersim
