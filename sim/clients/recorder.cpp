// Recorder: the names of partitions, clients and messages in the history.
#include "sim/clients/recorder.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

namespace brokersim {

Recorder::Recorder(std::uint64_t run_id, const broker::Topics& topics, std::uint32_t clients)
    : run_id_{run_id},
      run_{history_.names.run(fmt::format("{:016x}", run_id))},
      times_{topics.partitions().size()},
      losses_(topics.partitions().size()) {
    for (const broker::PartitionInfo& partition : topics.partitions()) {
        keys_.push_back(history_.names.key(topics.label(partition.id)));
    }
    auto const partitions = static_cast<std::int64_t>(keys_.size());
    for (std::uint32_t client = 0; client < clients; ++client) {
        processes_.push_back(history_.names.process(std::int64_t{client} + 1));
        for (std::int64_t partition = 0; partition < partitions; ++partition) {
            pollers_.push_back(
                history_.names.process((std::int64_t{client} + 1) * 1'000 + partition));
        }
    }
}

void Recorder::declare_loss(std::int64_t time, std::uint32_t partition, std::string_view reason) {
    losses_[partition] = {losses(partition) + 1, std::string{reason}};
    repeat_loss(time, partition);
}

reports::ValueId Recorder::value_read(broker::ByteSpan value) {
    std::optional<MessageIdentity> const identity = read_payload(value);
    return identity ? message(*identity) : unreadable(broker::hash_bytes(value), value.size());
}

reports::ValueId Recorder::message(const MessageIdentity& identity) {
    if (identity.run == run_id_) {
        return history_.names.value(run_, identity.client, identity.sequence);
    }
    reports::RunId const run = history_.names.run(fmt::format("{:016x}", identity.run));
    return history_.names.value(run, identity.client, identity.sequence);
}

reports::ValueId Recorder::unreadable(std::uint64_t hash, std::size_t size_bytes) {
    return history_.names.value(fmt::format("unreadable {:016x} of {} bytes", hash, size_bytes));
}

}  // namespace brokersim
