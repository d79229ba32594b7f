// The keys of run, expect and regressions, and of distributions. Times are in nanoseconds, sizes in
// bytes.
#include "scenarios/src/format/key_row.h"
#include "scenarios/src/format/key_sections.h"

namespace brokersim {
namespace {

using namespace key_row;
using enum ValueType;

// clang-format off
constexpr Row table[] = {
    key("run", "warm_up", duration, "length of the warm-up before the run phase, without faults")
        .range(0, 10 * minute).or_else("2s").drawn(),
    key("run", "virtual_time", duration, "length of the run phase")
        .range(ms, 24 * hour).or_else("10s").drawn(),
    key("run", "settle", auto_or_duration,
        "time to recover after the faults; auto: derived from timeouts and sizes")
        .range(0, 24 * hour).or_else("auto"),
    key("run", "max_events", integer, "maximum events of a run; then it is cut off")
        .range(1, 1'000'000'000'000).or_else("20000000"),
    key("run", "wall_limit", duration, "maximum processor time of a run; then it is cut off")
        .range(ms, 24 * hour).or_else("60s"),
    key("run", "seeds", object, "seeds of `run` without --seeds; the first ones of a campaign"),
    key("run", "comment", any, "free text, ignored"),

    key("run.seeds", "count", integer, "number of seeds").range(1, 1'000'000'000),
    key("run.seeds", "list", list, "list of seeds"),
    key("run.seeds", "comment", any, "free text, ignored"),

    key("expect", "holds", texts, "properties or groups that this scenario tests"),
    key("expect", "violates", text, "the property that must be violated"),
    key("expect", "voids", word, "why every run must be void")
        .of("start_failed fault_without_effect fault_refused probe_not_reached broken_accounting"),
    key("expect", "in_seeds", object,
        "share of the seeds that must find the violation; default: all"),
    key("expect", "reaches", texts, "probes that every run must reach"),
    key("expect", "sometimes", texts, "probes or judge notes that at least one seed must reach"),
    key("expect", "comment", any, "free text, ignored"),

    key("expect.in_seeds", "at_least", probability, "minimum share of the seeds")
        .range(0, 1'000'000'000).needed(),
    key("expect.in_seeds", "of", integer, "number of seeds, used without --seeds")
        .range(1, 1'000'000'000),
    key("expect.in_seeds", "comment", any, "free text, ignored"),

    key("regressions[]", "seed", seed, "the seed").needed(),
    key("regressions[]", "violated", text,
        "what the seed violated: a property, a check id or an anomaly code"),
    key("regressions[]", "signature", text, "signature of the failure, as printed"),
    key("regressions[]", "commit", text, "commit at which it failed"),
    key("regressions[]", "issue", text, "issue that reports it"),
    key("regressions[]", "found", text, "date of the failure, such as 2026-03-02"),
    key("regressions[]", "repro", text, "path of a pinned file, relative to this file"),
    key("regressions[]", "comment", any, "free text, ignored"),

    key("distribution", "uniform", list, "[low, high], both inclusive"),
    key("distribution", "log_uniform", list,
        "[low, high]: each number of binary digits is equally likely, so [512, 1024] is 1024 "
        "in half of the draws"),
    key("distribution", "exponential", object, "exponential distribution with mean and max"),
    key("distribution", "choice", list, "one of these values"),
    key("distribution", "weights", list, "weights of the values of choice"),
    key("distribution", "comment", any, "free text, ignored"),

    key("exponential", "mean", any, "mean").needed(),
    key("exponential", "max", any,
        "upper limit; default: ten times the mean. No draw exceeds 6.24 times the mean"),
    key("exponential", "comment", any, "free text, ignored"),
};
// clang-format on

constexpr auto rows = plain(table);

}  // namespace

std::span<const KeyRow> run_keys() {
    return rows;
}

}  // namespace brokersim
