// LogClients: the producers and consumers of a system, and the history of what they were told.
//
// Each client has one connection and one request at a time. It asks the nodes in turn until one
// takes its request. It repeats no append that may have been stored, so every duplicate is a bug.
// After the faults, one more client appends a message of its own and reads the whole log.
#pragma once

#include "reports/history/history.h"
#include "sim/faults/client_control.h"
#include "sim/kernel/log_requests.h"
#include "sim/kernel/senders.h"
#include "sim/kernel/system_nodes.h"
#include "sim/kernel/values.h"

#include <optional>
#include <vector>

namespace brokersim {

/// The clients of a run of a system: its producers, its consumers, and the final reader.
inline std::uint32_t log_clients_of(const RunConfig& config) {
    return static_cast<std::uint32_t>(config.producers.size()) + config.consumers + 1;
}

class LogClients final : public ClientControl, public Senders {
public:
    LogClients(const SystemContext& run, SystemNodes& nodes, Values& values,
               reports::History& history);

    void begin();
    /// The producers and consumers end the request that they have sent, and begin no other.
    void stop();
    [[nodiscard]] bool is_idle() const;
    /// The final reader appends a message, unless it is busy. It tries until it has an offset.
    void probe();
    /// The offset of its last message; empty: none was acknowledged.
    [[nodiscard]] std::optional<std::uint64_t> probed() const { return probed_; }
    /// It reads the log, at least up to probed().
    void drain();
    [[nodiscard]] bool is_drained() const { return is_drained_; }
    /// Gives each open request an unknown outcome.
    void finish();
    [[nodiscard]] std::uint64_t never_sent() const;
    [[nodiscard]] std::uint64_t retries() const { return retries_; }

    /// Handles an event of a connection, or a client's timer.
    void handle(const Work& work);

    // ClientControl
    [[nodiscard]] std::uint32_t count() const override { return log_clients_of(run_.config); }
    [[nodiscard]] std::uint32_t producers_count() const override { return senders(); }
    std::uint32_t break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                    broker::Random& random) override;

    // Senders
    [[nodiscard]] std::uint32_t senders() const override {
        return static_cast<std::uint32_t>(run_.config.producers.size());
    }
    void send_next(std::uint32_t producer, std::uint32_t partition) override;
    void contact(std::uint32_t host) override;

private:
    using Request = LogRequests::Request;
    using Answer = LogRequests::Answer;
    struct Client {
        enum class Role : std::uint8_t { producer, consumer, prober, drainer };

        std::uint32_t index = 0;
        Role role = Role::producer;
        reports::ProcessId process{};
        std::uint32_t host = 0;  // the next one to ask
        std::optional<std::uint32_t> connection;
        std::optional<Request> request;
        bool is_sent = false;  // the present attempt may have reached a node
        std::uint32_t attempts = 0;
        Time timer = Time::never();
        std::uint64_t queued = 0;    // messages that a producer has yet to begin
        std::uint64_t position = 0;  // of a reader
    };

    void set_timer(Client& client, Duration after);
    void go_on(Client& client);
    void attempt(Client& client);
    void send(Client& client);
    void turn_to_next_node(Client& client);
    void on_answer(Client& client, const Answer& answer);
    void end_append(Client& client, reports::OpType type, std::int64_t offset = reports::absent);
    void on_records(Client& client, const std::vector<sys::Record>& records);
    void on_connected(const Work& work);
    [[nodiscard]] Client* owner_of(std::uint32_t connection);
    [[nodiscard]] Duration request_timeout() const;

    const SystemContext& run_;
    SystemNodes& nodes_;
    Values& values_;
    reports::History& history_;
    reports::RunId run_name_;
    reports::KeyId key_;
    broker::Random sizes_;
    std::vector<Client> clients_;
    LogRequests requests_{run_, nodes_, values_};
    std::vector<reports::Record> drained_;
    std::optional<std::uint64_t> probed_;
    std::uint64_t retries_ = 0;
    bool is_stopped_ = false;
    bool is_drained_ = false;
};

/// The name of a system's log in histories and reports, and in the targets of faults.
std::string log_label(const RunConfig& config);

}  // namespace brokersim
