// Registers the system, and identifies the program by its code.
#include "sim/command/own_system.h"

#include "files/installation.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/format/systems.h"
#include "sim/planted/source_id.h"

#include <fmt/core.h>

#include <bit>
#include <link.h>
#include <span>

namespace brokersim {
namespace {

/// A hash of the code and the constants of the executable.
std::size_t hash_of_program() {
    std::size_t hash = 0;
    dl_iterate_phdr(
        [](dl_phdr_info* program, std::size_t /*size*/, void* result) {
            std::size_t& sum = *static_cast<std::size_t*>(result);
            for (const auto& segment : std::span{program->dlpi_phdr, program->dlpi_phnum}) {
                if (segment.p_type == PT_LOAD && (segment.p_flags & PF_W) == 0) {
                    sum ^= std::hash<std::string_view>{}(
                        {std::bit_cast<const char*>(program->dlpi_addr + segment.p_vaddr),
                         segment.p_filesz});
                }
            }
            return 1;  // the executable comes first, before its libraries
        },
        &hash);
    return hash;
}

}  // namespace

void become_program_of(sys::Description system, std::string shared) {
    set_source(fmt::format("{:016x}", hash_of_program()));
    set_shared_files(std::move(shared));
    set_own_system(system.name);
    add_system(std::move(system));
}

}  // namespace brokersim
