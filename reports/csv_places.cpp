// Looks at the headings of a list, and at the steps between its offsets.
#include "reports/csv_places.h"

#include "reports/csv_cells.h"
#include "reports/csv_headings.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace brokersim::reports {

namespace {

std::optional<std::size_t> column_with(const CsvSheet& sheet, CsvField role) {
    auto const at = std::find(sheet.roles.begin(), sheet.roles.end(), role);
    return at == sheet.roles.end()
               ? std::nullopt
               : std::optional{static_cast<std::size_t>(at - sheet.roles.begin())};
}

bool has_heading_for(const CsvSheet& sheet, CsvField role) {
    std::optional<std::size_t> const column = column_with(sheet, role);
    return column && sheet.has_heading && headings_in(sheet.table.rows.front())[*column] == role;
}

/// Whether at least half of the offsets follow another one of their partition.
bool are_consecutive(const CsvSheet& sheet, std::size_t offsets,
                     std::optional<std::size_t> partitions) {
    std::set<std::pair<std::string_view, std::int64_t>> places;
    const auto& rows = sheet.table.rows;
    for (std::size_t i = sheet.has_heading ? 1U : 0U; i < rows.size(); ++i) {
        if (auto const offset = csv_number(rows[i][offsets])) {
            places.emplace(partitions ? std::string_view{rows[i][*partitions]} : "", *offset);
        }
    }
    auto const successors = std::count_if(places.begin(), places.end(), [&](const auto& place) {
        return places.contains({place.first, place.second - 1});
    });
    return successors > 0 && 2 * successors >= std::ssize(places);
}

}  // namespace

bool shows_places(const CsvSheet& sheet) {
    std::optional<std::size_t> const offsets = column_with(sheet, CsvField::offset);
    std::optional<std::size_t> const partitions = column_with(sheet, CsvField::partition);
    bool const names_offsets = has_heading_for(sheet, CsvField::offset);
    if (names_offsets && has_heading_for(sheet, CsvField::partition)) {
        return true;
    }
    return offsets && (names_offsets || partitions) && are_consecutive(sheet, *offsets, partitions);
}

}  // namespace brokersim::reports
