// The keys of run, expect and regressions.
#include "scenarios/src/format/extends.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/run_config.h"

#include <fmt/format.h>

#include <set>

namespace brokersim::key_tables {
namespace {

constexpr std::int64_t automatic = -1;  // read_scalar() returns this for "auto"

void read_settle(Reading& in, RunSpec& run) {
    if (std::int64_t const settle = read_number(in).value_or(automatic); settle != automatic) {
        run.settle = Duration{settle};
    }
}

std::string write_settle(const Writing& out, const RunSpec& run) {
    return write_number(out, run.settle ? run.settle->nanoseconds() : automatic);
}

std::optional<std::uint64_t> seed_at(Reading& in, const JsonValue& value, std::string pointer) {
    std::expected<std::uint64_t, ValueError> read = read_seed(value);
    if (!read) {
        in.findings().add(value.span, std::move(pointer), std::move(read.error()));
        return std::nullopt;
    }
    return *read;
}

std::string quoted_seed(std::uint64_t value) {
    return fmt::format("\"{:#x}\"", value);
}

void read_seed_list(Reading& in, RunSpec& run) {
    in.one_of({"count", "list"}, false);
    std::size_t index = 0;
    std::set<std::uint64_t> listed;  // a seed that repeats would only repeat its run
    for (const JsonValue* item : in.list("list")) {
        auto const value = seed_at(in, *item, pointer_to(in.pointer("list"), index++));
        if (value && listed.insert(*value).second) {
            run.seed_list.push_back(*value);
            run.seed_count = run.seed_list.size();
        }
    }
}

std::string write_seed_list(const Writing& /*out*/, const RunSpec& run) {
    std::vector<std::string> items;
    for (std::uint64_t const value : run.seed_list) {
        items.push_back(quoted_seed(value));
    }
    return as_list(items);
}

bool counts_seeds(const Writing& /*out*/, const RunSpec& run) {
    return run.seed_list.empty();
}

void read_steps_of_variation(Reading& in, RunSpec& run) {
    auto read = read_variation(in.text("variation").value_or(""));
    if (read) {
        run.variation = std::move(*read);
    } else {
        in.findings().error(in.span("variation"), in.pointer("variation"), "SCN235", read.error());
    }
}

std::string write_steps_of_variation(const Writing& /*out*/, const RunSpec& run) {
    return run.variation.empty() ? "" : json_quoted(write_variation(run.variation));
}

void check_one_expectation(Reading& in, ExpectSpec& expect) {
    if (!in.one_of({"holds", "violates", "voids"}, in.has("that")) && expect.holds.empty()) {
        expect.holds = {"safety", "liveness"};
    }
}

template <ExpectSpec::Kind kind>
bool expects(const Writing& /*out*/, const ExpectSpec& expect) {
    return expect.kind == kind;
}

void read_violates(Reading& in, ExpectSpec& expect) {
    if (std::optional<std::string> violates = in.text("violates")) {
        expect.kind = ExpectSpec::Kind::violates;
        expect.violates = std::move(*violates);
    }
}

// Reads "voids". Its words are in the order of VoidReason but lack `none`, hence the offset of 1.
void read_voids(Reading& in, ExpectSpec& expect) {
    if (std::optional<std::int64_t> const reason = read_number(in)) {
        expect.kind = ExpectSpec::Kind::voids;
        expect.voids = from_number<VoidReason>(*reason + 1);
    }
}

std::string write_voids(const Writing& out, const ExpectSpec& expect) {
    return expect.voids == VoidReason::none ? "" : write_number(out, to_number(expect.voids) - 1);
}

/// The parser refuses "in_seeds" in a file with a list of seeds.
bool may_write_share(const Writing& out, const ExpectSpec& expect) {
    return expect.kind == ExpectSpec::Kind::violates &&
           (out.form == Form::hashed || out.scenario->run.seed_list.empty());
}

void read_failed_seed(Reading& in, Regression& regression) {
    if (const JsonValue* const value = in.value_of("seed")) {
        regression.seed = seed_at(in, *value, in.pointer("seed")).value_or(0);
    }
}

std::string write_failed_seed(const Writing& /*out*/, const Regression& regression) {
    return quoted_seed(regression.seed);
}

void read_repro(Reading& in, Regression& regression) {
    if (std::optional<std::string> const repro = in.text("repro")) {
        regression.repro = path_beside(in.findings().files[in.span("repro").file].path, *repro);
    }
}

std::string write_repro(const Writing& out, const Regression& regression) {
    return regression.repro.empty()
               ? ""
               : json_quoted(path_written_in(out.scenario->path, regression.repro));
}

// clang-format off
constexpr Key<RunSpec> run_rows[] = {
    key<&RunSpec::warm_up, &RunConfig::warm_up>("warm_up", duration,
        "length of the warm-up before the run phase, without faults")
        .range(0, 10 * minute).or_else("2s"),
    key<&RunSpec::virtual_time, &RunConfig::virtual_time>("virtual_time", duration,
        "length of the run phase").range(ms, 24 * hour).or_else("10s"),
    key<&RunSpec::settle, &RunConfig::settle>("settle", auto_or_duration,
        "time to recover after the faults; auto: as long as the cluster makes progress")
        .range(0, 24 * hour).or_else("auto").read_by(read_settle).written_by(write_settle),
    key<&RunSpec::max_events, &RunConfig::max_events>("max_events", integer,
        "maximum events of a run; then it is cut off")
        .range(1, 1'000'000'000'000).or_else("20000000"),
    key<&RunSpec::wall_limit, &RunConfig::wall_limit>("wall_limit", duration,
        "maximum processor time of a run; then it is cut off")
        .range(ms, 24 * hour).or_else("60s").omitted(Omit::from_hash),
    group<RunSpec, seed_keys>("seeds",
        "seeds of `run` without --seeds; the first ones of a campaign").omitted(Omit::from_hash),
    key<RunSpec>("variation", text, "how a stored run differs from that of its seed")
        .read_by(read_steps_of_variation).written_by(write_steps_of_variation),
};

constexpr Key<RunSpec> seed_rows[] = {
    key<&RunSpec::seed_count>("count", integer, "number of seeds")
        .range(1, 1'000'000'000).written_if(counts_seeds),
    key<RunSpec>("list", list, "list of seeds").read_by(read_seed_list).written_by(write_seed_list),
};

constexpr Key<ExpectSpec> expect_rows[] = {
    key<&ExpectSpec::holds>("holds", texts, "properties or groups that this scenario tests")
        .written_if(expects<ExpectSpec::Kind::holds>),
    key<&ExpectSpec::violates>("violates", text, "the property that must be violated")
        .read_by(read_violates).written_if(expects<ExpectSpec::Kind::violates>),
    key<ExpectSpec>("voids", word, "why every run must be void")
        .of("start_failed fault_without_effect fault_refused probe_not_reached broken_accounting")
        .read_by(read_voids).written_by(write_voids).written_if(expects<ExpectSpec::Kind::voids>),
    group<ExpectSpec, share_keys>("in_seeds",
        "share of the seeds that must find the violation; default: all")
        .written_if(may_write_share),
    key<&ExpectSpec::reaches>("reaches", texts, "probes that every run must reach"),
    key<&ExpectSpec::sometimes>("sometimes", texts,
        "probes or judge notes that at least one seed must reach"),
    key<&ExpectSpec::max_ack_gap>("max_ack_gap", duration,
        "longest time for which a partition may leave its producers without an acknowledgement")
        .range(ms, 24 * hour),
    objects<&ExpectSpec::that, expectation_keys, as_lines>("that",
        "conditions on measurements and on the state; a text alone stands for at_end. "
        "`scenario doc measurements` lists them").read_by(read_expectations),
};

constexpr Key<ExpectSpec> share_rows[] = {
    key<&ExpectSpec::in_seeds_at_least_ppb>("at_least", probability, "minimum share of the seeds")
        .range(0, 1'000'000'000).needed(),
    key<&ExpectSpec::in_seeds_of>("of", integer, "number of seeds, used without --seeds")
        .range(1, 1'000'000'000)
        .written_if([](const Writing&, const ExpectSpec& spec) { return spec.in_seeds_of > 0; }),
};

constexpr Key<Regression> regression_rows[] = {
    key<Regression>("seed", seed, "the seed")
        .needed().read_by(read_failed_seed).written_by(write_failed_seed),
    key<&Regression::violated>("violated", text,
        "what the seed violated: a property, a check id or an anomaly code"),
    key<&Regression::signature>("signature", text, "signature of the failure, as printed"),
    key<&Regression::commit>("commit", text, "commit at which it failed"),
    key<&Regression::issue>("issue", text, "issue that reports it"),
    key<&Regression::found>("found", text, "date of the failure, such as 2026-03-02"),
    key<Regression>("repro", text, "path of a pinned file, relative to this file")
        .read_by(read_repro).written_by(write_repro),
};
// clang-format on

}  // namespace

constexpr Table<RunSpec> run_keys{"run", run_rows};
constexpr Table<RunSpec> seed_keys{"run.seeds", seed_rows};
constexpr Table<ExpectSpec> expect_keys{"expect", expect_rows, check_one_expectation};
constexpr Table<ExpectSpec> share_keys{"expect.in_seeds", share_rows};
constexpr Table<Regression> regression_keys{"regressions[]", regression_rows};

}  // namespace brokersim::key_tables
