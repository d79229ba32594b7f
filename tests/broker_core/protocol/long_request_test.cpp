// Tests of requests that are too long to be kept: what is left of them can be answered.
#include "broker_core/protocol/long_request.h"

#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/protocol/produce.h"

#include <catch2/catch.hpp>

namespace broker::protocol {
namespace {

constexpr std::size_t room_bytes = 800;
constexpr std::size_t limit_bytes = 1000;  // of a batch

Bytes batch_of(std::size_t value_bytes) {
    Bytes const value(value_bytes, std::byte{'v'});
    std::vector<partition::Record> const records{{.value = ByteSpan{value}}};
    Bytes batch;
    partition::encode_batch(batch, {}, records);
    return batch;
}

Bytes frame_of(const ProduceRequest& request, std::int16_t version) {
    Bytes frame;
    append_request(frame, RequestInfo{version, 7, "client"}, request);
    return frame;
}

/// The payload, if the connection delivers the frame in pieces of this size.
Bytes received(LongRequest request, ByteSpan frame, std::size_t piece_bytes) {
    Bytes unread;
    while (!request.complete()) {
        REQUIRE_FALSE(frame.empty());
        ByteSpan const piece = frame.first(std::min(piece_bytes, frame.size()));
        frame = frame.subspan(piece.size());
        append(unread, piece);
        std::size_t const taken = request.take(unread);
        unread.erase(unread.begin(), unread.begin() + static_cast<std::ptrdiff_t>(taken));
    }
    ByteSpan const payload = request.payload();
    return {payload.begin(), payload.end()};
}

}  // namespace

TEST_CASE("long request: batches without room are left out, the others stay", "[protocol]") {
    Bytes const small = batch_of(10);
    Bytes const large = batch_of(5000);
    ProduceRequest request{.acks = -1, .timeout_ms = 1500};
    request.topics.push_back(
        {.name = "a",
         .partitions = {{.index = 0, .records = small}, {.index = 1, .records = large}}});
    request.topics.push_back({.name = "b", .partitions = {{.index = 2, .records = small}}});
    auto const version = static_cast<std::int16_t>(GENERATE(0, 2, 3, 7));
    Bytes const frame = frame_of(request, version);
    std::size_t const piece_bytes = GENERATE(std::size_t{1}, std::size_t{100}, std::size_t{9999});
    std::optional<LongRequest> const begun = LongRequest::begin(frame, room_bytes);
    REQUIRE(begun.has_value());

    Bytes const payload = received(*begun, frame, piece_bytes);

    CHECK(payload.size() <= room_bytes);
    Result<RequestFrame> const shortened = decode_request_frame(payload);
    REQUIRE(shortened.has_value());
    CHECK(shortened->header.correlation_id == 7);
    Result<ProduceRequest> const left = decode<ProduceRequest>(shortened->body, version);
    REQUIRE(left.has_value());
    REQUIRE(left->topics.size() == 2);
    CHECK(left->topics[0].partitions[0] == request.topics[0].partitions[0]);
    CHECK(left->topics[1] == request.topics[1]);
    CHECK(left->topics[0].partitions[1].index == 1);
    partition::BatchResult const batch =
        partition::validate_produced(left->topics[0].partitions[1].records, limit_bytes);
    REQUIRE_FALSE(batch.has_value());
    CHECK(batch.error() == partition::BatchFault::too_large);
    CHECK_FALSE(is_crowded_out(left->topics[0].partitions[1].records, limit_bytes));
}

TEST_CASE("long request: a batch may come again only if others took its room", "[protocol]") {
    Bytes const never_fits = batch_of(700);
    Bytes const fits = batch_of(400);
    ProduceRequest request;
    request.topics.push_back({.name = "a",
                              .partitions = {{.index = 0, .records = never_fits},
                                             {.index = 1, .records = fits},
                                             {.index = 2, .records = fits}}});
    Bytes const frame = frame_of(request, 7);
    std::optional<LongRequest> const begun = LongRequest::begin(frame, room_bytes);
    REQUIRE(begun.has_value());

    Bytes const payload = received(*begun, frame, 100);

    Result<ProduceRequest> const left =
        decode<ProduceRequest>(decode_request_frame(payload).value().body, 7);
    REQUIRE(left.has_value());
    const auto& partitions = left->topics[0].partitions;
    CHECK_FALSE(is_crowded_out(partitions[0].records, limit_bytes));
    CHECK(partitions[1] == request.topics[0].partitions[1]);
    CHECK(is_crowded_out(partitions[2].records, fits.size()));
    CHECK_FALSE(is_crowded_out(partitions[2].records, fits.size() - 1));
}

TEST_CASE("long request: the next request on the connection is not touched", "[protocol]") {
    Bytes const large = batch_of(5000);
    ProduceRequest request;
    request.topics.push_back({.name = "a", .partitions = {{.index = 0, .records = large}}});
    Bytes stream = frame_of(request, 7);
    std::size_t const frame_bytes = stream.size();
    append(stream, as_bytes("next"));
    std::optional<LongRequest> begun = LongRequest::begin(stream, room_bytes);
    REQUIRE(begun.has_value());

    CHECK(begun->take(stream) == frame_bytes);
    CHECK(begun->complete());
}

TEST_CASE("long request: other frames are not for it", "[protocol]") {
    Bytes const small = batch_of(10);
    ProduceRequest request;
    request.topics.push_back({.name = "a", .partitions = {{.index = 0, .records = small}}});
    CHECK_FALSE(LongRequest::begin(frame_of(request, 7), room_bytes).has_value());
    CHECK_FALSE(LongRequest::begin({}, room_bytes).has_value());

    Bytes length;
    append_be(length, static_cast<std::uint32_t>(long_request_max_bytes));
    CHECK(LongRequest::begin(length, room_bytes).has_value());
    append_be(length, std::int32_t{0});
    store_be(length.data(), static_cast<std::uint32_t>(long_request_max_bytes + 1));
    CHECK_FALSE(LongRequest::begin(length, room_bytes).has_value());
    store_be(length.data(), std::int32_t{-1});
    CHECK_FALSE(LongRequest::begin(length, room_bytes).has_value());
}

TEST_CASE("long request: any other request is malformed, and stays within the room", "[protocol]") {
    Bytes frame;
    SECTION("another request") {
        MetadataRequest request;
        request.topics.emplace();
        for (int i = 0; i < 500; ++i) {
            request.topics->push_back("name");
        }
        append_request(frame, RequestInfo{4, 7, {}}, request);
    }
    SECTION("names without end") {
        ProduceRequest request;
        for (int i = 0; i < 500; ++i) {
            request.topics.add().name = "name";
        }
        frame = frame_of(request, 7);
    }
    SECTION("bytes behind its end") {
        Bytes const small = batch_of(10);
        ProduceRequest request;
        request.topics.push_back({.name = "a", .partitions = {{.index = 0, .records = small}}});
        frame = frame_of(request, 7);
        frame.resize(3000);
        store_be(frame.data(), static_cast<std::int32_t>(frame.size() - frame_length_size_bytes));
    }
    std::optional<LongRequest> const begun = LongRequest::begin(frame, room_bytes);
    REQUIRE(begun.has_value());

    Bytes const payload = received(*begun, frame, 100);

    CHECK(payload.size() <= room_bytes);
    Result<RequestFrame> const shortened = decode_request_frame(payload);
    bool const readable =
        shortened && (decode<ProduceRequest>(shortened->body, shortened->header.api_version) ||
                      decode<MetadataRequest>(shortened->body, shortened->header.api_version));
    CHECK_FALSE(readable);
}

}  // namespace broker::protocol
