// Aligns the columns of an exhibit.
#include "reports/terms/exhibit.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim::reports {

std::string exhibit_text(const Exhibit& exhibit, std::string_view indent) {
    if (exhibit.rows.empty()) {
        return "";
    }
    std::vector<std::vector<std::string>> rows = exhibit.rows;
    if (!exhibit.head.empty()) {
        rows.insert(rows.begin(), exhibit.head);
    }
    std::vector<std::size_t> widths(rows.front().size());
    for (const std::vector<std::string>& row : rows) {
        for (std::size_t i = 0; i < row.size(); ++i) {
            widths[i] = std::max(widths[i], row[i].size());
        }
    }
    std::string text = fmt::format("{}{}:\n", indent, exhibit.title);
    for (const std::vector<std::string>& row : rows) {
        text += indent;
        for (std::size_t i = 0; i < row.size(); ++i) {
            text += fmt::format("  {:<{}}", row[i], widths[i]);
        }
        text.erase(text.find_last_not_of(' ') + 1);
        text += '\n';
    }
    return text;
}

}  // namespace brokersim::reports
