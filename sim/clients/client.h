// Client: what producers and readers have in common: connections, metadata, time-outs.
//
// A client sends Kafka frames to brokers, which it finds through metadata requests. It keeps at
// most one connection per broker; a request that is not answered in time closes its connection, and
// with it every other request there, whose fate is then unknown. It sees nothing but frames and its
// own clock.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/random.h"
#include "broker_core/base/time.h"
#include "broker_core/broker/topics.h"
#include "broker_core/protocol/api_table.h"
#include "broker_core/protocol/error_code.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"
#include "sim/clients/metadata_cache.h"
#include "sim/devices/connection.h"
#include "sim/engine/scheduler.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The version in which a client sends each request. The defaults are those of librdkafka 2.0.
struct ClientVersions {
    static constexpr std::int16_t unused = -1;  // no client of the run sends this request

    std::int16_t api_versions = 3;
    std::int16_t metadata = 4;
    std::int16_t init_producer_id = 1;
    std::int16_t list_offsets = 2;
    std::int16_t produce = 7;
    std::int16_t fetch = 11;
    /// Selects the version of each request of consumer groups; 0: the newest that is offered.
    std::uint64_t groups_seed = 0;

    [[nodiscard]] std::int16_t of_groups(broker::protocol::ApiKey key) const {
        const auto& api = *broker::protocol::find_api(static_cast<std::int16_t>(key));
        if (groups_seed == 0) {
            return api.version_max;
        }
        broker::Random random{groups_seed, "group.version", static_cast<std::uint64_t>(key)};
        return static_cast<std::int16_t>(random.between(api.version_min, api.version_max));
    }
};

/// Draws each version from all that the broker serves.
inline ClientVersions draw_versions(broker::Random random) {
    using broker::protocol::ApiKey;
    auto const draw = [&random](ApiKey key, std::int16_t least = 0) {
        const auto& api = *broker::protocol::find_api(static_cast<std::int16_t>(key));
        return static_cast<std::int16_t>(
            random.between(std::max(least, api.version_min), api.version_max));
    };
    return {draw(ApiKey::api_versions),
            draw(ApiKey::metadata),
            draw(ApiKey::init_producer_id),
            draw(ApiKey::list_offsets),
            draw(ApiKey::produce, broker::protocol::produce_version_of_batches),
            draw(ApiKey::fetch),
            random.next()};
}

/// A client's interface to the simulated world: time, connections and timers.
class ClientPort {
public:
    explicit ClientPort(const Scheduler& scheduler) : scheduler_{scheduler} {}
    ClientPort(const ClientPort&) = delete;
    ClientPort& operator=(const ClientPort&) = delete;
    virtual ~ClientPort() = default;

    [[nodiscard]] Time now() const { return scheduler_.now(); }
    virtual std::uint32_t open(std::uint32_t client, std::uint32_t broker) = 0;
    virtual void send(std::uint32_t connection, const RequestTag& tag, Bytes frame) = 0;
    virtual void close(std::uint32_t connection) = 0;
    /// Calls on_timer() at `at` or a little later. Wake-ups that were requested before still
    /// happen.
    virtual void wake(std::uint32_t client, Time at) = 0;
    /// Whether the partition was deleted. A real client would ask an administrator when no broker
    /// knows the topic.
    [[nodiscard]] virtual bool was_deleted(std::uint32_t partition) const {
        (void)partition;
        return false;
    }
    /// Reports a named event on a broker (0-based), which may trigger a fault of the scenario.
    virtual void happened(std::string_view /*event*/, std::uint32_t /*broker*/) {}
    /// The same for an event that is about an error code.
    virtual void refused(std::string_view /*event*/, std::uint32_t /*broker*/,
                         broker::protocol::KafkaError /*error*/) {}
    /// Whether the faults are over, and the cluster is to come to rest.
    [[nodiscard]] virtual bool is_settling() const { return false; }

private:
    const Scheduler& scheduler_;
};

struct ClientConfig {
    std::uint32_t id = 0;  // its index among all clients, from 0
    std::uint64_t seed = 0;
    std::uint32_t first_contact = 0;  // the 0-based broker that the client first asks for metadata
    Duration request_timeout{1'000'000'000};
    Duration retry_backoff{100'000'000};
    ClientVersions versions;
    bool is_sloppy = false;  // it draws what the protocol leaves open
};

/// The longest wait before a retry. Waits double with each failure at one leader, as in Kafka's
/// clients (KIP-580, KIP-951); jitter comes on top.
inline Duration longest_backoff(Duration first) {
    return std::max(first, Duration{1'000'000'000});
}

/// The requests that the body of an ApiVersions response does not offer in these versions, such as
/// "Fetch 11, Metadata 4"; empty if it offers all.
std::string missing_versions(ByteSpan body, const ClientVersions& versions);

/// Receives all events of one client machine. It ignores connections that it does not know, and
/// timers that are not due.
class Endpoint {
public:
    Endpoint() = default;
    Endpoint(const Endpoint&) = delete;
    Endpoint& operator=(const Endpoint&) = delete;
    virtual ~Endpoint() = default;

    virtual void on_connected(std::uint32_t connection) = 0;
    /// The connection broke, or was refused.
    virtual void on_closed(std::uint32_t connection) = 0;
    virtual void on_response(std::uint32_t connection, const FrameInFlight& frame) = 0;
    virtual void on_timer() = 0;
    /// Sends what can be sent now; called once to start and after every event.
    virtual void pump() = 0;
    /// The partition exists from now on, and the client may begin to use it.
    virtual void on_created(std::uint32_t /*partition*/) {}
    /// The partition was deleted: the client gives up its pending requests for it.
    virtual void on_deleted(std::uint32_t /*partition*/) {}
};

class Client : public Endpoint {
public:
    Client(const ClientConfig& config, const broker::Topics& topics, ClientPort& port);

    void on_connected(std::uint32_t connection) final;
    void on_closed(std::uint32_t connection) final;
    void on_response(std::uint32_t connection, const FrameInFlight& frame) final;
    void on_timer() final;
    void pump() final;
    void on_created(std::uint32_t partition) override;
    void on_deleted(std::uint32_t partition) override;

    /// The index of this client among all clients, from 0.
    [[nodiscard]] std::uint32_t id() const { return config_.id; }
    [[nodiscard]] bool has_requests() const;
    [[nodiscard]] const ClientVersions& versions() const { return config_.versions; }
    /// Sets the broker that this client asks for metadata next. For scripted workloads.
    void set_contact(std::uint32_t broker);
    /// Closes all connections; their requests stay unanswered.
    void disconnect();

protected:
    struct Request {
        RequestTag tag;
        Time deadline;
        std::uint32_t broker = 0;
    };

    /// Sends the requests that are due. Called once per event.
    virtual void work() = 0;
    virtual void answered(const Request& request, ByteSpan body) = 0;
    /// The request timed out or its connection broke, so its outcome is unknown.
    virtual void unanswered(const Request& request) = 0;
    /// The connection to this broker has ended, or could not be made.
    virtual void on_broken(std::uint32_t /*broker*/) {}
    /// Whether this client needs to know leaders now.
    virtual bool wants_metadata() const = 0;
    [[nodiscard]] virtual Time own_deadline() const { return Time::never(); }

    /// Whether a request can be sent to `broker` right away; begins to connect if not.
    bool reach(std::uint32_t broker);
    [[nodiscard]] std::size_t in_flight(std::uint32_t broker) const;
    /// Requires reach(broker).
    void send(std::uint32_t broker, const RequestTag& tag, Duration timeout, Bytes frame);
    /// Sends a produce request with acks=0, which has no response. Requires reach(broker).
    void send_without_answer(std::uint32_t broker, const RequestTag& tag, Bytes frame);
    /// The tag of a new request, with the next correlation id.
    RequestTag next_tag(RequestKind kind, std::int16_t version) {
        RequestTag tag;
        tag.kind = kind;
        tag.correlation_id = ++correlation_;
        tag.version = version;
        return tag;
    }
    template <class Message>
    Bytes frame_of(const RequestTag& tag, const Message& request) {
        Bytes frame;
        broker::protocol::append_request(frame, {tag.version, tag.correlation_id, draw_client_id()},
                                         request);
        return frame;
    }
    /// Whether to do one legal but unusual thing now.
    bool is_sloppy() { return config_.is_sloppy && sloppy_random_.below(3) == 0; }
    /// Sends a ListOffsets request, and returns its correlation id. It names one partition, so its
    /// response concerns one leader. timestamp_ms: a time, or a special timestamp.
    std::int32_t list_offsets(std::uint32_t broker, std::uint32_t partition,
                              std::int64_t timestamp_ms, Duration timeout);

    [[nodiscard]] Time now() const { return port_.now(); }
    /// The wait before a retry, with jitter.
    Duration backoff(std::uint32_t failures = 1);

    ClientConfig config_;
    const broker::Topics& topics_;
    ClientPort& port_;
    MetadataCache cluster_;
    broker::Random random_;
    const FrameInFlight* answer_ = nullptr;  // the response that is being handled

private:
    struct Link {
        std::optional<std::uint32_t> connection;
        bool open = false;                // connected, and ApiVersions has succeeded
        bool has_sent_acks_zero = false;  // the connection has carried a request with acks=0
        Time connect_deadline = Time::never();
        Time retry_at;  // the earliest time to reconnect
        broker::Fifo<Request> requests;
    };

    [[nodiscard]] std::optional<std::string_view> draw_client_id() {
        return !is_sloppy() ? std::nullopt
                            : std::optional<std::string_view>{is_sloppy() ? "" : "caf\xc3\xa9 {}"};
    }
    void ask_metadata();
    void break_link(Link& link, bool close);
    [[nodiscard]] Link* link_of(std::uint32_t connection);
    [[nodiscard]] Time next_deadline() const;
    void arm();

    broker::Random sloppy_random_;
    std::vector<Link> links_;  // by broker
    std::int32_t correlation_ = 0;
    bool metadata_asked_ = false;
    Time metadata_retry_at_;
    Time armed_ = Time::never();
    bool pumping_ = false;
};

}  // namespace brokersim
