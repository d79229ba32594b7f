// NodeRecords: writes into the history how far the brokers' logs reached at each acknowledgement,
// so that the judge can check from the history alone what R6, R7, R13 and R16 check from the disks.
//
// A log end is written only when it is needed: before an ack (all) or a new watermark, for brokers
// whose last written end is no longer right for it. So a record costs a few ops, however long the
// log is. Of the final logs only the last entries are written.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/clients/recorder.h"
#include "sim/oracle/event_stream.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class NodeRecords {
public:
    /// Writes to the history how many brokers must hold a record. If voters may change in the run,
    /// no number is right, and no ends are written.
    NodeRecords(const RunConfig& config, const Model& model, Recorder& recorder);

    /// Broker `node` (from 1) is about to send this promise to a client.
    void on_promise(broker::Time now, std::uint32_t node, const Promise& promise);
    /// The last entries of its final log.
    void on_end(broker::Time now, std::uint32_t node, const broker::Replica& replica);

private:
    struct Voter {
        broker::Member member;
        std::int64_t end = 0;  // of its log, as last written
        reports::History::Series ends;
    };
    struct Partition {
        std::vector<Voter> voters;
        std::int64_t watermark = 0;  // the largest one written
        reports::History::Series watermarks;
    };

    const Model& model_;
    Recorder& recorder_;
    std::vector<Partition> partitions_;  // empty: no ends are written
};

}  // namespace brokersim
