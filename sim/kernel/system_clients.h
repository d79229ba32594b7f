// SystemClients: the clients of a system, whichever protocol they speak.
//
// Producers and consumers work while faults strike. After the faults, one more client appends a
// message of its own to each log, the probe, and then reads all logs to their ends.
#pragma once

#include "faults/engine/reach.h"
#include "reports/diagnosis/timeline.h"
#include "reports/history.h"
#include "sim/kernel/run_context.h"
#include "sim/systems/system.h"

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace brokersim {

class SystemNode;
class SystemNodes;
struct SystemContext;

class SystemClients {
public:
    /// One protocol.
    struct Kind {
        std::uint32_t (*count)(const RunConfig& config);
        /// The clients use `nodes` only during the run.
        std::unique_ptr<SystemClients> (*make)(const SystemContext& run, SystemNodes& nodes);
    };

    SystemClients() = default;
    SystemClients(const SystemClients&) = delete;
    SystemClients& operator=(const SystemClients&) = delete;
    virtual ~SystemClients() = default;

    [[nodiscard]] virtual reports::History& history() = 0;
    [[nodiscard]] virtual ClientControl& control() = 0;
    /// The messages in the data of an entry (sys::Facts::appended).
    [[nodiscard]] virtual std::vector<reports::TracedMessage> messages_in(std::string_view data,
                                                                          sys::LogId log) const = 0;

    virtual void begin() = 0;
    /// Handles an event of a connection, or a client's timer.
    virtual void handle(const Work& work) = 0;
    /// As in sys::Machine, on the fiber of the node.
    virtual void respond(SystemNode& node, sys::ConnectionId connection,
                         std::string_view frame) = 0;
    virtual void close(SystemNode& node, sys::ConnectionId connection) = 0;

    /// The producers and consumers begin no further request.
    virtual void stop() = 0;
    [[nodiscard]] virtual bool is_idle() const = 0;
    /// Appends a probe to each log, unless one is under way. The client tries until it has an
    /// offset.
    virtual void probe() = 0;
    /// The offset of the last probe; empty: none was acknowledged.
    [[nodiscard]] virtual std::optional<std::uint64_t> probed(sys::LogId log) const = 0;
    /// Reads each log, at least up to probed().
    virtual void drain() = 0;
    [[nodiscard]] virtual bool is_drained(sys::LogId log) const = 0;
    /// Gives each open request an unknown outcome.
    virtual void finish() = 0;
};

}  // namespace brokersim
