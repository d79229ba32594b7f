// BrokerProcess: one brokerd process that this program started.
#pragma once

#include "broker_core/posix/watch_file.h"
#include "sim/process/subprocess.h"

#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class BrokerProcess {
public:
    /// log: the file for the broker's output. watch: the file in which the broker counts probes.
    /// Throws LiveError.
    BrokerProcess(const std::vector<std::string>& command, const std::string& log,
                  std::string watch);

    void signal(int number) const { process_->signal(number); }
    /// Kills the process, and returns when it is gone.
    void kill() { process_->kill(); }
    /// How the process ended, such as "exit code 70" or "signal 9"; nullopt while it runs.
    std::optional<std::string> ended();
    /// Whether the process ended with exit code 0.
    [[nodiscard]] bool ended_well() const { return status_.exited_with(0); }
    /// What the broker last wrote to its watch file, such as probe counts; all zero until it
    /// writes.
    const broker::posix::Watched& look();

private:
    std::optional<Subprocess> process_;  // dies with this object, and with this program
    ExitStatus status_;                  // as ended() last saw it
    std::string watch_path_;
    std::optional<broker::posix::WatchFile> watch_;
    broker::posix::Watched seen_;
};

/// The brokerd that belongs to this program, or the one with this planted bug. Throws LiveError.
std::string brokerd_executable(const std::string& plant);

}  // namespace brokersim
