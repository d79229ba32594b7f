// RunObserver: sees what happens in a run, event by event, and can change none of it.
//
// A run has at most one; without it the hooks cost a comparison. Observers serve to replay a known
// run: for its story, its log, or a stop in the debugger.
#pragma once

#include "broker_core/base/bytes.h"
#include "sim/engine/scheduler.h"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace broker {
class Node;
class Topics;
}  // namespace broker

namespace brokersim {

using broker::ByteSpan;

class DiskTruth;
class Machines;
struct Connection;
struct ElementState;
struct RequestTag;
namespace reports {
class History;
struct Moment;
using Rung = Moment;
struct TracedMessage;
}  // namespace reports

/// What became of the node object of a host.
enum class NodeChange : std::uint8_t { started, start_failed, crashed, lost_power, stopped, broke };

/// Nodes are numbered from 1.
class RunObserver {
public:
    RunObserver() = default;
    RunObserver(const RunObserver&) = delete;
    RunObserver& operator=(const RunObserver&) = delete;
    virtual ~RunObserver() = default;

    /// The world is constructed; both stay valid to the end of the run.
    virtual void begin(const broker::Topics& /*topics*/, const DiskTruth& /*truth*/) {}
    /// Follows begin(), for any system. They stay valid to the end of the run.
    virtual void on_machines(const Machines& /*machines*/) {}
    /// Event `number` is about to be handled.
    virtual void on_event(std::uint64_t /*number*/, Time /*time*/, const Work& /*work*/) {}
    virtual void after_event() {}
    virtual void on_phase(std::string_view /*name*/) {}
    /// A client sends a request frame, with its length field.
    virtual void on_request_sent(std::uint32_t /*connection*/, const Connection& /*of*/,
                                 const RequestTag& /*tag*/, ByteSpan /*frame*/) {}
    /// It reaches the broker, whose step follows.
    virtual void on_request_received(std::uint32_t /*node*/, std::uint32_t /*incarnation*/,
                                     std::uint32_t /*connection*/, ByteSpan /*payload*/) {}
    /// A node made a step; its facts are those of the step.
    virtual void on_step(std::uint32_t /*node*/, std::uint32_t /*incarnation*/,
                         const broker::Node& /*state*/) {}
    /// A disk operation of the node completed; the node is not yet notified.
    virtual void on_disk(std::uint32_t /*node*/, std::uint32_t /*incarnation*/) {}
    /// An answer leaves a broker; payload without the length field.
    virtual void on_answer_sent(std::uint32_t /*node*/, std::uint32_t /*incarnation*/,
                                std::uint32_t /*connection*/, const RequestTag& /*tag*/,
                                ByteSpan /*payload*/) {}
    /// It reaches the client.
    virtual void on_answer_received(std::uint32_t /*connection*/, ByteSpan /*payload*/) {}
    /// A broker sends a datagram to another one.
    virtual void on_datagram_sent(std::uint32_t /*from*/, std::uint32_t /*to*/,
                                  ByteSpan /*bytes*/) {}
    /// It reaches the other one, whose step follows. number: its place among the datagrams of its
    /// link, from 1; a duplicate has the same.
    virtual void on_datagram_received(std::uint32_t /*from*/, std::uint32_t /*to*/,
                                      std::uint32_t /*number*/) {}
    virtual void on_node(std::uint32_t /*node*/, std::uint32_t /*incarnation*/,
                         NodeChange /*change*/) {}
    /// Follows on_node() for a node that started, before its first step.
    virtual void on_boot(std::uint32_t /*node*/, std::uint32_t /*incarnation*/,
                         const broker::Node& /*state*/) {}
    /// An element of the plan begins to act, or its time is over. `number`: its place in the plan.
    virtual void on_fault(std::uint32_t /*number*/, const ElementState& /*element*/,
                          bool /*begins*/) {}
    /// The last stage of the element has ended, which may be after its time.
    virtual void on_fault_over(std::uint32_t /*number*/) {}
    /// The element that has just begun keeps these nodes from a majority of the brokers.
    virtual void on_cut_off(std::uint32_t /*number*/, std::span<const std::uint32_t> /*nodes*/) {}
    /// The element that has just begun is over already: it has no duration, or could not act.
    virtual void on_instant_fault(std::uint32_t /*number*/) {}
    /// The clients will record into this history, which stays valid to the end of the run.
    virtual void on_history(const reports::History& /*history*/) {}

    // A system of sim/systems/system.h calls these, in place of those that name a broker::Node.
    virtual void begin_logs(std::uint32_t /*nodes*/, std::span<const std::string> /*labels*/,
                            std::string_view /*run*/) {}
    /// Its Kafka clients know these topics, which stay valid to the end of the run.
    virtual void on_topics(const broker::Topics& /*topics*/) {}
    /// A process or its log has changed. The event and the time are the present ones.
    virtual void on_moment(const reports::Moment& /*moment*/) {}
    /// A message has passed a station.
    virtual void on_rung(const reports::TracedMessage& /*message*/, const reports::Rung& /*rung*/) {
    }
};

}  // namespace brokersim
