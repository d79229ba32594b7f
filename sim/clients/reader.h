// Reader: fetches partitions from the start on, either indefinitely (a consumer) or to an end that
// is sampled after the cluster has settled (the drain, whose result is final about what the log
// holds).
//
// A consumer takes assigned partitions and moves its position past every batch it received, control
// batches included. It never stops at a count of records, unless a demonstration scenario says so.
// A drain first asks for the end offset, then reads until it is reached.
#pragma once

#include "broker_core/protocol/fetch.h"
#include "reports/history.h"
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
    /// A consumer seeks to the log start and rereads everything at this interval; 0: never.
    Duration reread_after;
    /// The fetch size limit per partition. A larger first batch is still returned (KIP-74).
    std::int32_t fetch_bytes = 1 << 18;
    /// Kafka's fetch.min.bytes: the broker holds a fetch until this many bytes are available.
    std::int32_t fetch_min_bytes = 1;
    /// The maximum number of partitions in one fetch request.
    std::uint32_t partitions_per_request = 1;
};

class Reader final : public Client {
public:
    Reader(const ClientConfig& config, ReaderRole role, const broker::Topics& topics,
           ClientPort& port, Recorder& recorder, std::optional<std::uint64_t> stops_at);

    void set_habits(const ReaderHabits& habits) { habits_ = habits; }
    void on_created(std::uint32_t partition) override;
    void on_deleted(std::uint32_t partition) override;
    /// Starts the drain, the final read of all partitions. A consumer needs no such call: it starts
    /// with its first pump().
    void begin();
    /// Excludes an unreadable partition from the drain (the final read) and from the history. Call
    /// before begin().
    void leave_out(std::uint32_t partition) { partitions_[partition].complete = true; }
    /// The partition must have all records from its first up to this offset. So the drain takes no
    /// lower end, which a deposed leader may name, and a later log start excuses no loss. Call
    /// before begin().
    void expect_all(std::uint32_t partition, std::int64_t offset) {
        partitions_[partition].owed = offset;
    }
    [[nodiscard]] bool is_complete(std::uint32_t partition) const {
        return partitions_[partition].complete;
    }
    /// Stops sending requests, and ignores the responses to those in flight.
    void stop() { stopped_ = true; }
    /// Whether the drain (the final read) has read every partition to its end, and has written the
    /// records to the history.
    [[nodiscard]] bool complete() const;
    [[nodiscard]] std::int64_t position(std::uint32_t partition) const {
        return partitions_[partition].position;
    }
    /// The number of fetches that advanced the reader's offset in the partition, including fetches
    /// of records that it reads again.
    [[nodiscard]] std::int64_t moves(std::uint32_t partition) const {
        return partitions_[partition].moves;
    }

private:
    struct Partition {
        std::int64_t position = 0;
        std::int64_t start = 0;  // drain: the log start offset
        bool seeks = false;      // must look up the log start offset before it fetches
        bool asks_end = false;   // consumer: looks up the log end offset before it rereads
        std::optional<std::uint32_t> waits_at;  // the broker that holds the partition's long poll
        Time began;                             // when the current pass over the log began
        bool fetched = false;                   // has sent a fetch in the current pass
        std::int64_t moves = 0;                 // fetches that advanced the position
        std::int64_t epoch = -1;                // leader epoch of the last response; -1: unknown
        std::optional<std::int64_t> end;
        std::optional<std::int64_t> owed;      // see expect_all()
        std::vector<reports::Record> records;  // drain: all records read so far
        std::vector<std::int64_t> control;
        std::vector<std::int64_t> corrupt;
        bool asked = false;
        bool complete = false;  // drained, left out or nonexistent: nothing to read
        Time retry_at;

        /// Whether the next request is a Fetch, and not a ListOffsets.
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

    /// Call when the request for the partition was answered or has failed.
    void end_request(std::uint32_t partition);
    void ask_offset(std::uint32_t partition, std::uint32_t broker);
    void on_offset(std::uint32_t partition, std::int64_t offset);
    /// Whether a request for the partition is due, and its leader is known and connected.
    [[nodiscard]] bool may_ask(std::uint32_t partition);
    void ask_records(std::uint32_t partition, std::uint32_t broker);
    /// Draws current_leader_epoch for the next fetch; -1: none. Occasionally it is one too high, as
    /// if the consumer had learned of a newer leader from another broker.
    [[nodiscard]] std::int32_t draw_epoch(const Partition& partition);
    [[nodiscard]] RequestTag fetch_tag(std::uint32_t first, std::uint32_t broker);
    void on_offset_answer(std::uint32_t partition, ByteSpan body, std::int16_t version);
    /// place: the index of the partition in the request. part: nullptr if the response omits it.
    void on_fetch(const RequestTag& tag, std::size_t place,
                  const broker::protocol::FetchPartitionResponse* part);
    /// Records in the history that a consumer's poll (one fetch of the partition) has ended.
    void end_poll(std::uint32_t partition, reports::OpType type,
                  std::span<const reports::PollPart> parts = {});
    void write_drain(std::uint32_t partition);
    /// Whether to ignore a response, because the reader has stopped or the partition was deleted.
    bool is_over(std::uint32_t partition);
    void back_off(Partition& partition);
    [[nodiscard]] bool active() const;

    ReaderRole role_;
    ReaderHabits habits_;
    FetchQueue queue_;
    std::vector<std::uint32_t> waiting_;  // by broker: the number of partitions in its long poll
    Recorder& recorder_;
    std::optional<std::uint64_t> stops_at_;
    bool begun_ = false;
    bool stopped_ = false;
    std::vector<Partition> partitions_;
    FetchedRecords fetched_;  // the content of the last response
    std::uint64_t records_read_ = 0;
    broker::Random request_random_;
    broker::Random epoch_random_;
};

}  // namespace brokersim
