// Stores pins, finds them, and compares their replays with what they have recorded.
#include "sim/campaign/pins.h"

#include "files/escape.h"
#include "files/folder_walk.h"
#include "files/installation.h"
#include "files/json_text.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "scenarios/parser.h"
#include "sim/findings/comparison.h"
#include "sim/planted/planted_name.h"
#include "sim/process/print.h"
#include "sim/runner/protocol.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>

namespace brokersim {
namespace {

namespace files = std::filesystem;
using Outcome = reports::PinResult::Outcome;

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
        say("{} has changed; if it still fails, add to its regressions:\n    {}\n",
            path.empty() ? "the scenario" : path, entry);
    } else if (auto const written = write_file(path, encode(changed, old->form)); !written) {
        say("cannot write {}: {}; add to its regressions:\n    {}\n", path, written.error(), entry);
    } else {
        say("added to {}\n", path);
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

/// Whether the file may be a pin. An unreadable file counts as one, so that its replay reports it.
bool may_be_bundle(const files::path& path) {
    return is_bundle(path.string()) || (path.extension() == ".json" && !read_bytes(path.string()));
}
/// Prints why the pin cannot be read.
std::optional<Subject> read_pin(const std::string& path) {
    std::optional<Subject> subject;
    reporting_errors([&] {
        subject = find_subject({path});
        return ExitCode::ok;
    });
    return subject;
}

reports::PinResult result_of(const std::string& path, const reports::Repro& then,
                             const SeedOutcome& now) {
    if (now.is_trouble()) {
        return {path, Outcome::stale, reports::PinResult::machine_failed};
    }
    Comparison const compared = compare_with_record(then, now.result, now.effective_faults());
    say(compared.text);
    bool const is_planted = !then.mutant.empty();
    if (compared.code == ExitCode::nondeterminism) {
        return {path, Outcome::differs, "NOT DETERMINISTIC"};
    }
    if (compared.code == ExitCode::inconclusive) {
        return {path, Outcome::stale, "stale: it no longer proves anything"};
    }
    if (compared.code == ExitCode::ok) {
        return {path, is_planted ? Outcome::failed : Outcome::ok,
                is_planted ? "the planted bug is no longer found" : "gone"};
    }
    if (!compared.is_same_failure) {
        return {path, Outcome::failed, "IT FAILS IN ANOTHER WAY"};
    }
    return {path, is_planted ? Outcome::ok : Outcome::failed,
            is_planted ? "found, as planted" : "IT IS BACK"};
}

}  // namespace

void pin_failure(const std::string& bundle, const std::string& folder) {
    Subject const subject = find_subject({bundle});
    if (!subject.repro) {
        fail_with(ExitCode::usage, "{} is not a bundle", bundle);
    }
    std::string scenario = subject.repro->scenario_name;
    std::ranges::replace_if(scenario, [](char c) { return c == '@' || c == '/' || c == ','; }, '-');
    files::path const path = pin_path(files::path{folder} / scenario, subject);
    std::error_code error;
    files::create_directories(path.parent_path(), error);
    require_written(write_file(path, reports::to_json(*subject.repro)), path);
    say("pinned: {}\n", path.string());
    if (files::equivalent(folder, usual_pins, error)) {
        add_to_scenario(*subject.repro, path);
    }
}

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
void require_pins(const std::vector<std::string>& paths) {
    if (std::ranges::count_if(paths, [](const std::string& path) { return !read_pin(path); }) > 0) {
        throw CommandError{ExitCode::scenario, ""};
    }
}

std::vector<reports::PinResult> replay_pins(const std::vector<std::string>& paths,
                                            const std::string& home, Runner& runner) {
    struct Pin {
        std::string path;
        reports::Repro repro;
        SeedRequest request;
    };
    std::vector<Pin> pins;
    std::vector<reports::PinResult> results;
    auto const add = [&](const reports::PinResult& result) {
        say("{:<60} {}\n", result.path, result.text);
        results.push_back(result);
    };
    for (const std::string& path : paths) {
        std::error_code error;
        std::string const file =
            files::exists(path, error) ? path : (files::path{home} / path).string();
        std::optional<Subject> const subject = read_pin(file);
        if (!subject || !subject->repro) {
            add({path, Outcome::stale, reports::PinResult::unreadable});
        } else if (std::optional<SeedRequest> request = request_for({file, subject->scenario})) {
            request->seed = subject->seed;
            request->is_bundle = true;
            request->wanted = {.details = true, .text = true};
            pins.push_back({path, *subject->repro, *request});
        } else {
            add({path, Outcome::ok, "skipped: its planted bug is not built"});
        }
    }
    runner.in_order(
        "pins", pins.size(), [&](std::uint64_t place) { return pins[place].request; },
        [&](std::uint64_t place, SeedOutcome& now) {
            add(result_of(pins[place].path, pins[place].repro, now));
            say(results.back().outcome == Outcome::ok ? "" : now.text);
            return true;
        });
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
std::vector<std::string> open_pins(const reports::Manifest& manifest,
                                   const reports::Merge& results) {
    std::set<std::string> pins{manifest.pins.begin(), manifest.pins.end()};
    pins.insert_range(find_pins(usual_pins));
    files::path const home{manifest.directory};
    if (std::error_code error; !home.empty() && files::is_directory(home / usual_pins, error)) {
        for (const std::string& path : find_pins(home / usual_pins)) {
            pins.insert(files::path{path}.lexically_relative(home));
        }
    }
    for (const auto& [path, result] : results.pins()) {
        if (result.was_replayed()) {
            pins.erase(path);
        }
    }
    return {pins.begin(), pins.end()};
}

}  // namespace brokersim
