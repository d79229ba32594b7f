// Validates the options that name an output folder, before any work begins.
#include "sim/command/out_option.h"

#include "files/write_file.h"

#include <filesystem>

namespace brokersim {

const CLI::Validator& is_folder_name() {
    static const CLI::Validator validator{
        [](const std::string& name) -> std::string {
            std::error_code error;
            if (name == standard_output) {
                return "- is standard output, and this option names a folder";
            }
            return std::filesystem::exists(name, error) &&
                           !std::filesystem::is_directory(name, error)
                       ? name + " is a file, and this option names a folder"
                       : "";
        },
        ""};
    return validator;
}

}  // namespace brokersim
