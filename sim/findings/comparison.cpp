// Tells a failure that is gone from one that has changed, and both from nondeterminism.
#include "sim/findings/comparison.h"

#include "faults/fault.h"
#include "sim/findings/run_text.h"
#include "sim/planted/source_id.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

/// Names the faults that took effect in the recorded run, and did not now.
std::string effects_text(const reports::Repro& then, const std::vector<std::string>& effective) {
    constexpr std::size_t named_max = 5;
    std::vector<std::string> missed;
    for (const reports::Repro::FaultRow& fault : then.faults) {
        if (fault.fate == fate_text(ElementFate::effective) &&
            !std::ranges::contains(effective, fault.id)) {
            missed.push_back(fault.id);
        }
    }
    std::size_t const count = missed.size();
    missed.resize(std::min(count, named_max));
    return count == 0 ? "and its faults took effect"
                      : fmt::format("but {} of its faults no longer took effect ({}{})", count,
                                    fmt::join(missed, ", "), count > named_max ? ", .." : "");
}

}  // namespace

Comparison compare_with_record(const reports::Repro& then, const reports::SeedResult& now,
                               const std::vector<std::string>& effective,
                               const std::string& place) {
    bool const fails = now.verdict == "fail";
    bool const passes = now.verdict == "pass";
    bool const have_hashes = then.trace_hash != 0 && now.trace_hash != 0;
    // A recorded crash must recur if the sources are the same. A recorded hang need not, because
    // CPU time depends on the machine.
    bool const has_lost_crash = !fails && std::ranges::contains(then.violated, "CRASH");
    std::string const diverged = place.empty() ? "" : ", diverged " + place;

    Comparison result{.code = fails    ? ExitCode::finding
                              : passes ? ExitCode::ok
                                       : ExitCode::inconclusive,
                      .is_same_failure = fails && now.signature == then.signature};
    if (have_hashes && now.trace_hash == then.trace_hash && now.events == then.events) {
        result.text =
            fmt::format("identical: {} events, hash {:016x}\n", now.events, now.trace_hash);
    } else if (then.source == source_id().source && (have_hashes || has_lost_crash)) {
        result = {
            ExitCode::nondeterminism, false,
            fmt::format("not deterministic: same source, same seed, but now the run ends: {}, "
                        "with another hash{}\n",
                        now.verdict, diverged)};
    } else if (result.is_same_failure) {
        result.text = fmt::format("same failure{}\n", diverged);
    } else if (fails) {
        result.text = fmt::format("gone, another failure: {}{}\n", now.signature, diverged);
    } else if (passes) {
        result.text =
            fmt::format("gone: the run passes, {}{}\n", effects_text(then, effective), diverged);
    } else {
        result.text =
            fmt::format("gone, but {}: the run proves nothing{}\n", now.verdict, diverged);
    }
    return result;
}

}  // namespace brokersim
