// Decodes a response, publishes its parts, and notes in the model what it tells the client.
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"
#include "sim/clients/request_parts.h"
#include "sim/oracle/stream.h"

namespace brokersim {

namespace {

namespace protocol = broker::protocol;
using Flaw = Answered::Flaw;
using protocol::KafkaError;

void show_watermark(Stream& stream, const PartAnswered& part, std::int64_t watermark) {
    stream.publish(WatermarkShown{part, watermark});
    stream.model[part.model.id].show_watermark({watermark, part.epoch});
    stream.response.promises.push_back({part.model.id, {watermark, part.epoch}, true});
}

void show_log_start(Stream& stream, const PartAnswered& part, std::int64_t start) {
    stream.publish(LogStartShown{part, start});
    stream.model[part.model.id].show_log_start({start, part.epoch});
}

void publish_part(Stream& stream, const PartAnswered& part,
                  const protocol::ProducePartitionResponse& answer, std::uint64_t /*bytes*/) {
    stream.publish(ProduceAnswered{part, answer.base_offset.value()});
    stream.response.stored += is_success(part.error) ? 1U : 0U;
    if (part.error == KafkaError::none && part.request.acks != 1 && !part.model.goes_on &&
        !part.is_superseded()) {
        if (auto const end = stream.model[part.model.id].acknowledge(
                {answer.base_offset.value(), part.epoch}, part.request.batch_crc)) {
            stream.response.promises.push_back({part.model.id, {*end, part.epoch}});
        }
    }
}

void publish_part(Stream& stream, const PartAnswered& part,
                  const protocol::FetchPartitionResponse& answer, std::uint64_t bytes) {
    if (part.model.has_ended) {
        return;
    }
    if (part.error == KafkaError::none && !part.is_superseded()) {
        show_watermark(stream, part, answer.high_watermark.value());
        if (part.request.version >= 5) {  // earlier responses lack the field
            show_log_start(stream, part, answer.log_start_offset.value());
        }
    }
    stream.publish(FetchAnswered{part, answer, bytes});
}

void publish_part(Stream& stream, const PartAnswered& part,
                  const protocol::ListOffsetsPartitionResponse& answer, std::uint64_t /*bytes*/) {
    if (part.error != KafkaError::none || part.model.has_ended || part.is_superseded()) {
        return;
    }
    if (part.request.timestamp_ms == protocol::timestamp_earliest) {
        show_log_start(stream, part, answer.offset.value());
    } else if (part.request.timestamp_ms == protocol::timestamp_latest) {
        show_watermark(stream, part, answer.offset.value());
    }
    stream.publish(LookupAnswered{part, answer});
}

/// bytes: of the records in all parts.
template <class Response>
Flaw publish_parts(Stream& stream, const AtBroker& at, const RequestTag& request,
                   const broker::Result<Response>& response, std::uint64_t bytes = 0) {
    std::size_t parts = 0;
    for (std::size_t topic = 0; response && topic < response->topics.size(); ++topic) {
        parts += response->topics[topic].partitions.size();
    }
    if (parts != request.further.size() + (request.missing_at ? 2 : 1)) {
        return Flaw::unreadable;
    }
    Flaw flaw = Flaw::none;
    for_each_part(request, [&](const RequestTag& of, std::size_t) {
        const auto* const answer = part_about(response, stream.topics, of.partition);
        if (answer == nullptr) {
            flaw = Flaw::wrong_part;
            return;
        }
        PartitionId const partition{of.partition};
        PartAnswered const part{{at.node, stream.model[partition], at.now},
                                at.broker,
                                request,
                                of,
                                answer->error,
                                term_at(at.broker, partition)};
        stream.publish(part);
        publish_part(stream, part, *answer, bytes);
    });
    if (request.missing_at) {
        const auto* const answer =
            part_named(response, stream.topics.topic_of(PartitionId{request.partition}).name,
                       missing_index(stream.topics, request.partition));
        flaw = answer == nullptr || answer->error == KafkaError::none ? Flaw::wrong_part : flaw;
    }
    return flaw;
}

Flaw publish_fetch(Stream& stream, const AtBroker& at, const RequestTag& request, ByteSpan body) {
    auto const response = protocol::decode<protocol::FetchResponse>(body, request.version);
    if (!response) {
        return Flaw::unreadable;
    }
    FetchEnded ended{at, request, *response, 0, request.missing_at.has_value()};
    for (const protocol::FetchTopicResponse& topic : response->topics) {
        for (const protocol::FetchPartitionResponse& part : topic.partitions) {
            ended.bytes += part.records.size();
            ended.has_error = ended.has_error || part.error != KafkaError::none;
        }
    }
    stream.response.has_records = ended.bytes > 0;
    Flaw const flaw = publish_parts(stream, at, request, response, ended.bytes);
    if (flaw == Flaw::none) {
        stream.publish(ended);
    }
    return flaw;
}

Flaw publish_metadata(Stream& stream, const AtBroker& at, const RequestTag& request,
                      ByteSpan body) {
    auto const response = protocol::decode<protocol::MetadataResponse>(body, request.version);
    if (!response) {
        return Flaw::unreadable;
    }
    for (const protocol::MetadataTopic& topic : response->topics) {
        for (const protocol::MetadataPartition& named : topic.partitions) {
            std::optional<PartitionId> const id = stream.topics.find(topic.name, named.index);
            stream.publish(MetadataAnswered{at, request, *response, topic, named,
                                            id ? &stream.model[*id] : nullptr});
        }
    }
    return Flaw::none;
}

Flaw publish_body(Stream& stream, const AtBroker& at, const RequestTag& request, ByteSpan body) {
    switch (request.kind) {
        case RequestKind::produce:
            return publish_parts(
                stream, at, request,
                protocol::decode<protocol::ProduceResponse>(body, request.version));
        case RequestKind::fetch:
            return publish_fetch(stream, at, request, body);
        case RequestKind::list_offsets:
            return publish_parts(
                stream, at, request,
                protocol::decode<protocol::ListOffsetsResponse>(body, request.version));
        case RequestKind::metadata:
            return publish_metadata(stream, at, request, body);
        case RequestKind::admin:  // R31 and G6 read these
        case RequestKind::group:
        case RequestKind::api_versions:
        case RequestKind::init_producer_id:
            break;
    }
    return Flaw::none;
}

}  // namespace

const DecodedResponse& EventStream::on_response(std::uint32_t node, const broker::Node& broker,
                                                const RequestTag& request, ByteSpan payload) {
    Stream& stream = *stream_;
    AtBroker const at{node, broker, stream.now};
    stream.response.stored = 0;
    stream.response.has_records = false;
    stream.response.promises.clear();
    auto const frame = protocol::decode_response_frame(payload);
    Flaw const flaw = frame && frame->correlation_id == request.correlation_id
                          ? publish_body(stream, at, request, frame->body)
                          : Flaw::out_of_order;
    stream.publish(Answered{at, request, payload, flaw});
    return stream.response;
}

}  // namespace brokersim
