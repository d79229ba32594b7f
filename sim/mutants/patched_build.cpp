// Runs patch, the compiler and the linker.
#include "sim/mutants/patched_build.h"

#include "files/escape.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/run_program.h"

#include <fmt/core.h>

#include <filesystem>
#include <sstream>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr std::string_view linked = "sim/brokersim";
constexpr std::string_view name_source = "sim/command/planted.cpp";

std::unexpected<BuildError> unsupported(std::string text) {
    return std::unexpected(BuildError{ExitCode::unsupported, std::move(text)});
}

std::unexpected<BuildError> wrong_patch(std::string text) {
    return std::unexpected(BuildError{ExitCode::scenario, std::move(text)});
}

/// The value of a line KEY:TYPE=VALUE of a CMake cache; empty: there is none.
std::string cached(const files::path& cache, std::string_view key) {
    TextInput file{cache.string()};
    while (auto const next = file.next_line()) {
        std::string const line{*next};
        std::size_t const equals = line.find('=');
        if (line.starts_with(key) && line.substr(key.size(), 1) == ":" &&
            equals != std::string::npos) {
            return line.substr(equals + 1);
        }
    }
    return "";
}

/// The word after an option of a command; empty if the command lacks the option.
std::string word_after(const std::string& command, std::string_view option) {
    std::string const before = fmt::format(" {} ", option);
    std::size_t const at = command.find(before);
    if (at == std::string::npos) {
        return "";
    }
    std::size_t const begin = at + before.size();
    return command.substr(begin, command.find(' ', begin) - begin);
}

std::string with_option(std::string command, std::string_view option, const std::string& value) {
    std::string const old = fmt::format(" {} {}", option, word_after(command, option));
    std::size_t const at = command.find(old);
    return at == std::string::npos
               ? command
               : command.replace(at, old.size(), fmt::format(" {} {}", option, value));
}

/// The commands with which the build makes brokersim.
struct Commands {
    std::string compile_target;
    /// The text of the unity source that includes the patched file; empty if that file is compiled
    /// alone.
    std::string unit;
    std::string compile_name;
    std::string link;
};

/// The text of `file` if it is a unity source that includes `source`; otherwise empty.
std::string unit_with(const std::string& file, const std::string& source) {
    if (file.find("/Unity/") == std::string::npos) {
        return "";
    }
    auto const text = read_bytes(file);
    return text && text->find("\"" + source + "\"") != std::string::npos ? *text : "";
}

Commands commands_of(const BuildTree& tree, const std::string& target) {
    Commands commands;
    Captured const all =
        run_captured({tree.ninja, "-C", tree.folder, "-t", "commands", std::string{linked}},
                     Streams::output_only);
    std::string const wanted = (files::path{tree.source} / target).string();
    std::istringstream lines{all.output};
    for (std::string line; std::getline(lines, line);) {
        std::string const source = word_after(line, "-c");
        if (std::string unit = unit_with(source, wanted); source == wanted || !unit.empty()) {
            commands.compile_target = line;
            commands.unit = std::move(unit);
        } else if (source == (files::path{tree.source} / name_source).string()) {
            commands.compile_name = line;
        } else if (word_after(line, "-o") == linked) {
            commands.link = line;
        }
    }
    return commands;
}

/// Rewrites a compile command of the build for another source and object file.
std::string compile(std::string command, const std::string& source, const std::string& object,
                    const std::string& flags) {
    command = with_option(std::move(command), "-MT", object);
    command = with_option(std::move(command), "-MF", object + ".d");
    command = with_option(std::move(command), "-o", object);
    // -Wno-error, because a patch that removes code often leaves something unused.
    return with_option(std::move(command), "-c", source + " -Wno-error " + flags);
}

std::string plant(const PatchFile& patch, const BuildTree& tree, const files::path& planted) {
    files::path const original = files::path{tree.source} / patch.target;
    std::error_code ignored;
    files::remove(planted, ignored);
    DiffFile const diff{patch};
    Captured const patched =
        run_captured({"patch", "--fuzz=0", "--silent", "--no-backup-if-mismatch", "--reject-file=-",
                      "--output=" + planted.string(), "--input=" + diff.path(), original.string()});
    if (patched.code != 0) {
        return patched.output.empty() ? "the program `patch` is not installed" : patched.output;
    }
    auto const text = read_bytes(planted.string());
    auto const written = text ? write_file(planted.string(), fmt::format("#line 1 \"{}\"\n{}",
                                                                         original.string(), *text))
                              : std::unexpected(text.error());
    return written ? "" : "cannot write the patched copy: " + written.error();
}

}  // namespace

std::expected<BuildTree, BuildError> find_build_tree(const std::string& executable) {
    for (files::path folder = files::path{executable}.parent_path();
         folder != folder.root_path() && !folder.empty(); folder = folder.parent_path()) {
        files::path const cache = folder / "CMakeCache.txt";
        if (!files::exists(cache)) {
            continue;
        }
        BuildTree tree{folder.string(), cached(cache, "CMAKE_HOME_DIRECTORY"),
                       cached(cache, "CMAKE_MAKE_PROGRAM")};
        if (cached(cache, "CMAKE_GENERATOR") != "Ninja" || tree.source.empty() ||
            !files::exists(files::path{tree.source} / name_source)) {
            return unsupported(
                fmt::format("{} is not a ninja build tree with its sources", folder.string()));
        }
        return tree;
    }
    return unsupported("this executable is not in a build tree, so patches cannot be built");
}

std::expected<std::string, BuildError> build_patched(const PatchFile& patch,
                                                     const BuildTree& tree) {
    if (std::string const stale = stale_reason(patch, tree.source); !stale.empty()) {
        return wrong_patch(stale);
    }
    // The archives must be built from the same sources as the patched copy.
    Captured const current = run_ninja(tree.folder, {std::string{linked}});
    if (current.code != 0) {
        return unsupported("the build fails:\n" + current.output);
    }
    files::path const folder = files::path{tree.folder} / "sim" / "patched" / patch.name;
    std::error_code error;
    files::create_directories(folder, error);
    files::path const planted = folder / files::path{patch.target}.filename();
    std::string const wrong = plant(patch, tree, planted);
    if (!wrong.empty()) {
        return wrong_patch(wrong);
    }
    Commands commands = commands_of(tree, patch.target);
    std::string const name_object = word_after(commands.compile_name, "-o");
    if (commands.compile_target.empty() || name_object.empty() || commands.link.empty()) {
        return unsupported(fmt::format("the build tree does not compile {}", patch.target));
    }
    std::string source = planted.string();
    if (!commands.unit.empty()) {
        std::string const original = (files::path{tree.source} / patch.target).string();
        source = (folder / "unit.cpp").string();
        commands.unit.replace(commands.unit.find(original), original.size(), planted.string());
        if (auto const written = write_file(source, commands.unit); !written) {
            return unsupported(fmt::format("cannot write {}: {}", source, written.error()));
        }
    }
    std::string const object = planted.string() + ".o";
    std::string const own_name_object = (folder / "planted.cpp.o").string();
    std::string executable = (folder / ("brokersim-" + patch.name)).string();
    std::string const defines = fmt::format("-DBROKERSIM_MUTANT='\"{}\"'", patch.name);
    std::string link = with_option(commands.link, "-o", executable);
    link.replace(link.find(name_object), name_object.size(), own_name_object + " " + object);
    std::string const script =
        fmt::format("cd {} && {} && {} && {}", shell_quoted(tree.folder),
                    compile(commands.compile_target, source, object, ""),
                    compile(commands.compile_name, word_after(commands.compile_name, "-c"),
                            own_name_object, defines),
                    link);
    Captured const built = run_captured({"sh", "-c", script});
    if (built.code != 0) {
        return wrong_patch("it does not compile:\n" + built.output);
    }
    return executable;
}

}  // namespace brokersim
