// Converts the rows of the table of keys to JSON Schema.
//
// Objects are flat (no allOf over properties), because additionalProperties does not apply across
// allOf. A file that extends another may contain only some of the required keys. So required keys
// are only demanded in files without `extends`, and in elements of lists, which are always replaced
// as a whole.
#include "scenarios/src/doc/schema.h"

#include "broker_core/base/probes.h"
#include "faults/fault_type.h"
#include "reports/terms/rules.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/layout.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/targets.h"
#include "scenarios/src/syntax/diagnostic.h"
#include "scenarios/writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <set>
#include <string_view>
#include <vector>

namespace brokersim {
namespace {

enum class Inherits : bool { no, yes };  // whether null may delete an inherited key

std::string joined(const std::vector<std::string>& items) {
    return fmt::format("{}", fmt::join(items, ", "));
}

std::string enumeration(const std::vector<std::string_view>& words) {
    std::vector<std::string> quoted;
    for (std::string_view const word : words) {
        quoted.push_back(json_quoted(word));
    }
    return fmt::format(R"({{"enum": [{}]}})", joined(quoted));
}

/// Like enumeration(), with the description that an editor shows beside each word.
template <class Describe>
std::string described(const std::vector<std::string_view>& words, Describe describe) {
    std::vector<std::string> forms;
    for (std::string_view const word : words) {
        forms.push_back(fmt::format(R"({{"const": {}, "description": {}}})", json_quoted(word),
                                    json_quoted(describe(word))));
    }
    return fmt::format(R"({{"anyOf": [{}]}})", joined(forms));
}

std::string reference(std::string_view name) {
    return fmt::format(R"({{"$ref": "#/definitions/{}"}})", name);
}

std::string list_of(std::string_view items, std::string_view more = R"("minItems": 1, )") {
    return fmt::format(R"({{"type": "array", {}"items": {}}})", more, items);
}

std::string property_schema() {
    std::vector<std::string_view> words = {"safety", "liveness", any_property};
    for (const PropertyRow& row : property_table()) {
        words.push_back(row.name);
    }
    std::ranges::copy(ids_of_property(any_property), std::back_inserter(words));
    return described(words, [](std::string_view word) {
        auto const row = std::ranges::find(property_table(), word, &PropertyRow::name);
        return row != property_table().end() ? std::string{row->text}
               : is_invariant(word)          ? reports::sentence_of_rule(word)
               : word == any_property        ? "all properties"
                                             : fmt::format("all {} properties", word);
    });
}

std::vector<std::string_view> words_to_arm() {
    std::vector<std::string_view> words;
    for (auto on = static_cast<std::uint8_t>(ArmOn::io_submit);
         on <= static_cast<std::uint8_t>(ArmOn::shutdown); ++on) {
        words.push_back(name_of(static_cast<ArmOn>(on)));
    }
    return words;
}

std::vector<std::string_view> shape_words() {
    std::vector<std::string_view> words;
    for (auto shape = static_cast<std::uint8_t>(Shape::one);
         shape <= static_cast<std::uint8_t>(Shape::zone); ++shape) {
        words.push_back(name_of(static_cast<Shape>(shape)));
    }
    return words;
}

/// The pattern of the settings and probes of other systems, which the schema cannot list.
std::string name_of_a_system() {
    std::set<std::string_view> own = {"judge"};
    for (const KnobRow& knob : knob_table()) {
        own.insert(knob.key.key.substr(0, knob.key.key.find('.')));
    }
    return json_quoted(fmt::format(R"(^(?!({})\.)[a-z0-9-]+\.[a-z0-9_]+$)", fmt::join(own, "|")));
}

std::string any_event() {
    auto const events = world_events();
    return fmt::format(R"({{"anyOf": [{}, {}, {}]}})",
                       described({events.begin(), events.end()}, meaning_of_event),
                       reference("probe"), reference("condition"));
}

/// Checks the name and the unit, and offers a snippet for each measurement.
std::string condition_schema() {
    constexpr std::array values = {"[0-9]+",
                                   "[0-9.]+(ns|us|ms|s|m|h)",
                                   "[0-9.]+(B|KiB|MiB|GiB)",
                                   "[0-9.]+/(s|m)",
                                   "[0-9.]+ ?%",
                                   ".+"};
    constexpr std::array examples = {"<= 10", "<= 200ms", "<= 64MiB", ">= 100/s", "<= 1%", "== n1"};
    auto const form = [](std::string_view names, std::string_view value) {
        return fmt::format(R"(({})(\(.+\))? *(<=|>=|==|!=|<|>|in |has ) *({}|{}))", names, value,
                           "([0-9.]+ ?% of )?[a-z].*");
    };
    std::vector<std::string> forms = {
        form(fmt::format("{}|{}|[a-z0-9-]+\\.[a-z0-9_]+", fmt::join(world_events(), "|"),
                         fmt::join(broker::probe_names, "|")),
             values[0])};
    std::vector<std::string> snippets;
    for (const MeasureRow& row : measure_table()) {
        forms.push_back(form(row.name, values.at(std::to_underlying(row.unit))));
        snippets.push_back(
            fmt::format(R"({{"label": "{0}", "description": {1}, "body": "{0} {2}"}})", row.name,
                        json_quoted(row.text), examples.at(std::to_underlying(row.unit))));
    }
    return fmt::format(R"x({{"type": "string", "description": "such as lag(billing) <= 100", )x"
                       R"("pattern": {}, "defaultSnippets": [{}]}})",
                       json_quoted(fmt::format("^ *({}) *$", fmt::join(forms, "|"))),
                       joined(snippets));
}

std::string object_of(const std::string& place, Inherits inherits);

/// Returns the schema of keys whose allowed values are in other tables.
std::string special_value(const KeyRow& row) {
    std::string_view const place = row.place;
    std::string_view const key = row.key;
    if (place.empty() && key == "name") {
        return R"({"type": "string", "pattern": "^[a-z0-9-]{3,64}$"})";
    }
    if (place.empty() && key == "why") {
        return R"({"type": "string", "maxLength": 200})";
    }
    if (place.empty() && key == "extends") {
        return R"({"anyOf": [{"type": "string"}, {"type": "array", "items": {"type": "string"}}]})";
    }
    if (place.empty() && key == "plant") {
        return list_of(R"({"type": "string"})", R"("minItems": 1, "maxItems": 1, )");
    }
    if (place.empty() && key == "matrix") {
        std::string const values = list_of(R"({"type": ["string", "number", "boolean"]})");
        return fmt::format(R"({{"type": "object", "minProperties": 1, "properties": )"
                           R"({{"comment": {{}}}}, "additionalProperties": {}}})",
                           values);
    }
    if (place == "cluster.topics[]" && key == "name") {
        return R"({"type": "string", "minLength": 1, "maxLength": 249, "pattern": "^[^/()]*$"})";
    }
    if (place == "faults.script[]" && key == "do") {
        std::vector<std::string_view> names;
        names.append_range(fault_kinds() |
                           std::views::transform([](FaultKind kind) { return kind->name; }));
        return described(names, [](std::string_view name) { return fault_kind(name)->text; });
    }
    if (place == "workload" && key == "group") {
        return R"({"type": "string", "pattern": "^[A-Za-z0-9._-]{1,190}$"})";
    }
    if (place == "when" && key == "event") {
        return reference("event");
    }
    if (place == "faults.random.KIND" && key == "events") {
        return list_of(reference("event"));
    }
    if (place == "arm" && key == "on") {
        return enumeration(words_to_arm());
    }
    if (place == "expect" && key == "holds") {
        return list_of(reference("property"));
    }
    if (place == "expect" && key == "violates") {
        return fmt::format(
            R"({{"anyOf": [{}, {}]}})", reference("property"),
            described({anomaly_codes().begin(), anomaly_codes().end()}, reports::sentence_of_rule));
    }
    if (place == "expect" && (key == "reaches" || key == "sometimes")) {
        std::string const probe = reference("probe");
        auto const notes = judge_notes();
        return list_of(key == "reaches" ? probe
                                        : fmt::format(R"({{"anyOf": [{}, {}]}})", probe,
                                                      enumeration({notes.begin(), notes.end()})));
    }
    auto const either = [](const std::string& one, const std::string& other) {
        return fmt::format(R"({{"anyOf": [{}, {}]}})", one, other);
    };
    std::string targets = either(reference("target"), list_of(reference("target")));
    if (key == "topology") {
        std::string const shape = enumeration(shape_words());
        return either(place == "faults.script[]" ? shape : either(shape, list_of(shape)),
                      list_of(list_of(reference("target")), R"("minItems": 2, )"));
    }
    if (place.starts_with("faults.") && key == "target") {
        return place == "faults.script[]" ? targets : either(reference("target"), list_of(targets));
    }
    if (place == "when" && key == "target") {
        return targets;
    }
    if (place == "cluster" && key == "zones") {
        return fmt::format(
            R"({{"type": "object", "minProperties": 1, "properties": {{"comment": {{}}}}, )"
            R"("additionalProperties": {}}})",
            either(targets, R"({"type": "null"})"));
    }
    if (place == "cluster.topics[]" && key == "replicas") {
        std::string const brokers = list_of(R"({"type": "string", "pattern": "^n[1-9]$"})",
                                            R"("minItems": 1, "uniqueItems": true, )");
        return either(brokers, list_of(brokers));
    }
    if (place == "expect" && key == "that") {
        return list_of(either(reference("condition"), object_of("expect.that[]", Inherits::no)));
    }
    if (place == "expect.that[]" && has_word("at_end always never once", key)) {
        return reference("condition");
    }
    if (place == "expect.that[]" && key == "until") {
        return either(reference("duration"), R"({"type": "string", "pattern": "^[A-Za-z]"})");
    }
    if (place == "run.seeds" && key == "list") {
        return list_of(reference("seed"));
    }
    return "";
}

std::string number_range(const KeyRow& row) {
    return fmt::format(R"({{"type": "integer", "minimum": {}, "maximum": {}}})", row.low, row.high);
}

/// Returns the JSON Schema of a fixed value (not a distribution) of the key `row`.
std::string single_value(const KeyRow& row) {
    switch (row.type) {
        case ValueType::any:
        case ValueType::object:
        case ValueType::list:
            return "{}";
        case ValueType::text:
            return R"({"type": "string"})";
        case ValueType::texts:
            return list_of(row.words.empty() ? R"({"type": "string"})"
                                             : enumeration(words_of(row)));
        case ValueType::word:
            return enumeration(words_of(row));
        case ValueType::boolean:
            return R"({"type": "boolean"})";
        case ValueType::integer:
            return number_range(row);
        case ValueType::duration:
            return reference(row.low < 0 ? "signed_duration" : "duration");
        case ValueType::auto_or_duration:
            return fmt::format(R"({{"anyOf": [{{"const": "auto"}}, {}]}})", reference("duration"));
        case ValueType::size:
            return reference("size");
        case ValueType::probability:
            return R"({"type": "number", "minimum": 0, "maximum": 1})";
        case ValueType::rate:
            return reference("rate");
        case ValueType::seed:
            return reference("seed");
        case ValueType::target:
            return reference("target");
    }
    return "{}";
}

std::string one_key_object(std::string_view key, const std::string& value,
                           const std::string& more = "") {
    return fmt::format(R"({{"type": "object", "required": ["{0}"], "additionalProperties": false, )"
                       R"("properties": {{"{0}": {1}, {2}"comment": {{}}}}}})",
                       key, value, more);
}

/// Distributions that several keys share are defined once. Returns the name of the definition, or
/// "".
std::string shared_drawn(const KeyRow& row) {
    std::string_view const tail = row.low > 0 ? "_drawn_above_0" : "_drawn";
    if (row.type == ValueType::duration && row.low >= 0) {
        return fmt::format("duration{}", tail);
    }
    return row.type == ValueType::size ? fmt::format("size{}", tail) : "";
}

/// Returns the schema of a value or any distribution of it.
std::string drawn_value(const KeyRow& row) {
    std::string const value = single_value(row);
    std::vector<std::string> forms = {value};
    bool const only_choice = row.type == ValueType::word || row.type == ValueType::boolean;
    if (!only_choice) {
        std::string const bounds = list_of(value, R"("minItems": 2, "maxItems": 2, )");
        forms.push_back(one_key_object("uniform", bounds));
        forms.push_back(one_key_object("log_uniform", bounds));
        // An exponential distribution can draw 0, so only keys that allow 0 accept one.
        if (row.low <= 0) {
            std::string const body =
                one_key_object("mean", value, fmt::format(R"("max": {}, )", value));
            forms.push_back(one_key_object("exponential", body));
        }
    }
    if (row.is_per_client) {
        forms.push_back(one_key_object("in_turn", list_of(value)));
    }
    forms.push_back(one_key_object(
        "choice", list_of(value),
        R"("weights": {"type": "array", "items": {"type": "integer", "minimum": 1, "maximum": )"
        R"(1000000}}, )"));
    return fmt::format(R"({{"anyOf": [{}]}})", joined(forms));
}

/// The schema of a fault that lets "args" have only the arguments of this kind.
std::string arguments_of(FaultKind kind, Inherits inherits) {
    std::vector<std::string> properties;
    for (const ArgumentRow& row : kind->args) {
        std::string const value = reference(fmt::format("{}.{}", kind->name, row.key));
        properties.push_back(
            fmt::format("{}: {}", json_quoted(row.key),
                        inherits == Inherits::no
                            ? value
                            : fmt::format(R"({{"anyOf": [{}, {{"type": "null"}}]}})", value)));
    }
    properties.emplace_back(R"("comment": {})");
    return fmt::format(
        R"({{"properties": {{"args": {{"additionalProperties": false, "properties": {{{}}}}}}}}})",
        joined(properties));
}

std::string whole_value(const KeyRow& row, Inherits inherits) {
    std::string special = special_value(row);
    if (!special.empty()) {
        return special;
    }
    std::string const below =
        fmt::format("{}{}{}", row.place, row.place.empty() ? "" : ".", row.key);
    if (row.type == ValueType::list) {
        return list_of(object_of(below + "[]", Inherits::no));
    }
    if (row.type == ValueType::object) {
        // Objects that several places share are defined once.
        if (row.key == "when" || row.key == "arm") {
            return reference(row.key);
        }
        if (row.key == "args") {
            return R"({"type": "object"})";  // arguments_of() has those of each kind
        }
        if (row.place == "faults.random") {
            return fmt::format(R"({{"allOf": [{}, {}]}})", reference("random_kind"),
                               arguments_of(fault_kind(row.key), Inherits::yes));
        }
        return object_of(below, inherits);
    }
    if (!row.distribution) {
        return single_value(row);
    }
    std::string const defined = shared_drawn(row);
    return defined.empty() ? drawn_value(row) : reference(defined);
}

bool is_identity(const KeyRow& row) {
    constexpr std::array<std::string_view, 8> own = {"$schema", "format",  "name",   "why",
                                                     "extends", "comment", "matrix", "regressions"};
    return row.place.empty() && std::find(own.begin(), own.end(), row.key) != own.end();
}

std::string property_of(const KeyRow& row, Inherits inherits) {
    std::string value = whole_value(row, inherits);
    if (row.type == ValueType::any && value == "{}") {
        return fmt::format(R"({}: {{"description": {}}})", json_quoted(row.key),
                           json_quoted(row.text));
    }
    bool const null = inherits == Inherits::yes && !is_identity(row);
    std::string const forms = null ? value + R"(, {"type": "null"})" : value;
    std::string const fallback =
        row.fallback.empty() ? "" : fmt::format(" Default: {}.", row.fallback);
    return fmt::format(R"({}: {{"description": {}, "anyOf": [{}]}})", json_quoted(row.key),
                       json_quoted(std::string{row.text} + "." + fallback), forms);
}

/// Returns the JSON Schema clauses for the required and the mutually exclusive keys of the object
/// at `place`, when it inherits nothing.
std::string rules_of_whole(std::string_view place) {
    auto const alone = [](std::string_view key, std::string_view others) {
        return fmt::format(R"({{"required": ["{}"], "not": {{"anyOf": [{}]}}}})", key, others);
    };
    auto const has = [](std::string_view key) {
        return fmt::format(R"({{"required": ["{}"]}})", key);
    };
    if (place == "faults.script[]") {
        return fmt::format(R"(, "oneOf": [{}, {}, {}])",
                           alone("at", has("when") + ", " + has("arm")),
                           alone("when", has("at") + ", " + has("arm")), alone("arm", has("when")));
    }
    if (place == "workload.steps[]") {
        return fmt::format(R"(, "oneOf": [{}, {}])", has("at"), has("when"));
    }
    if (place == "expect") {
        return fmt::format(
            R"(, "oneOf": [{}, {}, {}, {}])", alone("holds", has("in_seeds")), has("violates"),
            alone("voids", has("in_seeds")),
            alone("that", joined({has("holds"), has("violates"), has("voids"), has("in_seeds")})));
    }
    if (place == "expect.that[]") {
        return fmt::format(R"(, "oneOf": [{}], "not": {{"required": ["until", "within"]}})",
                           joined({has("at_end"), has("always"), has("never"), has("once")}));
    }
    if (place == "run.seeds") {
        return fmt::format(R"(, "oneOf": [{}, {}])", has("count"), has("list"));
    }
    return "";
}

/// The argument without which the kind would have no effect; empty if there is none.
std::string_view needed_argument(FaultKind kind) {
    auto const found = std::ranges::find_if(
        kind->args, [](const ArgumentRow& row) { return !row.example.empty(); });
    return found == kind->args.end() ? "" : found->key;
}

/// Returns the conditions that require a target, a topology or an argument for certain kinds of
/// faults.
std::string kind_needs() {
    std::vector<std::string_view> aimed;
    std::vector<std::string_view> shaped;
    for (FaultKind const kind : fault_kinds()) {
        if (kind->target == TargetUse::brokers || kind->target == TargetUse::members) {
            aimed.push_back(name_of(kind));
        }
        if (kind->has(Trait::topology)) {
            shaped.push_back(name_of(kind));
        }
    }
    auto const when = [](const std::vector<std::string_view>& kinds, std::string_view then) {
        return fmt::format(R"({{"if": {{"required": ["do"], "properties": {{"do": {}}}}}, )"
                           R"("then": {}}})",
                           enumeration(kinds), then);
    };
    std::vector<std::string> needs = {when(aimed, R"({"required": ["target"]})"),
                                      when(shaped, R"({"required": ["topology"]})")};
    for (FaultKind const kind : fault_kinds()) {
        needs.push_back(when({name_of(kind)}, arguments_of(kind, Inherits::no)));
        if (std::string_view const argument = needed_argument(kind); !argument.empty()) {
            needs.push_back(when({name_of(kind)},
                                 fmt::format(R"({{"required": ["args"], "properties": {{"args": )"
                                             R"({{"required": ["{}"]}}}}}})",
                                             argument)));
        }
    }
    return fmt::format(R"(, "allOf": [{}])", joined(needs));
}

std::string required_of(std::string_view place) {
    std::vector<std::string> required;
    for (const KeyRow* row : keys_of(place)) {
        if (row->required) {
            required.push_back(json_quoted(row->key));
        }
    }
    return required.empty() ? "" : fmt::format(R"("required": [{}], )", joined(required));
}

std::string object_of(const std::string& place, Inherits inherits) {
    std::vector<std::string> properties;
    std::vector<std::string_view> done;  // keys already written; a knob may be listed twice
    for (const KeyRow* row : keys_of(place)) {
        if (std::find(done.begin(), done.end(), row->key) == done.end()) {
            properties.push_back(property_of(*row, inherits));
            done.push_back(row->key);
        }
    }
    bool const whole = inherits == Inherits::no;
    return fmt::format(
        R"({{"type": "object", {}"additionalProperties": false, "properties": {{{}}}{}{}}})",
        whole ? required_of(place) : "", joined(properties), whole ? rules_of_whole(place) : "",
        place == "faults.script[]" ? kind_needs()
        : place == "tuning"
            ? fmt::format(R"(, "patternProperties": {{{}: {{}}}})", name_of_a_system())
            : "");
}

/// Returns the keys that a file without `extends` must contain, and that other files may inherit.
std::string whole_file() {
    std::vector<std::string> kinds;
    for (FaultKind const kind : fault_kinds()) {
        if (kind->placement != Placement::never) {
            std::string_view const argument = needed_argument(kind);
            kinds.push_back(fmt::format(
                R"("{}": {{"not": {{"required": ["every", "probability"]}}, "anyOf": )"
                R"([{{"required": ["{}"{}}}, {{"required": ["enabled"], )"
                R"("properties": {{"enabled": {{"const": 0}}}}}}]}})",
                name_of(kind), kind->placement == Placement::per_message ? "probability" : "every",
                argument.empty()
                    ? "]"
                    : fmt::format(R"(, "args"], "properties": {{"args": {{"required": ["{}"]}}}})",
                                  argument)));
        }
    }
    return fmt::format(
        R"({{"required": ["expect"], "properties": {{"expect": {{"type": "object"{}, )"
        R"("properties": {{"in_seeds": {{"required": ["at_least"]}}}}}}, )"
        R"("run": {{"properties": {{"seeds": {{"type": "object"{}}}}}}}, )"
        R"("faults": {{"properties": {{"random": {{"properties": {{{}}}}}}}}}}}}})",
        rules_of_whole("expect"), rules_of_whole("run.seeds"), joined(kinds));
}

std::string pattern(std::string_view name, std::string_view text, std::string_view expression) {
    return fmt::format(R"("{}": {{"type": "string", "description": {}, "pattern": {}}})", name,
                       json_quoted(text), json_quoted(expression));
}

/// Defines each argument of each kind of fault, as "KIND.NAME".
std::string argument_definitions() {
    std::vector<std::string> all;
    for (FaultKind const kind : fault_kinds()) {
        for (const ArgumentRow& row : kind->args) {
            all.push_back(
                fmt::format("\"{}.{}", kind->name, property_of(row, Inherits::no).substr(1)));
        }
    }
    return joined(all);
}

std::string definitions() {
    constexpr std::string_view number = "([0-9]+|[0-9]+\\.[0-9]+)";
    std::string const time = fmt::format("{}(ns|us|ms|s|m|h)$", number);
    auto const shared = [](std::string_view name, const std::string& place, Inherits inherits) {
        return fmt::format("{}: {}", json_quoted(name), object_of(place, inherits));
    };
    auto const drawn = [](ValueType type, std::int64_t low) {
        KeyRow const row{.type = type, .low = low};
        return fmt::format("{}: {}", json_quoted(shared_drawn(row)), drawn_value(row));
    };
    return joined(
        {drawn(ValueType::duration, 0), drawn(ValueType::duration, 1), drawn(ValueType::size, 0),
         drawn(ValueType::size, 1),
         fmt::format(
             R"("probe": {{"anyOf": [{}, {{"type": "string", "pattern": {}}}]}})",
             described({broker::probe_names.begin(), broker::probe_names.end()}, meaning_of_event),
             name_of_a_system()),
         fmt::format(R"("event": {})", any_event()),
         fmt::format(R"("condition": {})", condition_schema()),
         fmt::format(R"("property": {})", property_schema()), argument_definitions(),
         shared("when", "when", Inherits::no), shared("arm", "arm", Inherits::no),
         shared("random_kind", "faults.random.KIND", Inherits::yes),
         pattern("duration", "such as 250ms", "^" + time),
         pattern("signed_duration", "such as -5ms", "^-?" + time),
         pattern("size", "such as 64KiB", fmt::format("^{}(B|KiB|MiB|GiB)$", number)),
         pattern("rate", "such as 200/s", fmt::format("^({}/(s|m)|spread)$", number)),
         pattern("seed", "such as 0x2a", "^(0[xX][0-9a-fA-F]{1,20}|[0-9]{1,20})$"),
         pattern(
             "target", "brokers or clients, such as n1, one or leader(orders/0)",
             "^(one|minority|minority_third|majority|all|clients|source|rest|zone|n[1-9][0-9]{0,5}"
             "|(leader|follower|followers|voters|candidate|learner|lagging|tiebreaker"
             "|former_leader)\\([\\s\\S]*/(0|[1-9][0-9]{0,5})\\)"
             "|(coordinator|member|members|zone)\\([^/]+\\)|member\\([^/]+/[1-9][0-9]{0,5}\\)"
             "|client\\([pc][1-9][0-9]{0,5}\\)|same\\([\\s\\S]+\\))$")});
}

}  // namespace

std::string editor_schema() {
    std::string body = object_of("", Inherits::yes);
    std::string const text =
        fmt::format(R"({{"$schema": "http://json-schema.org/draft-07/schema#", "title": )"
                    R"("A scenario of brokersim, format 1", "definitions": {{{}}}, )"
                    R"("required": ["format", "name", "why"], "if": {{"required": ["extends"]}}, )"
                    R"("then": {{}}, )"
                    R"("else": {}, {})",
                    definitions(), whole_file(), body.substr(1));
    JsonDocument document = read_json({"", text}, 0, false);
    return document.root ? lay_out(*document.root) : "";
}

}  // namespace brokersim
