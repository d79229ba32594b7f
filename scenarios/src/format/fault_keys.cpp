// The keys of "faults" and of its limits, and the parts that scripted and random faults share.
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/run_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace brokersim::key_tables {
namespace {

void read_random_faults(Reading& in, FaultSpec& faults) {
    Reading kinds = in.inner(in.object("random", "faults.random"));
    for (FaultKind const kind : fault_kinds()) {
        if (kind->placement != Placement::never && kinds.has(kind->name)) {
            kinds.rules = &*kind;
            faults.random.emplace_back().kind = kind;
            read_inner(kinds, kind->name, random_keys, faults.random.back());
        }
    }
}

std::string write_random_faults(const Writing& out, const FaultSpec& faults) {
    std::vector<std::string> kinds;
    for (const RandomFault& fault : faults.random) {
        kinds.push_back(json_quoted(name_of(fault.kind)) + ": " +
                        as_object(write_members(out, random_keys, fault)));
    }
    return kinds.empty() ? "" : as_object(kinds);
}

// clang-format off
constexpr Key<FaultSpec> faults_rows[] = {
    objects<&FaultSpec::script, script_keys, as_lines>("script",
        "faults that happen once, each with its trigger"),
    key<FaultSpec>("random", object, "faults that happen repeatedly, by kind")
        .read_by(read_random_faults).written_by(write_random_faults),
    key<&FaultSpec::swarm>("swarm", boolean,
        "true: draw the kinds of faults and their intensity; kinds given in random replace the "
        "drawn ones").or_else("false"),
    key<&FaultSpec::swarm_kinds>("swarm_kinds", integer,
        "how many kinds a swarm draws besides crash and partition; 0: each kind has its own "
        "probability, which gives about twenty")
        .range(0, 50).or_else("0"),
    key<&FaultSpec::swarm_pace>("swarm_pace", integer,
        "frequency of the faults of a swarm, in percent; above 100, each kind draws its own up to "
        "this one, and its faults get shorter in proportion")
        .range(1, 10'000).or_else("100"),
    key<&FaultSpec::swarm_aimed>("swarm_aimed", integer,
        "percent of the kinds of a swarm whose faults wait for the event rare_probe")
        .range(0, 100).or_else("0"),
    section<&FaultSpec::limits, limit_keys>("limits", "how many brokers may be affected at once")
        .written_last(),
    key<&FaultSpec::heal, &RunConfig::heal>("heal", word,
        "all: all brokers heal when the fault phase ends; core: only a drawn set of brokers with "
        "a quorum of every partition heals, and the others stay down, paused or cut off")
        .of("all core").or_else("all"),
};

constexpr Key<FaultLimits> limit_rows[] = {
    key<&FaultLimits::budget>("budget", word,
        "fault budget. strict: never more damage at once than a correct broker survives; beyond: "
        "more damage, and the loss it causes is excused").of("strict beyond").or_else("strict"),
    key<&FaultLimits::keep_quorum>("keep_quorum", boolean,
        "true: at most a minority of the brokers is down or cut off at a time").or_else("false"),
    key<&FaultLimits::max_down>("max_down", integer, "maximum number of brokers down at a time")
        .range(0, 9),
    key<&FaultLimits::max_damaged>("max_damaged", integer,
        "maximum number of brokers with a damaged or reverted disk at a time, whatever the budget")
        .range(0, 9),
    key<&FaultLimits::unsafe_wipe>("unsafe_wipe", boolean,
        "true: a wiped disk may keep its identity, so its broker votes without remembering "
        "anything").or_else("false"),
    key<&FaultLimits::stop_before_end>("stop_before_end", duration,
        "length of the last part of the run phase, for which no random fault is drawn; one that "
        "waits for work in flight or for a target may still start in it")
        .range(0, 24 * hour).or_else("0s"),
};
// clang-format on

void refuse_key(Reading& in, std::string_view name) {
    if (in.has(name)) {
        in.error(name, "SCN224", fmt::format("{} does not support \"{}\"", in.rules->name, name),
                 "remove the key");
    }
}

/// An argument as a key of its kind's "args". path: receives the text that the result points to.
KeyOptions key_of(const ArgumentRow& argument, std::string& path) {
    path = argument.distribution ? fmt::format("args/{}", argument.key) : "";
    return {argument, argument.is_written_if_default ? Omit::never : Omit::if_default, false,
            Pass::usual, path};
}

}  // namespace

constexpr Table<FaultSpec> fault_keys{"faults", faults_rows};
constexpr Table<FaultLimits> limit_keys{"faults.limits", limit_rows};

void refuse_unsupported_keys(Reading& in) {
    if (!in.rules->has(Trait::lasts)) {
        refuse_key(in, "for");
    }
    if (!in.rules->has(Trait::topology)) {
        refuse_key(in, "direction");
        if (in.rules->target != TargetUse::links) {
            refuse_key(in, "topology");
        } else {
            in.one_of({"target", "topology"}, true);
        }
    }
    if (in.rules->args.empty()) {
        refuse_key(in, "args");
    }
}

void check_target(Reading& in, const Target& aim, const Span& span, const std::string& pointer) {
    TargetUse const use = in.rules->target;
    if (aim.kind == TargetKind::list && use != TargetUse::members) {
        for (const Target& part : aim.parts) {
            check_target(in, part, span, pointer);
        }
        return;
    }
    bool const fits = use == TargetUse::members
                          ? names_members(aim) || (aim.kind == TargetKind::client && !aim.consumer)
                          : aim.kind == TargetKind::same || aim.kind == TargetKind::zone ||
                                (aim.kind != TargetKind::rest &&
                                 (use == TargetUse::clients) == names_clients(aim));
    if (use == TargetUse::none || !fits) {
        in.findings().error(span, pointer, "SCN224",
                            fmt::format("{} cannot target \"{}\"", in.rules->name, aim.text),
                            use == TargetUse::none      ? "remove the target"
                            : use == TargetUse::clients ? "write \"clients\" or \"client(p1)\""
                            : use == TargetUse::members
                                ? "write \"member(billing)\" or \"members(billing)\""
                                : "name brokers, such as \"n1\"");
    }
}

std::vector<std::string> quoted_targets(const std::vector<Target>& targets) {
    std::vector<std::string> quoted;
    for (const Target& one : targets) {
        quoted.push_back(write_target(one));
    }
    return quoted;
}

bool read_listed_groups(Reading& in, Element& element) {
    const JsonValue* const value = in.value_of("topology");
    bool const is_between = in.rules->target == TargetUse::links;
    if (value == nullptr || !(is_between || in.rules->has(Trait::topology))) {
        return false;
    }
    if (is_between && value->items.size() != 2) {
        in.error("topology", "SCN219",
                 fmt::format("{} strikes between exactly two groups", in.rules->name),
                 R"x(write [["zone(a)"], ["rest"]])x");
        return true;
    }
    if (!value->is(JsonValue::Kind::list)) {
        return false;
    }
    element.shape = Shape::groups;
    element.groups = read_groups(in.findings(), *value, in.pointer("topology"), *in.topics);
    return true;
}

std::string write_listed_groups(const Element& element) {
    std::vector<std::string> groups;
    for (const std::vector<Target>& members : element.groups) {
        groups.push_back(as_list(quoted_targets(members)));
    }
    return as_list(groups);
}

void read_only(Reading& in, Element& element) {
    if (in.rules == nullptr) {
        return;
    }
    std::uint32_t const struck = in.rules->messages;
    if (struck == 0) {
        refuse_key(in, "only");
        return;
    }
    std::vector<Candidate> candidates;
    for (std::size_t i = 0; i < message_words.size(); ++i) {
        if ((struck & (1U << i)) != 0) {
            candidates.push_back({message_words[i]});
        }
    }
    for (const std::string& message : in.texts("only")) {
        auto const* const at = std::ranges::find(message_words, message);
        std::uint32_t const bit = 1U << static_cast<std::uint32_t>(at - message_words.begin());
        if ((struck & bit) == 0) {
            std::optional<std::string> const near = nearest(message, candidates);
            in.findings().error(
                std::ranges::find(in.value_of("only")->items, message, &JsonValue::text)->span,
                in.pointer("only"), at == message_words.end() ? "SCN011" : "SCN224",
                fmt::format("{} does not affect messages of kind {}", in.rules->name,
                            json_quoted(message)),
                near ? fmt::format("did you mean \"{}\"?", *near) : "",
                near ? json_quoted(*near) : "");
            element.only = 0;
            return;
        }
        element.only |= bit;
    }
}

std::string write_only(const Writing& /*out*/, const Element& element) {
    std::vector<std::string> messages;
    for (std::size_t i = 0; i < message_words.size(); ++i) {
        if ((element.only & (1U << i)) != 0) {
            messages.push_back(json_quoted(message_words[i]));
        }
    }
    return as_list(messages);
}

void read_arguments(Reading& outer, Element& element) {
    if (outer.rules == nullptr || outer.rules->args.empty()) {
        return;
    }
    Reading in = outer.inner(outer.object("args", "args"));
    for (const ArgumentRow& argument : in.rules->args) {
        std::string path;
        KeyOptions const row = key_of(argument, path);
        in.row = &row;
        if (argument.type != text) {
            if (std::optional<std::int64_t> const number = read_number(in)) {
                element.set(row.key, *number);
            }
        } else if (std::optional<std::string> name = in.text(row.key)) {
            std::optional<std::int64_t> const id =
                argument.is_partition ? read_partition(in.findings(), *in.value_of(row.key),
                                                       in.pointer(row.key), *in.topics)
                                      : std::nullopt;
            element.set(row.key, id.value_or(argument.initial), std::move(*name));
        }
    }
    const JsonValue* const given = outer.value_of("args");
    for (const JsonMember& member :
         given != nullptr ? std::span{given->members} : std::span<const JsonMember>{}) {
        if (member.key != "comment" && find_key("args", member.key) != nullptr &&
            in.rules->argument(member.key) == nullptr) {
            in.error(
                member.key, "SCN224",
                fmt::format("{} has no argument \"{}\"", in.rules->name, member.key),
                fmt::format(
                    "its arguments are: {}",
                    fmt::join(in.rules->args | std::views::transform(&ArgumentRow::key), " ")));
        }
    }
}

void need_argument(Reading& in) {
    const JsonValue* const given = in.value_of("args");
    for (const ArgumentRow& row : in.rules->args) {
        if (!row.example.empty() && !in.findings().broken(in.pointer("args")) &&
            (given == nullptr || given->find(row.key) == nullptr)) {
            in.error("args", "SCN013",
                     fmt::format("argument \"{}\" is missing: {}", row.key, row.text),
                     fmt::format(R"(write "args": {{"{}": {}}})", row.key, row.example));
        }
    }
}

std::string write_arguments(const Writing& outer, const Element& element) {
    std::vector<std::string> members;
    for (const ArgumentRow& argument : element.kind->args) {
        std::string path;
        KeyOptions const row = key_of(argument, path);
        Writing out = outer;
        out.row = &row;
        if (argument.type == text) {
            add_member(members, out, write_field(out, std::string{element.text(argument)}));
        } else if (element.number(argument) >= row.low) {
            add_member(members, out, write_number(out, element.number(argument)));
        }
    }
    return members.empty() ? "" : as_object(members);
}

}  // namespace brokersim::key_tables
