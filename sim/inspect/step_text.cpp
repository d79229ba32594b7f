// Filters lines by the names in them, and values by their paths.
#include "sim/inspect/step_text.h"

#include "files/escape.h"
#include "reports/diagnosis/timeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace brokersim {
namespace {

using Field = StateTree::Field;

/// Visits the fields that have a value, group by group.
void for_each_value(const Field& group, const std::function<void(const Field&)>& visit) {
    for (const Field* const field : group.children) {
        if (!field->value.empty()) {
            visit(*field);
        }
    }
    for (const Field* const field : group.children) {
        for_each_value(*field, visit);
    }
}

}  // namespace

std::string event_line(std::uint64_t event, std::int64_t time_ns, std::string_view text) {
    return fmt::format("{:>8}  {:>12}  {}\n", event, reports::seconds_text(time_ns), text);
}

std::string line_text(const Step::Line& line) {
    return line.source.empty() ? line.text : fmt::format("{}  ({})", line.text, line.source);
}

std::string change_text(const StateTree::Change& change) {
    using enum StateTree::Change::Kind;
    if (change.before.empty() && change.after.empty()) {
        return fmt::format("{} {}", change.field->path,
                           change.kind == added ? "appears" : "is gone");
    }
    std::string_view before = change.kind == added ? "none" : std::string_view{change.before};
    std::string_view after = change.kind == removed ? "none" : std::string_view{change.after};
    // Two long lists are shown from the element or value on in which they differ.
    constexpr std::size_t long_list = 60;
    auto const same =
        static_cast<std::size_t>(std::ranges::mismatch(before, after).in1 - before.begin());
    std::size_t const cut = same > long_list ? before.rfind(' ', same - 1) + 1 : 0;
    return fmt::format("{0}: {1}{2} -> {1}{3}", change.field->path, cut > 0 ? ".. " : "",
                       before.substr(cut), after.substr(cut));
}

bool has_name(std::string_view text, std::string_view name) {
    auto const continues = [&](std::size_t at) {
        return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 ||
                                    text[at] == '_' || text[at] == '-');
    };
    for (std::size_t at = text.find(name); at != std::string_view::npos;
         at = text.find(name, at + 1)) {
        if (!continues(at - 1) && !continues(at + name.size())) {
            return true;
        }
    }
    return false;
}

bool StepFilter::passes(const Field& one) const {
    auto const names = [&](const std::string& name) {
        return name.empty() || has_name(one.path, name) || has_name(one.value, name);
    };
    bool const is_machine = one.part != nullptr && one.part->name == "process";
    return names(node == 0 ? "" : fmt::format("n{}", node)) &&
           (node == 0 || one.top->name == fmt::format("n{}", node) ||
            one.top->name == "in_flight") &&
           (is_machine || names(partition)) && one.path.contains(field);
}

std::string step_text(const Step& step, const StepFilter& filter) {
    auto const names = [&](const std::string& name) {
        return name.empty() || std::ranges::any_of(step.lines, [&](const Step::Line& line) {
                   return has_name(line.text, name);
               });
    };
    if ((filter.node != 0 && (step.nodes >> (filter.node - 1) & 1U) == 0) ||
        !names(filter.member) ||
        (filter.events && !std::ranges::binary_search(*filter.events, step.event))) {
        return "";
    }
    std::string changes;
    for (const StateTree::Change& change : step.changes) {
        // A group that goes takes its values along, and one that comes is told by them.
        bool const is_told = change.kind == StateTree::Change::Kind::removed
                                 ? !change.is_implied || !filter.field.empty()
                                 : !change.after.empty();
        if (is_told && (!change.is_void() || !filter.field.empty()) &&
            filter.passes(*change.field)) {
            changes += event_line(step.event, step.time_ns, "      " + change_text(change));
        }
    }
    if (changes.empty() && (!filter.field.empty() || !names(filter.partition))) {
        return "";
    }
    std::string text = event_line(step.event, step.time_ns, step.title());
    for (const Step::Line& line : step.lines) {
        text += event_line(step.event, step.time_ns, "    " + line_text(line));
    }
    return text + changes;
}

std::string state_text(const StateTree& state, const StepFilter& filter, bool has_zeros) {
    constexpr std::size_t columns = 100;
    std::string text;
    const Field* group = nullptr;  // of the last value
    for_each_value(state.root(), [&](const Field& field) {
        if (!filter.passes(field) || (!has_zeros && StateTree::is_zero(field.value))) {
            return;
        }
        if (const Field* const before = std::exchange(group, field.parent); before != group) {
            text += before == nullptr ? "" : "\n";
            text += before != nullptr && before->top == field.top ? "" : field.top->name + "\n";
            const Field* const part = group == field.top ? nullptr : field.part;
            if (part != nullptr && (before == nullptr || before->part != part)) {
                text += "  " + part->name + (group == part ? ":" : "\n");
            }
            text += part == nullptr || group == part
                        ? ""
                        : fmt::format("    {}:", group->path.substr(part->path.size() + 1));
        }
        std::size_t const used = text.size() - text.rfind('\n');
        text += fmt::format("{}{}={}",
                            used + field.name.size() + field.value.size() >= columns ||
                                    field.top->name == "in_flight"
                                ? "\n        "
                                : " ",
                            field.name, field.value);
    });
    return text.empty() ? text : text + "\n";
}

std::string value_json(const std::string& value) {
    constexpr std::size_t exact_digits = 15;  // that a double holds
    std::string_view const digits = std::string_view{value}.substr(value.starts_with('-') ? 1 : 0);
    bool const is_number = !digits.empty() && digits.size() <= exact_digits &&
                           (digits.size() == 1 || digits[0] != '0') &&
                           digits.find_first_not_of("0123456789") == std::string_view::npos;
    return value.empty()                                      ? "null"
           : is_number || value == "true" || value == "false" ? value
                                                              : json_quoted(value);
}

std::string state_json(const StateTree& state, const StepFilter& filter) {
    std::string members;
    for_each_value(state.root(), [&](const Field& field) {
        if (filter.passes(field)) {
            members += fmt::format("{}{}:{}", members.empty() ? "" : ",", json_quoted(field.path),
                                   value_json(field.value));
        }
    });
    return "{" + members + "}";
}

}  // namespace brokersim
