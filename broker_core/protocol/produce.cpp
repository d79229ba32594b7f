// Produce (key 0): the layouts of request and response.
#include "broker_core/protocol/produce.h"

namespace broker::protocol {

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<ProduceRequest> request,
                   std::int16_t version) {
    if (version >= 3) {
        codec.nullable_string(request.transactional_id);
    }
    codec.field(request.acks);
    codec.field(request.timeout_ms);
    array_of_topics(codec, request.topics, [&](auto& partition) {
        codec.field(partition.index);
        codec.records(partition.records);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<ProduceResponse> response,
                   std::int16_t version) {
    array_of_topics(codec, response.topics, [&](auto& partition) {
        codec.field(partition.index);
        codec.field(partition.error);
        codec.field(partition.base_offset);
        if (version >= 2) {
            codec.field(partition.log_append_time_ms);
        }
        if (version >= 5) {
            codec.field(partition.log_start_offset);
        }
    });
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
}

[[gnu::flatten]] Result<ProduceRequest> decode_produce_request(ByteSpan body,
                                                               std::int16_t version) {
    return decode_body<ProduceRequest>(body, version, "protocol: produce request");
}
[[gnu::flatten]] Result<ProduceResponse> decode_produce_response(ByteSpan body,
                                                                 std::int16_t version) {
    return decode_body<ProduceResponse>(body, version, "protocol: produce response");
}
[[gnu::flatten]] void encode(Bytes& target, const ProduceRequest& request, std::int16_t version) {
    encode_body(target, request, version);
}
[[gnu::flatten]] void encode(Bytes& target, const ProduceResponse& response, std::int16_t version) {
    encode_body(target, response, version);
}

}  // namespace broker::protocol
