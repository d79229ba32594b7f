// Explains words from the tables that the parser uses.
#include "scenarios/src/doc/doc.h"

#include "broker_core/base/probes.h"
#include "faults/fault_type.h"
#include "faults/mutant_table.h"
#include "files/suggest.h"
#include "reports/terms/rules.h"
#include "scenarios/src/format/catalogue.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/targets.h"
#include "scenarios/src/syntax/codes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

namespace brokersim {
namespace {

bool has_range(const KeyRow& row) {
    switch (row.type) {
        case ValueType::integer:
        case ValueType::duration:
        case ValueType::auto_or_duration:
        case ValueType::size:
        case ValueType::rate:
            return true;
        case ValueType::any:
        case ValueType::text:
        case ValueType::texts:
        case ValueType::word:
        case ValueType::boolean:
        case ValueType::probability:
        case ValueType::seed:
        case ValueType::target:
        case ValueType::object:
        case ValueType::list:
            break;
    }
    return false;
}

/// Describes the values of a key, such as "a whole number, 1 to 9, default 3, may be drawn".
std::string facts_of(const KeyRow& row) {
    std::string text{describe(row.type)};
    if (!row.words.empty()) {
        text = fmt::format("one of: {}", row.words);
    }
    if (has_range(row)) {
        text += fmt::format(", {} to {}", write_scalar(row, row.low), write_scalar(row, row.high));
    }
    if (row.required) {
        text += ", required";
    }
    if (!row.fallback.empty()) {
        text += fmt::format(", default {}", row.fallback);
    }
    return text + (row.distribution ? ", may be drawn" : "");
}

std::string path_of(const KeyRow& row) {
    return row.place.empty() ? std::string{row.key} : fmt::format("{}.{}", row.place, row.key);
}

/// Converts a path in any notation to a dotted path.
std::string normalised(std::string_view word) {
    std::string path{word.substr(word.substr(0, 1) == "/" ? 1 : 0)};
    std::replace(path.begin(), path.end(), '/', '.');
    return path;
}

std::vector<KeyRow const*> rows_called(const std::string& path) {
    std::vector<KeyRow const*> found;
    for (const KeyRow& row : key_table()) {
        if (row.key != "comment" && (row.key == path || path_of(row) == path)) {
            found.push_back(&row);
        }
    }
    for (const KnobRow& knob : knob_table()) {
        if (knob.key.key == path || "tuning." + std::string{knob.key.key} == path) {
            found.push_back(&knob.key);
        }
    }
    return found;
}

/// Lists the keys of the object that a path names.
std::string members_of(const std::string& place) {
    std::string text;
    for (const KeyRow* row : keys_of(place)) {
        if (row->key != "comment") {
            text += fmt::format("    {:<24} {} ({})\n", row->key, row->text, facts_of(*row));
        }
    }
    return text;
}

std::string explain_keys(const std::string& path) {
    std::string text;
    for (const KeyRow* row : rows_called(path)) {
        std::string const whole = path_of(*row);
        text += fmt::format("{}: {}\n    {}\n", whole, row->text, facts_of(*row));
        text += members_of(whole) + members_of(whole + "[]");
    }
    if (path == "plant") {
        for (const MutantRow& mutant : mutant_table()) {
            text += fmt::format("    {:<6} {}\n", mutant.id, mutant.name);
        }
    }
    return text;
}

std::string explain_measure(const MeasureRow& row) {
    constexpr std::array subjects = {"", "[(TOPIC/N)]", "[(MESSAGES)]", "[(GROUP)]", "[(nN)]"};
    constexpr std::array units = {"a number", "a time",       "a size",
                                  "a rate",   "a percentage", "brokers, or their number"};
    constexpr std::array kinds = {"at any moment", "since the start of the window", "only at_end"};
    return fmt::format("{}{}: {} ({}; {})\n", row.name, subjects.at(std::to_underlying(row.of)),
                       row.text, units.at(std::to_underlying(row.unit)),
                       kinds.at(std::to_underlying(row.kind)));
}

std::string_view target_text(TargetUse use) {
    switch (use) {
        case TargetUse::none:
            return "takes no target";
        case TargetUse::brokers:
            return "target: brokers (n1, one, minority, minority_third, majority, all, "
                   "leader(t/p), "
                   "follower(t/p), followers(t/p), voters(t/p), candidate(t/p), learner(t/p), "
                   "lagging(t/p), tiebreaker(t/p), former_leader(t/p), coordinator(g), same(id), "
                   "zone, zone(a), source), or a list of them";
        case TargetUse::links:
            return "target: messages from and to these brokers; default: all links. Or topology: "
                   "the two groups between which it strikes";
        case TargetUse::clients:
            return "target: clients, client(p1), client(c1), member(g), member(g/1), members(g)";
        case TargetUse::members:
            return "target: member(g) for a random member of the group g, member(g/1), members(g); "
                   "client(p1) if it is transactional";
    }
    return "";
}

std::string explain_kind(FaultKind kind) {
    const FaultType& rules = *kind;
    std::string text = fmt::format("{}: a fault. {}: {}\n    {}\n", name_of(kind), kind->group,
                                   kind->text, target_text(rules.target));
    text += rules.has(Trait::lasts) ? "    for: duration; default: until a heal or the heal phase\n"
                                    : "    does not support \"for\"\n";
    if (rules.has(Trait::topology)) {
        text +=
            "    topology: groups, or one, leader, leader_with_clients, minority, "
            "minority_third, majority, halves, bridge, majorities_ring, zone; direction: both, in, "
            "out\n";
    }
    for (const ArgumentRow& row : rules.args) {
        text += fmt::format("    args.{}: {} ({}{})\n", row.key, row.text, facts_of(row),
                            row.example.empty() ? "" : ", required");
    }
    switch (rules.placement) {
        case Placement::never:
            return text + "    only in faults.script\n";
        case Placement::every:
            return text +
                   fmt::format(
                       "    in faults.random: repeatedly, with the time between two in \"every\"\n"
                       "    such as \"faults\": {{\"random\": {{\"{}\": {{\"every\": "
                       "\"1s\"{}}}}}}}\n",
                       name_of(kind),
                       rules.argument(arg::age.key) != nullptr ? R"(, "for": "500ms")" : "");
        case Placement::per_message:
            break;
    }
    return text +
           fmt::format(
               "    in faults.random: with a \"probability\" per message\n"
               "    such as \"faults\": {{\"random\": {{\"{}\": {{\"probability\": 0.01}}}}}}\n",
               name_of(kind));
}

std::string explain_code(const CodeRow& row) {
    std::string text = fmt::format("{}: {}\n", row.code, row.title);
    if (!row.text.empty()) {
        text += fmt::format("    {}\n", row.text);
    }
    if (!row.bad.empty()) {
        text += fmt::format("    wrong:  {}\n", row.bad);
    }
    if (!row.good.empty()) {
        text += fmt::format("    right:  {}\n", row.good);
    }
    return text;
}

std::string explain_property(const PropertyRow& row) {
    std::string text = fmt::format("{}: a property ({}). {}\n    can be violated by {}; checks\n",
                                   row.name, row.liveness ? "liveness" : "safety", row.text,
                                   row.threats.empty() ? "any fault" : row.threats);
    for (std::string_view const id : row.ids) {
        text += fmt::format("    {:<5} {}\n", id, reports::sentence_of_rule(id));
    }
    return text;
}

/// The sentence of a rule or an anomaly, and the properties under which a scenario can expect it.
std::string explain_rule(std::string_view word) {
    std::string const sentence = reports::sentence_of_rule(word);
    if (sentence.empty()) {
        return "";
    }
    std::string text = fmt::format("{}: {}\n", word, sentence);
    for (const PropertyRow& row : property_table()) {
        if (std::ranges::count(row.ids, word.substr(0, word.find('.'))) > 0) {
            text += fmt::format("    part of the property {}\n", row.name);
        }
    }
    return text;
}

std::string listed_events(std::span<const std::string_view> names) {
    std::string text;
    for (std::string_view const name : names) {
        text += fmt::format("    {:<26} {}\n", name, meaning_of_event(name));
    }
    return text;
}

/// The lists that the words "properties", "rules", "probes" and "events" ask for.
std::string explain_list(std::string_view word) {
    std::string text;
    if (word == "properties") {
        text = "properties, for \"holds\" and \"violates\"; the groups are safety, liveness, any\n";
        for (const PropertyRow& row : property_table()) {
            text += fmt::format("    {:<24} {}: {} ({})\n", row.name,
                                row.liveness ? "liveness" : "safety", row.text,
                                fmt::join(row.ids, " "));
        }
    } else if (word == "rules") {
        for (const reports::RuleRow& row : reports::rule_table()) {
            text += fmt::format("    {:<5} {}\n", row.id, reports::sentence_of_rule(row.id));
        }
    } else if (word == "measurements" || word == "that" || word == "expect.that") {
        text =
            "for conditions such as \"lag(billing) <= 100\"; any probe or event can be counted, "
            "too. MESSAGES: TOPIC, TOPIC/N, step(ID) or client(p1); each: for each partition or "
            "broker\n";
        for (const MeasureRow& row : measure_table()) {
            text += "    " + explain_measure(row);
        }
    } else if (word == "probes") {
        text = listed_events(broker::probe_names);
    } else if (word == "events" || word == "event" || word == "when.event") {
        text = listed_events(world_events()) + listed_events(broker::probe_names);
    }
    return text;
}

std::string explain_catalogue(std::string_view word) {
    for (const LegalityRow& row : legality_table()) {
        if (row.id == word) {
            return fmt::format(
                "{}: a row of the legality table. {}\n"
                "    loss of acknowledged records: {}\n    a second copy: {}\n",
                row.id, row.text, row.lost, row.copies);
        }
    }
    for (const FaultRow& row : fault_rows()) {
        if (row.id == word) {
            return fmt::format("{}: a row of the fault catalogue. {}\n", row.id, row.text);
        }
    }
    for (const TrapRow& row : trap_table()) {
        if (row.name == word || word == fmt::format("trap:{}", row.name)) {
            return fmt::format("trap:{}: a situation too rare for random faults. {}\n", row.name,
                               row.text);
        }
    }
    if (const MutantRow* const row = find_mutant(word)) {
        return fmt::format("{} {}: a planted bug, described in faults/mutants/{}.patch\n", row->id,
                           row->name, row->name);
    }
    return "";
}

std::vector<Candidate> topics() {
    std::vector<Candidate> words;
    for (const KeyRow& row : key_table()) {
        words.push_back({row.key});
    }
    for (const KnobRow& knob : knob_table()) {
        words.push_back({knob.key.key});
    }
    for (FaultKind const kind : fault_kinds()) {
        words.push_back({kind->name});
    }
    for (const PropertyRow& row : property_table()) {
        words.push_back({row.name});
    }
    for (const CodeRow& row : code_table()) {
        words.push_back({row.code});
    }
    for (std::string_view const name : broker::probe_names) {
        words.push_back({name});
    }
    return words;
}

}  // namespace

/// Drops the fault kind from a path for the lookup: "faults.random.crash" is explained as the kind
/// "crash", and "faults.random.crash.every" as the key "every" that all kinds share.
std::string without_kind(std::string_view word) {
    constexpr std::string_view place = "faults.random.";
    if (!word.starts_with(place)) {
        return std::string{word};
    }
    std::string_view const behind = word.substr(place.size());
    std::size_t const dot = std::min(behind.find('.'), behind.size());
    if (!fault_kind_named(behind.substr(0, dot))) {
        return std::string{word};
    }
    return dot == behind.size() ? std::string{behind}
                                : fmt::format("{}KIND{}", place, behind.substr(dot));
}

std::optional<std::string> explain_word(std::string_view asked) {
    std::string const word = without_kind(asked);
    std::string text = explain_keys(normalised(word));
    text += explain_list(word) + explain_rule(word);
    if (std::optional<FaultKind> const kind = fault_kind_named(word)) {
        // The full explanation of a fault kind replaces the short one of its faults.random key.
        text = explain_kind(*kind);
    }
    if (const CodeRow* const code = find_code(word)) {
        text += explain_code(*code);
    }
    for (const PropertyRow& row : property_table()) {
        text += row.name == word ? explain_property(row) : "";
    }
    if (std::string_view const meaning = meaning_of_event(word); !meaning.empty()) {
        text += fmt::format(
            "{}: {}\n    an event for \"when\"{}\n", word, meaning,
            broker::probe_named(word) ? R"(, and a probe for "reaches" and "sometimes")" : "");
    }
    for (const MeasureRow& row : measure_table()) {
        text += row.name == word ? explain_measure(row) : "";
    }
    text += explain_catalogue(word);
    return text.empty() ? std::nullopt : std::optional{std::move(text)};
}

std::optional<std::string> nearest_topic(std::string_view word) {
    return nearest(word, topics());
}

std::string format_guide() {
    std::string text =
        "A scenario is a JSON file with a cluster, a workload, faults, and properties that must "
        "hold.\n"
        "Scenario and seed together determine the whole run. Top-level keys:\n";
    for (const KeyRow& row : key_table()) {
        if (row.place.empty() && row.key != "comment" && row.key != "$schema") {
            text += fmt::format("    {:<12} {}\n", row.key, row.text);
        }
    }
    text +=
        "values\n"
        "    durations \"250ms\" (ns us ms s m h), sizes \"64KiB\", rates \"200/s\", probabilities "
        "0.02, seeds \"0x2a\"\n"
        "    a distribution in place of a value: {\"uniform\": [lo, hi]}, {\"log_uniform\": [lo, "
        "hi]},\n"
        "    {\"exponential\": {\"mean\": m, \"max\": x}}, {\"choice\": [..], \"weights\": [..]}\n"
        "faults (`scenario doc KIND`)\n    ";
    for (FaultKind const kind : fault_kinds()) {
        text += fmt::format("{} ", kind->name);
    }
    text +=
        "\n"
        "    in faults.script each happens once: at a time (at), on an event (when), or during "
        "work in flight (arm)\n"
        "    in faults.random they happen repeatedly: at drawn times, or after events\n"
        "targets\n"
        "    n1 one minority minority_third majority all leader(t/p) follower(t/p) followers(t/p) "
        "voters(t/p) candidate(t/p) learner(t/p) lagging(t/p) tiebreaker(t/p) "
        "former_leader(t/p) clients client(p1) same(id) zone zone(a) source rest\n"
        "expect\n"
        "    holds: properties that this scenario tests; violates: the property that a planted bug "
        "violates;\n"
        "    reaches, sometimes: probes that every run, or at least one seed, must reach;\n"
        "    that: conditions such as \"p99_latency <= 200ms\" or {\"always\": \"in_sync >= 2\"}\n"
        "next\n"
        "    brokersim scenario new NAME --from base-three-brokers\n"
        "    brokersim scenario doc KEY|KIND|RULE|CODE\n"
        "    brokersim scenario doc properties|measurements|rules|probes|events\n";
    return text;
}

}  // namespace brokersim
