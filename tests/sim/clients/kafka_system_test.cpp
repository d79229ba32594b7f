// A system that answers Kafka clients wrongly learns which answer it was.
#include "sim/clients/kafka_system.h"

#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/metadata.h"
#include "scenarios/src/format/systems.h"
#include "scenarios/src/load/parser.h"
#include "sim/kernel/simulation.h"

#include <catch2/catch.hpp>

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
};
Behaviour behaviour;

/// Knows only ApiVersions and Metadata, and names a leader that does not exist.
class Node final : public sys::Process {
public:
    explicit Node(sys::Machine& machine) : machine_{machine} {}

    void request(sys::ConnectionId connection, std::string_view frame) override {
        protocol::RequestHeader const header =
            protocol::decode_request_frame(broker::as_bytes(frame))->header;
        Bytes bytes;
        if (header.api_key == static_cast<std::int16_t>(protocol::ApiKey::api_versions)) {
            protocol::ApiVersionsResponse offered = protocol::offered_api_versions();
            for (protocol::ApiVersionRange& range : offered.api_keys) {
                range.version_max = protocol::ApiKey{range.api_key} == behaviour.lacks
                                        ? std::int16_t{0}
                                        : range.version_max;
            }
            protocol::append_response(bytes, header.correlation_id, offered, header.api_version);
        } else if (header.api_key == static_cast<std::int16_t>(protocol::ApiKey::metadata)) {
            protocol::MetadataResponse metadata;
            protocol::MetadataTopic& topic = metadata.topics.add();
            topic.name = "orders";
            topic.partitions.add().leader_id = 1000;
            protocol::append_response(bytes, header.correlation_id, metadata, header.api_version);
        } else {
            return;
        }
        std::string const text{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
        behaviour.answer(machine_, connection, text.substr(protocol::frame_length_size_bytes));
    }

private:
    sys::Machine& machine_;
};

/// The first violation, or else the rule of the standstill.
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
    RunConfig const config = draw_run(*parsed.scenario, 1);
    Trace trace;
    Simulation simulation{config, trace, kafka_system_clients};
    simulation.run();
    const std::vector<Violation>& all = simulation.violations().list();
    return all.empty() ? simulation.standstill().value().rule : all[0].id + " " + all[0].text;
}

TEST_CASE("Kafka clients ignore a leader that is no node of the system", "[kafka]") {
    CHECK(finding_of({}) == "L2");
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
