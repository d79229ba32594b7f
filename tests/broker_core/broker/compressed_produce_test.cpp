// Tests of how the broker validates compressed batches, and of what that may cost.
#include "tests/broker_core/broker/leading_bench.h"
#include "tests/support/compressed_batch.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::batch_of;
using test::SingleLeader;

}  // namespace

TEST_CASE("produce: compressed records are validated like others", "[broker]") {
    test::Packing const packing = GENERATE(from_range(test::every_packing));
    auto const codec = static_cast<std::uint16_t>(test::codec_of(packing));
    Bytes const five = batch_of(5);
    Bytes const payload =
        test::packed(packing, ByteSpan{five}.subspan(partition::batch_header_size_bytes));
    SingleLeader bench{test::immediate_groups()};
    auto const answer = [&](ByteSpan header, ByteSpan records) {
        bench.produce(test::with_records(header, codec, records));
        bench.settle();
        return bench.take_produced().error;
    };

    CHECK(answer(batch_of(2), payload) == KafkaError::invalid_record);
    CHECK(answer(batch_of(6), payload) == KafkaError::invalid_record);
    CHECK(answer(five, as_bytes("no frame of any codec")) == KafkaError::invalid_record);
    CHECK(answer(five, payload) == KafkaError::none);
    CHECK(bench.replica().offsets().log_end() == Offset{5});

    Bytes const zeros(partition::validated_max_bytes + 1);
    Bytes large;
    partition::encode_batch(large, {}, std::array{partition::Record{.value = ByteSpan{zeros}}});
    bench.produce(test::compressed_batch(packing, large));
    bench.settle();
    CHECK(bench.take_produced().error == KafkaError::none);
}

TEST_CASE("produce: each request has a budget for decompression", "[broker]") {
    test::Packing const packing = *std::begin(test::every_packing);
    // Zeros are no records, which only their decompression shows.
    Bytes const batch =
        test::with_records(batch_of(1), static_cast<std::uint16_t>(test::codec_of(packing)),
                           test::packed(packing, Bytes(partition::validated_max_bytes)));
    protocol::ProduceRequest request{.acks = 1, .timeout_ms = 1000};
    protocol::ProduceTopic& topic = request.topics.add();
    topic.name = "orders";
    for (int i = 0; i < 5; ++i) {
        topic.partitions.push_back({0, batch});
    }
    SingleLeader bench{test::immediate_groups()};

    for (std::int32_t requests = 1; requests <= 2; ++requests) {
        bench.request(1, 1, request, 7, requests);
        bench.settle();
        CHECK(bench.replica().offsets().log_end() == Offset{requests});  // the fifth batch
    }
}

}  // namespace broker
