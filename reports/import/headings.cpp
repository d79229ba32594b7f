// Finds the heading of a table by its known names, or by text above numbers.
#include "reports/import/headings.h"

#include "files/alike.h"
#include "reports/import/cells.h"

#include <algorithm>
#include <array>
#include <cctype>

namespace brokersim::reports::lists {
namespace {

/// The words of column names, indexed by Role.
constexpr std::array<std::string_view, 6> name_words{
    "key time timestamp date zeit heure hora",
    "value payload message msg id data body content nachricht wert inhalt valeur contenu mensaje "
    "valor messaggio mensagem bericht",
    "topic",
    "partition part particion",
    "offset",
    "answer status result outcome response reply state code error errors err exception failure "
    "failed timeout nack ack acked acknowledged delivered success ok stored committed confirmed "
    "aborted antwort ergebnis fehler reponse resultat erreur respuesta resultado estado risposta "
    "resposta antwoord"};
constexpr std::string_view name_fillers =
    "at kafka record the number no name sent received gesendet empfangen envoye recu enviado "
    "recibido inviato ricevuto";

using Row = std::vector<std::string_view>;

Row row_of(const Table& table, std::size_t row) {
    Row cells;
    for (const Column& column : table.columns) {
        cells.push_back(column.cells[row]);
    }
    return cells;
}

bool has_number(const Row& row) {
    return std::ranges::any_of(
        row, [](auto cell) { return plain_number(cell.substr(0, cell.find(','))).has_value(); });
}

/// Whether a column has a word in the first row, and numbers below it.
bool has_text_above_numbers(const Column& column) {
    auto const below = std::span{column.cells}.subspan(1);
    return !below.empty() && word_of(column.cells[0]) == Word::unknown &&
           2 * std::ranges::count_if(below, is_digits) > std::ssize(below);
}

std::optional<std::size_t> find_heading(const Table& table) {
    std::optional<std::size_t> best;
    std::size_t most = 1;
    for (std::size_t row = 0; row < std::min(table.lines.size(), heading_rows); ++row) {
        Row const cells = row_of(table, row);
        if (has_number(cells)) {
            break;
        }
        if (std::size_t const names = count_heading_names(cells); names > most) {
            best = row;
            most = names;
        }
    }
    if (best || table.lines.empty()) {
        return best;
    }
    Row const first = row_of(table, 0);
    bool const is_heading = std::ranges::none_of(first, has_digit) &&
                            (count_heading_names(first) > 0 ||
                             std::ranges::any_of(table.columns, has_text_above_numbers));
    return is_heading ? std::optional<std::size_t>{0} : std::nullopt;
}

/// Whether the last row is a spreadsheet's footer: "Total", or just the number of rows.
bool ends_in_sums(const Table& table, std::size_t records) {
    Row const last = row_of(table, table.lines.size() - 1);
    Row const before = row_of(table, table.lines.size() - 2);
    auto const empty_cells = [](const Row& row) { return std::ranges::count(row, ""); };
    for (std::size_t i = 0; i < last.size() && empty_cells(last) > empty_cells(before); ++i) {
        bool const is_count = last[i] == std::to_string(records) && !is_digits(before[i]) &&
                              empty_cells(last) + 1 == std::ssize(last);
        if (is_count || is_in("total total: totals sum summe gesamt", folded(last[i]))) {
            return true;
        }
    }
    return false;
}

}  // namespace

std::optional<Role> role_of_name(std::string_view name) {
    constexpr std::size_t name_bytes_max = 60;
    name = unquoted(trimmed(name));
    if (name.size() > name_bytes_max || name.find_first_of(",;|\t={\"'0123456789") != name.npos) {
        return std::nullopt;
    }
    std::string spaced;
    for (char const c : name) {
        bool const begins_word = !spaced.empty() &&
                                 std::isupper(static_cast<unsigned char>(c)) != 0 &&
                                 std::islower(static_cast<unsigned char>(spaced.back())) != 0;
        spaced.append(begins_word ? " " : "").push_back(c);
    }
    std::optional<Role> role;
    for (const std::string& word : words_in(folded(spaced))) {
        auto const known =
            std::ranges::find_if(name_words, [&](auto all) { return is_in(all, word); });
        if (known == name_words.end() && !is_in(name_fillers, word)) {
            return std::nullopt;
        }
        // The last word of a column's name decides its role, except in names such as "error
        // message" and "partition id".
        auto const next = static_cast<Role>(known - name_words.begin());
        bool const is_qualified = next == Role::value && role > Role::value;
        role = known == name_words.end() || is_qualified ? role : next;
    }
    return role;
}

std::size_t count_heading_names(std::span<const std::string_view> cells) {
    return static_cast<std::size_t>(std::ranges::count_if(
        cells, [](auto cell) { return role_of_name(cell) && word_of(cell) == Word::unknown; }));
}

OrMisfit<Table> take_heading(Table table) {
    auto const is_set = [](std::string_view cell) { return cell.data() != nullptr; };
    std::optional<std::size_t> const heading = find_heading(table);
    if (!heading) {
        if (table.columns.empty()) {
            return table;
        }
        const auto& last = table.columns.back().cells;
        auto const row =
            static_cast<std::size_t>(std::ranges::find_if(last, is_set) - last.begin());
        if (2 * std::ranges::count_if(last, is_set) < std::ssize(last)) {
            return misfit(table.lines[row], "more cells than most lines have");
        }
        return table;
    }
    Row const names = row_of(table, *heading);
    std::size_t const rows = table.lines.size();
    bool const has_sums = rows > *heading + 2 && ends_in_sums(table, rows - *heading - 2);
    table.erase_rows([&](std::size_t row) {
        bool const is_repeated = names.size() > 1 && table.columns[0].cells[row] == names[0] &&
                                 row_of(table, row) == names;
        return row <= *heading || is_repeated || (has_sums && row + 1 == rows);
    });
    for (std::size_t i = 0; i < names.size(); ++i) {
        Column& column = table.columns[i];
        column.name = unquoted(names[i]);
        auto const extra = std::ranges::find_if_not(column.cells, &std::string_view::empty);
        if (!is_set(names[i]) && extra != column.cells.end()) {
            return misfit(table.lines[static_cast<std::size_t>(extra - column.cells.begin())],
                          "more cells than the heading has");
        }
    }
    table.has_names = true;
    return table;
}

}  // namespace brokersim::reports::lists
