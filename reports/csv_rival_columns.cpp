// Joins the rows of two lists by their messages, and compares their other cells.
#include "reports/csv_rival_columns.h"

#include "files/alike.h"
#include "reports/csv_cells.h"
#include "reports/csv_headings.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace brokersim::reports {

namespace {

using ListRow = std::vector<std::string>;

struct JoinedRows {
    const ListRow* sent;
    const ListRow* received;
};

std::span<const ListRow> rows_below_heading(const CsvSheet& sheet) {
    return std::span{sheet.table.rows}.subspan(sheet.has_heading ? 1 : 0);
}

/// The received rows whose message is in exactly one sent row.
std::vector<JoinedRows> join_by_message(const CsvSheets& sheets) {
    std::size_t const sent_column = sheets.sent.column_of(CsvField::value).value();
    std::size_t const received_column = sheets.received.column_of(CsvField::value).value();
    std::unordered_map<std::string_view, const ListRow*> sent;  // nullptr: in several rows
    for (const ListRow& row : rows_below_heading(sheets.sent)) {
        if (auto const [known, is_new] = sent.try_emplace(row[sent_column], &row); !is_new) {
            known->second = nullptr;
        }
    }
    std::vector<JoinedRows> joined;
    for (const ListRow& row : rows_below_heading(sheets.received)) {
        auto const found = sent.find(row[received_column]);
        if (found != sent.end() && found->second != nullptr) {
            joined.push_back({found->second, &row});
        }
    }
    return joined;
}

/// Producers and consumers often note the same number or time of day, but not always. Units, and
/// names of days, months and zones, are short.
bool is_number_or_time(std::string_view cell) {
    static constexpr std::string_view no_letters = "0123456789+-.,:/ ";
    auto const is_letter = [](char c) { return no_letters.find(c) == no_letters.npos; };
    auto const letters = std::ranges::count_if(cell, is_letter);
    std::size_t const colon = cell.find(':');
    bool const has_minutes = colon != cell.npos && cell.find(':', colon + 1) == colon + 3;
    return has_minutes ? letters <= 9 : letters <= 2 && has_digit(cell.substr(0, 1));
}

/// The columns without a role that no heading excludes, and whose cells are mostly unique texts.
std::vector<std::size_t> rival_columns(const CsvSheet& sheet) {
    auto const heading_of = [&](std::size_t column) {
        return sheet.has_heading ? role_of_heading(sheet.table.rows.front()[column]) : std::nullopt;
    };
    // Where a heading names the messages, only another such heading raises a doubt.
    std::optional<CsvField> const wanted = heading_of(sheet.column_of(CsvField::value).value());
    std::vector<std::size_t> rivals;
    auto const rows = rows_below_heading(sheet);
    for (std::size_t c = 0; c < sheet.roles.size(); ++c) {
        if (sheet.roles[c] != CsvField::other || heading_of(c) != wanted) {
            continue;
        }
        std::unordered_set<std::string_view> texts;
        for (const ListRow& row : rows) {
            if (!is_number_or_time(row[c])) {
                texts.insert(row[c]);
            }
        }
        if (texts.size() * 2 > rows.size()) {
            rivals.push_back(c);
        }
    }
    return rivals;
}

/// The columns as an option names them, with the messages in `column`.
std::string roles_with_message_in(const CsvSheet& sheet, std::size_t column) {
    std::vector<std::string_view> names;
    for (CsvField const role : sheet.roles) {
        names.push_back(csv_field_name(role == CsvField::value ? CsvField::other : role));
    }
    names[column] = csv_field_name(CsvField::value);
    return fmt::format("{}", fmt::join(names, ","));
}

std::string column_options(const CsvSheets& sheets, std::size_t sent, std::size_t received) {
    return fmt::format("--sent-columns={} --received-columns={}",
                       roles_with_message_in(sheets.sent, sent),
                       roles_with_message_in(sheets.received, received));
}

}  // namespace

std::optional<std::string> doubt_message_column(const CsvSheets& sheets) {
    std::vector<std::size_t> const sent_rivals = rival_columns(sheets.sent);
    std::vector<std::size_t> const received_rivals = rival_columns(sheets.received);
    if (sent_rivals.empty() || received_rivals.empty()) {
        return std::nullopt;
    }
    std::vector<JoinedRows> const joined = join_by_message(sheets);
    for (std::size_t const sent : sent_rivals) {
        for (std::size_t const received : received_rivals) {
            auto const differs = [&](const JoinedRows& rows) {
                // A send that failed may lack what the broker would have answered.
                return (*rows.sent)[sent] != (*rows.received)[received] &&
                       !is_missing((*rows.sent)[sent]);
            };
            auto const changed = static_cast<std::size_t>(std::ranges::count_if(joined, differs));
            auto const equal =
                static_cast<std::size_t>(std::ranges::count_if(joined, [&](const JoinedRows& rows) {
                    const std::string& cell = (*rows.sent)[sent];
                    return cell == (*rows.received)[received] && !is_missing(cell);
                }));
            if (changed == 0 || equal * 4 < joined.size()) {
                continue;
            }
            JoinedRows const first = *std::ranges::find_if(joined, differs);
            std::size_t const sent_message = *sheets.sent.column_of(CsvField::value);
            return fmt::format(
                "\"{}\" was sent with \"{}\" in column {} and received with \"{}\"; such rows: {} "
                "of {}. If that column has the messages, add {}; if it does not matter, add {}",
                visible((*first.sent)[sent_message]), visible((*first.sent)[sent]), sent + 1,
                visible((*first.received)[received]), changed, joined.size(),
                column_options(sheets, sent, received),
                column_options(sheets, sent_message, *sheets.received.column_of(CsvField::value)));
        }
    }
    return std::nullopt;
}

}  // namespace brokersim::reports
