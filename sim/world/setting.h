// Setting: the context that all parts of a run share. World owns the objects that it refers to.
#pragma once

#include "broker_core/broker/topics.h"
#include "scenarios/src/format/run_config.h"
#include "sim/clients/recorder.h"
#include "sim/devices/virtual_network.h"
#include "sim/engine/scheduler.h"
#include "sim/engine/trace.h"
#include "sim/world/outcome.h"

namespace brokersim {

/// The length field of a Kafka frame, big endian.
inline constexpr std::uint32_t frame_prefix_bytes = 4;

struct Setting {
    const RunConfig& config;
    const broker::Topics& topics;
    const Phase& phase;
    Trace& trace;
    Scheduler& scheduler;
    VirtualNetwork& network;
    Recorder& recorder;

    [[nodiscard]] Time now() const { return scheduler.now(); }
    [[nodiscard]] std::int64_t now_ns() const { return scheduler.now().nanoseconds(); }
    /// Declares to the judge that acknowledged messages of the partition may be lost legally.
    void declare_loss(broker::PartitionId partition) const;
    /// Tells the judge that a leadership began or ended. Both excuse the loss of an acks=1 message:
    /// an isolated leader keeps acknowledging after its successor was elected, until it notices.
    void declare_leader(broker::PartitionId partition, std::uint32_t node, broker::Term term) const;
};

/// Handles the events that a paused or busy host had deferred.
class EventHandler {
public:
    EventHandler() = default;
    EventHandler(const EventHandler&) = delete;
    EventHandler& operator=(const EventHandler&) = delete;
    virtual ~EventHandler() = default;
    virtual void handle(const Work& work) = 0;
};

}  // namespace brokersim
