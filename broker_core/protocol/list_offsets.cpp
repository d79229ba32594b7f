// ListOffsets (key 2): the layouts of request and response.
#include "broker_core/protocol/list_offsets.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<ListOffsetsRequest> request,
                   std::int16_t version) {
    codec.field(request.replica_id);
    if (version >= 2) {
        codec.field(request.isolation_level);
    }
    array_of_topics(codec, request.topics, [&](auto& partition) {
        codec.field(partition.index);
        if (version >= 4) {
            codec.field(partition.current_leader_epoch);
        }
        codec.field(partition.timestamp_ms);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<ListOffsetsResponse> response,
                   std::int16_t version) {
    if (version >= 2) {
        codec.field(response.throttle_time_ms);
    }
    array_of_topics(codec, response.topics, [&](auto& partition) {
        codec.field(partition.index);
        codec.field(partition.error);
        codec.field(partition.timestamp_ms);
        codec.field(partition.offset);
        if (version >= 4) {
            codec.field(partition.leader_epoch);
        }
    });
}

INSTANTIATE_CODECS(ListOffsets);

}  // namespace broker::protocol
