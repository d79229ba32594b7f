// Encodes ListOffsets requests. Each names one partition, so its response concerns one leader.
#include "sim/clients/offset_request.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/list_offsets.h"

namespace brokersim {

namespace protocol = broker::protocol;

RequestTag offset_tag(std::int32_t correlation_id, std::int16_t version, std::uint32_t partition,
                      std::int64_t timestamp_ms) {
    RequestTag tag;
    tag.kind = RequestKind::list_offsets;
    tag.correlation_id = correlation_id;
    tag.version = version;
    tag.partition = partition;
    tag.timestamp_ms = timestamp_ms;
    return tag;
}

Bytes offset_request(const RequestTag& tag, const broker::Topics& topics) {
    const broker::PartitionInfo& info = topics.partition(broker::PartitionId{tag.partition});
    protocol::ListOffsetsRequest request;
    protocol::ListOffsetsTopic& topic = request.topics.add();
    topic.name = topics.topics()[info.topic].name;
    topic.partitions.push_back(protocol::ListOffsetsPartition{info.index, tag.timestamp_ms});
    Bytes frame;
    protocol::append_request(frame,
                             protocol::RequestInfo{.api_version = tag.version,
                                                   .correlation_id = tag.correlation_id,
                                                   .client_id = std::nullopt},
                             request);
    return frame;
}

}  // namespace brokersim
