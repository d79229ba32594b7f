// Prints which code ran before failures and rarely otherwise.
#include "sim/command/locate_command.h"

#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/write_file.h"
#include "reports/results/groups.h"
#include "sim/command/run_command.h"
#include "sim/coverage/coverage.h"
#include "sim/harness/bundle.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/scenario_runs.h"
#include "sim/harness/subject.h"
#include "sim/locate/locate.h"
#include "sim/process/stop_signal.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace brokersim {
namespace {

std::string text_of(const Located& located, std::uint64_t shown) {
    std::string text = fmt::format(
        "{} failures like {} in {} runs\n"
        "functions of the broker that ran shortly before them and rarely do otherwise, with their "
        "most suspicious line\n"
        "(a bug in code that always runs does not stand out):\n",
        located.failures, located.group, located.runs);
    for (std::size_t i = 0; i < std::min<std::size_t>(located.functions.size(), shown); ++i) {
        const CodePlace& place = located.functions[i].place;
        broker::append_text(text, "{:>4}  {:<52} {}:{}\n", i + 1, place.function, place.file,
                            place.line);
    }
    return text;
}

std::string json_of(const Located& located, std::uint64_t shown) {
    std::string functions;
    for (std::size_t i = 0; i < std::min<std::size_t>(located.functions.size(), shown); ++i) {
        const SuspectFunction& each = located.functions[i];
        broker::append_text(functions, R"({}{{"function":{},"file":{},"line":{},"bits":{:.2f}}})",
                            i == 0 ? "" : ",", json_quoted(each.place.function),
                            json_quoted(each.place.file), each.place.line, each.bits);
    }
    return fmt::format(
        R"({{"v":1,"type":"located","group":{},"seed":"{:#018x}","failures":{},"runs":{},)"
        R"("functions":[{}]}})",
        json_quoted(located.group), located.seed, located.failures, located.runs, functions);
}

/// The seeds to run: the one that the command names, then more seeds of its scenario.
std::vector<std::uint64_t> seeds_for(const Subject& subject, const LocateCommand& command) {
    std::vector<std::uint64_t> seeds;
    if (command.seed || !subject.folder.empty()) {
        seeds.push_back(subject.seed);
    }
    std::vector<std::uint64_t> const more = seeds_of(subject.scenario, std::nullopt, command.seeds);
    seeds.insert(seeds.end(), more.begin(), more.end());
    return seeds;
}

ExitCode locate_in(const Subject& subject, const LocateCommand& command) {
    StopSignal const stop;
    LocateOptions options;
    options.seeds = seeds_for(subject, command);
    options.run = [&](std::uint64_t seed, const RunOptions& run) {
        return run_timed(subject.scenario, seed, run, {.stop = &stop});
    };
    options.stops = [&] { return stop.asked(); };
    options.plan = subject.recorded_plan();
    std::expected<Located, std::string> const located = locate(options);
    if (!located) {
        say(fmt::format("brokersim: {}\n", located.error()));
        return ExitCode::environment;
    }
    if (stop.asked()) {
        return stop.exit_code();
    }
    if (located->failures == 0) {
        say(fmt::format("brokersim: none of {} runs fails\n", located->runs));
        return ExitCode::nothing_ran;
    }
    bool const is_other =
        ((command.seed || subject.repro) && located->seed != subject.seed) ||
        (subject.repro && located->group != reports::group_of(subject.repro->signature));
    if (is_other) {
        say(
            fmt::format("brokersim: the named failure does not occur in this build; the suspects "
                        "are those of seed {:#018x}\n",
                        located->seed));
    } else if (!subject.folder.empty()) {
        std::filesystem::path const path = std::filesystem::path{subject.folder} / suspects_file;
        if (auto const written = write_file(path.string(), text_of(*located, command.shown));
            !written) {
            say(fmt::format("brokersim: cannot write {}: {}\n", path.string(), written.error()));
            return ExitCode::environment;
        }
    }
    if (command.json) {
        print_json_line(json_of(*located, command.shown));
    } else {
        print_text(text_of(*located, command.shown));
    }
    return ExitCode::ok;
}

}  // namespace

ExitCode locate_command(const LocateCommand& command, const std::vector<std::string>& arguments) {
    if (!has_coverage()) {
        say(
            fmt::format("brokersim: this build does not report which code runs; in a checkout:\n"
                        "    ./dev locate {}\n",
                        shell_quoted(command.subject)));
        return ExitCode::unsupported;
    }
    // find_watched() needs a seed for a scenario, but any will do.
    bool const needs_seed = !is_bundle(command.subject);
    std::expected<Subject, ExitCode> const subject =
        find_watched(command.subject, needs_seed ? command.seed.value_or(0) : command.seed,
                     command.json, arguments);
    if (!subject) {
        return subject.error();
    }
    std::string const path =
        subject->folder.empty() ? subject->name : subject->folder + "/scenario.json";
    return supervise(
        [&] { return locate_in(*subject, command); },
        [&](const Hang& hang) { return report_hang({}, path, subject->scenario, hang); });
}

}  // namespace brokersim
