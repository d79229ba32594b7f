// Compares runs event by event.
#include "sim/command/replay_comparison.h"

#include "files/text_input.h"
#include "sim/engine/work_text.h"
#include "sim/harness/event_log.h"
#include "sim/harness/run_text.h"
#include "sim/planted/source_id.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

std::string side(std::string_view who, const std::vector<reports::EventMark>& marks,
                 std::uint64_t event) {
    if (event == 0 || event > marks.size()) {
        return fmt::format("  {:<9} the run has no event {}\n", who, event);
    }
    const reports::EventMark& mark = marks[event - 1];
    return fmt::format("  {:<9} {:>12}  {}  (state {:08x})\n", who,
                       reports::seconds_text(mark.time_ns), work_text(mark.kind, mark.target),
                       mark.state);
}

/// The first event at which two runs differ in state hash, time or kind; 0: no difference.
std::uint64_t first_difference(const std::vector<reports::EventMark>& a,
                               const std::vector<reports::EventMark>& b) {
    std::size_t const both = std::min(a.size(), b.size());
    for (std::size_t i = 0; i < both; ++i) {
        if (a[i].state != b[i].state || a[i].time_ns != b[i].time_ns || a[i].kind != b[i].kind) {
            return i + 1;
        }
    }
    return a.size() == b.size() ? 0 : both + 1;
}

std::vector<reports::EventMark> recorded_marks(const Subject& subject) {
    return reports::decode_marks(read_bytes(subject.folder + "/trace.hash").value_or(""));
}

/// Where a run diverged from the recorded one.
struct Divergence {
    std::string place;  // such as "at event 7"
    std::string sides;  // two lines: that event in each run
};

/// Finds where the run diverged. Without trace.hash, as in a pin, the checkpoints of repro.json
/// give only a range of events.
Divergence divergence(const Subject& subject, const Marked& now) {
    std::vector<reports::EventMark> const recorded = recorded_marks(subject);
    if (std::uint64_t const event = recorded.empty() ? 0 : first_difference(recorded, now.marks)) {
        return {fmt::format("at event {}", event),
                side("recorded", recorded, event) + side("now", now.marks, event)};
    }
    const std::vector<std::uint64_t>& then = subject.repro->checkpoints;
    auto const equal = std::ranges::mismatch(then, now.result.checkpoints).in1 - then.begin();
    std::uint64_t const before = static_cast<std::uint64_t>(equal) * Trace::checkpoint_every;
    return {fmt::format("between events {} and {}", before + 1, before + Trace::checkpoint_every),
            "  trace.hash does not name the exact event\n"};
}

/// The ids of the faults that took effect in the recorded run, and did not now.
std::vector<std::string> faults_missed(const reports::Repro& then, const RunResult& now) {
    std::vector<std::string> ids;
    for (const reports::Repro::FaultRow& fault : then.faults) {
        auto const again = std::ranges::find(now.faults, fault.id, &FaultLine::id);
        if (fault.fate == fate_text(ElementFate::effective) &&
            (again == now.faults.end() || again->fate != ElementFate::effective)) {
            ids.push_back(fault.id);
        }
    }
    return ids;
}

std::string effects_text(std::vector<std::string> missed) {
    constexpr std::size_t named_max = 5;
    std::size_t const count = missed.size();
    missed.resize(std::min(count, named_max));
    return count == 0 ? "and its faults took effect"
                      : fmt::format("but {} of its faults no longer took effect ({}{})", count,
                                    fmt::join(missed, ", "), count > named_max ? ", .." : "");
}

ExitCode code_of(RunVerdict verdict) {
    switch (verdict) {
        case RunVerdict::pass:
            return ExitCode::ok;
        case RunVerdict::fail:
            return ExitCode::finding;
        case RunVerdict::inconclusive:
        case RunVerdict::void_run:
            return ExitCode::inconclusive;
    }
    return ExitCode::internal;
}

}  // namespace

Marked run_marked(const Subject& subject) {
    EventLog events;
    RunOptions options;
    options.observer = &events;
    options.keep_states = true;
    options.states_max = EventLog::states_max;
    options.full_report = true;
    options.find_needed_faults = true;
    options.plan = subject.recorded_plan();
    Marked marked{run_subject(subject, options), {}};
    marked.marks = events.with_states(marked.result.states);
    return marked;
}

Comparison compare_with_record(const Subject& subject, const Marked& now) {
    const reports::Repro& then = *subject.repro;
    const RunResult& result = now.result;
    if (result.trace_hash == then.trace_hash && result.events == then.events) {
        return {code_of(result.verdict), fmt::format("identical: {} events, hash {:016x}\n",
                                                     result.events, result.trace_hash)};
    }
    auto const [place, sides] = divergence(subject, now);
    if (then.source == source_id().source) {
        return {ExitCode::nondeterminism,
                fmt::format("not deterministic {}: same source, same seed, other hash\n{}", place,
                            sides)};
    }
    if (result.verdict == RunVerdict::fail && result.signature == then.signature) {
        return {ExitCode::finding, fmt::format("same failure, diverged {}\n{}", place, sides)};
    }
    if (result.verdict == RunVerdict::fail) {
        return {ExitCode::finding, fmt::format("gone, another failure: {}  (diverged {})\n{}",
                                               result.signature, place, sides)};
    }
    if (result.verdict == RunVerdict::pass) {
        return {ExitCode::ok, fmt::format("gone: the run passes, {}; diverged {}\n{}",
                                          effects_text(faults_missed(then, result)), place, sides)};
    }
    return {ExitCode::inconclusive,
            fmt::format("gone, but {}: the run proves nothing; diverged {}\n{}",
                        name_of(result.verdict), place, sides)};
}

Comparison compare_with_itself(const Subject& subject, const Marked& now) {
    Marked const again = run_marked(subject);
    if (again.result.trace_hash == now.result.trace_hash &&
        again.result.events == now.result.events) {
        return {code_of(now.result.verdict), fmt::format("identical: {} events, hash {:016x}\n",
                                                         now.result.events, now.result.trace_hash)};
    }
    std::uint64_t const event = first_difference(now.marks, again.marks);
    return {ExitCode::nondeterminism, fmt::format("not deterministic at event {}\n", event) +
                                          side("first", now.marks, event) +
                                          side("second", again.marks, event)};
}

}  // namespace brokersim
