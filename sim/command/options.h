// Helpers for all options: where a value came from, and how numbers are parsed.
#pragma once

#include <CLI/CLI.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Whether the command line sets the option, such as "--seeds", and not only the environment.
bool is_given(const std::vector<std::string>& arguments, std::string_view option);

/// Lets every option of `app` and its subcommands read zero-padded numbers as decimal, as `seq -w`
/// and job schedulers write them. The library takes them for octal.
void read_decimals(CLI::App& app);

}  // namespace brokersim
