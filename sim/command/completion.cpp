// Collects commands and options in one table and renders it for bash, zsh and fish.
#include "sim/command/completion.h"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

struct Option {
    std::string name;  // "--seeds"
    std::string help;
    bool takes_value = false;
    std::vector<std::string> values;  // the allowed values; empty: any
};

struct Command {
    std::string path;  // "scenario check"; empty: the program itself
    std::vector<std::string> commands;
    std::vector<Option> options;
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
                                     values_of(option->get_type_name())});
        }
    }
    return options;
}

void collect(const CLI::App& app, const std::string& path, std::vector<Command>& commands) {
    Command command{path, {}, options_of(app)};
    auto const below = app.get_subcommands([](const CLI::App*) { return true; });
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
            if (!option.values.empty()) {
                values += fmt::format("        \"{} {}\") words=\"{}\" ;;\n", command.path,
                                      option.name, fmt::join(option.values, " "));
            }
        }
        words += fmt::format("            \"{}\") words=\"{}\" ;;\n", command.path,
                             fmt::join(known, " "));
    }
    return fmt::format(R"(_brokersim() {{
    local word=${{COMP_WORDS[COMP_CWORD]}} command= words= at
    for ((at = 1; at < COMP_CWORD; ++at)); do
        case "$command ${{COMP_WORDS[at]}}" in
            {}) command="${{command:+$command }}${{COMP_WORDS[at]}}" ;;
        esac
    done
    case "$command ${{COMP_WORDS[COMP_CWORD - 1]}}" in
{}        *) case "$command" in
{}        esac ;;
    esac
    COMPREPLY=($(compgen -W "$words" -- "$word"))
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

std::string fish_script(const std::vector<Command>& commands) {
    std::string script;
    for (const Command& command : commands) {
        // A command of two words needs both on the line. One with subcommands offers them only
        // until one of them is on the line.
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
        for (const Option& option : command.options) {
            script += fmt::format("{} -l {}{} -d {}\n", here, option.name.substr(2),
                                  !option.values.empty()
                                      ? fmt::format(" -x -a '{}'", fmt::join(option.values, " "))
                                  : option.takes_value ? " -r"
                                                       : "",
                                  quoted_for_fish(option.help));
        }
    }
    return script;
}

}  // namespace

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

}  // namespace brokersim
