// Every Kafka message at every offered version: there and back, cut short, and damaged.
#include "tests/broker_core/protocol/drawn_group_messages.h"

#include <catch2/catch.hpp>
#include <rapidcheck/catch.h>

#include <functional>
#include <string>

using namespace broker;
using namespace broker::protocol;

namespace {

template <class Message>
using Decode = Result<Message> (*)(ByteSpan, std::int16_t);

/// Takes a std::function, since rapidcheck instantiates many templates for each type of callable.
void for_all(const std::string& fact, const std::function<void()>& check) {
    rc::prop(fact, [&] { check(); });
}

/// A copy that ends where its allocation ends, so that the sanitizer sees a read past it.
Bytes exact_copy(ByteSpan bytes) {
    return {bytes.begin(), bytes.end()};
}

template <class Message>
void must_round_trip(Decode<Message> decode, std::int16_t version) {
    for_all("decode of encode is identity, at version " + std::to_string(version), [&] {
        Message message;
        test::draw(message, version);

        Bytes bytes;
        encode(bytes, message, version);
        Result<Message> const decoded = decode(bytes, version);

        RC_ASSERT(decoded.has_value());
        bool const same = *decoded == message;
        RC_ASSERT(same);
    });
}

template <class Message>
void must_refuse_every_cut(Decode<Message> decode, std::int16_t version) {
    for_all("every proper prefix is malformed, at version " + std::to_string(version), [&] {
        Message message;
        test::draw(message, version);
        Bytes whole;
        encode(whole, message, version);

        for (std::size_t size = 0; size < whole.size(); ++size) {
            Bytes const cut = exact_copy(ByteSpan{whole}.first(size));
            Result<Message> const decoded = decode(cut, version);
            RC_ASSERT(!decoded.has_value());
            bool const corrupt = decoded.error().code == ErrorCode::corrupt;
            RC_ASSERT(corrupt);
        }
        whole.push_back(std::byte{0});
        RC_ASSERT(!decode(whole, version).has_value());
    });
}

template <class Message>
void must_survive_damage(Decode<Message> decode, std::int16_t version) {
    for_all("damaged bytes are refused or mean something, at version " + std::to_string(version),
            [&] {
                Message message;
                test::draw(message, version);
                Bytes bytes;
                encode(bytes, message, version);
                auto const noise = *rc::gen::arbitrary<std::vector<std::uint8_t>>();
                for (std::size_t i = 0; i < noise.size() && !bytes.empty(); ++i) {
                    bytes[*rc::gen::inRange<std::size_t>(0, bytes.size())] =
                        static_cast<std::byte>(noise[i]);
                }

                Result<Message> const decoded = decode(bytes, version);

                if (decoded) {
                    Bytes again;
                    encode(again, *decoded, version);
                    bool const same = decode(again, version) == decoded;
                    RC_ASSERT(same);
                }
            });
    for_all("random bytes are refused or mean something, at version " + std::to_string(version),
            [&] {
                auto const noise = *rc::gen::arbitrary<std::vector<std::uint8_t>>();
                Bytes const bytes = exact_copy(std::as_bytes(std::span{noise}));
                static_cast<void>(decode(bytes, version));
            });
}

template <class Message>
void must_hold(Decode<Message> decode) {
    const OfferedApi* const api = find_api(static_cast<std::int16_t>(Message::api));
    REQUIRE(api != nullptr);
    for (std::int16_t version = api->version_min; version <= api->version_max; ++version) {
        must_round_trip<Message>(decode, version);
        must_refuse_every_cut<Message>(decode, version);
        must_survive_damage<Message>(decode, version);
    }
    CHECK(decode({}, static_cast<std::int16_t>(api->version_max + 1)).error().code ==
          ErrorCode::unsupported);
    CHECK(decode({}, static_cast<std::int16_t>(api->version_min - 1)).error().code ==
          ErrorCode::unsupported);
}

}  // namespace

TEST_CASE("protocol: Produce at every version", "[protocol]") {
    must_hold<ProduceRequest>(decode<ProduceRequest>);
    must_hold<ProduceResponse>(decode<ProduceResponse>);
}

TEST_CASE("protocol: Fetch at every version", "[protocol]") {
    must_hold<FetchRequest>(decode<FetchRequest>);
    must_hold<FetchResponse>(decode<FetchResponse>);
}

TEST_CASE("protocol: ListOffsets at every version", "[protocol]") {
    must_hold<ListOffsetsRequest>(decode<ListOffsetsRequest>);
    must_hold<ListOffsetsResponse>(decode<ListOffsetsResponse>);
}

TEST_CASE("protocol: Metadata at every version", "[protocol]") {
    must_hold<MetadataRequest>(decode<MetadataRequest>);
    must_hold<MetadataResponse>(decode<MetadataResponse>);
}

TEST_CASE("protocol: ApiVersions at every version", "[protocol]") {
    must_hold<ApiVersionsRequest>(decode<ApiVersionsRequest>);
    must_hold<ApiVersionsResponse>(decode<ApiVersionsResponse>);
}

TEST_CASE("protocol: InitProducerId at every version", "[protocol]") {
    must_hold<InitProducerIdRequest>(decode<InitProducerIdRequest>);
    must_hold<InitProducerIdResponse>(decode<InitProducerIdResponse>);
}

TEST_CASE("protocol: CreateTopics at every version", "[protocol]") {
    must_hold<CreateTopicsRequest>(decode<CreateTopicsRequest>);
    must_hold<CreateTopicsResponse>(decode<CreateTopicsResponse>);
}

TEST_CASE("protocol: DeleteTopics at every version", "[protocol]") {
    must_hold<DeleteTopicsRequest>(decode<DeleteTopicsRequest>);
    must_hold<DeleteTopicsResponse>(decode<DeleteTopicsResponse>);
}

TEST_CASE("protocol: CreatePartitions at every version", "[protocol]") {
    must_hold<CreatePartitionsRequest>(decode<CreatePartitionsRequest>);
    must_hold<CreatePartitionsResponse>(decode<CreatePartitionsResponse>);
}

TEST_CASE("protocol: DescribeConfigs at every version", "[protocol]") {
    must_hold<DescribeConfigsRequest>(decode<DescribeConfigsRequest>);
    must_hold<DescribeConfigsResponse>(decode<DescribeConfigsResponse>);
}

TEST_CASE("protocol: AlterPartitionReassignments at every version", "[protocol]") {
    must_hold<AlterReassignmentsRequest>(decode<AlterReassignmentsRequest>);
    must_hold<AlterReassignmentsResponse>(decode<AlterReassignmentsResponse>);
}

TEST_CASE("protocol: ListPartitionReassignments at every version", "[protocol]") {
    must_hold<ListReassignmentsRequest>(decode<ListReassignmentsRequest>);
    must_hold<ListReassignmentsResponse>(decode<ListReassignmentsResponse>);
}

TEST_CASE("protocol: a count without elements behind it allocates nothing of its size",
          "[protocol]") {
    // null transactional id, acks, timeout, then 2^31 - 1 topics and no byte of them.
    Bytes bytes;
    append_be<std::int16_t>(bytes, -1);
    append_be<std::int16_t>(bytes, -1);
    append_be<std::int32_t>(bytes, 0);
    append_be<std::int32_t>(bytes, INT32_MAX);

    CHECK_FALSE(decode<ProduceRequest>(bytes, 7).has_value());
}

TEST_CASE("protocol: a list of any length decodes whole, and not if it is cut short",
          "[protocol]") {
    std::int32_t const count = GENERATE(1, 2, 6, 7, 63, 64, 65, 200);
    MetadataResponse response;
    List<MetadataPartition>& partitions = response.topics.add().partitions;
    for (std::int32_t index = 0; index < count; ++index) {
        partitions.add().index = index;
        partitions[0].isr_nodes.push_back(index);
    }
    Bytes bytes;
    encode(bytes, response, 4);

    CHECK(decode<MetadataResponse>(bytes, 4).value() == response);
    bytes.pop_back();
    CHECK_FALSE(decode<MetadataResponse>(bytes, 4).has_value());
}

TEST_CASE("protocol: a compact string is no longer than one that can be encoded", "[protocol]") {
    std::size_t const length = GENERATE(32'767U, 32'768U);
    bool const is_nullable = GENERATE(false, true);
    Bytes bytes{static_cast<std::byte>(length + 1) | std::byte{0x80}, std::byte{0x80},
                std::byte{2}};
    bytes.resize(bytes.size() + length, std::byte{'a'});
    Decoder decoder{bytes};
    std::optional<std::string_view> text;

    is_nullable ? decoder.compact_nullable_string(text) : decoder.compact_string(text.emplace());

    CHECK(decoder.finished() == (length == 32'767));
}

TEST_CASE("protocol: a list holds none, one inside, and more on the heap", "[protocol]") {
    List<int> list;
    CHECK(list.empty());

    list.push_back(1);
    list.push_back(2);
    list.push_back(3);
    List<int> const copy = list;
    list.clear();

    CHECK(list.empty());
    CHECK(copy.size() == 3);
    CHECK(copy == List<int>{1, 2, 3});
    CHECK(List<int>{1} != List<int>{});
}

TEST_CASE("protocol: a list keeps its elements when it moves to the heap", "[protocol]") {
    List<int> numbers;
    List<std::string> words;
    std::vector<int> expected;
    for (int i = 0; i < 30; ++i) {
        numbers.push_back(i);
        words.push_back(std::to_string(i));
        expected.push_back(i);
        CHECK(std::ranges::equal(numbers, expected));
        CHECK(std::ranges::equal(words, expected, {},
                                 [](const std::string& word) { return std::stoi(word); }));
    }
    numbers.clear();
    CHECK(numbers.add() == 0);
}

TEST_CASE("protocol: FindCoordinator at every version", "[protocol]") {
    must_hold<FindCoordinatorRequest>(decode<FindCoordinatorRequest>);
    must_hold<FindCoordinatorResponse>(decode<FindCoordinatorResponse>);
}

TEST_CASE("protocol: JoinGroup at every version", "[protocol]") {
    must_hold<JoinGroupRequest>(decode<JoinGroupRequest>);
    must_hold<JoinGroupResponse>(decode<JoinGroupResponse>);
}

TEST_CASE("protocol: SyncGroup at every version", "[protocol]") {
    must_hold<SyncGroupRequest>(decode<SyncGroupRequest>);
    must_hold<SyncGroupResponse>(decode<SyncGroupResponse>);
}

TEST_CASE("protocol: Heartbeat at every version", "[protocol]") {
    must_hold<HeartbeatRequest>(decode<HeartbeatRequest>);
    must_hold<HeartbeatResponse>(decode<HeartbeatResponse>);
}

TEST_CASE("protocol: LeaveGroup at every version", "[protocol]") {
    must_hold<LeaveGroupRequest>(decode<LeaveGroupRequest>);
    must_hold<LeaveGroupResponse>(decode<LeaveGroupResponse>);
}

TEST_CASE("protocol: OffsetCommit at every version", "[protocol]") {
    must_hold<OffsetCommitRequest>(decode<OffsetCommitRequest>);
    must_hold<OffsetCommitResponse>(decode<OffsetCommitResponse>);
}

TEST_CASE("protocol: OffsetFetch at every version", "[protocol]") {
    must_hold<OffsetFetchRequest>(decode<OffsetFetchRequest>);
    must_hold<OffsetFetchResponse>(decode<OffsetFetchResponse>);
}

TEST_CASE("protocol: DescribeGroups at every version", "[protocol]") {
    must_hold<DescribeGroupsRequest>(decode<DescribeGroupsRequest>);
    must_hold<DescribeGroupsResponse>(decode<DescribeGroupsResponse>);
}

TEST_CASE("protocol: ListGroups at every version", "[protocol]") {
    must_hold<ListGroupsRequest>(decode<ListGroupsRequest>);
    must_hold<ListGroupsResponse>(decode<ListGroupsResponse>);
}

TEST_CASE("protocol: DeleteGroups at every version", "[protocol]") {
    must_hold<DeleteGroupsRequest>(decode<DeleteGroupsRequest>);
    must_hold<DeleteGroupsResponse>(decode<DeleteGroupsResponse>);
}
