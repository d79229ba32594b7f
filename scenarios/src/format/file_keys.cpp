// The keys at the top of a file, and those of tuning and of distributions.
#include "broker_core/base/check.h"
#include "faults/mutant_table.h"
#include "scenarios/src/format/extends.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/layout.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/format/systems.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim::key_tables {
namespace {

constexpr std::size_t longest_name = 64;
constexpr std::size_t longest_why = 200;

void check_format(Reading& in, Scenario& /*scenario*/) {
    const JsonValue* const format = in.value_of("format");
    if (format == nullptr) {
        in.error("format", "SCN003", "\"format\" is missing", R"(write "format": 1)");
    } else if (!format->is(JsonValue::Kind::number) ||
               (format->text != "1" && format->text != "1.0")) {
        in.error("format", "SCN003", "this tool reads format 1", "write 1", "1");
    }
}

std::string write_format(const Writing& /*out*/, const Scenario& /*scenario*/) {
    return "1";
}

bool is_plain_name(std::string_view name) {
    return name.size() >= 3 && name.size() <= longest_name &&
           std::all_of(name.begin(), name.end(), [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
           });
}

void check_name(Reading& in, Scenario& scenario) {
    if (!in.has("name") || in.findings().broken("/name")) {
        return;
    }
    std::string const stem = stem_of(scenario.path);
    if (!is_plain_name(scenario.name)) {
        in.error("name", "SCN014", "a name is 3 to 64 lower-case letters, digits and hyphens");
    } else if (scenario.name != stem && is_plain_name(stem)) {
        // A file whose name is not a valid scenario name, such as "x (1).json", is exempt.
        in.error("name", "SCN215",
                 fmt::format("the name differs from the file name, {}", json_quoted(stem)),
                 "write " + json_quoted(stem), json_quoted(stem));
    }
}

/// A child of a matrix is written with the name of its file.
std::string write_name(const Writing& /*out*/, const Scenario& scenario) {
    return json_quoted(scenario.name.substr(0, scenario.name.find('@')));
}

void check_why(Reading& in, Scenario& scenario) {
    if (characters(scenario.why) > longest_why) {
        in.error("why", "SCN014",
                 fmt::format("\"why\" has {} characters, but only {} are allowed",
                             characters(scenario.why), longest_why));
    }
}

void read_system(Reading& in, Scenario& scenario) {
    std::string const name = in.text("system").value_or(own_system());
    // The parser reports an unknown one.
    scenario.system = name.empty() ? nullptr : find_system(name).value_or(nullptr);
}

std::string write_system(const Writing& /*out*/, const Scenario& scenario) {
    return scenario.system == nullptr ? "" : json_quoted(scenario.system->name);
}

void read_knobs(Reading& in, TuningSpec& tuning) {
    for (const KeyRow* const knob : keys_of("tuning")) {
        if (std::optional<Distribution> value =
                knob->distribution ? in.distribution(*knob) : std::nullopt) {
            tuning.knobs.push_back({std::string{knob->key}, std::move(*value)});
        }
    }
}

std::string write_tuning(const Writing& out, const Scenario& scenario) {
    std::vector<std::string> members = write_members(out, tuning_keys, scenario.tuning);
    for (const TuningSpec::Knob& knob : scenario.tuning.knobs) {
        const KeyRow* const found = find_key("tuning", knob.name);
        CHECK(found != nullptr);
        KeyOptions const row{*found};
        Writing const of_knob{.row = &row};
        add_member(members, of_knob, write_field(of_knob, knob.value));
    }
    return as_object(members);
}

void read_plant(Reading& in, Scenario& scenario) {
    std::vector<std::string> const planted = in.texts("plant");
    if (planted.empty()) {
        return;
    }
    scenario.plant = planted.front();
    if (planted.size() > 1) {
        in.error("plant", "SCN211", "only one bug can be planted at a time");
    } else if (std::optional<ValueError> unknown = unknown_bug(scenario.plant)) {
        in.findings().add(in.value_of("plant")->items.front().span, in.pointer("plant") + "/0",
                          std::move(*unknown));
    }
}

std::string write_plant(const Writing& /*out*/, const Scenario& scenario) {
    return scenario.plant.empty() ? "" : as_list({json_quoted(scenario.plant)});
}

void need_expect(Reading& in, Scenario& /*scenario*/) {
    if (!in.has("expect")) {
        in.error("expect", "SCN228", "\"expect\" is missing, and none is inherited",
                 R"(write "expect": {"holds": ["safety", "liveness"]})");
    }
}

// clang-format off
constexpr Key<Scenario> file_rows[] = {
    key<Scenario>("$schema", any, "path of the schema, for editors"),
    key<Scenario>("format", integer, "version of the format")
        .range(1, 1).needed().checked_by(check_format).written_by(write_format),
    key<&Scenario::name>("name", text,
        "file name without extension; 3 to 64 characters of [a-z0-9-]")
        .needed().checked_by(check_name).written_by(write_name).omitted(Omit::from_hash),
    key<&Scenario::why>("why", text, "what happens and what must hold, up to 200 characters")
        .needed().checked_by(check_why).omitted(Omit::from_hash),
    key<Scenario>("comment", any, "free text, ignored"),
    key<&Scenario::covers>("covers", texts,
        "ids of what this scenario tests: T07, FD-06, M34a, R16").omitted(Omit::from_hash),
    key<&Scenario::tags>("tags", texts, "words to select scenarios by").omitted(Omit::from_hash),
    key<&Scenario::weight>("weight", integer,
        "share of the further seeds of a campaign; 0: none, unless the campaign names this "
        "scenario; default: 8 for a swarm, else 1").range(0, 10'000).omitted(Omit::from_hash),
    key<Scenario>("extends", any,
        "scenarios to inherit from: a path relative to this file, a name, or a list of them"),
    key<Scenario>("system", text,
        "the system under test: broker, plain-broker, libraft, sqlite, or your own; default: "
        "broker, or in your own program its system")
        .read_by(read_system).written_by(write_system),
    section<&Scenario::cluster, cluster_keys>("cluster", "brokers, topics, network, disks, clocks"),
    section<&Scenario::workload, workload_keys>("workload", "what the clients do"),
    section<&Scenario::tuning, tuning_keys>("tuning", "knobs of the system: its settings")
        .written_by(write_tuning),
    key<Scenario>("plant", texts, "a list with one planted bug, by id or name")
        .read_by(read_plant).written_by(write_plant),
    section<&Scenario::faults, fault_keys>("faults", "faults to inject"),
    section<&Scenario::run, run_keys>("run", "length, limits and seeds"),
    section<&Scenario::expect, expect_keys>("expect", "what a passing run must show")
        .checked_by(need_expect),
    key<Scenario>("matrix", object, "one scenario per combination of these values"),
    objects<&Scenario::regressions, regression_keys, as_list>("regressions",
        "seeds that failed before; they run first").omitted(Omit::from_hash),
};

// The other keys of this object are the knobs (knobs.cpp).
constexpr Key<TuningSpec> tuning_rows[] = {
    key<&TuningSpec::swarm>("swarm", boolean,
        "true: a quarter of the knobs not given here get an unusual value").or_else("false"),
};

// The keys of a distribution. ObjectReader reads them wherever a value may be drawn.
constexpr Key<Distribution> distribution_rows[] = {
    key<Distribution>("uniform", list, "[low, high], both inclusive"),
    key<Distribution>("log_uniform", list,
        "[low, high]: each number of binary digits is equally likely, so [512, 1024] is 1024 in "
        "half of the draws"),
    key<Distribution>("exponential", object, "exponential distribution with mean and max"),
    key<Distribution>("choice", list, "one of these values"),
    key<Distribution>("in_turn", list,
        "one value for each producer, member or group, in turn; for keys that are drawn per such"),
    key<Distribution>("weights", list, "weights of the values of choice"),
};

constexpr Key<Distribution> exponential_rows[] = {
    key<Distribution>("mean", any, "mean").needed(),
    key<Distribution>("max", any,
        "upper limit; default: ten times the mean. No draw exceeds 6.24 times the mean"),
};
// clang-format on

}  // namespace

constexpr Table<Scenario> file_keys{"", file_rows};
constexpr Table<TuningSpec> tuning_keys{"tuning", tuning_rows, read_knobs};
constexpr Table<Distribution> distribution_keys{"distribution", distribution_rows};
constexpr Table<Distribution> exponential_keys{"exponential", exponential_rows};

std::vector<Candidate> candidates_of(std::span<const std::string_view> words) {
    std::vector<Candidate> candidates;
    for (std::string_view const one : words) {
        candidates.push_back({one});
    }
    return candidates;
}

ValueError unknown_word(std::string code, std::string message, std::string_view unknown,
                        const std::vector<Candidate>& candidates, std::string other_help) {
    std::optional<std::string> const near = nearest(unknown, candidates);
    return {std::move(code), std::move(message),
            near ? fmt::format("did you mean \"{}\"?", *near) : std::move(other_help),
            near ? json_quoted(*near) : ""};
}

std::optional<ValueError> unknown_bug(const std::string& bug) {
    if (find_mutant(bug) != nullptr) {
        return std::nullopt;
    }
    std::vector<Candidate> candidates;
    for (const MutantRow& row : mutant_table()) {
        candidates.push_back({row.name});
        candidates.push_back({row.id});
    }
    return unknown_word("SCN211", json_quoted(bug) + " is not the id or name of a planted bug", bug,
                        candidates, "`brokersim scenario doc plant` lists them");
}

}  // namespace brokersim::key_tables
