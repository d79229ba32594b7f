// Sets up the process, parses its arguments, and explains wrong ones.
#include "sim/command/command_line.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/suggest.h"
#include "files/write_file.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/format/systems.h"
#include "sim/command/commands.h"
#include "sim/command/system_module.h"
#include "sim/harness/temporary_file.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"
#include "sim/process/workers.h"
#include "sim/runner/worker.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <iostream>
#include <map>
#include <sstream>

namespace brokersim {
namespace {

/// The command or option that is spelled most like a word that was not understood.
std::optional<std::string> meant(const CLI::App& app, const std::string& word) {
    const CLI::App* command = &app;
    while (!command->get_subcommands().empty()) {
        command = command->get_subcommands().front();
    }
    std::vector<std::string> known;
    if (word.starts_with("--")) {
        for (const CLI::App* one : {command, &app}) {
            for (const CLI::Option* const option : one->get_options()) {
                for (const std::string& name : option->get_lnames()) {
                    known.push_back("--" + name);
                }
            }
        }
    } else {
        for (const CLI::App* const one :
             command->get_subcommands([](const CLI::App*) { return true; })) {
            if (!one->get_group().empty()) {  // a command without a group is hidden
                known.push_back(one->get_name());
            }
        }
    }
    std::vector<Candidate> candidates;
    for (const std::string& name : known) {
        candidates.push_back({name});
    }
    return nearest(word.substr(0, word.find('=')), candidates);
}

/// Parses "90s", "10m" or "8h" to nanoseconds. Nothing if `text` is not a duration above 0.
std::optional<std::int64_t> parse_budget(const std::string& text) {
    std::int64_t number = 0;
    const char* const end = text.data() + text.size();
    auto const [at, bad] = std::from_chars(text.data(), end, number);
    std::string const unit{at, end};
    constexpr std::int64_t second = 1'000'000'000;
    std::int64_t const factor = unit == "s"    ? second
                                : unit == "m"  ? 60 * second
                                : unit == "h"  ? 3600 * second
                                : unit == "ms" ? second / 1000
                                               : 0;
    constexpr std::int64_t hours_max = 24 * 365;
    if (bad != std::errc{} || factor == 0 || number <= 0 ||
        number > hours_max * 3600 * second / factor) {
        return std::nullopt;
    }
    return number * factor;
}

/// Makes all numeric options read zero-padded numbers as decimal, as `seq -w` and job schedulers
/// write them. The library takes them for octal.
void read_decimals(CLI::App& app) {
    static const CLI::Validator without_zeros{
        [](std::string& number) {
            bool const is_decimal =
                number.find_first_not_of("0123456789") == std::string::npos && number.size() > 1;
            if (is_decimal) {
                number.erase(0, std::min(number.find_first_not_of('0'), number.size() - 1));
            }
            return std::string{};
        },
        ""};
    for (CLI::Option* const option : app.get_options()) {
        std::string const type = option->get_type_name();
        if (type.starts_with("INT") || type.starts_with("UINT")) {
            option->transform(without_zeros);
        }
    }
    for (CLI::App* const command : app.get_subcommands([](CLI::App*) { return true; })) {
        read_decimals(*command);
    }
}

// packaging/help_text.py reads the headings and the layout of the footer.
constexpr const char* program_examples = R"(Examples:
  Run a scenario of the library with 100 seeds:
    brokersim run chaos-3-leader-kill --seeds 100
  Draw a cluster, a workload and faults for each seed, and stop at the first failure:
    brokersim run quick-swarm --seeds 100 --until-fail
  Show one run step by step:
    brokersim replay quick-swarm --seed 0x2a --log short
  Draw that run as an HTML page:
    brokersim report quick-swarm --seed 0x2a --out run.html
  Write the history of its clients, and judge that file alone:
    brokersim export quick-swarm --seed 0x2a --format history > history.jsonl
    brokersim check history.jsonl
  Create a scenario, and see whether its faults take effect:
    brokersim scenario new my-first
    brokersim scenario preview my-first
  Run seeds on all processors, and keep the results:
    brokersim campaign nightly-swarm --seeds 100 --no-canaries --out runs/night
)";

std::string exit_codes_help() {
    std::map<int, std::string_view> meanings;
    std::vector<int> by_priority;
    for (const ExitCodeRow& row : exit_code_table) {
        meanings.emplace(static_cast<int>(row.code), row.meaning);
        by_priority.push_back(static_cast<int>(row.code));
    }
    std::string text = "Exit codes:\n";
    for (const auto& [code, meaning] : meanings) {
        text += fmt::format("  {:<5}{}\n", code, meaning);
    }
    return text + fmt::format("If several apply, the first of these counts: {}.",
                              fmt::join(by_priority, ", "));
}

/// Applies --color through the environment, so that child processes follow it.
void choose_colour(const std::string& when) {
    if (when == "always") {
        unsetenv("NO_COLOR");
        setenv("FORCE_COLOR", "1", 1);
    } else if (when == "never") {
        setenv("NO_COLOR", "1", 1);
    }
}

ExitCode run_command_line(int argc, char** argv, void (*add_commands)(CommandLine&)) {
    // An executable with a planted bug gets the clean executable's name, already quoted, as
    // argv[0].
    name_program(planted_mutant().empty() ? shell_quoted(argv[0]) : argv[0]);
    CommandLine line{argc, argv};
    line.set_version_flag("--version", "brokersim 0.1.0");
    line.fallthrough();  // global options may follow any command
    add_text(line, "--color", "auto, always or never", choose_colour)
        ->envname("BROKERSIM_COLOR")
        ->check(CLI::IsMember({"auto", "always", "never"}));
    add_run_command(line);
    line.add("source", "", [] {
        print_line(source_id().source);
        return ExitCode::ok;
    });
    add_commands(line);
    // Last, because a command inherits the footer that its parent has when it is added.
    line.footer(
        fmt::format("{}\n{}", own_system().empty() ? program_examples : "", exit_codes_help()));
    return line.run();
}

}  // namespace

CommandLine::CommandLine(int argc, char** argv)
    : CLI::App{"brokersim: deterministic simulation of a replicated broker, with a verdict",
               argv[0]},
      arguments(argv + 1, argv + argc) {
    require_subcommand(1);
}

CLI::App& CommandLine::add(const char* name, const char* description, std::function<ExitCode()> run,
                           CLI::App* parent) {
    CLI::App* const command =
        (parent == nullptr ? this : parent)->add_subcommand(name, description);
    commands_.emplace_back(command, std::move(run));
    return *description == '\0' ? *command->group("") : *command;
}

ExitCode CommandLine::run() {
    read_decimals(*this);
    try {
        parse(std::vector<std::string>{arguments.rbegin(), arguments.rend()});
        return std::ranges::find_if(commands_, [](auto& one) { return one.first->parsed(); })
            ->second();
    } catch (const CLI::ParseError& error) {
        std::ostringstream text;
        bool const is_help = exit(error, text, std::cerr) == 0;
        print_text(text.str());
        if (is_help) {
            return ExitCode::ok;
        }
    }
    for (const std::string& word : remaining(true)) {
        if (auto const near = meant(*this, word)) {
            std::cerr << word << ": did you mean " << *near << "?\n";
        }
    }
    if (get_subcommands().empty() && !arguments.empty() &&
        !find_scenario(arguments.front(), library_roots()).paths.empty()) {
        say("to run that scenario: {} run {}\n", program_call(), arguments.front());
    }
    return ExitCode::usage;
}

bool CommandLine::is_given(std::string_view option) const {
    return std::ranges::any_of(
        arguments, [&](std::string_view word) { return word.substr(0, word.find('=')) == option; });
}

int run_program(const std::function<ExitCode()>& work) {
    std::signal(SIGCHLD, SIG_DFL);  // if the caller left it ignored, wait() would get no exit codes
    return static_cast<int>(finish_process([&] {
        begin_output();
        spill_runs_with(&TemporaryFile::make);
        trust_plants();
        load_systems_with(&load_system_module);
        return work();
    }));
}

void take_from_environment(CLI::App& command) {
    for (CLI::Option* const option : command.get_options()) {
        if (option != command.get_help_ptr() && !option->get_lnames().empty()) {
            std::string name = "BROKERSIM_" + upper_case(option->get_lnames().front());
            std::ranges::replace(name, '-', '_');
            option->envname(name);
        }
    }
}

int run_main(int argc, char** argv, void (*add_commands)(CommandLine&)) {
    return run_program([&] { return run_command_line(argc, argv, add_commands); });
}

std::optional<std::uint64_t> parse_seed(const std::string& text) {
    constexpr std::size_t commit_digits = 40;
    std::uint64_t value = 0;
    const char* begin = text.data();
    const char* end = begin + text.size();
    int base = 10;
    if (text.starts_with("0x") || text.starts_with("0X")) {
        begin += 2;
        base = 16;
    } else if (text.size() == commit_digits &&
               text.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos) {
        end = begin + 16;
        base = 16;
    }
    auto const [at, error] = std::from_chars(begin, end, value, base);
    if (error != std::errc{} || at != end || begin == end) {
        return std::nullopt;
    }
    return value;
}

std::uint64_t seed_or_throw(const std::string& text) {
    std::optional<std::uint64_t> const seed = parse_seed(text);
    if (!seed) {
        throw CLI::ValidationError("--seed", "\"" + text +
                                                 "\" is not a seed: decimal, 0x hexadecimal, or a "
                                                 "commit of 40 hex digits");
    }
    return *seed;
}

std::int64_t time_or_throw(const std::string& option, const std::string& text) {
    std::optional<std::int64_t> const budget = parse_budget(text);
    if (!budget) {
        throw CLI::ValidationError(option, "\"" + text + "\" is not a time such as 90s, 10m or 8h");
    }
    return *budget;
}

std::string name_for_file(std::string_view option, const std::string& path) {
    std::string name = std::filesystem::path{path}.stem();
    std::ranges::replace_if(
        name, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); }, '-');
    if (name.size() < 3 || name.size() > 64) {
        fail_with(
            ExitCode::usage,
            "{} {}: the scenario is named after the file: use 3 to 64 letters, digits and dashes",
            option, path);
    }
    return name;
}

CLI::Option* add_text(CLI::App& command, const char* name, const char* help,
                      const std::function<void(const std::string&)>& take) {
    return command.add_option_function<std::string>(
        name,
        [take](const std::string& text) {
            if (!text.empty()) {
                take(text);
            }
        },
        help);
}

CLI::Option* add_count(CLI::App& command, const char* name, std::optional<std::uint64_t>& count,
                       std::int64_t most, const char* help) {
    return command
        .add_option_function<std::int64_t>(
            name, [&count](std::int64_t number) { count = number; }, help)
        ->check(CLI::Range(std::int64_t{0}, most));
}

CLI::Option* add_folder(CLI::App& command, const char* name, std::string& folder,
                        const char* help) {
    return command.add_option(name, folder, help)
        ->check([](const std::string& path) -> std::string {
            std::error_code error;
            if (path == standard_output) {
                return "- is standard output, and this option names a folder";
            }
            return std::filesystem::exists(path, error) &&
                           !std::filesystem::is_directory(path, error)
                       ? path + " is a file, and this option names a folder"
                       : "";
        });
}

void add_tags(CLI::App& command, std::vector<std::string>& tags) {
    command.add_option("--tag", tags, "only scenarios with this tag; may be repeated")
        ->allow_extra_args(false);
}

void add_plant(CLI::App& command, Selection& selection) {
    command.add_option("--plant", selection.plant,
                       "plant this bug, by name or id, and expect that some seed fails");
    command
        .add_option("--patch", selection.patch,
                    "the same for the bug in this patch file; needs a checkout")
        ->excludes("--plant");
}

void add_subject(CLI::App& command, SubjectWords& words, const char* help) {
    command.add_option("subject", words.name, help)->required();
    add_seed(command, words.seed, "the seed, if the subject is a scenario");
}

void add_runner_options(CLI::App& command, RunnerOptions& options, const RunnerOptions& defaults) {
    command
        .add_option("-j,--jobs", options.jobs,
                    defaults.jobs == 1
                        ? "workers (default: 1)"
                        : "workers (default: one per usable processor, if their --memory fits)")
        ->check(CLI::Range(1, 1024));
    add_time(command, "--timeout", options.timeout_ns,
             defaults.timeout_ns ? "time limit of one seed (default 60s)"
                                 : "time limit of one seed (default: the scenario's)");
    command.add_option("--memory", options.memory_mib,
                       fmt::format("MiB of address space per worker (default {}; 0: no limit)",
                                   defaults.memory_mib.value_or(0)));
    command
        .add_option("--progress", options.progress,
                    "auto, bar, lines or none; SIGUSR1 prints a line at any time")
        ->check(CLI::IsMember({"auto", "bar", "lines", "none"}));
}

void add_worker_command(CommandLine& line, Worker::Cover cover) {
    static std::uint64_t memory_mib = 0;
    line.add("worker", "",
             [cover = std::move(cover)] {
                 attach_to_watchdog();
                 Worker worker{cover};
                 return serve_requests(
                     [&](const std::string& request) { return worker.serve(request); }, memory_mib);
             })
        .add_option("--memory", memory_mib);
}

}  // namespace brokersim
