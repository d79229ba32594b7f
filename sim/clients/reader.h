// Reader: fetches partitions from the start on, either indefinitely (a consumer) or to an end that
// is sampled after the cluster has settled (the drain, whose result is final about what the log
// holds).
//
// A consumer takes assigned partitions and moves its position past every batch it received, control
// batches included. It never stops at a count of records, unless a demonstration scenario says so.
// A drain first asks for the end offset, then reads until it is reached.
#pragma once

#include "broker_core/protocol/fetch.h"
#include "reports/history/history.h"
#include "sim/clients/client.h"
#include "sim/clients/fetch_queue.h"
#include "sim/clients/fetched_records.h"
#include "sim/clients/recorder.h"

#include <optional>
#include <span>
#include <vector>

namespace brokersim {

enum class ReaderRole : std::uint8_t { consumer, drain };

struct ReaderHabits {
    /// After this time a consumer seeks to the log start and reads everything again; 0: never.
    Duration reread_after;
    /// The most bytes of one partition that it requests at once. A larger batch is returned
    /// nevertheless (KIP-74).
    std::int32_t fetch_bytes = 1 << 18;
    /// For so many the broker keeps its fetch waiting.
    std::int32_t fetch_min_bytes = 1;
    /// How many partitions of one broker it names in a fetch request, at most.
    std::uint32_t partitions_per_request = 1;
};

class Reader final : public Client {
public:
    Reader(const ClientConfig& config, ReaderRole role, const broker::Topics& topics,
           ClientPort& port, Recorder& recorder, std::optional<std::uint64_t> stops_at);

    void set_habits(const ReaderHabits& habits) { habits_ = habits; }
    void on_created(std::uint32_t partition) override;
    void on_deleted(std::uint32_t partition) override;
    /// A drain begins; a consumer begins by being pumped.
    void begin();
    /// Drain, before it begins: excludes a partition that cannot be read; the history says nothing
    /// about it.
    void leave_out(std::uint32_t partition) { partitions_[partition].complete = true; }
    /// No more requests; what is in flight is ignored.
    void stop() { stopped_ = true; }
    /// Drain: every partition was read to its sampled end and written to the history.
    [[nodiscard]] bool complete() const;
    [[nodiscard]] std::int64_t position(std::uint32_t partition) const {
        return partitions_[partition].position;
    }
    /// Fetches that returned records, including records that it had read before.
    [[nodiscard]] std::int64_t moves(std::uint32_t partition) const {
        return partitions_[partition].moves;
    }

private:
    struct Partition {
        std::int64_t position = 0;
        std::int64_t start = 0;  // drain: of what may be read
        bool seeks = false;      // the position is gone: asks where the records begin
        bool asks_end = false;   // consumer: how far it is behind, before it starts over
        std::optional<std::uint32_t> waits_at;  // broker that keeps its fetch until there is more
        Time began;                             // reading from the start on
        bool fetched = false;                   // it has asked for records since
        std::int64_t moves = 0;                 // fetches that advanced it
        std::int64_t epoch = -1;                // of the leader that answered last; -1: unknown
        std::optional<std::int64_t> end;
        std::vector<reports::Record> records;  // drain: all of them
        std::vector<std::int64_t> control;
        std::vector<std::int64_t> corrupt;
        bool asked = false;
        bool complete = false;  // or the partition does not exist: nothing to read
        Time retry_at;

        /// Whether its next question is for records.
        [[nodiscard]] bool wants_records(ReaderRole role) const {
            return !seeks && !asks_end && (role == ReaderRole::consumer || end);
        }
    };

    void work() override;
    void answered(const Request& request, ByteSpan body) override;
    void unanswered(const Request& request) override;
    bool wants_metadata() const override;
    [[nodiscard]] Time own_deadline() const override;
    void maybe_start_over(Partition& partition) const;

    /// The request for the partition was answered, or has failed.
    void end_request(std::uint32_t partition);
    void ask_offset(std::uint32_t partition, std::uint32_t broker);
    void on_offset(std::uint32_t partition, std::int64_t offset);
    /// Whether it has a question about the partition, for the broker that leads it.
    [[nodiscard]] bool may_ask(std::uint32_t partition);
    void ask_records(std::uint32_t partition, std::uint32_t broker);
    /// The leader epoch that the next fetch names; -1: none. Now and then a consumer has heard of a
    /// later one, from another broker, than the leader that it still asks.
    [[nodiscard]] std::int32_t draw_epoch(const Partition& partition);
    [[nodiscard]] RequestTag fetch_tag(std::uint32_t first, std::uint32_t broker);
    void on_offset_answer(std::uint32_t partition, ByteSpan body, std::int16_t version);
    /// place: of the partition in the request. part: nullptr: the answer says nothing about it.
    void on_fetch(const RequestTag& tag, std::size_t place,
                  const broker::protocol::FetchPartitionResponse* part);
    /// Ends the poll that this consumer recorded when it asked.
    void end_poll(std::uint32_t partition, reports::OpType type,
                  std::span<const reports::PollPart> parts = {});
    void write_drain(std::uint32_t partition);
    /// Whether an answer about the partition no longer matters.
    bool is_over(std::uint32_t partition);
    void back_off(Partition& partition);
    [[nodiscard]] bool active() const;

    ReaderRole role_;
    ReaderHabits habits_;
    FetchQueue queue_;
    std::vector<std::uint32_t> waiting_;  // by broker: the partitions of its long poll
    Recorder& recorder_;
    std::optional<std::uint64_t> stops_at_;
    bool begun_ = false;
    bool stopped_ = false;
    std::vector<Partition> partitions_;
    FetchedRecords fetched_;  // by the last response
    std::uint64_t records_read_ = 0;
    broker::Random request_random_;
    broker::Random epoch_random_;
};

}  // namespace brokersim
