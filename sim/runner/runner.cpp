// Connects the protocol with the workers, and shows the progress.
#include "sim/runner/runner.h"

#include "sim/findings/bundle.h"
#include "sim/findings/run_text.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/print.h"
#include "sim/process/worker_count.h"
#include "sim/runner/protocol.h"

#include <fmt/format.h>

#include <unistd.h>

namespace brokersim {
namespace {

sigset_t progress_signal() {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGUSR1);
    return set;
}

bool take_progress_signal() {
    sigset_t const set = progress_signal();
    timespec const at_once{};
    return sigtimedwait(&set, nullptr, &at_once) > 0;
}

}  // namespace

void hold_progress_signal() {
    sigset_t const set = progress_signal();
    sigprocmask(SIG_BLOCK, &set, nullptr);
}
RunnerOptions RunnerOptions::limited() const {
    return {jobs, timeout_ns.value_or(60 * second_ns), memory_mib.value_or(default_worker_mib),
            progress};
}

std::uint32_t RunnerOptions::workers() const {
    return jobs > 0 ? jobs : count_workers(memory_mib.value_or(0)).workers;
}

Runner::Runner(RunnerOptions options, const StopSignal* stop, std::int64_t grace_ns)
    : options_{std::move(options)},
      stop_{stop},
      grace_ns_{grace_ns},
      workers_{options_.workers(), options_.memory_mib.value_or(0),
               [this](const std::string& line) { return own_.serve(line); }} {
    hold_progress_signal();
    if (options_.progress == "auto") {
        options_.progress = isatty(STDERR_FILENO) == 1 ? "bar" : "lines";
    }
}

Call Runner::call(const SeedRequest& request) const {
    // The report of a failure plays its run several times.
    SeedRequest limited = request;
    limited.cpu_limit_ns = request.explains ? 0 : options_.timeout_ns.value_or(0);
    return {encode(limited), request.executable, limited.cpu_limit_ns, request.is_perturbed};
}

SeedOutcome Runner::outcome(const SeedRequest& request, const Call& answered) {
    if (answered.answer) {
        return decode_outcome(*answered.answer);
    }
    const ProcessEnd& end = answered.answer.error();
    SeedOutcome outcome;
    if (end.kind != ProcessEnd::Kind::trouble) {
        const Scenario& scenario = own_.scenario_of(request);
        outcome = outcome_of(request, scenario, lost_run(scenario, request.seed, end));
    }
    outcome.end = end;
    return outcome;
}

bool Runner::tick(const std::function<std::string()>& describe) {
    std::int64_t const now_ns = wall_clock_ns();
    bool const is_bar = options_.progress == "bar";
    bool const is_due = options_.progress != "none" &&
                        now_ns - shown_ns_ >= (is_bar ? second_ns / 2 : 30 * second_ns);
    if (take_progress_signal() || is_due) {
        shown_ns_ = now_ns;
        is_bar ? show_bar(describe()) : say(describe() + "\n");
    }
    if (!stopped_ns_ && stop_ != nullptr && stop_->asked()) {
        stopped_ns_ = now_ns;
    }
    return !stopped_ns_ || now_ns - *stopped_ns_ < grace_ns_;
}

void Runner::run(const std::function<std::optional<Job>()>& next_job,
                 const std::function<std::string()>& describe,
                 const std::function<bool()>& goes_on) {
    workers_.run([&] { return stopped_ns_ ? std::nullopt : next_job(); },
                 [&] { return goes_on() && tick(describe); });
    show_bar("");
}

void Runner::in_order(const std::string& label, std::uint64_t count,
                      const std::function<SeedRequest(std::uint64_t)>& request_at,
                      const std::function<bool(std::uint64_t, SeedOutcome&)>& take) {
    std::uint64_t done = 0;
    workers_.in_order(
        count, [&](std::uint64_t place) { return call(request_at(place)); },
        [&](std::uint64_t place, Call& answered) {
            SeedOutcome one = outcome(request_at(place), answered);
            ++done;
            return take(place, one);
        },
        [&] {
            return tick([&] { return fmt::format("{}: {} of {} seeds", label, done, count); });
        });
    show_bar("");
}

SeedOutcome Runner::play(const SeedRequest& request) {
    SeedOutcome played;
    workers_.in_order(
        1, [&](std::uint64_t) { return call(request); },
        [&](std::uint64_t, Call& answered) {
            played = outcome(request, answered);
            return true;
        },
        [] { return true; });
    return played;
}

SeedOutcome Runner::report(SeedRequest request, SeedOutcome first, const std::string& bundles) {
    if (first.result.verdict != "fail") {
        return first;
    }
    if (first.result.trace_hash == 0) {  // it would crash or hang again
        if (!bundles.empty() && request.patch.empty()) {
            BundleOf const of{own_.scenario_of(request), request.path, request.seed};
            first.bundle_error =
                write_unseen_bundle(bundles, of, first.result, source_id()).error_or("");
        }
        return first;
    }
    request.wanted = {.text = true};
    request.explains = true;
    request.bundles = bundles;
    request.wall_ns = first.result.wall_ns;
    SeedOutcome again = play(request);
    if (again.end) {
        first.bundle_error = again.end->text;
    }
    // A system that is not deterministic may play another run, and even pass.
    bool const repeats = !again.end && again.result.violated == first.result.violated;
    return repeats ? again : first;
}

std::optional<SeedRequest> request_for(const LoadedScenario& loaded) {
    SeedRequest request{
        .path = loaded.path, .bug = mutant_name(loaded.scenario.plant), .patch = loaded.patch};
    if (!loaded.patch.empty()) {
        // A command has only one patch.
        static std::string const patched = build_patched(read_patch(loaded.patch, Origin::outside));
        request.executable = patched;
    } else if (std::optional<std::string> program = program_for(loaded.scenario)) {
        request.executable = std::move(*program);
    } else {
        return std::nullopt;
    }
    return request;
}

void require_result(const SeedRequest& request, const SeedOutcome& outcome) {
    if (outcome.is_trouble() ||
        (outcome.end &&
         outcome.end->cause == fmt::format("exit.{}", static_cast<int>(ExitCode::internal)))) {
        fail_with(outcome.is_trouble() ? ExitCode::environment : ExitCode::internal, "{}: {}",
                  typed_run(request.path, request.seed), outcome.end->text);
    }
}

}  // namespace brokersim
