// CreateTopics, DeleteTopics and CreatePartitions: the layouts of requests and responses.
#include "broker_core/protocol/topic_admin.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

enum class Reason : std::uint8_t { untold, told };

/// The result for each topic.
template <class Codec, class Results>
static void layout_results(Codec& codec, Results& results, Reason reason) {
    codec.array(results, [&](auto& topic) {
        codec.string(topic.name);
        codec.field(topic.error);
        if (reason == Reason::told) {
            codec.nullable_string(topic.error_message);
        }
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<CreateTopicsRequest> request,
                   std::int16_t version) {
    codec.array(request.topics, [&](auto& topic) {
        codec.string(topic.name);
        codec.field(topic.partitions);
        codec.field(topic.replication_factor);
        codec.array(topic.assignments, [&](auto& assignment) {
            codec.field(assignment.partition_index);
            codec.array(assignment.broker_ids, [&](auto& broker) { codec.field(broker); });
        });
        codec.array(topic.settings, [&](auto& setting) {
            codec.string(setting.name);
            codec.nullable_string(setting.value);
        });
    });
    codec.field(request.timeout_ms);
    if (version >= 1) {
        codec.field(request.validate_only);
    }
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<CreateTopicsResponse> response,
                   std::int16_t version) {
    if (version >= 2) {
        codec.field(response.throttle_time_ms);
    }
    layout_results(codec, response.topics, version >= 1 ? Reason::told : Reason::untold);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DeleteTopicsRequest> request,
                   std::int16_t /*version*/) {
    codec.array(request.names, [&](auto& name) { codec.string(name); });
    codec.field(request.timeout_ms);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DeleteTopicsResponse> response,
                   std::int16_t version) {
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
    layout_results(codec, response.topics, Reason::untold);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<CreatePartitionsRequest> request,
                   std::int16_t /*version*/) {
    codec.array(request.topics, [&](auto& topic) {
        codec.string(topic.name);
        codec.field(topic.count);
        codec.nullable_array(topic.assignments, [&](auto& assignment) {
            codec.array(assignment.broker_ids, [&](auto& broker) { codec.field(broker); });
        });
    });
    codec.field(request.timeout_ms);
    codec.field(request.validate_only);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<CreatePartitionsResponse> response,
                   std::int16_t /*version*/) {
    codec.field(response.throttle_time_ms);
    layout_results(codec, response.topics, Reason::told);
}

INSTANTIATE_CODECS(CreateTopics);
INSTANTIATE_CODECS(DeleteTopics);
INSTANTIATE_CODECS(CreatePartitions);

}  // namespace broker::protocol
