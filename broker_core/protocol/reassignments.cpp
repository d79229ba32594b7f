// AlterPartitionReassignments and ListPartitionReassignments: the layouts of requests and
// responses.
#include "broker_core/protocol/reassignments.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

/// partition: lays out what the message says of one partition.
template <class Codec, class Topic, class Partition>
static void layout_topic(Codec& codec, Topic& topic, Partition&& partition) {
    codec.compact_string(topic.name);
    codec.compact_array(topic.partitions, partition);
    codec.no_tags();
}

template <class Codec, class Brokers>
static void layout_brokers(Codec& codec, Brokers& brokers) {
    codec.compact_array(brokers, [&](auto& broker) { codec.field(broker); });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<AlterReassignmentsRequest> request,
                   std::int16_t version) {
    codec.field(request.timeout_ms);
    if (version >= 1) {
        codec.field(request.allow_replication_factor_change);
    }
    codec.compact_array(request.topics, [&](auto& topic) {
        layout_topic(codec, topic, [&](auto& partition) {
            codec.field(partition.index);
            codec.compact_nullable_array(partition.replicas,
                                         [&](auto& broker) { codec.field(broker); });
            codec.no_tags();
        });
    });
    codec.no_tags();
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<AlterReassignmentsResponse> response,
                   std::int16_t version) {
    codec.field(response.throttle_time_ms);
    if (version >= 1) {
        codec.field(response.allow_replication_factor_change);
    }
    codec.field(response.error);
    codec.compact_nullable_string(response.error_message);
    codec.compact_array(response.topics, [&](auto& topic) {
        layout_topic(codec, topic, [&](auto& partition) {
            codec.field(partition.index);
            codec.field(partition.error);
            codec.compact_nullable_string(partition.error_message);
            codec.no_tags();
        });
    });
    codec.no_tags();
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<ListReassignmentsRequest> request,
                   std::int16_t /*version*/) {
    codec.field(request.timeout_ms);
    codec.compact_nullable_array(request.topics, [&](auto& topic) {
        layout_topic(codec, topic, [&](auto& index) { codec.field(index); });
    });
    codec.no_tags();
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<ListReassignmentsResponse> response,
                   std::int16_t /*version*/) {
    codec.field(response.throttle_time_ms);
    codec.field(response.error);
    codec.compact_nullable_string(response.error_message);
    codec.compact_array(response.topics, [&](auto& topic) {
        layout_topic(codec, topic, [&](auto& partition) {
            codec.field(partition.index);
            layout_brokers(codec, partition.replicas);
            layout_brokers(codec, partition.adding);
            layout_brokers(codec, partition.removing);
            codec.no_tags();
        });
    });
    codec.no_tags();
}

INSTANTIATE_CODECS(AlterReassignments);
INSTANTIATE_CODECS(ListReassignments);

}  // namespace broker::protocol
