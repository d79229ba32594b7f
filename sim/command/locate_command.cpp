// `brokersim locate`: prints which code ran before failures and rarely otherwise.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "files/output.h"
#include "files/write_file.h"
#include "reports/results/groups.h"
#include "sim/command/command_line.h"
#include "sim/coverage/coverage.h"
#include "sim/findings/bundle.h"
#include "sim/locate/locate.h"
#include "sim/process/print.h"
#include "sim/process/stop_signal.h"
#include "sim/selection/expectations.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {
namespace {

struct LocateCommand {
    SubjectWords subject;       // the seed of a scenario is the first to run
    std::uint64_t seeds = 300;  // runs in which to look for more failures
    std::uint64_t shown = 10;
};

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
    if (command.subject.seed || !subject.folder.empty()) {
        seeds.push_back(subject.seed);
    }
    std::vector<std::uint64_t> const more = seeds_of(subject.scenario, std::nullopt, command.seeds);
    seeds.insert(seeds.end(), more.begin(), more.end());
    return seeds;
}

ExitCode locate_in(const Subject& subject, const LocateCommand& command) {
    StopSignal const stop;
    Located const located = locate(subject, seeds_for(subject, command), stop);
    if (stop.asked()) {
        return stop.exit_code();
    }
    if (located.failures == 0) {
        fail_with(ExitCode::nothing_ran, "none of {} runs fails", located.runs);
    }
    bool const is_other =
        ((command.subject.seed || subject.repro) && located.seed != subject.seed) ||
        (subject.repro && located.group != reports::group_of(subject.repro->signature));
    if (is_other) {
        warn(
            "the named failure does not occur in this build; the suspects "
            "are those of seed {:#018x}",
            located.seed);
    } else if (!subject.folder.empty()) {
        std::string const path = std::filesystem::path{subject.folder} / suspects_file;
        require_written(write_file(path, text_of(located, command.shown)), path);
    }
    if (command.subject.json) {
        print_json_line(json_of(located, command.shown));
    } else {
        print_text(text_of(located, command.shown));
    }
    return ExitCode::ok;
}

}  // namespace

void add_locate_command(CommandLine& line) {
    static LocateCommand locate;
    CLI::App& command =
        line.add("locate", "rank the functions of the broker that probably hold the bug", [&] {
            SubjectWords words = locate.subject;
            if (!has_coverage()) {
                fail_with(ExitCode::unsupported,
                          "this build does not report which code runs; in a checkout:\n    ./dev "
                          "locate {}",
                          shell_quoted(words.name));
            }
            // A scenario needs a seed to be a subject, but any will do.
            words.seed = is_bundle(words.name) ? words.seed : words.seed.value_or(0);
            return observe(words, line.arguments,
                           [](const Subject& subject) { return locate_in(subject, locate); });
        });
    add_subject(command, locate.subject,
                "a bundle (folder or repro.json), or a scenario, whose --seed runs first; needs "
                "the build of `./dev locate`");
    command
        .add_option("--seeds", locate.seeds,
                    "runs in which to find more failures of the same kind (default 300)")
        ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{1'000'000}));
    command.add_option("--top", locate.shown, "functions to print (default 10)");
    command.add_flag("--json", locate.subject.json, "one JSON object on stdout");
}

}  // namespace brokersim
