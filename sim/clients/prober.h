// Prober: a client that looks up offsets, as consumers do to find out where to begin.
//
// At every interval it asks the leader of each partition one question: for the first offset, for
// the last, or for the first record at or after a time. Most of these times are those of records
// that were sent, or a millisecond beside them; the records may be deleted by now. Some lie before
// or after all records. The prober believes what it is told: the rule B17 judges the answers.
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
    /// times: of what the producers of the run send; must outlive the prober.
    Prober(const ClientConfig& config, Duration interval, const broker::Topics& topics,
           ClientPort& port, const RecordTimes& times);

    void on_created(std::uint32_t partition) override;
    void on_deleted(std::uint32_t partition) override;
    /// No more questions.
    void stop() { stopped_ = true; }

private:
    struct Partition {
        bool exists = false;
        bool asked = false;
        Time next_at;  // the next question
    };

    void work() override;
    void answered(const Request& request, ByteSpan body) override;
    void unanswered(const Request& request) override;
    bool wants_metadata() const override { return !stopped_; }
    [[nodiscard]] Time own_deadline() const override;
    /// Call after every change of the partition.
    void schedule(std::uint32_t index);
    void end_request(std::uint32_t partition);
    /// What it asks next: a time in ms, or one of the special timestamps.
    [[nodiscard]] std::int64_t draw_question(std::uint32_t partition);

    Duration interval_;
    const RecordTimes& times_;
    std::vector<Partition> partitions_;
    broker::Deadlines waiting_;  // for the end of their interval
    IndexSet due_;               // these wait for a leader or a connection
    bool stopped_ = false;
};

}  // namespace brokersim
