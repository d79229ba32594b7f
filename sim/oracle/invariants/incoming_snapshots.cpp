// Compares each reply to a chunk with the one before.
#include "sim/oracle/invariants/incoming_snapshots.h"

#include <fmt/core.h>

namespace brokersim {

void IncomingSnapshots::on(const MessageHandled<MessageKind::snapshot>& event) {
    const auto& [node, replica, chunk, now] = event;
    const broker::raft::Message& message = chunk.message;
    Transfer& transfer = transfers_[{node, replica.partition()}];
    std::pair const known{transfer.term, transfer.snapshot};
    std::pair const arrived{message.term, message.index};
    if (arrived > known) {
        transfer = Transfer{message.term, message.index, now};
    }
    transfer.excused = transfer.excused || arrived < known ||
                       message.offset + chunk.chunk.size() >= message.total ||
                       now - transfer.last_chunk >= heartbeat_;
    transfer.last_chunk = now;
}

void IncomingSnapshots::on(const MessageSent<MessageKind::snapshot_reply>& event) {
    const auto& [node, partition, reply, now] = event;
    auto const found = transfers_.find({node, partition});
    if (found == transfers_.end()) {
        return;
    }
    Transfer& transfer = found->second;
    if (transfer.excused || transfer.term != reply.term || transfer.snapshot != reply.index) {
        return;
    }
    violations_.checked(Rule::l9);
    if (reply.offset < transfer.confirmed) {
        violations_.add("L9.discarded", node, [&] {
            return fmt::format("n{} had {} bytes of the snapshot of {}, and asks for byte {} again",
                               node, transfer.confirmed, topics_.label(partition), reply.offset);
        });
    }
    transfer.confirmed = reply.offset;
}

}  // namespace brokersim
