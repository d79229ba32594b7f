// Fetcher: reads a member's partitions ahead of its application, with one fetch per leader, and
// applies auto.offset.reset.
#pragma once

#include "broker_core/protocol/fetch.h"
#include "scenarios/src/format/run_config.h"
#include "sim/clients/client.h"
#include "sim/clients/fetched_records.h"
#include "sim/clients/group/group_history.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace brokersim {

class Fetcher final : public Client {
public:
    /// Consecutive records of one partition.
    struct Batch {
        std::uint32_t partition = 0;
        std::vector<reports::Record> records;
    };

    Fetcher(const ClientConfig& config, const broker::Topics& topics, ClientPort& port,
            Recorder& recorder, GroupHistory& history, OffsetReset reset, std::int32_t fetch_bytes);

    /// Forgets all other partitions. A new one is not read before seek().
    void own(const PartitionSet& partitions);
    /// offset: negative if the group has committed none.
    void seek(std::uint32_t partition, std::int64_t offset);
    /// Hands at most `most` records to the application; the partitions take turns.
    [[nodiscard]] std::optional<Batch> take(std::size_t most);
    /// The positions that auto.offset.reset has set since the last call.
    [[nodiscard]] PartitionOffsets take_resets() { return std::exchange(resets_, {}); }
    /// The offset below which the application has taken everything; nullopt: there is none.
    [[nodiscard]] std::optional<std::int64_t> position(std::uint32_t partition) const;

private:
    /// The unread records of one response.
    struct Chunk {
        std::deque<reports::Record> records;
        std::uint64_t losses = 0;  // Recorder::losses() when the fetch was sent
    };
    struct Partition {
        std::optional<std::int64_t> next;  // the offset of the next fetch
        std::int64_t taken = 0;            // the application's position
        bool must_reset = false;
        std::int32_t request = 0;  // the correlation id of the one in flight; 0: none
        std::uint64_t losses = 0;  // when that was sent
        Time retry_at;
        std::deque<Chunk> chunks;
    };

    void work() override;
    void answered(const Request& request, ByteSpan body) override;
    void unanswered(const Request& request) override;
    [[nodiscard]] bool wants_metadata() const override { return !partitions_.empty(); }
    [[nodiscard]] Time own_deadline() const override;
    void send_fetch(std::uint32_t broker, const std::vector<std::uint32_t>& partitions);
    void send_reset(std::uint32_t broker, std::uint32_t partition);
    /// Ends the request for a partition. Returns nullptr if its answer is of no use any more.
    Partition* end_request(const RequestTag& tag);
    void on_records(const RequestTag& tag, const broker::protocol::FetchPartitionResponse* part);
    void on_reset(const RequestTag& tag, ByteSpan body);
    void on_error(std::uint32_t partition, std::optional<broker::protocol::KafkaError> error);

    Recorder& recorder_;
    GroupHistory& history_;
    OffsetReset reset_;
    std::int32_t fetch_bytes_;
    FetchedRecords fetched_;
    std::map<std::uint32_t, Partition> partitions_;
    std::vector<bool> is_fetching_;  // by broker
    PartitionOffsets resets_;
    std::uint32_t last_taken_ = 0;
    std::size_t fetches_ = 0;
};

}  // namespace brokersim
