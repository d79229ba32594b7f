// Leaders, as metadata responses name them.
#include "sim/clients/metadata_cache.h"

#include "broker_core/protocol/metadata.h"
#include "sim/clients/user_partitions.h"

#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;

MetadataCache::MetadataCache(const broker::Topics& topics, std::uint32_t first_contact)
    : topics_{topics},
      leaders_(topics.partitions().size()),
      in_use_(leaders_.size()),
      contact_{first_contact} {
    for (const broker::PartitionInfo& info : topics.partitions()) {
        set(info.id.value(), is_used_from_start(topics.topic_of(info.id)), std::nullopt);
    }
}

void MetadataCache::set(std::uint32_t partition, bool in_use, std::optional<std::uint32_t> leader) {
    lacking_ -= in_use_[partition] && !leaders_[partition] ? 1U : 0U;
    in_use_[partition] = in_use;
    leaders_[partition] = leader;
    lacking_ += in_use && !leader ? 1U : 0U;
}

void MetadataCache::forget_leader_at(std::uint32_t broker) {
    for (std::uint32_t partition = 0; partition < leaders_.size(); ++partition) {
        if (leads(broker, partition)) {
            forget_leader(partition);
        }
    }
}

bool MetadataCache::read(ByteSpan body, std::int16_t version) {
    broker::Result<protocol::MetadataResponse> const response =
        protocol::decode<protocol::MetadataResponse>(body, version);
    if (!response) {
        return false;
    }
    for (const protocol::MetadataTopic& topic : response->topics) {
        for (const protocol::MetadataPartition& partition : topic.partitions) {
            bool const exists = partition.leader_id >= 1 &&
                                std::cmp_less_equal(partition.leader_id, topics_.brokers());
            std::optional<broker::PartitionId> const id =
                exists ? topics_.find(topic.name, partition.index) : std::nullopt;
            if (id && !leaders_[id->value()]) {
                set(id->value(), in_use_[id->value()],
                    static_cast<std::uint32_t>(partition.leader_id - 1));
            }
        }
    }
    return true;
}

void MetadataCache::on_answer(ByteSpan body, std::int16_t version) {
    if (!read(body, version) || lacks_leaders()) {
        next_contact();
    }
}

void MetadataCache::next_contact() {
    contact_ = (contact_ + 1) % topics_.brokers();
}

}  // namespace brokersim
