// Turns on the mutation that the variable MUTATION names, before brokersim starts.
#include "tests/mutation/mutations.h"

#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace {

[[gnu::constructor]] void select_mutation() {
    const char* const variable = std::getenv("MUTATION");
    if (variable == nullptr) {
        return;
    }
    std::string_view const text = variable;
    mutation::Id id = 0;
    if (std::from_chars(text.begin(), text.end(), id).ptr != text.end() || id == 0 ||
        id > mutation::last_id) {
        static_cast<void>(std::fputs("MUTATION must be an id that ./dev mutate lists\n", stderr));
        std::_Exit(2);
    }
    mutation::switches[id] = mutation::Switch::on;
}

}  // namespace
