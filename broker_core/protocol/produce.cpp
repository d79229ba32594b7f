// Produce (key 0): the layouts of request and response.
#include "broker_core/protocol/produce.h"

#include "broker_core/protocol/codecs.h"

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

INSTANTIATE_CODECS(Produce);

}  // namespace broker::protocol
