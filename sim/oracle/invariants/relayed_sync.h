// RelayedSync: the in-sync replicas in the metadata of a broker that does not lead. Checks
// B19.relayed.
//
// Such a broker knows only the leader's notices (broker_core/broker/in_sync.h). It omits a
// voter only if the newest notice that reached it names that voter and has not expired, or if it
// has just started and may have missed one. It must omit the voter if that notice is of its leader.
// Once a notice has expired, the next one of any other term is the newest.
#pragma once

#include "broker_core/broker/notice.h"
#include "broker_core/protocol/metadata.h"
#include "sim/devices/connection.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class RelayedSync : Checker {
public:
    RelayedSync(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const DatagramArrived& event) {
        const auto& [node, arrived, now] = event;
        if (!listens_since_[node - 1]) {
            listens_since_[node - 1] = now;
        }
        if (broker::is_notice(arrived.bytes, broker::NoticeKind::sync)) {
            on_notice(node, arrived.bytes, now);
        }
    }
    void on(const MetadataAnswered& event);
    void on(const ProcessEnded& event);

private:
    struct Heard {
        broker::OutOfSync newest;
        Time expires;
        Time delivered_at;  // in virtual time
    };

    void on_notice(std::uint32_t node, ByteSpan datagram, Time now);

    Duration period_;
    std::vector<std::optional<Time>> listens_since_;  // by node - 1
    PerReplica<Heard> heard_;
};

}  // namespace brokersim
