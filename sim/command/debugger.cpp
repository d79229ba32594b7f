// Chooses the program, and writes the commands with which gdb starts.
#include "sim/command/debugger.h"

#include "files/escape.h"
#include "files/installation.h"
#include "sim/command/replay_log.h"
#include "sim/findings/run_text.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/own_executable.h"
#include "sim/process/print.h"

#include <fmt/format.h>

#include <sys/mman.h>
#include <unistd.h>

namespace brokersim {
namespace {

std::string program_for(const Subject& subject) {
    std::string const bug = mutant_name(subject.scenario.plant);
    if (std::optional<PatchFile> const patch = subject.patch()) {
        return build_patched(*patch, BuiltFor::debugger);
    }
    if (!bug.empty() && can_build_mutants()) {
        return build_patched(
            read_patch(fmt::format("{}/faults/mutants/{}.patch", shared_files(), bug),
                       Origin::catalogue),
            BuiltFor::debugger);
    }
    return subject.scenario.system == nullptr ? program_for_debugger() : own_executable();
}

}  // namespace

void debug_at(const Subject& subject, const std::string& typed) {
    std::uint64_t fail = subject.repro ? subject.repro->failed_at : 0;
    if (fail == 0 && typed.contains("FAIL")) {
        if (subject.is_unseen() || !subject.scenario.plant.empty()) {
            fail_with(ExitCode::usage,
                      "--debug {}: name the event by its number, which `replay` prints", typed);
        }
        fail = failed_at(run_subject(subject));
    }
    std::uint64_t const event = std::max<std::uint64_t>(parse_event(typed, fail).value_or(0), 1);
    std::string const program = program_for(subject);
    // gdb passes the words of `run` to a shell, and takes those of `eval` as a format.
    std::string replay;
    for (char const c : fmt::format("replay {} --seed {} --break-at", shell_quoted(subject.name),
                                    seed_text(subject.seed))) {
        replay += c == '%' ? "%" : c == '"' || c == '\\' ? "\\" : "";
        replay += c;
    }
    // The program raises SIGTRAP before the event. A process handles it in its next step or start.
    auto const for_each_entry = [&](std::string_view command) {
        return subject.scenario.system == nullptr
                   ? fmt::format("  {0} broker::Node::step\n  {0} broker::Node::boot_each\n",
                                 command)
                   : fmt::format("  {} brokersim::SystemNodes::step\n", command);
    };
    std::string const script = fmt::format(
        R"(set confirm off
define event
  set $event = $arg0
  eval "run {} %d", $event
{}  continue
{}end
define back
  event $event-1
end
event {}
)",
        replay, for_each_entry("break"), for_each_entry("clear"), event);
    int const commands = memfd_create("commands", 0);
    if (commands < 0 || ::write(commands, script.data(), script.size()) != std::ssize(script)) {
        fail_with(ExitCode::environment, "cannot pass the commands to gdb");
    }
    say("gdb stops in the step of event {}; `back` replays to the event before, `event N` to any\n",
        event);
    std::vector<std::string> words = {"gdb", "-q", "-x", fmt::format("/dev/fd/{}", commands),
                                      program};
    if (!shared_files().empty()) {
        words.push_back("--directory=" + shared_files());
    }
    become_executable("/usr/bin/env", words);
    fail_with(ExitCode::environment, "cannot start gdb");
}

}  // namespace brokersim
