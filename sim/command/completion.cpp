// Shell completion. Each shell's script passes the words so far to the program, which knows its own
// options and the user's scenarios.
#include "files/output.h"
#include "scenarios/src/format/library.h"
#include "sim/command/command_line.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace brokersim {
namespace {

constexpr std::string_view bash_script = R"sh(_brokersim() {
    local word=${COMP_WORDS[COMP_CWORD]} IFS=$'\n' offers
    offers=$("${COMP_WORDS[0]/#\~/$HOME}" --complete "${COMP_WORDS[@]:1:$COMP_CWORD}" 2>/dev/null)
    COMPREPLY=($(compgen -W "$(cut -f 1 <<<"$offers")" -- "$word"))
    # Without any match the shell offers files by itself. A scenario may be a file, too.
    if [[ $offers == *$'\t'scenario && ${#COMPREPLY[@]} != 0 ]]; then
        COMPREPLY+=($(compgen -f -- "$word"))
        compopt -o filenames 2>/dev/null || true
    fi
}
complete -o default -F _brokersim brokersim
)sh";

constexpr std::string_view fish_script = R"sh(function __brokersim_offers
    set -l words (commandline -opc)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    set -l word (commandline -ct)
    set -e words[1]
    command -q $program; and $program --complete $words "$word" 2>/dev/null
end
function __brokersim_takes_files
    set -l offers (__brokersim_offers)
    test -z "$offers"; or string match -q -- '*'\t'scenario' $offers[1]
end
complete -c brokersim -f -a '(__brokersim_offers)'
complete -c brokersim -F -n __brokersim_takes_files
)sh";

/// A line "WORD\tDESCRIPTION" for each value of an option or a positional argument.
std::string values_of(const CLI::Option& option) {
    constexpr std::array scenario_arguments = {"scenario", "subject", "--against",
                                               "--diff",   "--from",  "--scenario"};
    std::string lines;
    if (std::ranges::contains(scenario_arguments, option.get_name())) {
        for (const std::filesystem::path path : scenario_files(library_roots())) {
            // `compgen -W` expands its words, so a file name that is no valid scenario name is left
            // out.
            std::string const name = path.stem();
            lines +=
                name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos
                    ? name + "\tscenario\n"
                    : "";
        }
    } else if (std::string const type = option.get_type_name();
               type.contains('{')) {  // "TEXT:{a,b}"
        std::size_t const begin = type.find('{') + 1;
        for (auto const value : std::string_view{type}.substr(begin, type.find('}') - begin) |
                                    std::views::split(',')) {
            lines += fmt::format("{}\t\n", std::string_view{value});
        }
    }
    return lines;
}

/// What may stand for the last of these words.
std::string offers_for(const CLI::App& app, std::span<const std::string> words) {
    // A command or an option without a group is hidden.
    auto const is_shown = [](const auto* one) { return !one->get_group().empty(); };
    const CLI::App* command = &app;
    const CLI::Option* option = nullptr;
    for (const std::string& word : words.first(words.size() - 1)) {
        auto const named =
            command->get_subcommands([&](const CLI::App* one) { return one->check_name(word); });
        command = named.empty() ? command : named.front();
        option = word.starts_with('-') ? command->get_option_no_throw(word) : nullptr;
    }
    if (option != nullptr && option->get_expected_max() > 0) {
        return values_of(*option);
    }
    std::string lines;
    bool const wants_option = words.back().starts_with('-');
    for (const CLI::App* const one : command->get_subcommands(is_shown)) {
        lines +=
            wants_option ? "" : fmt::format("{}\t{}\n", one->get_name(), one->get_description());
    }
    for (const CLI::Option* const one : command->get_options(is_shown)) {
        if (wants_option && !one->get_lnames().empty()) {
            lines += fmt::format("--{}\t{}\n", one->get_lnames().front(), one->get_description());
        } else if (!wants_option && one->get_positional()) {
            lines += values_of(*one);
        }
    }
    return lines;
}

}  // namespace

void add_completion(CommandLine& line) {
    auto const print_script = [](const std::string& shell) {
        print_text(shell == "zsh" ? "autoload -U +X compinit bashcompinit\ncompinit\nbashcompinit\n"
                                  : "");
        print_text(shell == "fish" ? fish_script : bash_script);
        throw CLI::Success{};
    };
    line.add_option_function<std::string>(
            "--completion", print_script,
            "print a script for your shell: source <(brokersim --completion bash)")
        ->check(CLI::IsMember({"bash", "zsh", "fish"}))
        ->trigger_on_parse();
    auto const print_offers = [&line] {
        print_bytes(line.arguments.size() < 2
                        ? ""
                        : offers_for(line, std::span{line.arguments}.subspan(1)));
        throw CLI::Success{};
    };
    line.add_flag_callback("--complete", print_offers)->trigger_on_parse()->group("");
}

}  // namespace brokersim
