// Fills in the template of a new scenario.
#include "scenarios/src/load/template.h"

#include "broker_core/base/check.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/extends.h"
#include "scenarios/src/format/layout.h"
#include "scenarios/src/syntax/diagnostic.h"
#include "scenarios/src/syntax/json_reader.h"

#include <fmt/format.h>

namespace brokersim {
namespace {

/// Whether producers still send after one second. A fault that waits for a sync from then on needs
/// that.
bool sends_for_over_a_second(const WorkloadSpec& workload) {
    constexpr std::int64_t milli = 1000;
    return workload.steps.empty() && workload.rate_mhz.smallest() != spread_rate &&
           (workload.messages.smallest() - 1) * milli > workload.rate_mhz.largest();
}

/// Returns members such as `"voids": null`, which delete the inherited keys of "expect" that
/// conflict with "holds".
std::string deleted_expectation(const Scenario& from) {
    if (from.expect.kind == ExpectSpec::Kind::holds) {
        return "";
    }
    SourceTree const source = load_source(from.path);
    const JsonMember* const expect = source.root ? source.root->find("expect") : nullptr;
    std::string text;
    for (const char* const key : {"voids", "violates", "in_seeds"}) {
        if (expect != nullptr && expect->value.find(key) != nullptr) {
            text += fmt::format(R"("{}": null, )", key);
        }
    }
    return text;
}

}  // namespace

std::string new_scenario(const NewScenario& what, const Scenario& from) {
    // A power loss of the leader during a sync: the most common source of broker bugs.
    std::string const topic = from.cluster.topics.front().name;
    std::string text = "{\n";
    auto const line = [&text](std::string_view key, const std::string& json) {
        text += fmt::format("  {}: {},\n", json_quoted(key), json);
    };
    line("$schema", json_quoted(what.schema));
    line("format", "1");
    line("name", json_quoted(what.name));
    // A system may have no leader, and has none of the broker's probes.
    bool const is_broker = from.system == nullptr;
    line("why", json_quoted(fmt::format(
                    "{} loses power during a sync: no acknowledged message may be lost.",
                    is_broker ? "The leader" : "A node")));
    line("tags", R"(["mine"])");
    line("extends", json_quoted(what.base));
    if (!from.plant.empty()) {
        line("plant", "null");
    }
    text += fmt::format(
        "  \"faults\": {{{}\n"
        "    \"script\": [\n"
        "      {{\"id\": \"power\", \"at\": \"{}\", \"arm\": {{\"on\": \"sync\"}}, \"do\": "
        "\"crash\", \"target\": {}, \"for\": \"1s\",\n"
        "        \"args\": {{\"kind\": \"power\"}}}}\n"
        "    ]\n"
        "  }},\n",
        is_broker
            ? ""
            : R"("swarm": false, "swarm_kinds": null, "swarm_pace": null, "swarm_aimed": null,)",
        sends_for_over_a_second(from.workload) ? "1s" : "0s",
        json_quoted(is_broker ? fmt::format("leader({}/0)", topic) : "n1"));
    text +=
        fmt::format(R"("expect": {{"holds": ["no_lost_acks", "recovery_sound", "recovers"], {})"
                    R"("sometimes": ["{}"]}}}})",
                    deleted_expectation(from), is_broker ? "recovery_truncated_tail" : "ack_sent");
    JsonDocument const document = read_json({"", text}, 0, false);
    CHECK(document.root.has_value());
    return lay_out(*document.root);
}

}  // namespace brokersim
