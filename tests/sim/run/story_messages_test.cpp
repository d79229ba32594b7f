// Tests of how a story finds its messages in batches.
#include "sim/run/story_messages.h"

#include "broker_core/partition/record_batch.h"
#include "sim/clients/payload.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

broker::Bytes batch_of_sequences(std::uint32_t first, std::uint32_t count) {
    std::vector<broker::Bytes> values(count);
    std::vector<broker::partition::Record> records;
    for (broker::Bytes& value : values) {
        append_payload(value, {.run = 1, .client = 1, .sequence = first++}, payload_identity_bytes);
        records.push_back({.value = broker::ByteSpan{value}});
    }
    broker::Bytes batch;
    broker::partition::encode_batch(batch, {}, records);
    return batch;
}

}  // namespace

TEST_CASE("story: a batch that returns after many others is stored once", "[sim]") {
    reports::Timeline outline;
    StoryMessages messages{outline};
    MessageIds const pair = messages.of_batch(batch_of_sequences(0, 2), 0);
    for (std::uint32_t sequence = 2; sequence < 20'000; ++sequence) {
        messages.of_batch(batch_of_sequences(sequence, 1), 0);
    }

    MessageIds const again = messages.of_batch(batch_of_sequences(0, 2), 0);
    MessageIds const longer = messages.of_batch(batch_of_sequences(0, 3), 0);

    CHECK(again.first == pair.first);
    CHECK(std::ranges::equal(messages.ids(again), std::array{0U, 1U}));
    CHECK(std::ranges::equal(messages.ids(longer), std::array{0U, 1U, 2U}));
    CHECK(outline.messages.size() == 20'000);
}

}  // namespace brokersim
