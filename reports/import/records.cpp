// Readers of records with named fields: JSON, the literals of Python, and NAME=VALUE pairs.
//
// A JSON library would parse and rewrite a nested payload. These readers only find its end, so it
// keeps its bytes, and its depth costs no stack.
#include "files/alike.h"
#include "files/glib.h"
#include "reports/import/formats.h"

#include <algorithm>
#include <charconv>

namespace brokersim::reports::lists {
namespace {

constexpr std::size_t npos = std::string_view::npos;

bool is_one_of(char c, std::string_view characters) {
    return std::ranges::find(characters, c) != characters.end();
}

/// The position of the quote that closes the one at `at`; npos if there is none.
std::size_t closing_quote(std::string_view text, std::size_t at) {
    for (std::size_t i = at + 1; i < text.size() && text[i] != '\n'; ++i) {
        if (text[i] == text[at]) {
            return i;
        }
        i += text[i] == '\\' ? 1U : 0U;
    }
    return npos;
}

/// The position of the first `mark` outside quotes and brackets, or text.size() if there is none;
/// npos if quotes or brackets before it are unbalanced.
std::size_t find_outside(std::string_view text, char mark) {
    std::size_t depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        char const c = text[at];
        if (c == mark && depth == 0) {
            return at;
        }
        depth += is_one_of(c, "([{") ? 1U : 0U;
        at = is_one_of(c, "\"'") ? closing_quote(text, at) : at;
        if (at == npos || (is_one_of(c, ")]}") && depth-- == 0)) {
            return npos;
        }
    }
    return depth == 0 ? text.size() : npos;
}

/// Visits the parts between commas. Returns false if one is not balanced, or `visit` refuses it.
template <class Visit>
bool for_each_item(std::string_view items, Visit visit) {
    while (!trimmed(items).empty()) {
        std::size_t const end = find_outside(items, ',');
        if (end == npos || !visit(trimmed(items.substr(0, end)))) {
            return false;
        }
        items.remove_prefix(std::min(end + 1, items.size()));
    }
    return true;
}

bool is_string(std::string_view literal) {
    literal = literal.starts_with("bytearray(") ? literal.substr(10, literal.size() - 11) : literal;
    literal.remove_prefix(literal.starts_with('b') ? 1 : 0);
    return !literal.empty() && is_one_of(literal[0], "\"'") &&
           closing_quote(literal, 0) == literal.size() - 1;
}

/// Reads NAME=VALUE pairs among other words. A pair for which `is_last` holds takes the rest of its
/// line.
OrMisfit<Table> read_pairs_until(std::string_view text,
                                 const std::function<bool(std::string_view)>& is_last) {
    // The examples of Kafka's Java client print "offset = 0, ".
    static const Pattern next_name{R"((?:^|\s)([\w.-]+)(?: = ?|=))"};
    Table table;
    for (Lines lines{text}; lines.next();) {
        re2::StringPiece name;
        for (re2::StringPiece rest{lines.text()}; RE2::FindAndConsume(&rest, next_name, &name);) {
            if (table.lines.empty() || table.lines.back() != lines.number()) {
                table.add_row(lines.number());
            }
            std::string_view word{rest};
            if (!is_last(name)) {
                std::size_t const end = find_outside(word, ' ');
                word = word.substr(0, end == npos ? word.find(' ') : end);
            }
            rest.remove_prefix(word.size());
            word.remove_suffix(!rest.empty() && (word.ends_with(',') || word.ends_with(';')) ? 1
                                                                                             : 0);
            bool const is_quoted = !is_last(name) && is_string(word);
            if (!table.set(name, is_quoted ? decode_string(table, word) : word)) {
                return misfit(lines.number(), "a name stands twice, or the line has too many");
            }
        }
    }
    return table.lines.empty() && Lines{text}.next() ? misfit(1, "no line has a NAME=VALUE pair")
                                                     : OrMisfit<Table>{std::move(table)};
}

/// Consumes the given number of hexadecimal digits from `text` and returns their value.
char32_t take_hex(std::string_view& text, std::size_t digits) {
    std::uint32_t code = 0;
    std::string_view const hex = text.substr(0, digits);
    std::from_chars(hex.begin(), hex.end(), code, 16);
    text.remove_prefix(hex.size());
    return code;
}

}  // namespace

std::string_view decode_string(Table& table, std::string_view literal) {
    std::string_view rest = unquoted(literal);
    if (rest.find('\\') == npos || !is_string(literal)) {
        return rest;
    }
    constexpr std::string_view letters = "bfnrt";
    std::string text;
    for (std::size_t at = 0; (at = rest.find('\\')) != npos && at + 1 < rest.size();) {
        char const kind = rest[at + 1];
        text += rest.substr(0, at);
        rest.remove_prefix(at + 2);
        if (kind == 'x' && literal.starts_with('b')) {
            text += static_cast<char>(take_hex(rest, 2));
        } else if (is_one_of(kind, "xuU")) {
            char32_t code = take_hex(rest, kind == 'x' ? 2 : kind == 'u' ? 4 : 8);
            if (code >= 0xd800 && code < 0xdc00 && rest.starts_with("\\u")) {  // a surrogate pair
                rest.remove_prefix(2);
                code = 0x10000 + ((code & 0x3ffU) << 10U) + (take_hex(rest, 4) & 0x3ffU);
            }
            std::array<char, 6> bytes{};
            text.append(bytes.data(),
                        static_cast<std::size_t>(g_unichar_to_utf8(code, bytes.data())));
        } else {
            text += is_one_of(kind, letters) ? "\b\f\n\r\t"[letters.find(kind)] : kind;
        }
    }
    return table.keep(text.append(rest));
}

bool add_record(Table& table, std::string_view record, std::uint32_t line) {
    auto const cell_of = [&](std::string_view literal) {
        return is_string(literal)  ? decode_string(table, literal)
               : literal == "null" ? ""
                                   : literal;
    };
    table.add_row(line);
    if (is_string(record) || is_digits(record)) {
        return table.set("", cell_of(record));
    }
    // {"a": 1}, ["m1", 0], ('m1', 0) or Record(offset=0, value=b'm1')
    std::size_t const open = record.find_first_of("([{");
    if (open == npos || !is_one_of(record.back(), ")]}") || (open > 0 && record[open] != '(')) {
        return false;
    }
    bool const is_object = record[open] == '{';
    return for_each_item(record.substr(open + 1, record.size() - open - 2), [&](auto item) {
        std::size_t const mark = find_outside(item, is_object ? ':' : '=');
        return mark >= item.size() ? !is_object && table.set("", cell_of(item))
                                   : table.set(cell_of(trimmed(item.substr(0, mark))),
                                               cell_of(trimmed(item.substr(mark + 1))));
    });
}

OrMisfit<Table> read_records(std::string_view text, const Layout& layout) {
    Table table;
    for (Lines lines{text}; lines.next();) {
        Lines place = lines;
        std::size_t const end = find_outside(lines.rest(), '\n');
        std::string_view const document = trimmed(lines.rest().substr(0, end));
        lines.skip_through(&document.back());
        auto const add = [&](std::string_view record) {
            place.skip_through(record.begin());
            return add_record(table, record, place.number());
        };
        bool const is_array = table.lines.empty() && !Lines{lines}.next() && document[0] == '[';
        if (end == npos || !(is_array ? for_each_item(document.substr(1, document.size() - 2), add)
                                      : add(document))) {
            return misfit(place.number(), "no whole record, or a field stands twice in it");
        }
    }
    return table.has_names ? OrMisfit<Table>{std::move(table)}
                           : take_heading(std::move(table), layout.columns);
}

OrMisfit<Table> read_logfmt(std::string_view text, const Layout& /*layout*/) {
    return read_pairs_until(text, [](std::string_view) { return false; });
}

OrMisfit<Table> read_pairs(std::string_view text, const Layout& layout) {
    return read_pairs_until(text, [&](std::string_view name) {
        return layout.argument.empty() ? role_of_name(name) == Role::value
                                       : name == layout.argument;
    });
}

}  // namespace brokersim::reports::lists
