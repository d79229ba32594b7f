// Chooses ports and command lines for local brokers, and controls their processes.
#include "sim/live/local_brokers.h"

#include "broker_core/posix/topic_flag.h"
#include "files/text_input.h"
#include "sim/live/live_error.h"

#include <fmt/core.h>

#include <csignal>
#include <filesystem>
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
    choose_ports(proxies);
    for (std::uint32_t i = 0; i < locals_.size(); ++i) {
        Local& local = locals_[i];
        std::vector<std::string>& words = local.command;
        words = {executables_.of(setting.config.version),
                 "--id",
                 std::to_string(i + 1),
                 "--data",
                 path_of(i, ""),
                 "--listen",
                 local_address(local.port_for_clients),
                 "--listen-brokers",
                 local_address(local.port_for_brokers)};
        for (std::uint32_t other = 0; other < locals_.size(); ++other) {
            // Each broker reaches each other broker through a separate proxy port.
            std::uint16_t const port =
                other == i ? local.port_for_brokers
                           : proxies.open(i, other, locals_[other].port_for_brokers);
            words.insert(words.end(), {"--broker", local_address(port)});
            words.insert(words.end(), {"--advertise", local_address(locals_[other].proxy)});
        }
        for (const broker::TopicConfig& topic : setting.config.topics) {
            words.insert(words.end(), {"--topic", broker::posix::topic_text(topic)});
        }
        words.insert(words.end(), more.begin(), more.end());
    }
}

void LocalBrokers::choose_ports(Proxies& proxies) {
    for (std::uint32_t i = 0; i < locals_.size(); ++i) {
        locals_[i].port_for_clients = proxies.reserve_port();
        locals_[i].port_for_brokers = proxies.reserve_port();
        locals_[i].proxy = proxies.open(std::nullopt, i, locals_[i].port_for_clients);
    }
}

std::string LocalBrokers::path_of(std::uint32_t broker, const std::string& what) const {
    return fmt::format("{}/n{}{}", folder_, broker + 1, what);
}

void LocalBrokers::start(std::uint32_t broker) {
    Local& local = locals_[broker];
    std::string const watch = path_of(broker, fmt::format(".{}.probes", ++local.starts));
    std::vector<std::string> command = local.command;
    command.insert(command.end(), {"--probes", watch});
    if (!std::filesystem::exists(path_of(broker, ""))) {
        command.emplace_back("--new-cluster");
    }
    local.process = std::make_unique<BrokerProcess>(command, path_of(broker, ".log"), watch);
}

void LocalBrokers::stop(std::uint32_t broker) {
    locals_[broker].process->signal(SIGTERM);
}
void LocalBrokers::kill(std::uint32_t broker) {
    locals_[broker].process->kill();
}
void LocalBrokers::pause(std::uint32_t broker) {
    locals_[broker].process->signal(SIGSTOP);
}
void LocalBrokers::resume(std::uint32_t broker) {
    locals_[broker].process->signal(SIGCONT);
}

void LocalBrokers::install(std::uint32_t broker, BrokerVersion version) {
    locals_[broker].command.front() = executables_.of(version);
}

BrokerState LocalBrokers::look(std::uint32_t broker) {
    BrokerProcess& process = *locals_[broker].process;
    // Check for the exit first, so that the probe counts of an ended process are final.
    std::optional<std::string> ended = process.ended();
    if (ended && !process.ended_well()) {
        *ended += last_log_line(path_of(broker, ".log"));
    }
    const broker::posix::Watched& seen = process.look();
    return BrokerState{seen.accepts_clients != 0, seen.probes, std::move(ended),
                       process.ended_well()};
}

std::string LocalBrokers::addresses() const {
    std::string all;
    for (const Local& local : locals_) {
        all += (all.empty() ? "" : ",") + local_address(local.proxy);
    }
    return all;
}

std::string LocalBrokers::direct_addresses() const {
    std::string all;
    for (const Local& local : locals_) {
        all += (all.empty() ? "" : ",") + local_address(local.port_for_clients);
    }
    return all;
}

std::vector<std::uint16_t> LocalBrokers::direct_ports() const {
    std::vector<std::uint16_t> ports;
    for (const Local& local : locals_) {
        ports.push_back(local.port_for_clients);
    }
    return ports;
}

}  // namespace brokersim
