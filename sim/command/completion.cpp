// Collects commands and options in one table and renders it for bash, zsh and fish, which CLI11 2.1
// cannot do.
#include "scenarios/src/format/library.h"
#include "sim/command/command_line.h"
#include "sim/process/print.h"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {
namespace {

/// The arguments and options whose value may be the name of a scenario.
constexpr std::array<std::string_view, 6> scenario_arguments = {
    "scenario", "subject", "--against", "--diff", "--from", "--scenario"};

bool takes_scenario(const CLI::Option* option) {
    return std::ranges::find(scenario_arguments, option->get_name()) != scenario_arguments.end();
}

struct Option {
    std::string name;  // "--seeds"
    std::string help;
    bool takes_value = false;
    std::vector<std::string> values;  // the allowed values; empty: any
    bool takes_scenario = false;
};

struct Command {
    std::string path;  // "scenario check"; empty: the program itself
    std::vector<std::string> commands;
    std::vector<Option> options;
    bool takes_scenario = false;  // as a positional argument
};

/// The values in a type name such as "TEXT:{both,history}".
std::vector<std::string> values_of(const std::string& type) {
    std::size_t const begin = type.find('{');
    std::size_t const end = type.find('}', begin);
    std::vector<std::string> values;
    if (begin == std::string::npos || end == std::string::npos) {
        return values;
    }
    std::size_t at = begin + 1;
    while (at <= end) {
        std::size_t const next = std::min(type.find(',', at), end);
        values.push_back(type.substr(at, next - at));
        at = next + 1;
    }
    return values;
}

std::vector<Option> options_of(const CLI::App& app) {
    std::vector<Option> options;
    for (const CLI::Option* const option : app.get_options()) {
        bool const is_hidden = option->get_group().empty();
        if (!option->get_lnames().empty() && !is_hidden) {
            options.push_back(Option{"--" + option->get_lnames().front(), option->get_description(),
                                     option->get_expected_max() > 0,
                                     values_of(option->get_type_name()), takes_scenario(option)});
        }
    }
    return options;
}

void collect(const CLI::App& app, const std::string& path, std::vector<Command>& commands) {
    Command command{path, {}, options_of(app)};
    command.takes_scenario = std::ranges::any_of(app.get_options(), [](const CLI::Option* option) {
        return option->get_positional() && takes_scenario(option);
    });
    auto const is_shown = [](const CLI::App* one) { return !one->get_group().empty(); };
    auto const below = app.get_subcommands(is_shown);
    for (const CLI::App* const one : below) {
        command.commands.push_back(one->get_name());
    }
    commands.push_back(std::move(command));
    for (const CLI::App* const one : below) {
        collect(*one, path.empty() ? one->get_name() : path + " " + one->get_name(), commands);
    }
}

std::string bash_script(const std::vector<Command>& commands) {
    std::string paths;
    std::string values;
    std::string words;
    for (const Command& command : commands) {
        std::vector<std::string> known = command.commands;
        for (const std::string& below : command.commands) {
            paths += fmt::format("{}\"{} {}\"", paths.empty() ? "" : " | ", command.path, below);
        }
        for (const Option& option : command.options) {
            known.push_back(option.name);
            if (option.takes_value) {
                values += fmt::format("        \"{} {}\") words=\"{}\"{} ;;\n", command.path,
                                      option.name, fmt::join(option.values, " "),
                                      option.takes_scenario ? " scenarios=yes" : "");
            }
        }
        words += fmt::format("            \"{}\") words=\"{}\"{} ;;\n", command.path,
                             fmt::join(known, " "), command.takes_scenario ? " scenarios=yes" : "");
    }
    return fmt::format(R"(_brokersim() {{
    local word=${{COMP_WORDS[COMP_CWORD]}} command= words= scenarios= at
    for ((at = 1; at < COMP_CWORD; ++at)); do
        case "$command ${{COMP_WORDS[at]}}" in
            {}) command="${{command:+$command }}${{COMP_WORDS[at]}}" ;;
        esac
    done
    case "$command ${{COMP_WORDS[COMP_CWORD - 1]}}" in
{}        *) case "$command" in
{}        esac ;;
    esac
    if [[ $scenarios && $word != -* ]]; then
        words=$("${{COMP_WORDS[0]/#\~/$HOME}}" --scenario-names 2>/dev/null)
    fi
    COMPREPLY=($(compgen -W "$words" -- "$word"))
    # Without any match the shell offers files by itself. A scenario may be a file, too.
    if [[ $scenarios && $word != -* && ${{#COMPREPLY[@]}} != 0 ]]; then
        local IFS=$'\n'
        COMPREPLY+=($(compgen -f -- "$word"))
        compopt -o filenames 2>/dev/null || true
    fi
}}
complete -o default -F _brokersim brokersim
)",
                       paths, values, words);
}

std::string quoted_for_fish(const std::string& text) {
    std::string quoted = "'";
    for (char const c : text) {
        quoted += c == '\'' || c == '\\' ? std::string{'\\', c} : std::string{c};
    }
    return quoted + "'";
}

/// The arguments of fish's `complete` that describe the value of an option.
std::string fish_value(const Option& option) {
    if (!option.values.empty()) {
        return fmt::format(" -x -a '{}'", fmt::join(option.values, " "));
    }
    if (option.takes_scenario) {
        return " -r -a '(__brokersim_scenarios)'";
    }
    return option.takes_value ? " -r" : "";
}

std::string fish_script(const std::vector<Command>& commands) {
    std::string script = R"(function __brokersim_scenarios
    set -l program (string replace -r '^~' $HOME -- (commandline -opc)[1])
    command -q $program; and $program --scenario-names 2>/dev/null
end
)";
    for (const Command& command : commands) {
        // Build the fish condition for this command: all of its words must have been typed. Its
        // subcommands are offered only until one of them has been typed.
        std::string seen = command.path.empty() ? "__fish_use_subcommand" : "";
        std::size_t at = 0;
        while (at < command.path.size()) {
            std::size_t const end = std::min(command.path.find(' ', at), command.path.size());
            seen += fmt::format("{}__fish_seen_subcommand_from {}", seen.empty() ? "" : "; and ",
                                command.path.substr(at, end - at));
            at = end + 1;
        }
        std::string const here = "complete -c brokersim -n " + quoted_for_fish(seen);
        for (const std::string& below : command.commands) {
            script += fmt::format("{} -f -a {}\n", here, below);
        }
        if (command.takes_scenario) {
            script += fmt::format("{} -a '(__brokersim_scenarios)'\n", here);
        }
        for (const Option& option : command.options) {
            script += fmt::format("{} -l {}{} -d {}\n", here, option.name.substr(2),
                                  fish_value(option), quoted_for_fish(option.help));
        }
    }
    return script;
}

std::string completion_script(const CLI::App& app, const std::string& shell) {
    std::vector<Command> commands;
    collect(app, "", commands);
    if (shell == "fish") {
        return fish_script(commands);
    }
    std::string const bash = bash_script(commands);
    return shell == "zsh" ? "autoload -U +X compinit bashcompinit\ncompinit\nbashcompinit\n" + bash
                          : bash;
}

/// One name per line. `compgen -W` expands its words, so a file name that is no valid scenario
/// name is left out.
std::string scenario_names() {
    std::string names;
    for (const std::string& path : list_scenarios(library_roots())) {
        std::string const name = std::filesystem::path{path}.stem().string();
        if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos) {
            names += name + "\n";
        }
    }
    return names;
}

}  // namespace

void add_completion(CommandLine& app) {
    app.add_option_function<std::string>(
           "--completion",
           [&app](const std::string& shell) {
               print_text(completion_script(app, shell));
               throw CLI::Success{};
           },
           "print a script for your shell: source <(brokersim --completion bash)")
        ->check(CLI::IsMember({"bash", "zsh", "fish"}))
        ->trigger_on_parse();
    app.add_flag_callback("--scenario-names",
                          [] {
                              print_text(scenario_names());
                              throw CLI::Success{};
                          })
        ->trigger_on_parse()
        ->group("");
}

}  // namespace brokersim
