// Checks that the broker reacted to each error as it must.
#include "sim/world/error_rules.h"

#include <fmt/core.h>

namespace brokersim {

void check_directory_sync(const Host& host, const broker::DiskDone& done, Violations& violations) {
    if (done.outcome != broker::DiskOutcome::io_error) {
        return;
    }
    violations.checked(Rule::r24);
    broker::PartitionId const partition = broker::partition_of(done.op);
    if (partition == broker::server::whole_directory ? host.up()
                                                     : host.replica(partition) != nullptr) {
        violations.add("R24.directory", host.number, [&] {
            return fmt::format("n{} continues after a failed sync of its directory", host.number);
        });
    }
}

void check_silent_request(const Host& host, const Connection& connection, std::uint64_t proposed,
                          Violations& violations) {
    violations.checked(Rule::b14);
    // The batch was dropped only if the broker still reads the connection: it stops reading while a
    // request waits for admission.
    if (connection.reaches(host.incarnation) && connection.known_to_broker && connection.read &&
        proposals_of(host) == proposed) {
        violations.add("B14.silent", host.number, [&] {
            return fmt::format(
                "n{} drops a batch of client {} (acks=0), and keeps its connection open",
                host.number, connection.client + 1);
        });
    }
}

}  // namespace brokersim
