// Prints the tables of scenario keys, knobs, fault kinds, properties and diagnostics as one JSON
// object, from which generate.py writes the reference.
#include "broker_core/base/probes.h"
#include "broker_core/posix/daemon.h"
#include "broker_core/posix/machine_tuning.h"
#include "faults/fault_type.h"
#include "reports/terms/rules.h"
#include "scenarios/src/format/condition.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/syntax/codes.h"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cstdio>
#include <exception>

namespace brokersim {
namespace {

using nlohmann::json;

json key_json(const KeyRow& row) {
    json key = {{"place", row.place},         {"key", row.key},           {"text", row.text},
                {"type", describe(row.type)}, {"words", words_of(row)},   {"default", row.fallback},
                {"required", row.required},   {"drawn", row.distribution}};
    if (row.low < row.high && row.type != ValueType::word && row.type != ValueType::boolean) {
        key["low"] = write_scalar(row, row.low);
        key["high"] = write_scalar(row, row.high);
    }
    return key;
}

/// The settings of a brokerd with one partition and no optional flag.
broker::Tuning brokerd_tuning() {
    broker::posix::DaemonConfig config;
    config.brokers.emplace_back();
    config.topics.push_back({.name = "orders"});
    config.tuning = broker::posix::machine_tuning();
    return broker::posix::fitted_tuning(config);
}

json knob_json(const KnobRow& row) {
    json knob = key_json(row.key);
    knob["default"] = write_scalar(row.key, row.get(broker::Tuning{}));
    knob["brokerd"] = write_scalar(row.key, row.get(brokerd_tuning()));
    knob["swarm"] = json::array();
    for (std::int64_t const value : row.rare) {
        knob["swarm"].push_back(write_scalar(row.key, value));
    }
    return knob;
}

std::string_view target_word(TargetUse use) {
    switch (use) {
        case TargetUse::none:
            return "none";
        case TargetUse::brokers:
            return "brokers";
        case TargetUse::links:
            return "links";
        case TargetUse::clients:
            return "clients";
        case TargetUse::members:
            return "members";
    }
    return "";
}

std::string_view placement_word(Placement placement) {
    switch (placement) {
        case Placement::never:
            return "never";
        case Placement::every:
            return "every";
        case Placement::per_message:
            return "per_message";
    }
    return "";
}

json fault_json(FaultKind kind) {
    json args = json::array();
    for (const ArgumentRow& row : kind->args) {
        args.emplace_back(key_json(row))["required"] = !row.example.empty();
    }
    return {{"name", kind->name},
            {"group", kind->group},
            {"text", kind->text},
            {"target", target_word(kind->target)},
            {"placement", placement_word(kind->placement)},
            {"lasts", kind->has(Trait::lasts)},
            {"topology", kind->has(Trait::topology)},
            {"only", kind->messages != 0},
            {"args", args},
            {"damage", kind->has(Trait::damage)},
            {"swarm", kind->swarm.percent > 0 || kind->group == "consumer"}};
}

json all_tables() {
    json tables;
    for (const KeyRow& row : key_table()) {
        tables["keys"].push_back(key_json(row));
    }
    for (const KnobRow& row : knob_table()) {
        tables["knobs"].push_back(knob_json(row));
    }
    for (FaultKind const kind : fault_kinds()) {
        tables["faults"].push_back(fault_json(kind));
    }
    for (const PropertyRow& row : property_table()) {
        tables["properties"].push_back(
            {{"name", row.name}, {"text", row.text}, {"ids", row.ids}, {"liveness", row.liveness}});
    }
    for (const reports::RuleRow& row : reports::rule_table()) {
        tables["rules"].push_back({{"id", row.id},
                                   {"sentence", row.sentence},
                                   {"class", row.kind},
                                   {"source", row.source}});
    }
    for (std::string_view const name : world_events()) {
        tables["events"].push_back({{"name", name}, {"text", meaning_of_event(name)}});
    }
    for (std::string_view const name : broker::probe_names) {
        tables["probes"].push_back({{"name", name}, {"text", meaning_of_event(name)}});
    }
    for (const MeasureRow& row : measure_table()) {
        tables["measurements"].push_back({{"name", row.name},
                                          {"text", row.text},
                                          {"of", row.of},
                                          {"unit", row.unit},
                                          {"kind", row.kind}});
    }
    for (const CodeRow& row : code_table()) {
        tables["diagnostics"].push_back({{"code", row.code}, {"title", row.title}});
    }
    return tables;
}

}  // namespace
}  // namespace brokersim

int main() {
    try {
        return std::puts(brokersim::all_tables().dump().c_str()) < 0 ? 1 : 0;
    } catch (const std::exception& error) {
        std::fprintf(stderr, "reference_tables: %s\n", error.what());
        return 1;
    }
}
