// Knows the names of columns, and reads and writes the options that name them.
#include "reports/import/columns.h"

#include "files/alike.h"
#include "files/escape.h"
#include "reports/import/cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim::reports::lists {
namespace {

constexpr std::array<std::string_view, 6> role_names{"-",         "value",  "topic",
                                                     "partition", "offset", "answer"};

OrMisfit<Reading> by_option(Reading reading, const ColumnsOption& option) {
    for (ColumnRole& column : reading.columns) {
        column.role = column.role == Role::topic ? Role::topic : Role::other;
    }
    bool const is_by_name = !option.is_in_order();
    if (!is_by_name && reading.columns.size() != option.columns.size()) {
        return misfit(0, fmt::format("it has {} columns, not {}", reading.columns.size(),
                                     option.columns.size()));
    }
    auto column = reading.columns.begin();
    for (const ColumnRole& given : option.columns) {
        column =
            is_by_name ? std::ranges::find(reading.columns, given.name, &ColumnRole::name) : column;
        if (column == reading.columns.end()) {
            return misfit(0, fmt::format("no column is named {}", cited(given.name)));
        }
        (column++)->role = given.role;
    }
    reading.success_words = option.success_words;
    reading.is_named = true;
    return reading;
}

}  // namespace

std::optional<Role> role_of_name(std::string_view name) {
    // Indexed by Role.
    static const std::array<Pattern, 7> words{
        Pattern{"key|time|timestamp|date|zeit|heure|hora"},
        Pattern{"value|payload|message|msg|body|content|nachricht|wert|inhalt|valeur|contenu|"
                "mensaje|valor|messaggio|mensagem|bericht"},
        Pattern{"topic"},
        Pattern{"partition|part|particion"},
        Pattern{"offset"},
        Pattern{"answer|status|result|outcome|response|reply|state|code|errors?|err|exception|"
                "failure|failed|timeout|n?ack|acked|acknowledged|delivered|success|ok|stored|"
                "committed|confirmed|aborted|antwort|ergebnis|fehler|reponse|resultat|erreur|"
                "respuesta|resultado|estado|risposta|resposta|antwoord"},
        Pattern{"id|data"}};
    static const Pattern filler{
        "at|kafka|record|the|number|no|name|sent|received|gesendet|empfangen|envoye|recu|enviado|"
        "recibido|inviato|ricevuto"};
    static const Pattern plain{R"([^,;|\t={"'\d]{1,60})"};
    static const Pattern hump{"([a-z])([A-Z])"};
    std::string spaced{unquoted(trimmed(name))};
    if (!plain.is(spaced)) {
        return std::nullopt;
    }
    RE2::GlobalReplace(&spaced, hump, "\\1 \\2");
    spaced = words_in(folded(spaced));
    std::optional<Role> role;
    for (std::string_view const word : split_line(spaced, " ")) {
        auto const known = std::ranges::find_if(words, [&](auto& some) { return some.is(word); });
        if (known == words.end() && !filler.is(word)) {
            return std::nullopt;
        }
        // The last word decides, except in names such as "error message" and "partition id".
        auto const next = static_cast<Role>(known - words.begin());
        bool const is_qualified = (next == Role::value || next == Role::id) && role > Role::value;
        role = known == words.end() || is_qualified ? role : next;
    }
    return role;
}

bool ColumnsOption::is_heading(const Row& cells, std::size_t row) const {
    auto const value = std::ranges::find(columns, Role::value, &ColumnRole::role);
    auto const names_value = [&](std::string_view cell) {
        return value != columns.end() && !value->name.empty()
                   ? unquoted(trimmed(cell)) == value->name
                   : role_of_name(cell) == Role::value || role_of_name(cell) == Role::id;
    };
    // A title above the heading may have one known name.
    auto const known = std::ranges::count_if(cells, [](auto cell) { return !!role_of_name(cell); });
    return std::ranges::any_of(cells, names_value) && std::ranges::none_of(cells, is_digits) &&
           (row == 0 || known > 1);
}

std::expected<ColumnsOption, std::string> parse_columns(std::string_view text) {
    ColumnsOption option;
    bool is_valid = true;
    for (std::string_view const item : text.empty() ? Row{} : split_line(text, ",")) {
        Row const words = split_line(item, "=");
        std::string_view const role = words[0].substr(0, words[0].find(':'));
        auto const known = std::ranges::find(role_names, role);
        option.columns.push_back(
            {static_cast<Role>(known - role_names.begin()),
             std::string{words[0].substr(std::min(role.size() + 1, words[0].size()))}});
        option.success_words.insert(option.success_words.end(), words.begin() + 1, words.end());
        is_valid = is_valid && known != role_names.end() &&
                   (words.size() == 1 || role == "answer") &&
                   option.columns.back().name.empty() == option.columns.front().name.empty();
    }
    if (!is_valid || (!text.empty() &&
                      std::ranges::count(option.columns, Role::value, &ColumnRole::role) != 1)) {
        return std::unexpected{
            cited(text) +
            ": name each column value, topic, partition, offset, answer or -, and "
            "value exactly once; or write ROLE:NAME for all that matter"};
    }
    return option;
}

std::optional<std::size_t> Reading::column_of(Role role) const {
    auto const at = std::ranges::find(columns, role, &ColumnRole::role);
    return at == columns.end() ? std::nullopt
                               : std::optional{static_cast<std::size_t>(at - columns.begin())};
}

Reading Reading::without(std::initializer_list<Role> roles) const {
    Reading other = *this;
    for (ColumnRole& column : other.columns) {
        column.role = std::ranges::count(roles, column.role) > 0 ? Role::other : column.role;
    }
    return other;
}

std::string Reading::options(Side side) const {
    static const Pattern plain{"[^,=]+"};
    bool const is_by_name =
        !format.starts_with("console") && std::ranges::all_of(columns, [](const auto& column) {
            return column.role == Role::other || plain.is(column.name);
        });
    std::vector<std::string> items;
    for (const ColumnRole& column : columns) {
        if (!is_by_name || column.role != Role::other) {
            items.emplace_back(role_names[static_cast<std::size_t>(column.role)]);
            items.back() += is_by_name ? ':' + column.name : "";
        }
        for (std::size_t i = 0; column.role == Role::answer && i < success_words.size(); ++i) {
            items.back() += '=' + success_words[i];
        }
    }
    return visible(fmt::format("--{0}-format={1} --{0}-columns={2}",
                               side == Side::sent ? "sent" : "received", shell_quoted(format),
                               shell_quoted(fmt::to_string(fmt::join(items, ",")))));
}

OrMisfit<Reading> reading_of(const Table& table, std::string format, const ColumnsOption& option,
                             Side side) {
    Reading reading{.format = std::move(format)};
    reading.is_named = reading.format.starts_with("regex:");
    for (const Column& column : table.columns) {
        reading.columns.push_back({role_of_name(column.name).value_or(Role::other), column.name});
    }
    auto& columns = reading.columns;
    if (columns.empty() || !option.columns.empty()) {
        return columns.empty() ? reading : by_option(std::move(reading), option);
    }
    auto const has_numbers = [&](std::size_t column) {
        return std::ranges::all_of(table.columns[column].cells, is_digits);
    };
    auto const count = [&](Role role) {
        return std::ranges::count(columns, role, &ColumnRole::role);
    };
    if (!table.has_names && side == Side::received && columns.size() == 3 && has_numbers(0) &&
        has_numbers(1)) {
        columns = {{Role::partition}, {Role::offset}, {Role::value}};
    } else if (count(Role::other) + count(Role::id) == std::ssize(columns) &&
               (count(Role::id) == 1 || columns.size() == 1)) {
        columns[reading.column_of(Role::id).value_or(0)].role = Role::value;
    }
    if (count(Role::value) != 1 ||
        std::max({count(Role::topic), count(Role::partition), count(Role::offset)}) > 1) {
        return misfit(0, "nothing says which columns are the message, and which are the broker's");
    }
    return reading.without({Role::id});
}

}  // namespace brokersim::reports::lists
