// CoordinatorLink: a client's connection to the group coordinator, which it finds with
// FindCoordinator. As in Kafka's clients, no fetch shares this connection.
#pragma once

#include "broker_core/protocol/frame.h"
#include "sim/clients/client.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace brokersim {

class CoordinatorLink final : public Client {
public:
    /// name: the client id in its requests. group: the key of FindCoordinator.
    CoordinatorLink(const ClientConfig& config, const broker::Topics& topics, ClientPort& port,
                    std::string name, std::string group);

    /// Whether call() is possible now. If not, the link begins to find and reach the coordinator.
    [[nodiscard]] bool is_ready();
    /// 0-based; nullopt: unknown.
    [[nodiscard]] std::optional<std::uint32_t> coordinator() const { return coordinator_; }
    /// Looks for the coordinator again. Requests in flight may still be answered.
    void forget_coordinator();
    /// Forgets the coordinator if the error says that another broker may be it. Returns whether the
    /// error is one that passes, so that the same request may succeed later.
    bool handle_passing(broker::protocol::KafkaError error);
    using Client::backoff;

    /// Sends a request in the version of ClientConfig::versions. `on_answer` is called once, with
    /// nullptr if no answer came in time. Requires is_ready().
    template <class Message, class Response, class OnAnswer>
    void call(const Message& request, broker::Result<Response> (*decode)(ByteSpan, std::int16_t),
              Duration timeout, OnAnswer on_answer) {
        call_at(coordinator_.value(), request, decode, timeout, std::move(on_answer));
    }
    /// The same at any broker, 0-based. Requires reach(broker).
    template <class Message, class Response, class OnAnswer>
    void call_at(std::uint32_t broker, const Message& request,
                 broker::Result<Response> (*decode)(ByteSpan, std::int16_t), Duration timeout,
                 OnAnswer on_answer) {
        RequestTag const tag = next_tag(Message::api);
        Bytes frame;
        broker::protocol::append_request(frame, {tag.version, tag.correlation_id, name_}, request);
        handlers_[tag.correlation_id] = [decode, version = tag.version,
                                         on_answer](std::optional<ByteSpan> body) mutable {
            std::optional<Response> response;
            if (body) {
                if (broker::Result<Response> decoded = decode(*body, version)) {
                    response = std::move(*decoded);
                }
            }
            on_answer(response ? &*response : nullptr);
        };
        send(broker, tag, timeout, std::move(frame));
    }
    using Client::reach;
    [[nodiscard]] std::int16_t version_of(broker::protocol::ApiKey api) const {
        return config_.versions.of_groups(api);
    }
    void draw_versions(std::uint64_t seed) { config_.versions.groups_seed = seed; }

private:
    using Handler = std::function<void(std::optional<ByteSpan>)>;

    RequestTag next_tag(broker::protocol::ApiKey api);
    void finish(const Request& request, std::optional<ByteSpan> body);

    void work() override;
    void answered(const Request& request, ByteSpan body) override { finish(request, body); }
    void unanswered(const Request& request) override { finish(request, std::nullopt); }
    void on_broken(std::uint32_t broker) override;
    [[nodiscard]] bool wants_metadata() const override { return false; }
    [[nodiscard]] Time own_deadline() const override;

    std::string name_;
    std::string group_;
    std::optional<std::uint32_t> coordinator_;
    bool wants_coordinator_ = false;
    bool is_finding_ = false;
    Time find_at_;
    std::map<std::int32_t, Handler> handlers_;  // by correlation id
};

}  // namespace brokersim
