// LogRequests: carries the request of a client to a process, and its answer back.
#pragma once

#include "sim/kernel/system_nodes.h"
#include "sim/kernel/values.h"

#include <map>
#include <optional>
#include <vector>

namespace brokersim {

class LogRequests {
public:
    /// An append has a message; a read has none.
    struct Request {
        std::optional<reports::TracedMessage> message;
        std::uint64_t from = 0;
    };
    struct Answer {
        std::optional<sys::Failure> failure;
        std::uint64_t offset = 0;
        std::vector<sys::Record> records = {};
    };

    LogRequests(const SystemContext& run, SystemNodes& nodes, const Values& values)
        : run_{run}, nodes_{nodes}, values_{values} {}

    /// A connection carries one request at a time.
    void send(std::uint32_t connection, const Request& request);
    void on_request(const Work& work);
    /// The answer that arrives with this event.
    Answer on_response(const Work& work);
    /// Tells the observer that the message of an append has passed a station.
    void rung(const Request& request, const reports::Rung& rung) const;

private:
    /// Called on the fiber of the node.
    void answer(SystemNode& node, std::uint32_t connection, const Request& request, Answer answer,
                bool& is_answered);

    const SystemContext& run_;
    SystemNodes& nodes_;
    const Values& values_;
    std::map<std::uint32_t, Request> requests_;  // in flight, by connection
    std::map<std::uint32_t, Answer> answers_;    // likewise
};

}  // namespace brokersim
