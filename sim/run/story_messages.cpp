// Reads the identities of messages from their payloads.
#include "sim/run/story_messages.h"

#include "broker_core/base/hash.h"
#include "broker_core/partition/record_batch.h"
#include "sim/clients/batch_compression.h"
#include "sim/clients/payload.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

/// A hash that identifies a batch on every replica. It skips the header, which brokers change. The
/// batch's own 32-bit checksum would collide in a long run.
std::uint64_t key_of(ByteSpan batch, std::uint32_t partition) {
    return broker::fold64(
        broker::hash_bytes(batch.subspan(broker::partition::batch_header_size_bytes)), partition);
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
        begun_by_.emplace_back();
    }
    return id;
}

MessageIds StoryMessages::read(ByteSpan batch, std::uint32_t partition) {
    MessageIds messages{static_cast<std::uint32_t>(batches_.size()), 0};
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
    if (messages.count == 0) {
        return messages;
    }
    // Stores equal lists of message ids once: retries, followers and restarts repeat a batch.
    MessageIds& latest = begun_by_[batches_[messages.first]];
    if (std::ranges::equal(ids(latest), ids(messages))) {
        batches_.resize(messages.first);
    } else {
        latest = messages;
    }
    return latest;
}

MessageIds StoryMessages::of_batch(ByteSpan batch, std::uint32_t partition) {
    if (batch.size() < broker::partition::batch_header_size_bytes) {
        return {};
    }
    std::uint64_t const key = key_of(batch, partition);
    Recent& recent = recent_[key % recent_.size()];
    if (recent.key != key || recent.messages.count == 0) {
        recent = {key, read(batch, partition)};
    }
    return recent.messages;
}

}  // namespace brokersim
