// Finds messages in the frames of produce requests and their responses.
#include "sim/run/client_story.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"
#include "sim/clients/request_parts.h"

namespace brokersim {

namespace protocol = broker::protocol;
using reports::Step;

void ClientStory::on_topics(const broker::Topics& topics) {
    topics_ = &topics;
    received_.resize(topics.brokers());
}

void ClientStory::on_event(std::uint64_t number, Time time, const Work& work) {
    Chronicle::on_event(number, time, work);
    traffic_.at(event_, time_ns_);
}

void ClientStory::on_request_sent(std::uint32_t connection, const Connection& to,
                                  const RequestTag& tag, ByteSpan frame) {
    if (tag.kind != RequestKind::produce || frame.size() <= protocol::frame_length_size_bytes) {
        return;
    }
    auto const request =
        protocol::decode_request_frame(frame.subspan(protocol::frame_length_size_bytes));
    if (!request) {
        return;
    }
    auto const produce = protocol::decode<protocol::ProduceRequest>(request->body, tag.version);
    Asked asked{tag, connection, to.broker + 1, {}};
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        const protocol::ProducePartition* const part = part_about(produce, *topics_, of.partition);
        MessageIds const messages =
            part == nullptr ? MessageIds{} : messages_->of_batch(part->records, of.partition);
        for (std::uint32_t const message : messages_->ids(messages)) {
            rung(Step::sent, {&message, 1},
                 reports::Rung{.partition = of.partition,
                               .attempt = messages_->next_attempt(message),
                               .to_broker = asked.broker});
        }
        if (messages.count > 0) {
            reports::Timeline& outline = record_.outline;
            outline.producer_acks[outline.messages[messages_->ids(messages).front()].producer] =
                tag.acks == 0   ? reports::Acks::zero
                : tag.acks == 1 ? reports::Acks::one
                                : reports::Acks::all;
        }
        asked.messages.push_back(messages);
    });
    asked_[{connection, tag.correlation_id}] = std::move(asked);
    if (detail_ == StoryDetail::all) {
        traffic_.on_request_sent(connection, to.broker + 1, tag);
    }
}

void ClientStory::on_request_received(std::uint32_t node, std::uint32_t incarnation,
                                      std::uint32_t connection, ByteSpan payload) {
    received_[node - 1].clear();
    auto const request = protocol::decode_request_frame(payload);
    if (!request) {
        return;
    }
    auto const asked = asked_.find({connection, request->header.correlation_id});
    if (asked == asked_.end()) {
        return;
    }
    traffic_.on_request_received(connection, request->header.correlation_id);
    for_each_part(asked->second.tag, [&](const RequestTag& of, std::size_t place) {
        MessageIds const messages = asked->second.messages[place];
        received_[node - 1].emplace_back(of.partition, messages);
        rung(Step::received, messages_->ids(messages),
             reports::Rung{.node = node, .incarnation = incarnation, .partition = of.partition});
    });
}

void ClientStory::on_answer(const Asked& asked, ByteSpan payload, reports::Rung facts, Step step) {
    auto const frame = protocol::decode_response_frame(payload);
    if (!frame) {
        return;
    }
    auto const response =
        protocol::decode<protocol::ProduceResponse>(frame->body, asked.tag.version);
    for_each_part(asked.tag, [&](const RequestTag& of, std::size_t place) {
        const protocol::ProducePartitionResponse* const part =
            part_about(response, *topics_, of.partition);
        // Clients treat DUPLICATE_SEQUENCE_NUMBER as a success without an offset.
        bool const has_offset = part != nullptr && part->error == protocol::KafkaError::none;
        bool const is_success =
            has_offset ||
            (part != nullptr && part->error == protocol::KafkaError::duplicate_sequence_number);
        if (!is_success) {
            traffic_.mark_refused(asked.connection, asked.tag.correlation_id, place);
            return;
        }
        facts.partition = of.partition;
        facts.offset = has_offset ? part->base_offset.value() : -1;
        for (std::uint32_t const message : messages_->ids(asked.messages[place])) {
            rung(step, {&message, 1}, facts);
            facts.offset += has_offset ? 1 : 0;
        }
    });
}

void ClientStory::on_answer_sent(std::uint32_t node, std::uint32_t incarnation,
                                 std::uint32_t connection, const RequestTag& tag,
                                 ByteSpan payload) {
    auto const asked = asked_.find({connection, tag.correlation_id});
    if (tag.kind == RequestKind::produce && asked != asked_.end()) {
        if (detail_ == StoryDetail::all) {
            traffic_.on_answer_sent(node, connection, tag);
        }
        on_answer(asked->second, payload, {.node = node, .incarnation = incarnation},
                  Step::ack_sent);
    }
}

void ClientStory::on_answer_received(std::uint32_t connection, ByteSpan payload) {
    auto const frame = protocol::decode_response_frame(payload);
    if (!frame) {
        return;
    }
    auto const asked = asked_.find({connection, frame->correlation_id});
    if (asked != asked_.end()) {
        traffic_.on_answer_received(connection, frame->correlation_id);
        on_answer(asked->second, payload, {.to_broker = asked->second.broker}, Step::acked);
        asked_.erase(asked);
    }
}

}  // namespace brokersim
