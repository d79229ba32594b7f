// Tests of fetches that wait for more than one batch.
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

struct WaitingFetch : test::ClusterBench {
    explicit WaitingFetch(const Tuning& tuning = test::immediate_groups())
        : ClusterBench{1, tuning} {
        elect(1);
        settle();
    }

    /// Produces batches of one record until the broker answers the fetch. Returns how many.
    int batches_until_answer(protocol::FetchRequest message, std::int32_t partition_max_bytes) {
        message.max_wait_ms = 10'000;
        protocol::FetchTopic& topic = message.topics.add();
        topic.name = "orders";
        topic.partitions.push_back(
            {.index = 0, .fetch_offset = Offset{0}, .max_bytes = partition_max_bytes});
        request(1, 1, message, 11);
        int batches = 0;
        for (; answers() == 0 && batches < 10; ++batches) {
            produce(test::batch_of(1), 0);
            settle();
        }
        return batches;
    }

    static constexpr std::int32_t ample = 1 << 20;
    std::int32_t batch_bytes = static_cast<std::int32_t>(test::batch_of(1).size());
};

}  // namespace

TEST_CASE("min_bytes: the batch that reaches it ends the wait", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = GENERATE(0U, 1U << 20U);
    int const more = GENERATE(0, 1);
    WaitingFetch bench{tuning};

    CHECK(bench.batches_until_answer({.min_bytes = 3 * bench.batch_bytes + more},
                                     WaitingFetch::ample) == 3 + more);
    CHECK(std::ssize(bench.take_fetched().offsets) == 3 + more);
}

TEST_CASE("min_bytes: a batch that does not fit ends the wait", "[broker]") {
    WaitingFetch bench;
    std::int32_t const limit = 2 * bench.batch_bytes;

    SECTION("into the partition") {
        CHECK(bench.batches_until_answer({.min_bytes = WaitingFetch::ample}, limit) == 3);
    }
    SECTION("into the response") {
        CHECK(bench.batches_until_answer({.min_bytes = WaitingFetch::ample, .max_bytes = limit},
                                         WaitingFetch::ample) == 3);
    }
    CHECK(bench.take_fetched().offsets.size() == 2);
}

}  // namespace broker
