// Transactor: the transactional producer of a member's process, which reports each of its calls.
#pragma once

#include "broker_core/base/random.h"
#include "sim/live/reporter.h"

#include <mutex>

namespace brokersim {

/// Holds back one EndTxn as a slow network would, also inside TLS.
///
/// It takes the connection to the coordinator from librdkafka, and puts a socket of its own in that
/// place. That socket closes after the request, so librdkafka sends it again on a new connection.
class EndDelay {
public:
    // Threads of librdkafka call these. on_request() returns whether it has caught an EndTxn.
    bool on_request(KafkaApi api, int socket);
    void on_close(int socket);

    /// Call it right before a commit or an abort. Does nothing while it has a request.
    void catch_next();
    /// Sends the request on the old connection. Returns false if it has none.
    bool deliver();

private:
    std::mutex mutex_;
    int coordinator_ = -1;  // librdkafka's socket
    int connection_ = -1;   // the one that was taken from it
    int catcher_ = -1;      // the other end of its replacement
    std::string request_;
};

/// Every call blocks, and ends the process if the producer is fenced or an outcome stays unknown.
class Transactor final : public KafkaReports {
public:
    Transactor(const MemberSettings& settings, const Reporter& reporter);

    /// Takes over the transactional id.
    void init();
    void begin();
    void send(const MemberEntry& message);
    /// generation: that of `group`; without one the transaction aborts.
    void send_offsets(const Positions& offsets, const KafkaGroup& group, std::int64_t generation);
    /// Commits, unless a call has failed or the dice say abort. Returns whether it has committed.
    bool end(const MemberOrders& orders);
    /// Reports deliveries, and ends a delay that is no longer ordered. Does not block.
    void work(const MemberOrders& orders);

    // KafkaReports
    void delivered(const rd_kafka_message_t& message) override;
    void requested(KafkaApi api, int socket) override;
    void closing(int socket) override { delay_.on_close(socket); }

private:
    void tell(reports::OpKind op, reports::OpType type,
              std::vector<MemberEntry> entries = {}) const;
    /// Repeats a call while its error is retriable. Returns false if the transaction must abort.
    template <class Call>
    bool succeeds(Call call) const;

    const MemberSettings& settings_;
    const Reporter& reporter_;
    broker::Random random_;
    EndDelay delay_;
    KafkaClient client_;
    std::size_t sent_ = 0;
    bool must_abort_ = false;
};

}  // namespace brokersim
