// AdminCall: one request of the administrator's client, and the reaction that the manual promises.
//
// The code that composes a request knows what is wrong with it, so the expectation is written
// together with the bytes. Rule R31 compares it with the broker's reaction, and never decodes the
// request: a mistake in the broker's decoder could not show that way.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/random.h"
#include "broker_core/base/tuning.h"
#include "broker_core/broker/topics.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/long_request.h"
#include "broker_core/protocol/wire.h"
#include "faults/fault.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The part of a response about one topic, partition or resource.
struct AnswerPart {
    std::string name;
    std::int32_t index = 0;  // of a partition, or the type of a resource
    broker::protocol::KafkaError error = broker::protocol::KafkaError::none;
    std::string content;  // as text; compared only without an error

    friend bool operator==(const AnswerPart&, const AnswerPart&) = default;
};

struct ExpectedPart {
    AnswerPart part;
    /// The expectation holds while the topic of this partition exists.
    std::optional<broker::PartitionId> about;
    /// Errors by which a broker may decline to look at the request, as one that does not lead.
    std::vector<broker::protocol::KafkaError> or_else;
    bool may_lack = false;
};

/// A well-formed request to move a partition. Its answer depends on the broker's view.
struct Move {
    broker::PartitionId partition;
    std::vector<broker::BrokerId> to;  // ascending; empty: cancel the move under way
    bool keeps_count = false;          // forbids another number of replicas
};

struct AdminCall {
    enum class Reaction : std::uint8_t {
        answer,  // with `parts`, and the connection stays open
        close,   // without an answer
        either,  // an answer that can be read, or a close
    };

    std::string text;  // for messages: "CreateTopics v3, cut short"
    broker::Bytes frame;
    broker::protocol::ApiKey api{};  // of the answer
    std::int16_t version = 0;        // of the answer
    Reaction reaction = Reaction::answer;
    std::vector<ExpectedPart> parts;
    std::optional<Move> move;                // instead of `parts`
    std::vector<broker::PartitionId> lists;  // instead of `parts`: whose moves are to be listed
    /// The longest frame that the broker keeps whole. brokerd's 16 MiB are scaled down for the
    /// requests that exceed it.
    std::size_t room_bytes = broker::protocol::long_request_max_bytes;
    std::optional<std::uint32_t> element;  // the fault that takes effect when a broker reads it
};

/// All that a request is drawn from.
struct CallDraw {
    const broker::Topics& topics;
    const broker::BrokerTuning& tuning;
    broker::BrokerId broker;        // the receiver
    broker::PartitionId partition;  // an existing one, for requests that name one
    std::int32_t correlation_id = 0;
    broker::Random& random;

    [[nodiscard]] const broker::TopicConfig& topic() const { return topics.topic_of(partition); }
    [[nodiscard]] std::int32_t index() const { return topics.partition(partition).index; }
    [[nodiscard]] bool coin() const { return random.below(2) == 0; }
    /// One of the offered versions, from `least` on.
    [[nodiscard]] std::int16_t version_of(broker::protocol::ApiKey api,
                                          std::int16_t least = 0) const;

    /// A call with this request, which expects an answer without parts so far.
    template <class Request>
    [[nodiscard]] AdminCall call_of(const Request& request, std::int16_t version) const {
        AdminCall call{
            .text = text_of(Request::api, version), .api = Request::api, .version = version};
        broker::protocol::append_request(call.frame, {version, correlation_id, "admin"}, request);
        return call;
    }
    [[nodiscard]] static std::string text_of(broker::protocol::ApiKey api, std::int16_t version);
};

/// Requires a word other than `any`.
[[nodiscard]] AdminCall draw_call(RequestWord word, const CallDraw& draw);

[[nodiscard]] AdminCall draw_move(const CallDraw& draw, Move move);

}  // namespace brokersim
