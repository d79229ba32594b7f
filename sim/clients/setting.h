// Setting: the context of a run with Kafka clients. The run owns the objects that it refers to.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/clients/recorder.h"
#include "sim/kernel/run_context.h"

namespace brokersim {

/// The length field of a Kafka frame, big endian.
inline constexpr std::uint32_t frame_prefix_bytes = 4;

struct Setting : RunContext {
    const broker::Topics& topics;
    Recorder& recorder;

    /// Declares to the judge that acknowledged messages of the partition may be lost legally.
    void declare_loss(broker::PartitionId partition) const;
    /// Tells the judge that a leadership began or ended. Both excuse the loss of an acks=1 message:
    /// an isolated leader keeps acknowledging after its successor was elected, until it notices.
    void declare_leader(broker::PartitionId partition, std::uint32_t node, broker::Term term) const;
};

}  // namespace brokersim
