// Looks for the files of the program beside its executable.
#include "files/installation.h"

#include <filesystem>
#include <utility>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

std::string& call() {
    static std::string words{call_in_checkout};
    return words;
}

/// PREFIX of the programs in PREFIX/bin, and of those with planted bugs in PREFIX/lib/brokersim.
fs::path prefix_of(const fs::path& program) {
    fs::path const folder = program.parent_path();
    bool const is_planted = folder.filename() == "brokersim" &&  //
                            folder.parent_path().filename() == "lib";
    return is_planted ? folder.parent_path().parent_path() : folder.parent_path();
}

std::string find_installed_files() {
    std::error_code failed;
    fs::path const self = fs::read_symlink("/proc/self/exe", failed);
    fs::path const folder = prefix_of(self) / "share" / "brokersim";
    return !failed && fs::is_directory(folder, failed) ? folder.string() : "";
}

bool is_checkout_at(const fs::path& root) {
    std::error_code ignored;
    return fs::is_regular_file(root / "dev", ignored) &&
           fs::is_regular_file(root / "scenarios" / "scenario.v1.schema.json", ignored);
}

std::string find_shared_files() {
    if (!installed_files().empty()) {
        return installed_files();
    }
    std::error_code failed;
    fs::path folder = fs::read_symlink("/proc/self/exe", failed).parent_path();
    while (!failed && folder != folder.root_path() && !is_checkout_at(folder)) {
        folder = folder.parent_path();
    }
    return !failed && folder != folder.root_path() ? folder.string() : "";
}

std::string& shared_folder() {
    static std::string folder = find_shared_files();
    return folder;
}

}  // namespace

const std::string& program_call() {
    return call();
}

void name_program(std::string name) {
    if (!name.empty() && (!installed_files().empty() || !is_checkout())) {
        call() = std::move(name);
    }
}

const std::string& installed_files() {
    static std::string const folder = find_installed_files();
    return folder;
}

bool is_installed_file(const std::string& path) {
    std::error_code ignored;
    return !installed_files().empty() &&
           fs::canonical(path, ignored)
               .string()
               .starts_with(fs::canonical(installed_files(), ignored).string() + "/");
}

std::string shipped_path(std::string_view path) {
    return (fs::path{installed_files()} / path).string();
}

const std::string& shared_files() {
    return shared_folder();
}

void set_shared_files(std::string folder) {
    shared_folder() = std::move(folder);
}

bool is_checkout() {
    return is_checkout_at({});
}

}  // namespace brokersim
