// Adds up the payload that each leader sends to each follower.
#include "sim/oracle/invariants/append_bytes.h"

#include <fmt/core.h>

namespace brokersim {

AppendBytes::AppendBytes(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      limits_{tuning.raft},
      windows_(topics_.partitions().size() * topics_.brokers() * topics_.brokers()) {}

AppendBytes::Window& AppendBytes::window_of(PartitionId partition, broker::BrokerId leader,
                                            broker::BrokerId follower) {
    std::size_t const brokers = topics_.brokers();
    return windows_.at((partition.value() * brokers + leader.value() - 1) * brokers +
                       follower.value() - 1);
}

void AppendBytes::on(const PayloadSent& event) {
    const auto& [partition, sent] = event;
    if (logs_.has_ended(partition)) {
        return;
    }
    const broker::raft::Message& message = sent.message;
    auto const limit = [&](std::uint64_t bytes, std::uint64_t most, const char* where) {
        if (bytes > most) {
            violations_.add("L5.bytes", message.from.value(), [&] {
                return fmt::format("n{} sends n{} at least {} bytes of {} {}; the limit is {}",
                                   message.from.value(), message.to.value(), bytes,
                                   topics_.label(partition), where, most);
            });
        }
    };
    violations_.checked(Rule::l5);
    limit(sent.chunk.size(), limits_.snapshot_chunk, "in one chunk of a snapshot");
    if (sent.entries.empty()) {
        return;
    }
    std::uint64_t bytes = 0;
    for (const broker::raft::EntryView& entry : sent.entries) {
        bytes += entry.payload.size();
    }
    limit(bytes - sent.entries.back().payload.size(), limits_.max_append_bytes, "in one append");

    const InfoLog& memory = logs_.memory(message.from.value(), partition);
    LogIndex const configuration = memory.configuration_index(memory.last_index());
    Window& window = window_of(partition, message.from, message.to);
    if (window.term != message.term || window.configuration != configuration ||
        window.disk != message.to_disk) {
        window = Window{message.term, configuration, message.to_disk};
    }
    limit(window.bytes, limits_.max_inflight_bytes, "without a reply");
    window.bytes += bytes;
}

}  // namespace brokersim
