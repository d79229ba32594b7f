// Compares only signatures, because a run that hangs or crashes has no trace hash.
#include "sim/command/replay_unseen.h"

#include "files/output.h"
#include "reports/results/merge.h"
#include "sim/command/run_command.h"
#include "sim/harness/run_alone.h"
#include "sim/harness/scenario_files.h"
#include "sim/planted/source_id.h"
#include "sim/process/own_executable.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

void tell_unmet_options(const Subject& subject, const ReplayCommand& command) {
    const ReplayCommand::EventWords& words = command.words;
    if (command.log != LogKind::none || command.inevitable ||
        !(words.until + words.break_at + words.branch_at).empty()) {
        say("brokersim: this run does not reach its end; to look at it, use --log full --until N, "
            "--break-at N or --branch-at N, with the number of an earlier event and no --filter\n");
        say(subject.has_crashed()
                ? "  of a crash, name the scenario and its seed instead of the bundle\n"
                : "");
    }
}

ExitCode compare_ends(const Subject& subject, reports::SeedResult now,
                      const ReplayCommand& command) {
    const reports::Repro& then = *subject.repro;
    now.scenario = subject.scenario.name;
    now.scenario_hash = fmt::format("{:016x}", subject.scenario.hash);
    now.seed = subject.seed;
    if (command.json) {
        print_json_line(reports::to_json(now));
    }
    if (now.verdict == "fail") {
        bool const same = now.signature == then.signature;
        say(fmt::format("{}: {}\n  {}\n", same ? "same failure" : "gone, another failure",
                        now.signature, now.summary));
        if (reports::is_unseen(now)) {
            tell_unmet_options(subject, command);
        }
        return same || !command.bisect ? ExitCode::finding : ExitCode::cannot_judge;
    }
    // A recorded crash must recur if the sources are the same. A recorded hang need not, because
    // CPU time depends on the machine.
    if (subject.has_crashed() && then.source == source_id().source) {
        say(
            fmt::format("not deterministic: same source, same seed, recorded: {}; now the run "
                        "ends: {}\n",
                        then.signature, now.verdict));
        return command.bisect ? ExitCode::cannot_judge : ExitCode::nondeterminism;
    }
    say(fmt::format("gone: the run ends: {}\n", now.verdict));
    bool const proves = now.verdict == "pass";
    return proves ? ExitCode::ok : command.bisect ? ExitCode::cannot_judge : ExitCode::inconclusive;
}

}  // namespace

ExitCode replay_unseen(const Subject& subject, const ReplayCommand& command) {
    auto const now =
        run_alone(own_executable(), subject.name, subject.scenario.run.wall_limit.nanoseconds());
    if (!now) {
        say(fmt::format("brokersim: {}\n", now.error()));
        return command.bisect ? ExitCode::cannot_judge : ExitCode::environment;
    }
    return compare_ends(subject, *now, command);
}

ExitCode replay_hung(const Subject& subject, const ReplayCommand& command, const Hang& hang) {
    if (subject.repro) {
        return compare_ends(subject, hung_seed(hang), command);
    }
    report_hang({.json = command.json}, with_children(subject.name).front(), subject.scenario,
                hang);
    tell_unmet_options(subject, command);
    return ExitCode::finding;
}

}  // namespace brokersim
