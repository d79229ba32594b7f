// Starts, signals and reaps a broker process.
#include "sim/live/broker_process.h"

#include "sim/live/live_error.h"
#include "sim/planted/mutant.h"
#include "sim/process/own_executable.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>
#include <utility>

namespace brokersim {

BrokerProcess::BrokerProcess(const std::vector<std::string>& command, const std::string& log,
                             std::string watch)
    : watch_path_{std::move(watch)} {
    constexpr mode_t readable_by_all = 0644;
    int const output =
        ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, readable_by_all);
    if (output < 0) {
        throw LiveError{ExitCode::environment,
                        fmt::format("{} cannot be written: {}", log, std::strerror(errno))};
    }
    // Keep Ctrl-C from the broker, since this program ends its brokers itself. A SIGTERM stays
    // pending until brokerd reads it; otherwise it could kill the broker before its main().
    process_.emplace(Program{std::filesystem::absolute(command.front()), command},
                     SubprocessOptions{.output = SubprocessOptions::Output::file,
                                       .file = output,
                                       .errors = SubprocessOptions::Errors::with_output,
                                       .group = SubprocessOptions::Group::own_group,
                                       .blocked_signals = {SIGTERM}});
    ::close(output);
    if (!process_->was_started()) {
        throw LiveError{ExitCode::environment, fmt::format("no process could be started: {}",
                                                           std::strerror(process_->wait().number))};
    }
}

std::optional<std::string> BrokerProcess::ended() {
    if (!process_->try_wait()) {
        return std::nullopt;
    }
    status_ = process_->wait();
    return fmt::format("{} {}",
                       status_.kind == ExitStatus::Kind::signalled ? "signal" : "exit code",
                       status_.number);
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
    // Look for brokerd in the two folders of an installation, then in the two of a build tree.
    std::array const folders = {here, here / "../lib/brokersim", here / "../broker_core/posix",
                                here / "../sim/mutants"};
    for (const std::filesystem::path& folder : folders) {
        std::error_code ignored;
        if (std::filesystem::exists(folder / name, ignored)) {
            // Do not resolve a symlink to brokerd: the link's name selects the planted bug.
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
