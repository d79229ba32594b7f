// Cross-checks between the simulator's own counters and the clients' history. A mismatch is a bug
// in the harness, and invalidates any verdict about the run.
//
//   W2  successful produce responses delivered = sends recorded as successful + late responses
//       for batches that their producer had already given up.
//   W4  committed records in the offset range of the final read = records that were read.
#include "sim/world/world.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

std::string World::imbalance() const {
    const ClientSet& clients = cluster_.clients;
    if (!oracle_.enabled()) {
        return {};  // without the checks there are no counts to compare
    }
    std::vector<reports::ProcessId> unanswered;
    std::uint64_t told = clients.settle_producer().counts().late_successes;
    std::uint64_t implicit = 0;
    for (std::uint32_t i = 0; i < clients.producers().size(); ++i) {
        told += clients.producers()[i]->counts().late_successes;
        implicit += clients.producers()[i]->counts().implicit_acks;
        if (oracle_.config.producers[i].acks == ProducerAcks::none) {
            unanswered.push_back(oracle_.recorder.process(i));
        }
    }
    const reports::History& history = oracle_.recorder.history();
    for (const reports::History::Op& op : history.ops()) {
        if (op.kind == reports::OpKind::send && op.type == reports::OpType::ok) {
            bool const asked =
                std::find(unanswered.begin(), unanswered.end(), op.process) == unanswered.end();
            told += asked ? 1 : 0;
        }
        if (op.kind != reports::OpKind::drain) {
            continue;
        }
        const reports::History::StoredDrain& drain = history.drain_of(op);
        if (drain.source == reports::DrainSource::oracle) {
            // Skip a final read taken from the simulated disks: it includes uncommitted records.
            continue;
        }
        std::uint64_t const read = std::uint64_t{drain.records.count} + drain.corrupt.count;
        for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
            std::uint64_t const held =
                oracle_.recorder.key(info.id.value()) != op.key
                    ? read
                    : oracle_.model()[info.id].committed.records_between(drain.start, drain.hw);
            if (held != read) {
                return fmt::format("W4: {} has {} committed records in [{}, {}); {} were read",
                                   oracle_.topics.label(info.id), held, drain.start, drain.hw,
                                   read);
            }
        }
    }
    told -= implicit;
    if (told != clients.successes_delivered()) {
        return fmt::format("W2: {} answers told producers that a batch is stored; they noted {}",
                           clients.successes_delivered(), told);
    }
    return {};
}

}  // namespace brokersim
