// Tells an operator why the broker closes the connections of a client, or refuses its transactions.
//
// The Kafka protocol has no response to a request in an unknown version, so the client sees only a
// closed connection. It then connects again and again: each version of a request costs one line.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace broker::server {

class UnsupportedRequests {
public:
    /// So that arbitrary bytes cannot fill the log.
    static constexpr std::size_t reports_max = 64;

    /// The line for the log; none if the request is offered, or its kind was reported before.
    [[nodiscard]] std::optional<std::string> report(ByteSpan request);

private:
    std::set<std::pair<std::int16_t, std::int16_t>> reported_;  // API key and version
};

}  // namespace broker::server
