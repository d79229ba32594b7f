// Joins the sections of the key table.
#include "scenarios/src/format/keys.h"

#include "scenarios/src/format/key_sections.h"

namespace brokersim {

std::span<const KeyRow> key_table() {
    static const std::vector<KeyRow> rows = [] {
        std::vector<KeyRow> joined;
        for (std::span<const KeyRow> const section : {setup_keys(), fault_keys(), run_keys()}) {
            joined.insert(joined.end(), section.begin(), section.end());
        }
        return joined;
    }();
    return rows;
}

}  // namespace brokersim
