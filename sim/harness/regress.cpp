// Replays each pinned failure in a process of its own, with the replay command.
#include "sim/harness/regress.h"

#include "files/escape.h"
#include "files/folder_walk.h"
#include "files/installation.h"
#include "files/json_text.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/bundle.h"
#include "scenarios/parser.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/subject.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/own_executable.h"
#include "sim/process/run_program.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace brokersim {
namespace {

namespace files = std::filesystem;

/// Adds an entry to the front of `regressions` in the text of a scenario file; keeps the rest as it
/// is.
std::string with_regression(std::string text, const std::string& entry) {
    constexpr std::string_view key = "\"regressions\"";
    constexpr std::string_view blanks = " \r\n\t";
    std::string const bare = blank_comments(text);
    auto const token_from = [&](std::size_t at) {
        return std::min(bare.find_first_not_of(blanks, at), bare.size());
    };
    for (std::size_t at = bare.find(key); at != std::string::npos; at = bare.find(key, at + 1)) {
        std::size_t const colon = token_from(at + key.size());
        std::size_t const open = token_from(colon + 1);
        // Without `: [` after it, "regressions" is a string value such as a tag, not the key.
        if (bare[colon] == ':' && bare[open] == '[') {
            std::size_t const next = text.find_first_not_of(blanks, open + 1);
            return text.replace(open + 1, next - open - 1,
                                entry + (bare[token_from(open + 1)] == ']' ? "" : ", "));
        }
    }
    std::size_t const end = bare.rfind('}');
    std::size_t const last =
        end == std::string::npos ? end : bare.find_last_not_of(blanks, end - 1);
    if (last == std::string::npos) {
        return text;
    }
    std::size_t const behind_comments = text.find_last_not_of(blanks, end - 1) + 1;
    text.replace(behind_comments, end - behind_comments, fmt::format("\n  {}: [{}]\n", key, entry));
    return text.insert(last + 1, ",");
}

/// Adds the pinned seed to the scenario's own file, so that `run` plays it first. If that file has
/// changed since the bundle was written, prints the entry to add instead.
void add_to_scenario(const reports::Repro& repro, const files::path& pinned) {
    std::string const path = split_child(repro.scenario_path).path;
    if (is_installed_file(path)) {
        return;  // never edit an installed scenario: other projects use it and lack this pin
    }
    std::string const beside =
        files::absolute(pinned)
            .lexically_normal()
            .lexically_relative(files::absolute(path).lexically_normal().parent_path())
            .generic_string();
    std::string const entry = fmt::format(
        R"({{"seed": "{:#x}", "signature": {}, "commit": {}, "repro": {}}})", repro.seed,
        json_quoted(repro.signature), json_quoted(repro.commit), json_quoted(beside));
    auto const old = read_text(path);
    if (old && blank_comments(old->text).find(json_quoted(beside)) != std::string::npos) {
        return;  // the scenario already lists this pin
    }
    bool const usable = old && !old->text.empty() && !old->form.compressed;
    std::string const changed = usable ? with_regression(old->text, entry) : "";
    bool const whole = usable && parse_scenario_text(path, changed).scenario;
    if (!whole) {
        say(fmt::format("{} has changed; if it still fails, add to its regressions:\n    {}\n",
                        path.empty() ? "the scenario" : path, entry));
    } else if (auto const written = write_file(path, encode(changed, old->form)); !written) {
        say(fmt::format("cannot write {}: {}; add to its regressions:\n    {}\n", path,
                        written.error(), entry));
    } else {
        say(fmt::format("added to {}\n", path));
    }
}

/// Chooses the file for a new pin. Different scenarios may share a name and a seed: every shrunk
/// one is called "shrunk".
files::path pin_path(const files::path& folder, const Subject& subject) {
    const reports::Repro& repro = *subject.repro;
    files::path usual = folder / fmt::format("{:016x}.repro.json", repro.seed);
    auto const text = read_text(usual.string());
    auto const earlier = reports::parse_repro(text ? text->text : "");
    if (!earlier || earlier->scenario_hash == repro.scenario_hash) {
        return usual;
    }
    return folder / fmt::format("{:016x}-{:016x}.repro.json", repro.seed, subject.scenario.hash);
}

ExitCode pin(const RegressCommand& command) {
    std::expected<Subject, ExitCode> const subject = find_subject(command.pin, std::nullopt, false);
    if (!subject) {
        return subject.error();
    }
    if (!subject->repro) {
        say(fmt::format("brokersim: {} is not a bundle\n", command.pin));
        return ExitCode::usage;
    }
    std::string scenario = subject->repro->scenario_name;
    std::replace_if(
        scenario.begin(), scenario.end(), [](char c) { return c == '@' || c == '/' || c == ','; },
        '-');
    files::path const folder = files::path{command.folder} / scenario;
    std::error_code error;
    files::create_directories(folder, error);
    files::path const path = pin_path(folder, *subject);
    auto const written = write_file(path.string(), reports::to_json(*subject->repro));
    if (!written) {
        say(fmt::format("brokersim: cannot write {}: {}\n", path.string(), written.error()));
        return ExitCode::environment;
    }
    say(fmt::format("pinned: {}\n", path.string()));
    if (files::equivalent(command.folder, RegressCommand{}.folder, error)) {
        add_to_scenario(*subject->repro, path);
    }
    return ExitCode::ok;
}

// Added to the exit code of a replay without --bisect, to tell it from that of the first replay.
constexpr int asked_again = 1000;

using Kind = reports::PinResult::Outcome;

struct Outcome {
    Kind kind = Kind::ok;
    const char* words = "";
};

/// The executable that replays a pin with this planted bug; empty if it cannot be built from the
/// current sources. An older executable would show only that the older checks found the bug.
std::string executable_for(const std::string& mutant) {
    if (mutant.empty()) {
        return own_executable();
    }
    build_mutants({mutant});
    return current_mutant(mutant);
}

/// Replays the pin at `path` with `replay --bisect`. If that cannot judge (125), replays it again
/// without --bisect for the exact exit code.
int replay_pin(const std::string& executable, const std::string& path) {
    int const code = run_executable(executable, {"replay", path, "--bisect"});
    return code == static_cast<int>(ExitCode::cannot_judge)
               ? run_captured({executable, "replay", path}).code + asked_again
               : code;
}

Outcome outcome_of(const Subject& subject, int code) {
    bool const planted = !subject.repro->mutant.empty();
    switch (code) {
        case asked_again + static_cast<int>(ExitCode::finding):
            return Outcome{Kind::failed, "IT FAILS IN ANOTHER WAY"};
        case asked_again + static_cast<int>(ExitCode::nondeterminism):
            return Outcome{Kind::differs, "NOT DETERMINISTIC"};
        case 0:
            return planted ? Outcome{Kind::failed, "the planted bug is no longer found"}
                           : Outcome{Kind::ok, "gone"};
        case 1:
            return planted ? Outcome{Kind::ok, "found, as planted"}
                           : Outcome{Kind::failed, "IT IS BACK"};
        case static_cast<int>(ExitCode::unsupported):
            return Outcome{Kind::ok, "skipped: its planted bug is not built"};
        case static_cast<int>(ExitCode::environment):
        case asked_again + static_cast<int>(ExitCode::environment):
            return Outcome{Kind::stale, reports::PinResult::machine_failed};
        default:
            return Outcome{Kind::stale, "stale: it no longer proves anything"};
    }
}

/// Whether the file may be a pin. An unreadable file counts as one, so that its replay reports it.
bool may_be_bundle(const files::path& path) {
    return is_bundle(path.string()) || (path.extension() == ".json" && !read_bytes(path.string()));
}

}  // namespace

std::vector<std::string> find_pins(const std::string& folder) {
    std::vector<std::string> pins;
    FolderWalk const walk = walk_folder(folder);
    walk.require_complete();
    for (const files::directory_entry& entry : walk.entries) {
        std::string const name = entry.path().filename().string();
        if (name.ends_with(".repro.json") ||
            (name.find("repro") != std::string::npos && may_be_bundle(entry.path()))) {
            pins.push_back(entry.path().string());
        }
    }
    std::sort(pins.begin(), pins.end());
    return pins;
}

bool is_pin_readable(const std::string& path) {
    return find_subject(path, std::nullopt, false).has_value();
}

bool are_pins_readable(const std::string& folder) {
    std::vector<std::string> const pins = find_pins(folder);
    // Reads every pin, so that all mistakes are reported at once.
    return std::count_if(pins.begin(), pins.end(), is_pin_readable) ==
           static_cast<std::ptrdiff_t>(pins.size());
}

std::vector<reports::PinResult> replay_pins(const std::vector<std::string>& paths,
                                            const StopSignal* stop) {
    std::vector<reports::PinResult> results;
    for (const std::string& path : paths) {
        std::expected<Subject, ExitCode> const subject = find_subject(path, std::nullopt, false);
        if (!subject) {
            results.push_back({path, Kind::stale, reports::PinResult::unreadable});
            continue;
        }
        int status = static_cast<int>(subject->repro->mutant.empty() ? ExitCode::environment
                                                                     : ExitCode::unsupported);
        std::string const executable = executable_for(subject->repro->mutant);
        if (!executable.empty()) {
            status = replay_pin(executable, path);
        }
        if (stop != nullptr && stop->asked()) {
            break;
        }
        Outcome const outcome = outcome_of(*subject, status);
        say(fmt::format("{:<60} {}\n", path, outcome.words));
        if (outcome.kind != Kind::ok) {
            say(fmt::format("    {} replay {}\n", program_call(), shell_quoted(path)));
        }
        results.push_back({path, outcome.kind, outcome.words});
    }
    return results;
}

ExitCode code_of(const std::vector<reports::PinResult>& pins) {
    constexpr std::array codes = {ExitCode::ok, ExitCode::inconclusive, ExitCode::finding,
                                  ExitCode::nondeterminism};
    ExitCode code = ExitCode::ok;
    for (const reports::PinResult& pin : pins) {
        code = worse(code, codes.at(static_cast<std::size_t>(pin.outcome)));
    }
    return code;
}

ExitCode regress_command(const RegressCommand& command) {
    if (!command.pin.empty()) {
        return pin(command);
    }
    std::vector<reports::PinResult> const pins = replay_pins(find_pins(command.folder));
    if (pins.empty()) {
        say(fmt::format("no pinned failure below {}\n", command.folder));
        return ExitCode::nothing_ran;
    }
    return code_of(pins);
}

}  // namespace brokersim
