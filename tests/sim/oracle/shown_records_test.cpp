// Tests of what a broker may show to readers: records, watermarks, and where the records begin.
#include "tests/sim/clients/answering.h"

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using test::Answering;
using test::payload_of;

}  // namespace

TEST_CASE("B5: a fetch serves another batch than was committed", "[sim]") {
    Answering bench;
    Bytes batch = bench.batch_at(2);
    bench.show_watermark(2, {}, batch);
    CHECK(bench.fired_all().empty());

    batch.back() ^= std::byte{1};
    broker::store_be(batch.data() + broker::partition::batch_layout::crc_at, std::uint32_t{7});
    bench.show_watermark(2, {}, batch);

    CHECK(bench.fired_all() == "B5");
}

TEST_CASE("B21: a fetch that names another leader epoch is served", "[sim]") {
    Answering bench;
    auto const term = static_cast<std::int32_t>(bench.replica(1).raft().term().value());
    std::int32_t const beside = GENERATE(-1, 0, 1);
    RequestTag tag;
    tag.fetch_offset = 2;
    tag.arrival_epoch = term;
    tag.named_epoch = term + beside;

    bench.show_watermark(2, tag);

    CHECK(bench.fired("B21") == (beside != 0));
}

TEST_CASE("B22: an offset within the log is called out of range", "[sim]") {
    Answering bench;
    std::int64_t const offset = GENERATE(1, 2, 3);
    RequestTag tag{.kind = RequestKind::fetch, .correlation_id = 1, .version = 11};
    tag.fetch_offset = offset;
    tag.watermark_floor = 2;
    tag.floor_epoch = static_cast<std::int64_t>(bench.replica(1).raft().term().value());
    protocol::FetchResponse response;
    response.topics.push_back({"orders", {{.error = protocol::KafkaError::offset_out_of_range}}});

    bench.stream.on_response(1, bench.node(1), tag, payload_of(response, 11));

    CHECK(bench.fired("B22") == (offset <= 2));
}

TEST_CASE("B7: a fetch returns another offset than requested, or a gap", "[sim]") {
    Answering bench;
    bench.settle();
    bench.produce(1, "c");
    bench.settle();
    Bytes two = bench.batch_at(2);
    broker::append(two, bench.batch_at(3));
    bench.show_watermark(4, {}, two);
    CHECK(bench.fired_all().empty());

    SECTION("asked for the second, given the first") {
        RequestTag tag;
        tag.fetch_offset = 2;
        bench.show_watermark(4, tag, bench.batch_at(2));
    }
    SECTION("the one between is missing") {
        Bytes gap = bench.batch_at(2);
        broker::append(gap, bench.batch_at(4));
        bench.show_watermark(4, {}, gap);
    }

    CHECK(bench.fired_all() == "B7");
}

TEST_CASE("B7: only the first batch may exceed the limit of a fetch", "[sim]") {
    Answering bench;
    bench.settle();
    Bytes two = bench.batch_at(2);
    broker::append(two, bench.batch_at(3));
    RequestTag tag;
    tag.fetch_bytes = 1;
    bench.show_watermark(3, tag, bench.batch_at(2));
    tag.fetch_bytes = static_cast<std::int32_t>(two.size());
    bench.show_watermark(3, tag, two);
    CHECK(bench.fired_all().empty());

    --tag.fetch_bytes;
    bench.show_watermark(3, tag, two);
    CHECK(bench.fired_all() == "B7");
}

TEST_CASE("B12: a batch is served truncated, or with another leader epoch", "[sim]") {
    Answering bench;
    Bytes batch = bench.batch_at(2);
    SECTION("cut off") {
        batch.pop_back();
    }
    SECTION("another epoch") {
        broker::store_be(batch.data() + broker::partition::batch_layout::leader_epoch_at,
                         std::uint32_t{9});
    }

    bench.show_watermark(2, {}, batch);

    CHECK(bench.fired_all() == "B12");
}

TEST_CASE("B6: a watermark above what is committed", "[sim]") {
    Answering bench;
    bench.show_watermark(2);
    CHECK(bench.fired_all().empty());

    bench.show_watermark(3);

    CHECK(bench.fired_all() == "B6");
}

TEST_CASE("B6: ListOffsets may show the same watermark as a fetch", "[sim]") {
    for (std::int64_t const latest : {2, 3}) {
        Answering bench;
        protocol::ListOffsetsResponse response;
        protocol::ListOffsetsTopicResponse& topic = response.topics.add();
        topic.name = "orders";
        topic.partitions.push_back({.index = 0, .offset = broker::Offset{latest}});

        bench.stream.on_response(1, bench.node(1), RequestTag{RequestKind::list_offsets, 1, 2},
                                 payload_of(response, 2));

        CHECK(bench.fired("B6") == (latest == 3));
    }
}

TEST_CASE("B6: a record at or above the watermark is served", "[sim]") {
    Answering bench;

    bench.show_watermark(2, {}, bench.batch_at(3));

    CHECK(bench.fired("B6"));
}

TEST_CASE("B6: a later request is shown a smaller watermark; an earlier one may be", "[sim]") {
    Answering bench;
    RequestTag earlier{RequestKind::fetch};
    bench.stream.on_request(earlier);
    bench.show_watermark(2);
    bench.show_watermark(1, earlier);  // its response was sent before
    CHECK(bench.fired_all().empty());

    RequestTag later{RequestKind::fetch};
    bench.stream.on_request(later);
    bench.show_watermark(1, later);

    CHECK(bench.fired_all() == "B6");
}

TEST_CASE("B6: after an acknowledgement no later epoch shows a smaller watermark", "[sim]") {
    Answering bench;
    RequestTag earlier{RequestKind::fetch};
    bench.stream.on_request(earlier);
    bench.acknowledge(-1, 1, bench.crc_a);
    bench.show_watermark(1, earlier);
    CHECK(bench.fired_all().empty());

    RequestTag later{RequestKind::fetch};
    bench.stream.on_request(later);
    bench.show_watermark(1, later);

    CHECK(bench.fired_all() == "B6");
}

TEST_CASE("B6: no ListOffsets is stale, whichever broker answers", "[sim]") {
    std::int64_t const latest = GENERATE(1, 2);
    bool const is_shown = GENERATE(false, true);
    Answering bench;
    broker::Tuning tuning;
    EventStream stream{bench.evidence(tuning), bench.model};
    RequestTag tag{RequestKind::list_offsets, 1, 2};
    // A leader of a later epoch has shown more than this leader, which does not know of it.
    (is_shown ? tag.watermark_floor : tag.acked_floor) = 2;
    (is_shown ? tag.floor_epoch : tag.acked_epoch) = 9;
    protocol::ListOffsetsResponse response;
    protocol::ListOffsetsTopicResponse& topic = response.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({.index = 0, .offset = broker::Offset{latest}});

    stream.on_response(1, bench.node(1), tag, payload_of(response, 2));

    CHECK(bench.fired("B6") == (latest == 1));
}

TEST_CASE("B11: a later request sees a lower log start; an earlier one may", "[sim]") {
    Answering bench;
    RequestTag earlier{RequestKind::fetch};
    bench.stream.on_request(earlier);
    bench.log_start = 1;
    bench.show_watermark(2);
    bench.log_start = 0;
    bench.show_watermark(2, earlier);
    CHECK(bench.fired_all().empty());

    RequestTag later{RequestKind::fetch};
    bench.stream.on_request(later);
    bench.show_watermark(2, later);

    CHECK(bench.fired_all() == "B11");
}

TEST_CASE("B11: records below the log start are served; a batch across it may be", "[sim]") {
    for (std::int64_t const start : {1, 2}) {
        Answering bench;
        bench.log_start = start;

        bench.show_watermark(2, {}, bench.batch_at(2));

        CHECK(bench.fired("B11") == (start == 2));
    }
}

}  // namespace brokersim
