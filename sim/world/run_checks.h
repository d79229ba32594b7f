// RunChecks: the oracle of one run: its model, its stream of events and its violations.
//
// With checks switched off (benchmarks) the stream gets no event, and only the disks are tracked.
#pragma once

#include "sim/oracle/event_stream.h"
#include "sim/oracle/node_records.h"
#include "sim/world/intervention.h"
#include "sim/world/outcome.h"

namespace brokersim {

/// Nodes are numbered from 1.
class RunChecks {
public:
    RunChecks(const RunConfig& config, const broker::Topics& topics, const VirtualNetwork& network,
              Recorder& recorder, Trace& trace, const Checks& checks);

    [[nodiscard]] bool enabled() const { return enabled_; }
    [[nodiscard]] Model& model() { return model_; }
    [[nodiscard]] const Model& model() const { return model_; }
    [[nodiscard]] DiskTruth& truth() { return model_.disks; }
    [[nodiscard]] const DiskTruth& truth() const { return model_.disks; }
    [[nodiscard]] LossLedger& losses() { return model_.losses; }
    [[nodiscard]] const LossLedger& losses() const { return model_.losses; }
    [[nodiscard]] Violations& violations() { return violations_; }
    [[nodiscard]] const Violations& violations() const { return violations_; }

    /// Steps and datagrams require enabled().
    [[nodiscard]] EventStream& stream() { return stream_; }
    template <class Event>
    void publish(const Event& event) {
        if (enabled_) {
            stream_.publish(event);
        }
    }
    void on_down(std::uint32_t node) {
        if (enabled_) {
            stream_.on_down(node);
        }
    }

    struct Answer {
        std::int64_t epoch = -1;   // the broker's term of the first partition; -1: unknown
        std::uint32_t stored = 0;  // the number of batches that the response acknowledges
        bool has_records = false;  // of a fetch
    };
    /// Checks a response, and stores the broker's term for each further partition in `tag`.
    /// payload: without its length. draining: the final read is under way.
    Answer on_response(const AtBroker& at, RequestTag& tag, ByteSpan payload, bool draining);
    /// The run is over: the history receives the end of the replica's log.
    void on_end(std::uint32_t node, const broker::Replica& replica, Time now);

private:
    bool enabled_;
    Model model_;
    Violations violations_;
    Evidence evidence_;
    EventStream stream_;
    NodeRecords records_;
};

}  // namespace brokersim
