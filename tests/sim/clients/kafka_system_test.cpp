// A system that answers Kafka clients wrongly learns which answer it was.
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/protocol/produce.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/systems.h"
#include "sim/run.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>

#include <mutex>

namespace brokersim {
namespace wrong_answers {

namespace protocol = broker::protocol;
using Catch::Contains;

/// Gets the frame of a right answer, without its length.
using Answer = std::function<void(sys::Machine&, sys::ConnectionId, std::string frame)>;
struct Behaviour {
    Answer answer = &sys::Machine::respond;
    std::optional<protocol::ApiKey> lacks = {};
    std::int32_t leader = 1000;  // no such node
};
Behaviour behaviour;

/// Deletes each record at once, by moving its log start. Requires batches of one record.
class Node final : public sys::Process {
public:
    explicit Node(sys::Machine& machine) : machine_{machine} {}

    void request(sys::ConnectionId connection, std::string_view frame) override {
        protocol::RequestHeader const header =
            protocol::decode_request_frame(broker::as_bytes(frame))->header;
        auto const answer = [&](const auto& response) {
            Bytes bytes;
            protocol::append_response(bytes, header.correlation_id, response, header.api_version);
            std::string const text{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
            behaviour.answer(machine_, connection, text.substr(protocol::frame_length_size_bytes));
        };
        auto const answer_part = [&](auto response, auto fill) {
            auto& topic = response.topics.add();
            topic.name = "orders";
            fill(topic.partitions.add());
            answer(response);
        };
        protocol::ApiKey const key{header.api_key};
        if (key == protocol::ApiKey::api_versions) {
            protocol::ApiVersionsResponse offered = protocol::offered_api_versions();
            for (protocol::ApiVersionRange& range : offered.api_keys) {
                if (protocol::ApiKey{range.api_key} == behaviour.lacks) {
                    range.version_max = 0;
                }
            }
            answer(offered);
        } else if (key == protocol::ApiKey::metadata) {
            answer_part(protocol::MetadataResponse{},
                        [](auto& part) { part.leader_id = behaviour.leader; });
        } else if (key == protocol::ApiKey::init_producer_id) {
            answer(protocol::InitProducerIdResponse{});
        } else if (key == protocol::ApiKey::produce) {
            answer_part(protocol::ProduceResponse{},
                        [&](auto& part) { part.base_offset = broker::Offset{end_++}; });
        } else if (key == protocol::ApiKey::list_offsets) {
            answer_part(protocol::ListOffsetsResponse{},
                        [&](auto& part) { part.offset = broker::Offset{end_}; });
        } else if (key == protocol::ApiKey::fetch) {
            answer_part(protocol::FetchResponse{},
                        [](auto& part) { part.error = protocol::KafkaError::offset_out_of_range; });
        }
    }

private:
    sys::Machine& machine_;
    std::int64_t end_ = 0;
};

/// The first rule that is broken, and its text if it is an invariant.
std::string finding_of(Behaviour of_system, std::string_view workload = "") {
    static std::once_flag added;
    std::call_once(added, [] {
        add_system({.name = "wrong-answers",
                    .start = [](sys::Machine& machine) { return std::make_unique<Node>(machine); },
                    .speaks_kafka = true});
    });
    behaviour = std::move(of_system);
    ParseOutcome const parsed = parse_scenario_text(
        "wrong.json", fmt::format(R"({{"format": 1, "name": "wrong", "why": "A test.",
            "system": "wrong-answers", "cluster": {{"brokers": 1}},
            "workload": {{{} "messages": 5, "rate": "10/s"}}, "expect": {{"holds": ["safety"]}}}})",
                                  workload));
    REQUIRE(parsed.scenario);
    RunResult const run = run_once(*parsed.scenario, 1);
    return run.violated.at(0) + (run.violations.empty() ? "" : " " + run.violations[0].text);
}

TEST_CASE("Kafka clients ignore a leader that is no node of the system", "[kafka]") {
    CHECK(finding_of({}) == "L2");
}

TEST_CASE("a system that moves its log start has lost the records before it", "[kafka]") {
    CHECK(finding_of({.leader = 1}, R"("idempotent": false, "batch_records": 1,)") == "LOST_ACKED");
}

TEST_CASE("a system must offer the requests that its Kafka clients send", "[kafka]") {
    CHECK_THAT(
        finding_of({.lacks = protocol::ApiKey::fetch}),
        Contains("B13 n1 answers ApiVersions 1 (version 3) with a list that lacks Fetch 11"));
    CHECK_THAT(finding_of({.lacks = protocol::ApiKey::init_producer_id}),
               Contains("lacks InitProducerId 1"));
    CHECK(finding_of({.lacks = protocol::ApiKey::init_producer_id}, R"("idempotent": false,)") ==
          "L2");
}

TEST_CASE("a malformed, misplaced or surplus answer to a Kafka client is a finding", "[kafka]") {
    auto const edited = [](std::function<void(std::string&)> edit) {
        return finding_of({[&](sys::Machine& machine, sys::ConnectionId to, std::string frame) {
            edit(frame);
            machine.respond(to, frame);
        }});
    };
    CHECK_THAT(edited([](std::string& frame) { frame.resize(9); }), Contains("a malformed body"));
    CHECK_THAT(edited([](std::string& frame) { frame.resize(3); }), Contains("without a header"));
    CHECK_THAT(edited([](std::string& frame) { frame[3] = 99; }), Contains("correlation id 99"));
    CHECK_THAT(finding_of({[](sys::Machine& machine, sys::ConnectionId to, std::string frame) {
                   machine.respond(to, frame);
                   machine.respond(to, frame);
               }}),
               Contains("B13 n1 sends a response without a request"));
    CHECK_THAT(finding_of({[](sys::Machine& machine, sys::ConnectionId, std::string frame) {
                   machine.respond(4711, frame);
               }}),
               Contains("respond() cannot take connection 4711"));
}

}  // namespace wrong_answers
}  // namespace brokersim
