// The frame of main() that brokersim and brokersim-live share.
#pragma once

#include <CLI/CLI.hpp>

#include <functional>

namespace brokersim {

/// Runs the work and returns the exit code of the process. Prepares for compressed files, reports
/// exceptions, and checks at the end that all of standard output has arrived.
int run_program(const std::function<int()>& work);

/// Prints help, or what is wrong with a command line, and returns the exit code.
int end_parsing(const CLI::App& app, const CLI::ParseError& error);

}  // namespace brokersim
