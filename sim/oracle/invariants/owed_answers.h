// OwedAnswers: requests that wait for an answer which will not come. Checks L4 at all times, but
// L4.owed only once the faults are over.
//
// Most such requests end when the client gives up, and leave no trace, so the cause is checked when
// it happens. A broker that defers a request has to resume it when the reason is gone: that is
// where a broken one forgets it.
//
//   L4.owed    a client gave up a request that a healthy broker had for a second
//   L4.idle    a client gave up a request for metadata or offsets that waits for nothing
//   L4.unread  a broker has answered every request it read from a connection, but reads no more
//   L4.gone    a broker no longer hosts a partition, but a request for it is unanswered
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/broker/node.h"
#include "sim/devices/virtual_network.h"
#include "sim/oracle/invariants/violation.h"

#include <cstdint>

namespace brokersim {

class OwedAnswers {
public:
    OwedAnswers(const VirtualNetwork& network, const broker::Topics& topics, Violations& violations)
        : network_{network}, topics_{topics}, violations_{violations} {}

    /// The client closes the connection. well_since: since when nothing but the broker itself could
    /// delay an answer.
    void on_given_up(const Connection& connection, broker::Time now, broker::Time well_since);
    /// The same at any time, while the broker has no event to handle and its disk no operation.
    void on_given_up_at_idle(const Connection& connection, const broker::Node& broker);
    /// The process at the other end has answered on it.
    void on_answer(const Connection& connection);
    /// This incarnation of a broker has ended its replica of the partition.
    void on_let_go(std::uint32_t node, std::uint32_t incarnation, broker::PartitionId partition);

private:
    const VirtualNetwork& network_;
    const broker::Topics& topics_;
    Violations& violations_;
};

}  // namespace brokersim
