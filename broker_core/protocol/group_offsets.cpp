// OffsetCommit and OffsetFetch: the layouts of requests and responses.
#include "broker_core/protocol/group_offsets.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<OffsetCommitRequest> request,
                   std::int16_t version) {
    codec.string(request.group);
    codec.field(request.generation);
    codec.string(request.member);
    if (version >= 7) {
        codec.nullable_string(request.instance);
    }
    if (version <= 4) {
        codec.field(request.retention_ms);
    }
    array_of_topics(codec, request.topics, [&](auto& partition) {
        codec.field(partition.index);
        codec.field(partition.offset);
        if (version >= 6) {
            codec.field(partition.leader_epoch);
        }
        codec.nullable_string(partition.metadata);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<OffsetCommitResponse> response,
                   std::int16_t version) {
    if (version >= 3) {
        codec.field(response.throttle_time_ms);
    }
    array_of_topics(codec, response.topics, [&](auto& partition) {
        codec.field(partition.index);
        codec.field(partition.error);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<OffsetFetchRequest> request,
                   std::int16_t /*version*/) {
    codec.string(request.group);
    codec.nullable_array(request.topics, [&](auto& topic) {
        codec.string(topic.name);
        codec.array(topic.partitions, [&](auto& index) { codec.field(index); });
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<OffsetFetchResponse> response,
                   std::int16_t version) {
    if (version >= 3) {
        codec.field(response.throttle_time_ms);
    }
    array_of_topics(codec, response.topics, [&](auto& partition) {
        codec.field(partition.index);
        codec.field(partition.offset);
        if (version >= 5) {
            codec.field(partition.leader_epoch);
        }
        codec.nullable_string(partition.metadata);
        codec.field(partition.error);
    });
    if (version >= 2) {
        codec.field(response.error);
    }
}

INSTANTIATE_CODECS(OffsetCommit);
INSTANTIATE_CODECS(OffsetFetch);

}  // namespace broker::protocol
