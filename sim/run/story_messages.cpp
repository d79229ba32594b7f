// Reads the identities of messages from their payloads, once for each batch that is sent.
#include "sim/run/story_messages.h"

#include "broker_core/base/hash.h"
#include "broker_core/partition/record_batch.h"
#include "sim/clients/batch_compression.h"
#include "sim/clients/payload.h"
#include "sim/engine/content_hash.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

/// Identifies a batch everywhere, since a broker stamps only its header. The checksums of 32 bits
/// would collide in a long run.
std::uint64_t key_of(ByteSpan batch, std::uint32_t partition) {
    return broker::fold64(content_hash(batch.subspan(broker::partition::batch_header_size_bytes)),
                          partition);
}

}  // namespace

std::uint32_t StoryMessages::id_of(const reports::TracedMessage& message) {
    constexpr std::uint32_t unseen = UINT32_MAX;
    std::vector<std::uint32_t>& of_producer = ids_[message.producer];
    if (message.sequence >= of_producer.size()) {
        of_producer.resize(message.sequence + std::size_t{1}, unseen);
    }
    std::uint32_t& id = of_producer[message.sequence];
    if (id == unseen) {
        id = static_cast<std::uint32_t>(outline_.messages.size());
        outline_.messages.push_back(message);
        attempts_.push_back(0);
    }
    return id;
}

MessageIds StoryMessages::read(ByteSpan batch, std::uint32_t partition) {
    MessageIds messages{static_cast<std::uint32_t>(batches_.size()), 0};
    if (batch.size() < broker::partition::batch_header_size_bytes) {
        return messages;
    }
    BatchRecords reader{broker::partition::RecordBatchView{batch}};
    for (broker::partition::Record record; reader.next(record);) {
        std::optional<MessageIdentity> const identity =
            record.value ? read_payload(*record.value) : std::nullopt;
        if (!identity) {
            continue;
        }
        if (outline_.run.empty()) {
            outline_.run = fmt::format("{:016x}", identity->run);
        }
        batches_.push_back(id_of({identity->client, identity->sequence, partition}));
        ++messages.count;
    }
    return messages;
}

MessageIds StoryMessages::of_entry(ByteSpan batch, std::uint32_t partition) {
    if (batch.size() < broker::partition::batch_header_size_bytes) {
        return {};
    }
    auto const known = by_records_.find(key_of(batch, partition));
    return known != by_records_.end() ? known->second : read(batch, partition);
}

MessageIds StoryMessages::of_request(ByteSpan batch, std::uint32_t partition) {
    MessageIds const messages = read(batch, partition);
    if (messages.count > 0) {
        by_records_[key_of(batch, partition)] = messages;
    }
    return messages;
}

}  // namespace brokersim
