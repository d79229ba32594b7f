// Finds the module of a system beside the program, or below its prefix.
#include "sim/command/system_module.h"

#include "files/installation.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/own_executable.h"

#include <fmt/core.h>

#include <algorithm>
#include <dlfcn.h>
#include <filesystem>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

/// Whether the module is at least as new as each source of the adapters.
bool is_current(const fs::path& module, const fs::path& sources) {
    std::error_code ignored;
    fs::file_time_type const built = fs::last_write_time(module, ignored);
    return std::ranges::none_of(
        fs::recursive_directory_iterator{sources, ignored}, [&](const fs::directory_entry& source) {
            std::string const type = source.path().extension();
            return (type == ".h" || type == ".cpp") && source.last_write_time(ignored) > built;
        });
}

}  // namespace

std::expected<sys::Description, std::string> load_system_module(const std::string& name) {
    fs::path const shared = shared_files();
    std::string const target = "brokersim-" + name;
    fs::path module = shared / "../../lib/brokersim" / (target + ".so");
    std::error_code ignored;
    if (fs::path const sources = shared / "sim/systems" / name;
        fs::is_directory(sources, ignored)) {
        module = fs::path{own_executable()}.replace_filename(target + ".so");
        if (std::string const cause = is_current(module, sources) ? "" : build_target(target);
            !cause.empty()) {
            return std::unexpected{fmt::format("its module cannot be built: {}", cause)};
        }
    }
    if (!fs::exists(module, ignored)) {
        return std::unexpected{""};
    }
    void* const library = dlopen(module.c_str(), RTLD_NOW);
    void* const describe = library == nullptr ? nullptr : dlsym(library, "brokersim_system");
    if (describe == nullptr) {
        return std::unexpected{dlerror()};
    }
    return reinterpret_cast<decltype(&brokersim_system)>(describe)();
}

}  // namespace brokersim
