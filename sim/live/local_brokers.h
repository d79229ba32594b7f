// LocalBrokers: brokerd processes on this machine, each with a data folder of its own, behind the
// proxies of the run.
#pragma once

#include "broker_core/posix/watch_file.h"
#include "sim/clients/setting.h"
#include "sim/live/broker_socket.h"
#include "sim/live/brokers.h"
#include "sim/live/proxies.h"
#include "sim/process/subprocess.h"

#include <csignal>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The paths of brokerd.
struct Executables {
    std::string current;
    std::string previous;  // empty: none was given

    [[nodiscard]] const std::string& of(BrokerVersion version) const {
        return version == BrokerVersion::previous ? previous : current;
    }
};

/// The brokerd that belongs to this program, or the one with this planted bug. Throws CommandError.
std::string brokerd_executable(const std::string& plant);

class LocalBrokers final : public Brokers {
public:
    /// folder: gets a log and a data folder for each broker. more: further flags for every brokerd.
    LocalBrokers(const Setting& setting, Proxies& proxies, Executables executables,
                 std::string folder, std::vector<std::string> more);

    // Brokers
    void start(std::uint32_t broker) override;
    void stop(std::uint32_t broker) override { locals_[broker].process->signal(SIGTERM); }
    void kill(std::uint32_t broker) override { locals_[broker].process->kill(); }
    void pause(std::uint32_t broker) override { locals_[broker].process->signal(SIGSTOP); }
    void resume(std::uint32_t broker) override { locals_[broker].process->signal(SIGCONT); }
    void install(std::uint32_t broker, BrokerVersion version) override {
        locals_[broker].command.front() = executables_.of(version);
    }
    BrokerState look(std::uint32_t broker) override;

    /// The addresses of the proxies for clients.
    [[nodiscard]] const std::vector<BrokerAddress>& advertised() const { return proxies_; }

    /// The brokers' own client addresses, which bypass the proxies and so all network faults.
    [[nodiscard]] const std::vector<BrokerAddress>& direct() const { return direct_; }

private:
    struct Local {
        std::vector<std::string> command;
        std::uint32_t starts = 0;
        // Of the latest start. The process dies with this object, and with this program.
        std::optional<Subprocess> process;
        std::optional<broker::posix::WatchFile> watch;  // in which the process counts its probes
        broker::posix::Watched seen;
    };
    [[nodiscard]] std::string path_of(std::uint32_t broker, const std::string& what) const;
    [[nodiscard]] std::string watch_path_of(std::uint32_t broker) const;

    Executables executables_;
    std::string folder_;
    std::vector<BrokerAddress> direct_;
    std::vector<BrokerAddress> proxies_;  // to which clients connect
    std::vector<Local> locals_;
};

}  // namespace brokersim
