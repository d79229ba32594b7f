// Shell completion, made from the options that the command line parses.
#pragma once

namespace CLI {
class App;
}

namespace brokersim {

/// Adds --completion, which prints a script for bash, zsh or fish and ends the parsing. The script
/// completes commands, options, their values, scenario names and file names. It asks the program
/// for the scenario names each time, with a hidden option, so it knows the user's scenarios too.
void add_completion(CLI::App& app);

}  // namespace brokersim
