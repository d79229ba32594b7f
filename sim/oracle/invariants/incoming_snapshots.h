// IncomingSnapshots: a follower keeps the part of a snapshot that it has received. Checks
// L9.discarded.
//
// Otherwise a long transfer never ends. A follower may begin anew after a restart, in a
// new term, after a chunk of another snapshot or the last one of this, and once its leader was
// silent.
#pragma once

#include "broker_core/raft/message.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <map>
#include <utility>

namespace brokersim {

class IncomingSnapshots : Checker {
public:
    IncomingSnapshots(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence}, heartbeat_{tuning.raft.heartbeat} {}

    void on(const MessageHandled<MessageKind::snapshot>& event);
    void on(const MessageSent<MessageKind::snapshot_reply>& event);
    void on(const ProcessEnded& event) {
        std::erase_if(transfers_, [&](const auto& one) { return one.first.first == event.node; });
    }

private:
    /// The newest snapshot of which a chunk has arrived.
    struct Transfer {
        Term term;
        LogIndex snapshot;
        Time last_chunk;
        std::uint64_t confirmed = 0;  // bytes
        bool excused = false;
    };

    Duration heartbeat_;
    std::map<std::pair<std::uint32_t, PartitionId>, Transfer> transfers_;
};

}  // namespace brokersim
