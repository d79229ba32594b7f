// LogClients: the producers and consumers of a system, and the history of what they were told.
//
// Each client has one connection and one request at a time. It asks the nodes in turn until one
// takes its request. It repeats no append that may have been stored, so every duplicate is a bug.
#pragma once

#include "sim/kernel/log_requests.h"
#include "sim/kernel/system_clients.h"
#include "sim/kernel/system_nodes.h"
#include "sim/kernel/values.h"

#include <optional>
#include <vector>

namespace brokersim {

class LogClients final : public SystemClients, private ClientControl {
public:
    /// For a system with append() and read().
    static const Kind kind;

    LogClients(const SystemContext& run, SystemNodes& nodes);

    [[nodiscard]] reports::History& history() override { return history_; }
    [[nodiscard]] ClientControl& control() override { return *this; }
    [[nodiscard]] std::vector<reports::TracedMessage> messages_in(std::string_view data,
                                                                  sys::LogId log) const override;
    void begin() override;
    void handle(const Work& work) override;
    void respond(SystemNode& node, sys::ConnectionId connection, std::string_view frame) override;
    void close(SystemNode& node, sys::ConnectionId connection) override;
    void stop() override { is_stopped_ = true; }
    [[nodiscard]] bool is_idle() const override;
    void probe() override;
    [[nodiscard]] std::optional<std::uint64_t> probed(sys::LogId) const override { return probed_; }
    void drain() override;
    [[nodiscard]] bool is_drained(sys::LogId) const override { return is_drained_; }
    void finish() override;

private:
    // ClientControl
    [[nodiscard]] std::uint32_t count() const override { return kind.count(run_.config); }
    [[nodiscard]] SendCounts counts() const override;
    std::uint32_t break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                    broker::Random& random) override;

    [[nodiscard]] std::uint32_t producers_count() const override {
        return static_cast<std::uint32_t>(run_.config.producers.size());
    }
    void send_next(std::uint32_t producer, std::uint32_t partition) override;
    void contact(std::uint32_t host) override;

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
    Values values_;
    reports::History history_;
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

}  // namespace brokersim
