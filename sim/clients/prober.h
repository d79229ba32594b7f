// Prober: a client that looks up offsets, as consumers do to find out where to begin.
//
// At every interval it sends one ListOffsets request to the leader of each partition: for the first
// offset, the last, or the first record at or after a time. Most of these times are within a
// millisecond of a record that was sent, and may be deleted by now. Some lie before or after all
// records. The prober does not check the answers; rule B17 does.
#pragma once

#include "broker_core/broker/deadlines.h"
#include "sim/clients/client.h"
#include "sim/clients/record_times.h"
#include "sim/engine/index_set.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class Prober final : public Client {
public:
    /// times: the timestamps of all produced records; must outlive the prober.
    Prober(const ClientConfig& config, Duration interval, const broker::Topics& topics,
           ClientPort& port, const RecordTimes& times);

    void on_created(std::uint32_t partition) override;
    void on_deleted(std::uint32_t partition) override;
    /// Stops sending requests.
    void stop() { stopped_ = true; }

private:
    struct Partition {
        bool exists = false;
        bool asked = false;
        Time next_at;  // when the next request is due
    };

    void work() override;
    void answered(const Request& request, ByteSpan body) override;
    void unanswered(const Request& request) override;
    bool wants_metadata() const override { return !stopped_; }
    [[nodiscard]] Time own_deadline() const override;
    /// Sets the timer of a partition. Call after every change of its state.
    void schedule(std::uint32_t index);
    void end_request(std::uint32_t partition);
    /// Draws the timestamp of the next request: a time in ms, or a special value (earliest,
    /// latest).
    [[nodiscard]] std::int64_t draw_question(std::uint32_t partition);

    Duration interval_;
    const RecordTimes& times_;
    std::vector<Partition> partitions_;
    broker::Deadlines waiting_;  // partitions that wait for the end of their interval
    IndexSet due_;               // partitions that wait for a leader or a connection
    bool stopped_ = false;
};

}  // namespace brokersim
