// CommandLine: the commands of a program, on CLI11, and the options that several of them have.
#pragma once

#include "sim/findings/subject.h"
#include "sim/runner/runner.h"

#include <CLI/CLI.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

class CommandLine : public CLI::App {
public:
    CommandLine(int argc, char** argv);

    /// Adds a command, below `parent` if that is given. Without a description it is hidden: only
    /// the program itself starts it. `run` may throw a CLI::ParseError.
    CLI::App& add(const char* name, const char* description, std::function<ExitCode()> run,
                  CLI::App* parent = nullptr);
    /// Runs the command that the arguments name, or prints help or what is wrong with them.
    ExitCode run();
    /// Whether the arguments set the option, such as "--seeds", and not only the environment.
    [[nodiscard]] bool is_given(std::string_view option) const;

    /// Commands pass these on to the executable with a planted bug.
    std::vector<std::string> const arguments;

private:
    std::vector<std::pair<CLI::App*, std::function<ExitCode()>>> commands_;
};

/// The frame of main(). Reports exceptions, and checks at the end that all of standard output has
/// arrived.
int run_program(const std::function<ExitCode()>& work);

/// Lets BROKERSIM_SEEDS set --seeds, and so on, for a command that a person or CI starts.
void take_from_environment(CLI::App& command);

/// Parses a seed: decimal, 0x hexadecimal, or a 40-digit git commit (its first 16 hex digits
/// count). Nothing if `text` is none of these.
std::optional<std::uint64_t> parse_seed(const std::string& text);

/// These two throw CLI::ValidationError.
std::uint64_t seed_or_throw(const std::string& text);
std::int64_t time_or_throw(const std::string& option, const std::string& text);
/// The name of a scenario that is saved as this file. Fails with usage if that gives none.
std::string name_for_file(std::string_view option, const std::string& path);

/// Adds an option whose text `take` converts. An empty text counts as no option.
CLI::Option* add_text(CLI::App& command, const char* name, const char* help,
                      const std::function<void(const std::string&)>& take);
template <class Seed>
CLI::Option* add_seed(CLI::App& command, Seed& seed, const char* help) {
    return add_text(command, "--seed", help, [&seed](auto& text) { seed = seed_or_throw(text); });
}
template <class Time>
CLI::Option* add_time(CLI::App& command, const char* name, Time& time_ns, const char* help) {
    return add_text(command, name, help,
                    [name, &time_ns](auto& text) { time_ns = time_or_throw(name, text); });
}
CLI::Option* add_count(CLI::App& command, const char* name, std::optional<std::uint64_t>& count,
                       std::int64_t most, const char* help);
/// Refuses an existing file, and "-", which means standard output in options that name a file.
CLI::Option* add_folder(CLI::App& command, const char* name, std::string& folder, const char* help);

void add_tags(CLI::App& command, std::vector<std::string>& tags);
/// --plant and --patch.
void add_plant(CLI::App& command, Selection& selection);
/// The positional argument that names a run, and --seed.
void add_subject(
    CLI::App& command, SubjectWords& words,
    const char* help =
        "a bundle (folder or repro.json), or a scenario with --seed or with one listed seed");
/// -j, --timeout, --memory and --progress. defaults: for the help.
void add_runner_options(CLI::App& command, RunnerOptions& options, const RunnerOptions& defaults);

/// The hidden command that serves a Runner.
void add_worker_command(CommandLine& line, Worker::Cover cover = {});

}  // namespace brokersim
