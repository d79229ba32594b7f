// The options that name a folder for results.
#pragma once

#include <CLI/CLI.hpp>

namespace brokersim {

/// A validator that refuses an existing file, and "-", which means standard output in options that
/// name a file.
const CLI::Validator& is_folder_name();

}  // namespace brokersim
