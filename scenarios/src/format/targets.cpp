// Parses targets: a word, nK, or role(argument).
#include "scenarios/src/format/targets.h"

#include "files/suggest.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

namespace brokersim {
namespace {

struct TargetWord {
    std::string_view word;
    TargetKind kind;
};
constexpr std::array bare_words = {
    TargetWord{"one", TargetKind::one},
    TargetWord{"minority", TargetKind::minority},
    TargetWord{"majority", TargetKind::majority},
    TargetWord{"all", TargetKind::all},
    TargetWord{"clients", TargetKind::clients},
    TargetWord{"rest", TargetKind::rest},
    TargetWord{"minority_third", TargetKind::minority_third},
    TargetWord{"source", TargetKind::source},
    TargetWord{"zone", TargetKind::zone},
};
constexpr std::array roles = {
    TargetWord{"leader", TargetKind::leader},
    TargetWord{"follower", TargetKind::follower},
    TargetWord{"followers", TargetKind::followers},
    TargetWord{"client", TargetKind::client},
    TargetWord{"voters", TargetKind::voters},
    TargetWord{"same", TargetKind::same},
    TargetWord{"candidate", TargetKind::candidate},
    TargetWord{"learner", TargetKind::learner},
    TargetWord{"lagging", TargetKind::lagging},
    TargetWord{"tiebreaker", TargetKind::tiebreaker},
    TargetWord{"former_leader", TargetKind::former_leader},
    TargetWord{"coordinator", TargetKind::coordinator},
    TargetWord{"member", TargetKind::member},
    TargetWord{"members", TargetKind::members},
    TargetWord{"zone", TargetKind::zone},
};

struct ShapeWord {
    std::string_view word;
    Shape shape;
};
constexpr std::array shapes = {
    ShapeWord{"one", Shape::one},
    ShapeWord{"leader", Shape::leader},
    ShapeWord{"leader_with_clients", Shape::leader_with_clients},
    ShapeWord{"minority", Shape::minority},
    ShapeWord{"minority_third", Shape::minority_third},
    ShapeWord{"majority", Shape::majority},
    ShapeWord{"halves", Shape::halves},
    ShapeWord{"bridge", Shape::bridge},
    ShapeWord{"majorities_ring", Shape::majorities_ring},
    ShapeWord{"zone", Shape::zone},
};

/// Parses a decimal number of at most six digits, without sign or leading zero. zero: whether 0 is
/// allowed.
std::optional<std::uint32_t> small_number(std::string_view text, bool zero) {
    if (text.empty() || text.size() > 6 || (text.size() > 1 && text[0] == '0')) {
        return std::nullopt;
    }
    std::uint32_t number = 0;
    for (char const c : text) {
        if (c < '0' || c > '9') {
            return std::nullopt;
        }
        number = number * 10 + static_cast<std::uint32_t>(c - '0');
    }
    return number == 0 && !zero ? std::nullopt : std::optional{number};
}

std::string_view example_argument(std::string_view role) {
    if (role == "coordinator" || role.starts_with("member")) {
        return "billing";
    }
    return role == "same" ? "id" : role == "client" ? "p1" : "orders/0";
}

std::expected<Target, ValueError> parse_group_target(TargetKind kind, std::string_view argument) {
    std::size_t const slash = argument.find('/');
    if (slash == std::string_view::npos) {
        return group_target(kind, argument);
    }
    std::optional<std::uint32_t> const number = small_number(argument.substr(slash + 1), false);
    if (kind != TargetKind::member || !number) {
        return std::unexpected<ValueError>{
            {"SCN011",
             fmt::format("{} is not a {}", json_quoted(argument),
                         kind == TargetKind::member ? "member" : "group"),
             "write coordinator(billing), members(billing), member(billing) for a random member, "
             "or member(billing/1) for the first one"}};
    }
    return group_target(kind, argument.substr(0, slash), *number);
}

std::unexpected<ValueError> unknown_target(std::string_view text) {
    std::vector<Candidate> candidates;
    for (const TargetWord& entry : bare_words) {
        candidates.push_back({entry.word});
    }
    for (const TargetWord& entry : roles) {
        candidates.push_back({entry.word});
    }
    std::string_view const word = text.substr(0, text.find('('));
    std::optional<std::string> const near = nearest(word, candidates);
    std::string help =
        "targets are n1, one, minority, minority_third, majority, all, leader(t/p), follower(t/p), "
        "followers(t/p), voters(t/p), candidate(t/p), learner(t/p), lagging(t/p), tiebreaker(t/p), "
        "former_leader(t/p), coordinator(g), clients, client(p1), member(g), member(g/1), "
        "members(g), same(id), zone, zone(a), source, rest";
    std::string replacement;
    if (near && *near != word) {
        help = fmt::format("did you mean \"{}\"?", *near);
        replacement = json_quoted(*near + std::string{text.substr(word.size())});
    } else if (near) {
        help = fmt::format("write \"{}({})\"", *near, example_argument(*near));
    }
    return std::unexpected<ValueError>{{"SCN011",
                                        fmt::format("unknown target {}", json_quoted(text)),
                                        std::move(help), std::move(replacement)}};
}

}  // namespace

/// Returns the dense id of "topic/index": partitions are numbered over all topics, in order. The id
/// must be the same in every run, so every earlier topic must have a fixed number of partitions.
std::expected<std::uint32_t, ValueError> parse_partition(std::string_view text,
                                                         const std::vector<TopicSpec>& topics) {
    std::size_t const slash = text.rfind('/');
    std::optional<std::uint32_t> const index =
        slash == std::string_view::npos ? std::nullopt : small_number(text.substr(slash + 1), true);
    if (!index) {
        return std::unexpected<ValueError>{
            {"SCN203", fmt::format("\"{}\" is not a partition", std::string{text}),
             topics.empty() ? ""
                            : fmt::format("write topic/number, such as {}/0", topics[0].name)}};
    }
    std::string_view const topic = text.substr(0, slash);
    std::int64_t first = 0;
    std::vector<Candidate> names;
    for (const TopicSpec& spec : topics) {
        names.push_back({spec.name});
        if (spec.name != topic) {
            if (spec.partitions.smallest() != spec.partitions.largest()) {
                first = -1;
            } else if (first >= 0) {
                first += spec.partitions.smallest();
            }
            continue;
        }
        if (first < 0) {
            return std::unexpected<ValueError>{
                {"SCN203",
                 fmt::format("partitions of \"{}\" have no fixed id, because an earlier topic has "
                             "a random number of partitions",
                             spec.name),
                 "put it before topics with a random number of partitions"}};
        }
        if (*index >= spec.partitions.smallest()) {
            return std::unexpected<ValueError>{
                {"SCN203", fmt::format("topic \"{}\" has no partition {}: it may have only {}",
                                       spec.name, *index, spec.partitions.smallest())}};
        }
        return static_cast<std::uint32_t>(first) + *index;
    }
    if (topic == offsets_topic_name && *index == 0) {  // check_consumer_groups() requires members
        if (first < 0) {
            return std::unexpected<ValueError>{
                {"SCN203",
                 "the partition of offsets has no fixed id, because a topic has a random number of "
                 "partitions",
                 "name its leader with coordinator(GROUP)"}};
        }
        return static_cast<std::uint32_t>(first);
    }
    std::optional<std::string> const near = nearest(topic, names);
    return std::unexpected<ValueError>{
        {"SCN203", fmt::format("unknown topic \"{}\"", std::string{topic}),
         near ? fmt::format("did you mean \"{}\"?", *near) : "",
         near ? json_quoted(*near + std::string{text.substr(slash)}) : ""}};
}

std::expected<Target, ValueError> parse_target(std::string_view text,
                                               const std::vector<TopicSpec>& topics) {
    Target target;
    target.text = std::string{text};
    for (const TargetWord& entry : bare_words) {
        if (entry.word == text) {
            target.kind = entry.kind;
            return target;
        }
    }
    if (text.size() > 1 && text[0] == 'n') {
        if (std::optional<std::uint32_t> const number = small_number(text.substr(1), false)) {
            target.kind = TargetKind::node;
            target.number = *number;
            return target;
        }
    }
    std::size_t const open = text.find('(');
    if (open == std::string_view::npos || text.back() != ')' || open + 2 >= text.size()) {
        return unknown_target(text);
    }
    std::string_view const argument = text.substr(open + 1, text.size() - open - 2);
    for (const TargetWord& role : roles) {
        if (role.word != text.substr(0, open)) {
            continue;
        }
        target.kind = role.kind;
        if (role.kind == TargetKind::same || role.kind == TargetKind::zone) {
            target.id = std::string{argument};
            return target;
        }
        if (role.kind == TargetKind::coordinator || names_members(target)) {
            return parse_group_target(role.kind, argument);
        }
        if (role.kind == TargetKind::client) {
            std::optional<std::uint32_t> const number = small_number(argument.substr(1), false);
            if (!number || (argument[0] != 'p' && argument[0] != 'c')) {
                return std::unexpected<ValueError>{
                    {"SCN011", fmt::format("unknown client \"{}\"", std::string{argument}),
                     "write client(p1) for the first producer, client(c1) for the first consumer"}};
            }
            target.consumer = argument[0] == 'c';
            target.number = *number;
            return target;
        }
        std::expected<std::uint32_t, ValueError> const partition =
            parse_partition(argument, topics);
        if (!partition) {
            ValueError error = partition.error();
            if (!error.replacement.empty()) {
                error.replacement.insert(1, text.substr(0, open + 1));
                error.replacement.insert(error.replacement.size() - 1, ")");
            }
            return std::unexpected{std::move(error)};
        }
        target.partition = *partition;
        return target;
    }
    return unknown_target(text);
}

std::string write_target(const Target& target) {
    return target.kind != TargetKind::list
               ? json_quoted(target.text)
               : fmt::format("[{}]",
                             fmt::join(target.parts | std::views::transform(write_target), ", "));
}

Target zone_target(std::string_view name) {
    return {
        .kind = TargetKind::zone, .id = std::string{name}, .text = fmt::format("zone({})", name)};
}

Target plain_target(TargetKind kind) {
    return {.kind = kind,
            .text = std::string{std::ranges::find(bare_words, kind, &TargetWord::kind)->word}};
}

Target role_target(TargetKind kind, std::uint32_t partition, std::string_view name) {
    std::string_view const role = std::ranges::find(roles, kind, &TargetWord::kind)->word;
    return {.kind = kind, .partition = partition, .text = fmt::format("{}({})", role, name)};
}

Target group_target(TargetKind kind, std::string_view group, std::uint32_t number) {
    std::string_view const role = std::ranges::find(roles, kind, &TargetWord::kind)->word;
    return {.kind = kind,
            .number = number,
            .id = std::string{group},
            .text = number == 0 ? fmt::format("{}({})", role, group)
                                : fmt::format("{}({}/{})", role, group, number)};
}

std::optional<Target> read_target(Findings& findings, const JsonValue& value,
                                  const std::string& pointer,
                                  const std::vector<TopicSpec>& topics) {
    if (!value.items.empty()) {
        Target list{.kind = TargetKind::list};
        for (const JsonValue& item : value.items) {
            std::optional<Target> part =
                read_target(findings, item, pointer_to(pointer, list.parts.size()), topics);
            if (!part) {
                return std::nullopt;
            }
            list.text += (list.parts.empty() ? "" : ",") + part->text;
            list.parts.append_range(part->parts.empty() ? std::vector{*part} : part->parts);
        }
        return list;
    }
    if (!value.is(JsonValue::Kind::string)) {
        findings.error(
            value.span, pointer, "SCN012",
            fmt::format("expected a target such as \"n1\", not {}", describe(value.kind)));
        return std::nullopt;
    }
    std::expected<Target, ValueError> target = parse_target(value.text, topics);
    if (!target) {
        // If the topics have errors, an unknown partition may be a consequence, so it is not
        // reported.
        if (target.error().code != "SCN203" || !findings.broken("/cluster/topics")) {
            findings.add(value.span, pointer, std::move(target.error()));
        }
        return std::nullopt;
    }
    return std::move(*target);
}

std::optional<std::uint32_t> read_partition(Findings& findings, const JsonValue& value,
                                            const std::string& pointer,
                                            const std::vector<TopicSpec>& topics) {
    if (!value.is(JsonValue::Kind::string)) {
        return std::nullopt;  // wrong type; reported elsewhere
    }
    auto const partition = parse_partition(value.text, topics);
    if (!partition) {
        findings.add(value.span, pointer, partition.error());
        return std::nullopt;
    }
    return *partition;
}

std::optional<Shape> shape_named(std::string_view name) {
    for (const ShapeWord& entry : shapes) {
        if (entry.word == name) {
            return entry.shape;
        }
    }
    return std::nullopt;
}

std::string_view name_of(Shape shape) {
    for (const ShapeWord& entry : shapes) {
        if (entry.shape == shape) {
            return entry.word;
        }
    }
    return "groups";
}

std::vector<std::vector<Target>> read_groups(Findings& findings, const JsonValue& value,
                                             const std::string& pointer,
                                             const std::vector<TopicSpec>& topics) {
    std::vector<std::vector<Target>> groups;
    if (value.items.size() < 2) {
        findings.error(value.span, pointer, "SCN219",
                       "a network partition needs at least two groups",
                       "add the other brokers: [..., [\"rest\"]]");
        return groups;
    }
    for (std::size_t i = 0; i < value.items.size(); ++i) {
        const JsonValue& item = value.items[i];
        std::string const at = pointer_to(pointer, i);
        if (!item.is(JsonValue::Kind::list)) {
            findings.error(
                item.span, at, "SCN012",
                fmt::format("a group is a list of targets, not {}", describe(item.kind)));
            continue;
        }
        if (item.items.empty()) {
            findings.error(item.span, at, "SCN016", "a group is empty");
        }
        std::vector<Target> group;
        for (std::size_t j = 0; j < item.items.size(); ++j) {
            std::optional<Target> target =
                read_target(findings, item.items[j], pointer_to(at, j), topics);
            if (target) {
                group.push_back(std::move(*target));
            }
        }
        groups.push_back(std::move(group));
    }
    return groups;
}

}  // namespace brokersim
