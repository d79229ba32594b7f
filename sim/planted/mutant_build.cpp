// Asks ninja for the executables of planted bugs, and for the commands that build a patched one.
#include "sim/planted/mutant_build.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"
#include "sim/process/exit_code.h"
#include "sim/process/own_executable.h"
#include "sim/process/print.h"
#include "sim/process/run_program.h"
#include "sim/process/wall_clock.h"
#include "sim/process/worker_count.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <fcntl.h>
#include <filesystem>
#include <set>
#include <sstream>
#include <string_view>
#include <sys/file.h>
#include <unistd.h>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr const char* debug_program = "sim/brokersim-debug";

bool is_current(const std::string& name) {
    return !current_mutant(name).empty();
}

std::filesystem::path build_folder() {
    return std::filesystem::path{own_executable()}.parent_path().parent_path();
}
/// Whether the executable says that it was built from the same sources as this one.
bool has_own_source(const std::string& executable) {
    WatchedProcess child{Program{executable, {executable, "source"}},
                         {.input = SubprocessOptions::Input::empty,
                          .output = SubprocessOptions::Output::pipe,
                          .errors = SubprocessOptions::Errors::with_output}};
    child.set_timeout(2 * second_ns);
    WatchedProcess::News news;
    while (!news.line && !news.end) {
        news = WatchedProcess::poll({&child}).front();
    }
    return news.line == source_id().source;
}

/// Only one command at a time may build in a folder; the others wait.
class BuildLock {
public:
    explicit BuildLock(const std::filesystem::path& folder)
        : file_{::open((folder / "planted.lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644)} {
        if (file_ >= 0) {
            ::flock(file_, LOCK_EX);
        }
    }
    BuildLock(const BuildLock&) = delete;
    BuildLock& operator=(const BuildLock&) = delete;
    ~BuildLock() {
        if (file_ >= 0) {
            ::close(file_);
        }
    }

private:
    int file_;
};

std::string cause_in(const std::string& output) {
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        if (line.find("error: ") != std::string::npos) {
            // merge.py reports its errors as C++ comments; strip the comment marker.
            return line.starts_with("// ") ? line.substr(3) : line;
        }
    }
    return "ninja failed";
}
/// Runs ninja with as many compilers as fit; its own default ignores memory limits. Prints its
/// progress every ten seconds.
Captured run_ninja(const std::vector<std::string>& arguments) {
    std::vector<std::string> command = {"env", "NINJA_STATUS=[%f/%t] ", "ninja", "-C",
                                        build_folder()};
    command.push_back(fmt::format("-j{}", count_workers().workers));
    command.append_range(arguments);
    std::int64_t told_ns = wall_clock_ns();
    auto const tell = [&](std::string_view output) {
        if (wall_clock_ns() - told_ns >= 10 * second_ns && output.contains("\n[")) {
            output.remove_prefix(output.rfind("\n[") + 2);
            warn("built {}", output.substr(0, output.find(']')));
            told_ns = wall_clock_ns();
        }
    };
    return run_captured(command, {.watch = tell});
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

/// Rewrites a compile command of the build for another source and object file.
std::string compile(std::string command, const std::string& source, const std::string& object,
                    const std::string& flags) {
    command = with_option(std::move(command), "-MT", object);
    command = with_option(std::move(command), "-MF", object + ".d");
    command = with_option(std::move(command), "-o", object);
    // -Wno-error, because a patch that removes code often leaves something unused.
    return with_option(std::move(command), "-c", source + " -Wno-error " + flags);
}
/// The commands with which the build makes brokersim.
struct BuildCommands {
    std::string compile_target;
    /// The text of a source that includes the target, with the others of its unity source.
    std::string unit;
    std::string compile_name;  // of the source that names the planted bug
    std::string link;
};

BuildCommands commands_for(const std::string& target, const std::string& program) {
    BuildCommands commands;
    std::istringstream lines{run_ninja({"-t", "commands", program}).output};
    for (std::string line; std::getline(lines, line);) {
        std::string const source = word_after(line, "-c");
        std::string unit = source.contains("/Unity/") ? read_bytes(source).value_or("")
                                                      : fmt::format("#include \"{}\"\n", source);
        // The program for a debugger has each source twice, and uses that of a debuggable_ target.
        if (unit.contains("/" + target + "\"") &&
            !commands.compile_target.contains("/debuggable_")) {
            commands.compile_target = line;
            commands.unit = std::move(unit);
        } else if (source.ends_with("/sim/command/planted.cpp")) {
            commands.compile_name = line;
        } else if (word_after(line, "-o") == program) {
            commands.link = line;
        }
    }
    if (commands.compile_target.empty() || commands.compile_name.empty() || commands.link.empty()) {
        fail_with(ExitCode::unsupported, "the build folder does not compile {}", target);
    }
    return commands;
}

}  // namespace

std::string current_mutant(const std::string& name) {
    std::string const executable = mutant_executable(name);
    return executable.empty() || !has_own_source(executable) ? "" : executable;
}

std::string how_to_build_mutants() {
    return installed_files().empty()
               ? "to build them:\n    cmake --build --preset release --target mutants\n"
               : "planted bugs are a package of their own: install brokersim-planted, or from a "
                 "checkout of the same sources `cmake --build --preset release --target mutants && "
                 "cmake --install build/release --prefix PREFIX --component planted`\n";
}

bool can_build_mutants() {
    std::error_code ignored;
    return planted_mutant().empty() &&
           std::filesystem::exists(build_folder() / "build.ninja", ignored);
}

void build_mutants(std::vector<std::string> names) {
    if (!can_build_mutants()) {
        return;
    }

    std::sort(names.begin(), names.end());
    names.erase(std::unique(names.begin(), names.end()), names.end());
    // The planted bugs whose build has failed. They are not built again.
    static std::set<std::string> failed;
    std::erase_if(names, [](const std::string& name) {
        return name.empty() || failed.contains(name) || is_current(name);
    });
    if (names.empty()) {
        return;
    }
    BuildLock const lock{build_folder()};
    std::erase_if(names, is_current);  // another command may have built them meanwhile
    if (names.empty()) {
        return;
    }
    say(names.size() == 1 ? fmt::format("brokersim: building the planted bug {}\n", names.front())
                          : fmt::format("brokersim: building {} planted bugs\n", names.size()));
    // A patch that no longer applies must not stop the others.
    std::vector<std::string> command = {"-k", "0"};
    for (const std::string& name : names) {
        command.push_back(planted_program(name));
    }
    run_ninja(command);
    std::erase_if(names, is_current);
    failed.insert(names.begin(), names.end());
    for (const std::string& name : names) {
        Captured const built = run_ninja({planted_program(name)});
        warn("the planted bug {} cannot be built: {}", name,
             built.code != 0 ? cause_in(built.output)
                             : "the sources have changed since brokersim was built");
    }
}

std::string build_target(const std::string& target) {
    if (!can_build_mutants()) {
        return {};
    }

    BuildLock const lock{build_folder()};
    warn("building {}", target);
    Captured const built = run_ninja({target});
    return built.code == 0 ? "" : cause_in(built.output);
}
std::string search_executable() {
    std::string path = files::path{own_executable()}.replace_filename("brokersim-search");
    if (!has_own_source(path) &&
        (!build_target("brokersim-search").empty() || !has_own_source(path))) {
        fail_with(ExitCode::unsupported,
                  "brokersim-search is not beside this program, or was built from other sources");
    }
    return path;
}

std::string program_for_debugger() {
    if (std::string const error = build_target("brokersim-debug"); !error.empty()) {
        fail_with(ExitCode::unsupported, "the broker cannot be built for a debugger: {}", error);
    }
    return can_build_mutants() ? (build_folder() / debug_program).string() : own_executable();
}

// The patched copy is compiled as the original was, and linked before the same archives, as
// faults/mutants/CMakeLists.txt does for the catalogue.
std::string build_patched(const PatchFile& patch, BuiltFor purpose) {
    if (!can_build_mutants() || shared_files().empty()) {
        fail_with(ExitCode::unsupported,
                  "this program is not in a build folder, so it cannot build a patch");
    }
    if (std::string const stale = stale_reason(patch, shared_files()); !stale.empty()) {
        throw CommandError{ExitCode::scenario, stale};
    }
    BuildLock const lock{build_folder()};
    // The archives must be built from the same sources as the patched copy.
    bool const debugs = purpose == BuiltFor::debugger;
    std::string const unpatched = debugs ? debug_program : "sim/brokersim";
    if (Captured const current = run_ninja({unpatched}); current.code != 0) {
        fail_with(ExitCode::unsupported, "the build fails:\n{}", current.output);
    }
    files::path const folder =
        build_folder() / (debugs ? "sim/patched-debug" : "sim/patched") / patch.name;
    std::string const program = "brokersim-" + patch.name;
    files::path const copy = folder / (patch.name + ".patch");  // written last
    if (read_bytes(copy) == patch.diff && has_own_source(folder / program)) {
        return folder / program;
    }
    files::remove(copy);
    files::create_directories(folder);
    std::string const original = shared_files() + "/" + patch.target;
    Captured const patched = run_captured({"patch", "--fuzz=0", "--silent", "--output=-", original},
                                          {.with_errors = false, .input = patch.diff});
    BuildCommands commands = commands_for(patch.target, unpatched);
    std::size_t const end = commands.unit.find("/" + patch.target + "\"") + patch.target.size() + 2;
    std::size_t const begin = commands.unit.rfind("#include", end);
    // Reports name the source of the project, and a debugger lists the patched text.
    std::string const listed =
        debugs ? (folder / files::path{original}.filename()).string() : original;
    if (debugs) {
        require_written(write_file(listed, patched.output), listed);
    }
    commands.unit.replace(begin, end - begin,
                          fmt::format("#line 1 \"{}\"\n{}", listed, patched.output));
    std::string const source = folder / "unit.cpp";
    require_written(write_file(source, commands.unit), source);

    // The shell reads the commands, and the patch may have any name.
    auto const word = [&](const std::string& name) {
        return shell_quoted((folder / name).string());
    };
    std::string const name_object = word_after(commands.compile_name, "-o");
    std::string link = with_option(commands.link, "-o", word(program));
    link.replace(link.find(name_object), name_object.size(), word("name.o") + " " + word("unit.o"));
    if (std::string const replaced = " " + word_after(commands.compile_target, "-o"); debugs) {
        link.erase(link.find(replaced), replaced.size());  // an object, and no member of an archive
    }
    Captured const built = run_captured(
        {"sh", "-c",
         fmt::format(
             "cd {} && {} && {} && {}", shell_quoted(build_folder().string()),
             compile(commands.compile_target, word("unit.cpp"), word("unit.o"), ""),
             compile(commands.compile_name, word_after(commands.compile_name, "-c"), word("name.o"),
                     shell_quoted("-DBROKERSIM_MUTANT=" + json_quoted(patch.name))),
             link)});
    if (built.code != 0) {
        fail_with(ExitCode::scenario, "it does not compile:\n{}", built.output);
    }
    if (!has_own_source(folder / program)) {
        fail_with(ExitCode::unsupported, "the sources have changed since brokersim was built");
    }
    require_written(write_file(copy, patch.diff), copy);
    return folder / program;
}

}  // namespace brokersim
