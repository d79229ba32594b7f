// The names and sentences of the mechanisms.
#include "sim/rules/mechanism.h"

#include "broker_core/base/check.h"

#include <array>

namespace brokersim {
namespace {

struct MechanismRow {
    std::string_view name;
    std::string_view words;
};

constexpr std::array mechanism_rows = {
#define BROKERSIM_MECHANISM_ROW(name, words) MechanismRow{#name, words},
    BROKERSIM_MECHANISMS(BROKERSIM_MECHANISM_ROW)
#undef BROKERSIM_MECHANISM_ROW
};
static_assert(mechanism_rows.size() <= Mechanisms::most);

}  // namespace

std::string_view name_of(Mechanism mechanism) {
    return mechanism_rows[static_cast<std::size_t>(mechanism)].name;
}

std::string_view words_of(Mechanism mechanism) {
    return mechanism_rows[static_cast<std::size_t>(mechanism)].words;
}

std::vector<Mechanism> Mechanisms::all() const {
    std::vector<Mechanism> mechanisms;
    for (std::size_t bit = 0; bit < mechanism_rows.size(); ++bit) {
        if (bits_[bit]) {
            mechanisms.push_back(static_cast<Mechanism>(bit));
        }
    }
    return mechanisms;
}

Mechanism Mechanisms::first() const {
    CHECK(!empty());
    return all().front();
}

}  // namespace brokersim
