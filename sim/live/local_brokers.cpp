// Chooses ports and command lines for local brokers, and controls their processes.
#include "sim/live/local_brokers.h"

#include "broker_core/posix/topic_flag.h"
#include "files/text_input.h"
#include "sim/planted/mutant.h"
#include "sim/process/exit_code.h"
#include "sim/process/own_executable.h"

#include <fmt/core.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

std::string local_address(std::uint16_t port) {
    return fmt::format("127.0.0.1:{}", port);
}

/// The last line of a log file, formatted as `, after "LINE"`; empty if there is none.
std::string last_log_line(const std::string& path) {
    TextInput log{path};
    std::string last;
    while (auto const line = log.next_line()) {
        last = *line;
    }
    return last.empty() ? "" : fmt::format(", after \"{}\"", last);
}

}  // namespace

LocalBrokers::LocalBrokers(const Setting& setting, Proxies& proxies, Executables executables,
                           std::string folder, std::vector<std::string> more)
    : executables_{std::move(executables)},
      folder_{std::move(folder)},
      locals_(setting.config.brokers) {
    std::vector<std::uint16_t> for_brokers;
    for (std::uint32_t i = 0; i < locals_.size(); ++i) {
        auto const id = static_cast<std::int32_t>(i + 1);
        std::uint16_t const for_clients = proxies.reserve_port();
        for_brokers.push_back(proxies.reserve_port());
        direct_.push_back({id, "127.0.0.1", for_clients});
        proxies_.push_back({id, "127.0.0.1", proxies.open(std::nullopt, i, for_clients)});
    }
    for (std::uint32_t i = 0; i < locals_.size(); ++i) {
        std::vector<std::string>& words = locals_[i].command;
        words = {executables_.of(setting.config.version),
                 "--id",
                 std::to_string(i + 1),
                 "--data",
                 path_of(i, ""),
                 "--listen",
                 direct_[i].text(),
                 "--listen-brokers",
                 local_address(for_brokers[i])};
        for (std::uint32_t other = 0; other < locals_.size(); ++other) {
            // Each broker reaches each other broker through a separate proxy port.
            std::uint16_t const port =
                other == i ? for_brokers[i] : proxies.open(i, other, for_brokers[other]);
            words.insert(words.end(), {"--broker", local_address(port)});
            words.insert(words.end(), {"--advertise", proxies_[other].text()});
        }
        for (const broker::TopicConfig& topic : setting.config.topics) {
            words.insert(words.end(), {"--topic", broker::posix::topic_text(topic)});
        }
        words.insert(words.end(), more.begin(), more.end());
    }
}

std::string LocalBrokers::path_of(std::uint32_t broker, const std::string& what) const {
    return fmt::format("{}/n{}{}", folder_, broker + 1, what);
}

std::string LocalBrokers::watch_path_of(std::uint32_t broker) const {
    return path_of(broker, fmt::format(".{}.probes", locals_[broker].starts));
}

void LocalBrokers::start(std::uint32_t broker) {
    Local& local = locals_[broker];
    ++local.starts;
    local.watch.reset();
    local.seen = {};
    std::vector<std::string> command = local.command;
    command.insert(command.end(), {"--probes", watch_path_of(broker)});
    if (!std::filesystem::exists(path_of(broker, ""))) {
        command.emplace_back("--new-cluster");
    }
    std::string const log = path_of(broker, ".log");
    constexpr mode_t readable_by_all = 0644;
    int const output =
        ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, readable_by_all);
    if (output < 0) {
        fail_with(ExitCode::environment, "{} cannot be written: {}", log, std::strerror(errno));
    }
    // Keep Ctrl-C from the broker, since this program ends its brokers itself. A SIGTERM stays
    // pending until brokerd reads it; otherwise it could kill the broker before its main().
    local.process.emplace(Program{std::filesystem::absolute(command.front()), command},
                          SubprocessOptions{.output = SubprocessOptions::Output::file,
                                            .file = output,
                                            .errors = SubprocessOptions::Errors::with_output,
                                            .group = SubprocessOptions::Group::own_group,
                                            .blocked_signals = {SIGTERM}});
    ::close(output);
    if (!local.process->was_started()) {
        fail_with(ExitCode::environment, "no process could be started: {}",
                  std::strerror(local.process->wait().number));
    }
}

BrokerState LocalBrokers::look(std::uint32_t broker) {
    using broker::posix::WatchFile;
    Local& local = locals_[broker];
    BrokerState state;
    // Check for the exit first, so that the probe counts of an ended process are final.
    if (std::optional<ExitStatus> const status = local.process->try_wait()) {
        state.ended_well = status->exited_with(0);
        state.ended = fmt::format(
            "{} {}{}", status->kind == ExitStatus::Kind::signalled ? "signal" : "exit code",
            status->number, state.ended_well ? "" : last_log_line(path_of(broker, ".log")));
    }
    if (!local.watch) {
        if (auto opened = WatchFile::open(watch_path_of(broker), WatchFile::Use::read)) {
            local.watch.emplace(std::move(*opened));
        }
    }
    if (broker::posix::Watched now; local.watch && local.watch->read(now)) {
        local.seen = now;
    }
    state.accepts_clients = local.seen.accepts_clients != 0;
    state.probes = local.seen.probes;
    return state;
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
    fail_with(ExitCode::unsupported, "{}",
              bug.empty()
                  ? fmt::format("brokerd is not beside {}; --brokerd names it", own_executable())
                  : fmt::format("no brokerd with the planted bug {} is built; "
                                "`cmake --build build/release --target {}` makes it, and "
                                "--brokerd names one in another place",
                                bug, name));
}

}  // namespace brokersim
