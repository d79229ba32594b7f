// Tests of how the log of a run finds its messages in batches, and joins their stations.
#include "sim/run/log_recorder.h"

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

TEST_CASE("log: stations in one event are one moment only for successive messages of one producer",
          "[sim]") {
    LogRecorder log{LogDetail::all, nullptr};
    std::int64_t offset = 40;
    for (reports::TracedMessage const message :
         {reports::TracedMessage{1, 7, 0}, {1, 8, 0}, {2, 9, 0}, {2, 11, 0}}) {
        log.on_rung(message, {.change = reports::Change::ack_sent, .node = 1, .offset = offset++});
    }
    log.on_rung({2, 12, 0}, {.change = reports::Change::ack_sent, .node = 1, .offset = 99});
    std::vector<reports::Moment> const moments = log.timeline().moments;
    CHECK(std::ranges::equal(moments, std::array{2U, 1U, 1U, 1U}, {}, &reports::Moment::count));
    CHECK(moments.front().of(1).offset == 41);
}

}  // namespace brokersim
