// Registers the system, and identifies the program by its own bytes.
#include "sim/command/own_system.h"

#include "files/installation.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/format/systems.h"
#include "sim/planted/source_id.h"
#include "sim/process/own_executable.h"

#include <fmt/core.h>

#include <fstream>
#include <sstream>

namespace brokersim {

void become_program_of(sys::Description system, std::string shared) {
    std::ostringstream bytes;
    bytes << std::ifstream{own_executable(), std::ios::binary}.rdbuf();
    set_source(fmt::format("{:016x}", std::hash<std::string_view>{}(bytes.view())));
    set_shared_files(std::move(shared));
    set_own_system(system.name);
    add_system(std::move(system));
}

}  // namespace brokersim
