// Leaders, as metadata responses name them.
#include "sim/clients/metadata_cache.h"

#include "broker_core/protocol/metadata.h"

namespace brokersim {

namespace protocol = broker::protocol;

MetadataCache::MetadataCache(const broker::Topics& topics, std::uint32_t first_contact)
    : topics_{topics}, leaders_(topics.partitions().size()), contact_{first_contact} {
    for (const broker::PartitionInfo& info : topics.partitions()) {
        in_use_.push_back(!topics.topic_of(info.id).created_later);
    }
}

void MetadataCache::forget_leader_at(std::uint32_t broker) {
    for (std::optional<std::uint32_t>& leader : leaders_) {
        if (leader == broker) {
            leader.reset();
        }
    }
}

bool MetadataCache::lacks_leaders() const {
    for (std::uint32_t partition = 0; partition < leaders_.size(); ++partition) {
        if (in_use_[partition] && !leaders_[partition]) {
            return true;
        }
    }
    return false;
}

bool MetadataCache::read(ByteSpan body, std::int16_t version) {
    broker::Result<protocol::MetadataResponse> const response =
        protocol::decode_metadata_response(body, version);
    if (!response) {
        return false;
    }
    for (const protocol::MetadataTopic& topic : response->topics) {
        for (const protocol::MetadataPartition& partition : topic.partitions) {
            std::optional<broker::PartitionId> const id =
                partition.leader_id >= 1 ? topics_.find(topic.name, partition.index) : std::nullopt;
            if (id && !leaders_[id->value()]) {
                leaders_[id->value()] = static_cast<std::uint32_t>(partition.leader_id - 1);
            }
        }
    }
    return true;
}

void MetadataCache::stop_using(std::uint32_t partition) {
    in_use_[partition] = false;
    leaders_[partition].reset();
}

void MetadataCache::next_contact() {
    contact_ = (contact_ + 1) % topics_.brokers();
}

}  // namespace brokersim
