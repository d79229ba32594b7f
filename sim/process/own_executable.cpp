// Asks the kernel for the executable, and for the path that was given to exec.
#include "sim/process/own_executable.h"

#include <filesystem>
#include <sys/auxv.h>

namespace brokersim {
namespace {

std::filesystem::path executable_file() {
    std::error_code ignored;
    return std::filesystem::read_symlink("/proc/self/exe", ignored);
}

/// The last link on the way from the started path to the executable; empty unless it lies in the
/// folder of the executable.
std::filesystem::path link_beside_executable() {
    namespace fs = std::filesystem;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel passes the address as a number
    const auto* const started = reinterpret_cast<const char*>(getauxval(AT_EXECFN));
    fs::path const file = executable_file();
    std::error_code error;
    if (started == nullptr || !fs::equivalent(started, file, error)) {
        return {};
    }
    fs::path link;
    for (fs::path path = fs::absolute(started, error); fs::is_symlink(path, error);) {
        link = fs::canonical(path.parent_path(), error) / path.filename();
        path = link.parent_path() / fs::read_symlink(link, error);
    }
    return link.parent_path() == file.parent_path() ? link : fs::path{};
}

}  // namespace

std::string own_executable() {
    static std::filesystem::path const link = link_beside_executable();
    return link.empty() ? executable_file() : link;
}

}  // namespace brokersim
