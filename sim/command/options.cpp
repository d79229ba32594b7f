// Finds options on the command line, and makes numeric options decimal.
#include "sim/command/options.h"

#include <algorithm>

namespace brokersim {

bool is_given(const std::vector<std::string>& arguments, std::string_view option) {
    return std::any_of(arguments.begin(), arguments.end(), [&](const std::string& word) {
        return word.starts_with(option) &&
               (word.size() == option.size() || word[option.size()] == '=');
    });
}

void read_decimals(CLI::App& app) {
    static const CLI::Validator without_zeros{
        [](std::string& number) {
            bool const is_decimal =
                number.find_first_not_of("0123456789") == std::string::npos && number.size() > 1;
            if (is_decimal) {
                number.erase(0, std::min(number.find_first_not_of('0'), number.size() - 1));
            }
            return std::string{};
        },
        ""};
    for (CLI::Option* const option : app.get_options()) {
        std::string const type = option->get_type_name();
        if (type.starts_with("INT") || type.starts_with("UINT")) {
            option->transform(without_zeros);
        }
    }
    for (CLI::App* const command : app.get_subcommands([](CLI::App*) { return true; })) {
        read_decimals(*command);
    }
}

}  // namespace brokersim
