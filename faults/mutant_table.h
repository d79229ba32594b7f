// The planted bugs that this source tree knows, by id and by name.
#pragma once

#include <span>
#include <string_view>

namespace brokersim {

struct MutantRow {
    std::string_view id;    // as in the header of the patch
    std::string_view name;  // name of the patch file without its extension
};

/// One row per patch in faults/mutants, sorted by name.
std::span<const MutantRow> mutant_table();

/// The row whose id or name is `text`, or nullptr.
const MutantRow* find_mutant(std::string_view text);

}  // namespace brokersim
