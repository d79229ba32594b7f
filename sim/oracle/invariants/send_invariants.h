// SendInvariants: what must be true of the answers that clients get.
//
//   send_invariants.cpp  each answer: B13
//   produce_answers.cpp  answers to producers: B1, B5, B9, R16
//   shown_records.cpp    what readers are shown: B5, B6, B7, B11, B12, B21; B17
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/produce.h"
#include "sim/devices/virtual_network.h"
#include "sim/oracle/invariants/attempt_fates.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/offset_lookups.h"
#include "sim/oracle/invariants/response_summary.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace brokersim {

/// The term of a partition at a broker that serves it; else -1.
[[nodiscard]] std::int64_t term_at(const broker::Node& broker, PartitionId partition);

/// What an answer promises to a client about everything up to an offset.
struct Promise {
    PartitionId partition;
    std::int64_t end = 0;  // offset behind the last record that it covers
    std::int64_t epoch = -1;
    bool is_watermark = false;  // else an ack (all)
};

class SendInvariants : Checker {
public:
    SendInvariants(const Evidence& evidence, const broker::Tuning& tuning);

    /// A client makes a request: notes the smallest offsets that the answer may show.
    void on_request(RequestTag& tag) const;
    /// A step is over; its facts come before its answers.
    void on_facts(std::uint32_t node, const std::vector<broker::Fact>& facts) {
        for (const broker::Fact& fact : facts) {
            fates_.on_fact(node, fact);
        }
    }
    void on_down(std::uint32_t node) { fates_.on_down(node); }
    /// A response leaves; `payload` without the length prefix. Returns the broker's term of the
    /// partition; -1: none.
    std::int64_t on_response(std::uint32_t node, const RequestTag& tag, ByteSpan payload,
                             const broker::Node& broker);

    /// A promise of the last checked response that the committed log must keep; empty: there is no
    /// other one.
    [[nodiscard]] std::optional<Promise> take_promise();
    [[nodiscard]] const ResponseSummary& last_response() const { return last_; }
    [[nodiscard]] std::uint64_t acks_checked() const { return acks_checked_; }
    /// Answers to producers that said "stored", duplicates of earlier ones included.
    [[nodiscard]] std::uint64_t successes() const { return successes_; }

private:
    struct Shown {
        std::int64_t epoch = -1;        // latest
        std::int64_t watermark = -1;    // largest under that epoch or one before
        std::int64_t acked_epoch = -1;  // the same, of acks=all
        std::int64_t acked_end = -1;    // behind the last record acknowledged
        std::int64_t start_epoch = -1;  // the same, of the start of the records
        std::int64_t start = -1;
    };

    /// Checks each part of an answer: check(tag, part, term).
    template <class Response, class Check>
    void each_part(std::uint32_t node, const RequestTag& tag, const Response& response,
                   const broker::Node& broker, Check check);
    /// B13: no answer about a partition that the broker leads says that there is none.
    void check_existence(std::uint32_t node, const RequestTag& tag,
                         broker::protocol::KafkaError error, const broker::Node& broker);
    void on_produce(std::uint32_t node, const RequestTag& tag,
                    const broker::protocol::ProducePartitionResponse& part, std::int64_t epoch,
                    const broker::Replica* replica);
    void on_list_offsets(std::uint32_t node, const RequestTag& tag,
                         const broker::protocol::ListOffsetsPartitionResponse& part,
                         std::int64_t epoch, const broker::Node& broker);
    /// B13: the answer cannot be read, or is one to another kind of request.
    void unreadable(std::uint32_t node, const RequestTag& tag);
    /// A leader of this epoch belongs to a history that a legal loss ended.
    [[nodiscard]] bool of_former_lineage(PartitionId partition, std::int64_t epoch) const;
    /// The earliest term in which the answer may have been made: it may have waited behind others.
    [[nodiscard]] static std::int64_t earliest_epoch(const RequestTag& tag, std::int64_t epoch);
    void on_fetch_answer(std::uint32_t node, const RequestTag& tag, ByteSpan body,
                         const broker::Node& broker);
    void on_fetch(std::uint32_t node, const RequestTag& tag,
                  const broker::protocol::FetchPartitionResponse& part, std::int64_t epoch);
    /// B22. replica: nullptr if the broker has none by now.
    void check_out_of_range(std::uint32_t node, const RequestTag& tag, std::int64_t epoch,
                            const broker::Replica* replica);
    /// B7: a partition with records has a part without any, though there was room for them.
    void check_left_out(std::uint32_t node, const RequestTag& tag,
                        const broker::protocol::FetchPartitionResponse& part, std::int64_t epoch);
    void on_log_start(std::uint32_t node, const RequestTag& tag, std::int64_t start,
                      std::int64_t epoch);
    void on_watermark(std::uint32_t node, const RequestTag& tag, std::int64_t watermark,
                      std::int64_t epoch);
    /// The end of the records, which must include all that any client was shown.
    void on_end(std::uint32_t node, const RequestTag& tag, std::int64_t end, std::int64_t epoch,
                const broker::Node& broker);
    /// confirmer: the broker, if it had to confirm its leadership for this answer; else nullptr.
    void check_floor(std::uint32_t node, const RequestTag& tag, std::int64_t shown,
                     std::int64_t since, const broker::Node* confirmer);
    void check_ack_all(std::uint32_t node, const RequestTag& tag, std::int64_t offset,
                       std::int64_t epoch, const broker::Replica* replica);
    void check_ack_one(std::uint32_t node, const RequestTag& tag, std::int64_t offset);
    void check_duplicate(std::uint32_t node, const RequestTag& tag, const broker::Replica* replica);
    /// The broker answered as if the batch were not among the last ones of its producer.
    void check_remembered(std::uint32_t node, const RequestTag& tag, std::int64_t epoch,
                          const char* how);
    [[nodiscard]] bool is_stored_by_quorum(std::uint32_t node, PartitionId partition,
                                           LogIndex index) const;
    /// Whether as many voters store the entry as min_insync_replicas of its topic demands.
    [[nodiscard]] bool has_demanded_copies(std::uint32_t node, PartitionId partition,
                                           LogIndex index) const;

    broker::Acks1 acks1_;
    bool linearizable_;                    // ListOffsets asks a quorum first
    std::int64_t producer_idle_limit_ms_;  // by the producer clock
    std::uint32_t batch_bytes_max_;
    AttemptFates fates_;
    OffsetLookups lookups_;
    std::vector<Shown> shown_;
    std::vector<broker::raft::Configuration> first_members_;  // by partition
    std::vector<Promise> promises_;                           // of the last response
    ResponseSummary last_;
    std::uint64_t part_bytes_max_ = 0;  // as the fetch demands
    std::uint64_t fetch_bytes_max_;     // of all parts together
    std::uint64_t acks_checked_ = 0;
    std::uint64_t successes_ = 0;
};

}  // namespace brokersim
