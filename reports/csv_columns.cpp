// Finds the columns: headings first, then the messages that both lists share, then content.
#include "reports/csv_columns.h"

#include "reports/csv_cells.h"
#include "reports/csv_headings.h"
#include "reports/csv_matcher.h"
#include "reports/csv_places.h"
#include "reports/csv_readings.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>
#include <string_view>

namespace brokersim::reports {

namespace {

constexpr std::array<std::string_view, 5> field_names{"-", "value", "partition", "offset",
                                                      "answer"};

enum class List : std::uint8_t { sent, received };

/// What the cells of one column look like.
struct Profile {
    std::size_t filled = 0;
    std::size_t numbers = 0;
    std::size_t answers = 0;  // whose meaning is known
    std::size_t truths = 0;   // "yes" or "no", which keys may be too
    std::size_t distinct = 0;
    std::int64_t largest = 0;
    std::size_t successors = 0;  // distinct numbers that are one more than another
};

/// Whether the numbers are as large as milliseconds since 1970. Finer times and random ids are
/// larger still, but unlike offsets they do not rise in steps of one.
bool has_times(const Profile& profile) {
    constexpr std::int64_t first_milliseconds = 100'000'000'000;
    constexpr std::int64_t first_microseconds = 1'000 * first_milliseconds;
    return profile.largest >= first_microseconds ? 2 * profile.successors < profile.distinct
                                                 : profile.largest >= first_milliseconds;
}

Profile profile_of(const Reading& reading, std::size_t column) {
    Profile profile;
    std::map<std::string_view, std::size_t> cells;  // with their number
    const auto& rows = reading.table.rows;
    for (std::size_t i = reading.first_row(); i < rows.size(); ++i) {
        ++cells[rows[i][column]];
    }
    std::optional<std::int64_t> previous;  // numbers of one length ascend as their texts do
    for (const auto& [cell, count] : cells) {
        CsvWord const word = csv_word(cell);
        if (word == CsvWord::nothing) {
            continue;
        }
        auto const number = csv_number(cell);
        bool const is_number = number || csv_grouped_number(cell) || cell.starts_with("-1");
        bool const is_truth = word == CsvWord::yes || word == CsvWord::no;
        bool const is_answer = word != CsvWord::unknown && word != CsvWord::number && !is_truth;
        ++profile.distinct;
        profile.filled += count;
        profile.numbers += is_number ? count : 0;
        profile.largest = std::max(profile.largest, number.value_or(0));
        profile.successors += number && previous == *number - 1 ? 1U : 0U;
        previous = number;
        profile.truths += is_truth ? count : 0;
        profile.answers += is_answer ? count : 0;
    }
    return profile;
}

/// Whether the first column only counts the rows, as pandas prints them.
bool is_index(const Reading& reading, std::size_t column) {
    const auto& rows = reading.table.rows;
    auto const begin = csv_number(rows[reading.first_row()][column]).value_or(2);
    std::int64_t next = begin;
    return column == 0 && begin <= 1 &&
           std::all_of(rows.begin() + static_cast<std::ptrdiff_t>(reading.first_row()), rows.end(),
                       [&](const auto& row) { return csv_number(row[column]) == next++; });
}

/// Whether a column has answers, as far as its cells tell.
bool has_answers(const Profile& profile, std::size_t rows, List list) {
    bool const are_truths = profile.truths > 0 && profile.truths == profile.filled;
    return list == List::sent ? profile.answers > 0 || are_truths || profile.filled * 2 < rows
                              : profile.answers + profile.truths == rows;
}

/// Gives columns of numbers without headings their roles. numbers: distinct cells, and the column.
void find_places(const Reading& reading, std::vector<std::pair<std::size_t, std::size_t>> numbers,
                 List list, std::vector<CsvField>& roles) {
    // A list of what was received may well begin with the offsets.
    bool const may_have_index = list == List::sent || numbers.size() > 1;
    std::erase_if(numbers, [&](const auto& number) {
        return may_have_index && is_index(reading, number.second);
    });
    std::sort(numbers.begin(), numbers.end());
    if (numbers.size() == 1) {
        auto const rows = reading.table.rows.size() - reading.first_row();
        bool const repeats = numbers[0].first * 2 <= rows;
        roles[numbers[0].second] = repeats ? CsvField::partition : CsvField::offset;
    } else if (numbers.size() > 1) {
        // Kafka's tools print the partition before the offset.
        roles[numbers.front().second] = CsvField::partition;
        roles[numbers.back().second] = CsvField::offset;
    }
}

/// In a list without known answers, takes the first column of two or three different cells for
/// answers in unknown words, so that `check` asks what they mean.
void suspect_answers(const Reading& reading, std::vector<CsvField>& roles) {
    constexpr std::size_t most = 3;
    auto const has = [&](CsvField field) {
        return std::find(roles.begin(), roles.end(), field) != roles.end();
    };
    for (std::size_t c = 0; c < roles.size(); ++c) {
        bool const is_named = reading.has_heading && reading.named[c];
        if (has(CsvField::answer) || has(CsvField::offset) || is_named ||
            roles[c] != CsvField::other) {
            continue;
        }
        std::set<std::string_view> cells;
        const auto& rows = reading.table.rows;
        for (std::size_t i = reading.first_row(); i < rows.size() && cells.size() <= most; ++i) {
            cells.insert(rows[i][c]);
        }
        bool const repeats = cells.size() * 2 <= rows.size() - reading.first_row();
        bool const may_be_answers = std::all_of(cells.begin(), cells.end(), [](auto cell) {
            auto const number = csv_number(cell).value_or(0);
            return number <= 1 || (number >= 100 && number < 600);  // truths, or HTTP statuses
        });
        if (cells.size() > 1 && cells.size() <= most && repeats && may_be_answers) {
            roles[c] = CsvField::answer;
        }
    }
}

/// Gives the columns beside the messages their roles.
std::vector<CsvField> find_roles(const ValueColumn& value, List list) {
    const Reading& reading = *value.reading;
    std::vector<CsvField> roles(reading.table.columns, CsvField::other);
    roles[value.column] = CsvField::value;
    std::vector<std::pair<std::size_t, std::size_t>> numbers;  // distinct cells, column
    auto const rows = reading.table.rows.size() - reading.first_row();
    bool const names_any = reading.has_heading && count_known(reading.named) > 0;
    bool const names_answers = names_any && std::find(reading.named.begin(), reading.named.end(),
                                                      CsvField::answer) != reading.named.end();
    for (std::size_t c = 0; c < roles.size(); ++c) {
        if (c == value.column) {
            continue;
        }
        if (reading.has_heading && reading.named[c] && reading.named[c] != CsvField::value) {
            roles[c] = *reading.named[c];
            continue;
        }
        Profile const profile = profile_of(reading, c);
        if (profile.numbers * 10 >= profile.filled * 9 && profile.filled > 0) {
            if (!has_times(profile) && !names_any) {
                numbers.emplace_back(profile.distinct, c);
            }
        } else if (!names_answers && has_answers(profile, rows, list)) {
            roles[c] = CsvField::answer;
        }
    }
    find_places(reading, std::move(numbers), list, roles);
    if (list == List::sent) {
        suspect_answers(reading, roles);
    }
    return roles;
}

std::vector<CsvField> fields_of(const std::vector<CsvRole>& roles) {
    std::vector<CsvField> fields;
    for (const CsvRole& role : roles) {
        fields.push_back(role.field);
    }
    return fields;
}

/// The place of the messages in a list that shares none with the other: as the user or a heading
/// names it, else whole lines.
ValueColumn likely_place(const std::vector<Reading>& readings, const std::vector<CsvField>& roles) {
    auto const value = std::find(roles.begin(), roles.end(), CsvField::value);
    if (value != roles.end()) {
        return {&readings.front(), static_cast<std::size_t>(value - roles.begin())};
    }
    for (const Reading& reading : readings) {
        auto const named = std::find(reading.named.begin(), reading.named.end(), CsvField::value);
        if (reading.has_heading && named != reading.named.end()) {
            return {&reading, static_cast<std::size_t>(named - reading.named.begin())};
        }
    }
    return {&readings.front(), 0};
}

/// Finds headings below the first row that name other columns than it does, or stand in a list that
/// begins without them. Returns the row in words; empty: there is none.
std::string second_heading(const CsvSheet& sheet) {
    const auto& rows = sheet.table.rows;
    for (std::size_t r = 1; r < rows.size(); ++r) {
        if (std::any_of(rows[r].begin(), rows[r].end(), has_digit)) {
            continue;
        }
        auto const names = std::count_if(rows[r].begin(), rows[r].end(), [](const auto& cell) {
            return csv_word(cell) == CsvWord::unknown && role_of_heading(cell);
        });
        if (names > 1) {
            std::string words;
            for (const std::string& cell : rows[r]) {
                words += (words.empty() ? "" : ", ") + cell;
            }
            return words;
        }
    }
    return "";
}

/// Whether there is no line but headings.
bool has_no_message(const std::vector<Reading>& readings) {
    return std::any_of(readings.begin(), readings.end(), [](const Reading& reading) {
        return reading.table.rows.size() == reading.first_row();
    });
}

CsvSheets sheets_of(const Matcher& match, const CsvColumns& columns) {
    auto const sheet = [](const ValueColumn& place, const std::vector<CsvRole>& given, List list) {
        return CsvSheet{place.reading->table,
                        given.empty() ? find_roles(place, list) : fields_of(given),
                        place.reading->has_heading};
    };
    return {sheet(match.sent, columns.sent, List::sent),
            sheet(match.received, columns.received, List::received), match.may_be_offsets()};
}

/// Two lists in one layout agree in whole lines, too. Only headings tell whether numbers in these
/// are partitions and offsets, or a part of the messages.
void prefer_places(std::span<const Reading> sent, std::span<const Reading> received,
                   CsvSheets& sheets) {
    Matcher const match{sent.subspan(1), received.subspan(1)};
    if (!match.has_found()) {
        return;
    }
    CsvSheets split = sheets_of(match, {});
    if (!split.may_be_offsets && names_places(split.sent) && names_places(split.received)) {
        sheets = std::move(split);
    } else if (split.received.column_of(CsvField::offset)) {
        sheets.roles_with_offsets = split.received.roles;
    }
}

/// Consumers do not see the answers of a producer, so a column that both lists have beside their
/// offsets is a part of the records.
void ignore_shared_answers(CsvSheets& sheets) {
    if (sheets.sent.roles == sheets.received.roles && sheets.sent.column_of(CsvField::offset)) {
        std::ranges::replace(sheets.sent.roles, CsvField::answer, CsvField::other);
        sheets.received.roles = sheets.sent.roles;
    }
}

}  // namespace

std::string_view csv_field_name(CsvField role) {
    return field_names[static_cast<std::size_t>(role)];
}

std::optional<std::size_t> CsvSheet::column_of(CsvField role) const {
    auto const at = std::find(roles.begin(), roles.end(), role);
    return at == roles.end() ? std::nullopt
                             : std::optional{static_cast<std::size_t>(at - roles.begin())};
}

std::vector<CsvRole> csv_roles(const std::string& words) {
    std::vector<CsvRole> roles;
    for (std::size_t at = 0; at <= words.size();) {
        std::size_t const end = std::min(words.find(',', at), words.size());
        std::string const word = words.substr(at, end - at);
        at = end + 1;
        std::size_t equals = std::min(word.find('='), word.size());
        auto const found = std::find(field_names.begin(), field_names.end(),
                                     std::string_view{word}.substr(0, equals));
        CsvRole role{static_cast<CsvField>(found - field_names.begin())};
        if (found == field_names.end() ||
            (equals < word.size() && role.field != CsvField::answer)) {
            return {};
        }
        while (equals < word.size()) {
            std::size_t const next = std::min(word.find('=', equals + 1), word.size());
            role.success_words.push_back(word.substr(equals + 1, next - equals - 1));
            equals = next;
        }
        roles.push_back(std::move(role));
    }
    bool const has_value = std::count_if(roles.begin(), roles.end(), [](const CsvRole& role) {
                               return role.field == CsvField::value;
                           }) == 1;
    return has_value ? roles : std::vector<CsvRole>{};
}

std::optional<CsvSheets> find_columns(const std::vector<std::string>& sent,
                                      const std::vector<std::string>& received,
                                      const CsvColumns& columns) {
    auto const sent_fields = fields_of(columns.sent);
    auto const received_fields = fields_of(columns.received);
    auto const sent_readings = read_as(sent, sent_fields);
    auto const received_readings = read_as(received, received_fields);
    Matcher match{sent_readings, received_readings};
    if (!match.has_found()) {
        bool const named = !columns.sent.empty() && !columns.received.empty();
        bool const empty = has_no_message(sent_readings) || has_no_message(received_readings);
        if (!named && !empty) {
            return std::nullopt;
        }
        match.sent = likely_place(sent_readings, sent_fields);
        match.received = likely_place(received_readings, received_fields);
    }
    CsvSheets sheets = sheets_of(match, columns);
    if (match.has_found_whole_lines()) {
        prefer_places(sent_readings, received_readings, sheets);
    }
    if (columns.sent.empty()) {
        ignore_shared_answers(sheets);
    }
    for (const CsvRole& role : columns.sent) {
        sheets.sent.success_words.insert(sheets.sent.success_words.end(),
                                         role.success_words.begin(), role.success_words.end());
    }
    for (const CsvSheet* const each : {&sheets.sent, &sheets.received}) {
        sheets.second_heading =
            sheets.second_heading.empty() ? second_heading(*each) : sheets.second_heading;
    }
    return sheets;
}

}  // namespace brokersim::reports
