// AdminClient: the client through which faults move partitions and send other requests.
//
// It moves a partition as the manual says: it asks one broker after the other until one accepts,
// and then lists the moves until that one is over. Each connection carries one call at a time. The
// client does not check the answers; rules R30 and R31 do.
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/admin_call.h"
#include "sim/clients/client.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <vector>

namespace brokersim {

class AdminClient final : public Client {
public:
    /// calls: receives each call that is sent; RequestTag::call is its index. It and `tuning` must
    /// outlive the client. on_accepted: gets MoveOrder::element when a broker accepts the move.
    AdminClient(const ClientConfig& config, const broker::Topics& topics,
                const broker::BrokerTuning& tuning, ClientPort& port, std::deque<AdminCall>& calls,
                std::function<void(std::uint32_t)> on_accepted);

    /// Begins with this broker.
    void reassign(const MoveOrder& order, std::uint32_t broker);
    /// Sends one request, unless the broker stays out of reach. partition: the one to name.
    void request(std::uint32_t element, std::uint32_t broker, RequestWord word,
                 broker::PartitionId partition, std::uint64_t seed);
    /// Sends no further request.
    void stop();

private:
    struct Job {
        std::uint32_t broker = 0;
        Time at;     // not before
        Time until;  // for this broker to come within reach
        broker::PartitionId partition;
        std::uint64_t seed = 0;
        RequestWord word = RequestWord::any;   // any: the job is `order`
        std::optional<std::uint32_t> element;  // of a `request` fault
        MoveOrder order;
        bool keeps_count = false;
        std::uint32_t polls_left = 0;  // further lists while they show a move
    };

    void work() override;
    void answered(const Request& request, ByteSpan body) override;
    void unanswered(const Request& request) override;
    bool wants_metadata() const override { return false; }
    [[nodiscard]] Time own_deadline() const override;
    void add(Job job, std::uint32_t broker, Duration wait);
    void send_call(const Job& job);
    void on_move_answered(Job job, broker::protocol::KafkaError error);
    /// Passes a move on to the next broker, and ends any other job.
    void fail(Job job);
    Job take_sent(const Request& request);

    const broker::BrokerTuning& tuning_;
    std::deque<AdminCall>& calls_;
    std::function<void(std::uint32_t)> on_accepted_;
    std::vector<Job> waiting_;              // oldest first
    std::vector<std::optional<Job>> sent_;  // by broker
    bool stopped_ = false;
};

}  // namespace brokersim
