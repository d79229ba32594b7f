// Selects one of the bugs of a program by the symbolic link that started it: brokersim-NAME,
// run-NAME or brokerd-NAME.
#include "sim/planted/planted_name.h"
#include "sim/process/exit_code.h"
#include "sim/process/own_executable.h"

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

namespace brokersim {
namespace {

/// Exits unless the name selects a bug, because a run without one would pass and mislead.
std::string selected_bug() {
    std::string const program = std::filesystem::path{own_executable()}.filename();
    std::string name = program.substr(program.find('-') + 1);
    if ((' ' + std::string{merged_bugs()} + ' ').find(' ' + name + ' ') == std::string::npos) {
        std::fprintf(stderr,
                     "%s: the name of this program selects none of its planted bugs; start it "
                     "through a link such as brokersim-NAME, where NAME is one of: %s\n",
                     program.c_str(), merged_bugs());
        std::_Exit(static_cast<int>(ExitCode::unsupported));
    }
    return name;
}

}  // namespace

const char* planted_name() {
    static std::string const name = selected_bug();
    return name.c_str();
}

bool is_planted(std::string_view name) {
    return name == planted_name();
}

}  // namespace brokersim
