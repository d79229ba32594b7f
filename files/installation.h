// How people call this program, and where its installed files are.
#pragma once

#include <string>
#include <string_view>

namespace brokersim {

/// How people call the program of a checkout, from its root folder.
inline constexpr std::string_view call_in_checkout = "./dev run";

/// What stands before the arguments in the commands that this program prints: `call_in_checkout`,
/// unless name_program() was told otherwise.
const std::string& program_call();

/// Call once, before the first command is printed. name: the first word of the command line, quoted
/// for a shell. It is kept if the program is installed, or if the working directory is no checkout.
void name_program(std::string name);

/// Folder of the files that are installed with the program, PREFIX/share/brokersim; empty in a
/// build folder.
const std::string& installed_files();

/// Whether the file lies below installed_files().
bool is_installed_file(const std::string& path);

/// Where users find a file that a checkout has at `path`.
std::string shipped_path(std::string_view path);

/// Folder of the scenarios that belong to the program: installed_files(), or in a build folder the
/// root of its checkout; empty if there is neither.
const std::string& shared_files();

/// Sets shared_files(), for a program that links the libraries and lies elsewhere. Call it before
/// the first scenario is parsed.
void set_shared_files(std::string folder);

/// Whether the working directory is the root of a checkout.
bool is_checkout();

}  // namespace brokersim
