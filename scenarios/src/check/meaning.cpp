// Finds positions in the checked tree and reports findings.
#include "scenarios/src/check/meaning.h"

#include "scenarios/src/draw/draw_streams.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {

bool contains(const std::vector<std::string>& list, std::string_view word) {
    return std::find(list.begin(), list.end(), word) != list.end();
}

namespace {

/// The keys in a JSON pointer, without the indexes into lists.
std::vector<std::string_view> keys_in(std::string_view pointer) {
    std::vector<std::string_view> keys;
    while (!pointer.empty()) {
        pointer.remove_prefix(1);
        std::size_t const end = std::min(pointer.find('/'), pointer.size());
        if (pointer.substr(0, end).find_first_not_of("0123456789") != std::string_view::npos) {
            keys.push_back(pointer.substr(0, end));
        }
        pointer.remove_prefix(end);
    }
    return keys;
}

std::string_view key_in(std::string_view pointer) {
    std::vector<std::string_view> const keys = keys_in(pointer);
    return keys.empty() ? pointer : keys.back();
}

/// Returns the help text for an error in an inherited value: how to override it.
std::string advice(std::string_view pointer) {
    std::vector<std::string_view> const keys = keys_in(pointer);
    return keys.size() < 2 ? std::string{"write another value in this file"}
                           : fmt::format(
                                 "it is inherited: write \"{}\" in the \"{}\" of this file, "
                                 "too, with values that fit",
                                 keys[1], keys[0]);
}

const JsonValue& nearest_value(const JsonValue& root, std::string_view pointer) {
    const JsonValue* at = &root;
    while (!pointer.empty()) {
        pointer.remove_prefix(1);
        std::size_t const end = std::min(pointer.find('/'), pointer.size());
        std::string_view const step = pointer.substr(0, end);
        pointer.remove_prefix(end);
        if (at->is(JsonValue::Kind::list)) {
            std::size_t index = 0;
            for (char const c : step) {
                index = index * 10 + static_cast<std::size_t>(c - '0');
            }
            if (index >= at->items.size()) {
                break;
            }
            at = &at->items[index];
            continue;
        }
        const JsonMember* const member = at->find(step);
        if (member == nullptr) {
            break;
        }
        at = &member->value;
    }
    return *at;
}

}  // namespace

Span Meaning::span(std::string_view pointer) const {
    return nearest_value(root, pointer).span;
}

void Meaning::correct(std::string_view pointer, const std::string& wrong,
                      const std::string& right) const {
    const JsonValue& value = nearest_value(root, pointer);
    if (std::size_t const at = value.text.rfind(wrong);
        at != std::string::npos && wrong != right && value.span.file == 0 && !findings.full()) {
        findings.diagnostics.back().replacement =
            json_quoted(std::string{value.text}.replace(at, wrong.size(), right));
    }
}

bool Meaning::written(std::string_view parent, std::string_view key) const {
    return span(parent) != span(pointer_to(parent, key));
}

bool Meaning::good(std::initializer_list<std::string_view> pointers) const {
    return std::none_of(pointers.begin(), pointers.end(),
                        [&](std::string_view p) { return findings.broken(p); });
}

void Meaning::error(const std::string& pointer, std::string code, std::string message,
                    std::string help, std::string_view against) const {
    Span const own = span(pointer);
    Span const other = against.empty() ? own : span(against);
    auto const place = [&](std::string_view of, const Span& where) {
        return findings.place(json_quoted(key_in(of)), where);
    };
    if (own.file == 0) {
        findings.add(
            own, pointer, {std::move(code), std::move(message), std::move(help)},
            against.empty() ? std::vector<std::string>{} : std::vector{place(against, other)});
        return;
    }
    Span const extends = span("/extends");
    Span const at = other.file == 0 ? other : extends.file == 0 ? extends : own;
    findings.add(at, pointer,
                 {std::move(code), std::move(message), help.empty() ? advice(pointer) : help},
                 {place(pointer, own)});
}

bool WrittenFault::ends() const {
    return written("", "for") ||
           (random == nullptr &&
            std::ranges::any_of(m.scenario.faults.script, [&](const Element& other) {
                std::string_view const healed = other.text(arg::fault);
                return other.kind->name == "heal" && (healed.empty() || healed == element.id);
            }));
}

void WrittenFault::warn(std::string_view path, std::string message, std::string help) const {
    // A random fault that was exported as a script states arguments that it does not use.
    if (m.good({at}) && !(element.may_miss && is_drawn_id(element.id))) {
        std::string const pointer = at + std::string{path};
        m.findings.warn(m.span(pointer), pointer, "SCN109", std::move(message), std::move(help));
    }
}

void WrittenFault::never(std::string_view why) const {
    if (m.good({at, "/cluster"}) && !element.may_miss) {
        m.error(at, "SCN232", fmt::format("this fault can never happen: {}", why));
    }
}

std::vector<WrittenFault> written_faults(Meaning& m) {
    std::vector<WrittenFault> all;
    for (const ScriptElement& element : m.scenario.faults.script) {
        all.push_back(
            {m, element, nullptr, {&element.target, 1}, pointer_to("/faults/script", all.size())});
    }
    for (const RandomFault& fault : m.scenario.faults.random) {
        all.push_back(
            {m, fault, &fault, fault.targets, pointer_to("/faults/random", fault.kind->name)});
    }
    return all;
}

bool is_on(const RandomFault& fault) {
    return fault.enabled.parts_per_billion > 0 &&
           (fault.kind->placement != Placement::per_message ||
            fault.probability.parts_per_billion > 0);
}

bool may_happen(const Scenario& scenario, const std::function<bool(FaultKind)>& fits) {
    const FaultSpec& faults = scenario.faults;
    return faults.swarm || std::ranges::any_of(faults.script, fits, &Element::kind) ||
           std::ranges::any_of(faults.random, [&](const RandomFault& fault) {
               return is_on(fault) && fits(fault.kind);
           });
}

std::int64_t Meaning::fewest_brokers() const {
    return scenario.cluster.brokers.smallest();
}

std::int64_t Meaning::most_brokers() const {
    return scenario.cluster.brokers.largest();
}

}  // namespace brokersim
