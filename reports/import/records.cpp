// Readers of records with named fields: JSON, the literals of Python, and NAME=VALUE pairs.
//
// A JSON library would parse and rewrite a nested payload. These readers only find its end, so it
// keeps its bytes, and its depth costs no stack.
#include "files/alike.h"
#include "files/encoding.h"
#include "reports/import/headings.h"
#include "reports/import/readers.h"

#include <algorithm>
#include <cctype>
#include <charconv>

namespace brokersim::reports::lists {
namespace {

constexpr std::size_t npos = std::string_view::npos;

enum class Dialect : std::uint8_t { json, python };

bool is_one_of(char c, std::string_view characters) {
    return std::ranges::find(characters, c) != characters.end();
}

/// The length of the name that begins the text.
std::size_t name_size(std::string_view text) {
    const auto* const end = std::ranges::find_if(text, [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) == 0 && !is_one_of(c, "_.-");
    });
    return static_cast<std::size_t>(end - text.begin());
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

bool is_string(std::string_view literal, Dialect dialect) {
    if (dialect == Dialect::python) {
        literal =
            literal.starts_with("bytearray(") ? literal.substr(10, literal.size() - 11) : literal;
        literal.remove_prefix(literal.starts_with('b') ? 1 : 0);
    }
    return !literal.empty() && is_one_of(literal[0], dialect == Dialect::json ? "\"" : "\"'") &&
           closing_quote(literal, 0) == literal.size() - 1;
}

/// Appends {"a": 1}, ["m1", 0], ('m1', 0), Record(offset=0, value=b'm1') or a scalar as a row.
bool add_record(Table& table, std::string_view record, std::uint32_t line, Dialect dialect) {
    auto const cell_of = [&](std::string_view literal) {
        return is_string(literal, dialect) ? decode_string(table, literal)
               : literal == "null"         ? ""
                                           : literal;
    };
    table.add_row(line);
    if (is_string(record, dialect) || is_digits(record)) {
        return table.set("", cell_of(record));
    }
    std::size_t const open = name_size(record);
    std::string const brackets =
        open + 1 < record.size() ? std::string{record[open], record.back()} : "";
    bool const is_json = open == 0 && (brackets == "{}" || brackets == "[]");
    if (!is_json && (dialect == Dialect::json || brackets != "()")) {
        return false;
    }
    return for_each_item(record.substr(open + 1, record.size() - open - 2), [&](auto item) {
        std::size_t const mark = find_outside(item, brackets == "{}" ? ':' : '=');
        if (mark >= item.size()) {
            return brackets != "{}" && table.set("", cell_of(item));
        }
        std::string_view const name = trimmed(item.substr(0, mark));
        return (dialect == Dialect::python || is_string(name, dialect)) &&
               table.set(cell_of(name), cell_of(trimmed(item.substr(mark + 1))));
    });
}

/// The elements of a top-level array [..] or of {"records": [{..}]}; otherwise the document itself,
/// as one record.
std::string_view records_in(std::string_view document) {
    std::string_view array = document;
    if (document.starts_with('{') && document.ends_with('}')) {
        for_each_item(document.substr(1, document.size() - 2), [&](std::string_view member) {
            std::size_t const mark = find_outside(member, ':');
            std::string_view const value =
                mark < member.size() ? trimmed(member.substr(mark + 1)) : "";
            bool const has_records =
                value.starts_with('[') && trimmed(value.substr(1)).starts_with('{');
            array = has_records ? value : array;
            return !has_records;
        });
    }
    return array.starts_with('[') && array.ends_with(']') ? array.substr(1, array.size() - 2)
                                                          : document;
}

OrMisfit<Table> read_records(std::string_view text, Dialect dialect) {
    Table table;
    for (Lines lines{text}; lines.next();) {
        Lines place = lines;
        std::size_t const end = find_outside(lines.rest(), '\n');
        std::string_view const document = trimmed(lines.rest().substr(0, end));
        lines.skip_through(&document.back());
        bool const is_alone = table.lines.empty() && !Lines{lines}.next();
        std::string_view const records = is_alone ? records_in(document) : document;
        std::size_t const rows_before = table.lines.size();
        bool const fits = end != npos && for_each_item(records, [&](std::string_view record) {
                              place.skip_through(record.begin());
                              return add_record(table, record, place.number(), dialect);
                          });
        if (!fits || (records.size() == document.size() && table.lines.size() > rows_before + 1)) {
            return misfit(place.number(), "no whole record, or a field stands twice in it");
        }
    }
    return table.has_names ? OrMisfit<Table>{std::move(table)} : take_heading(std::move(table));
}

/// Appends the words and pairs of a line as a row. Returns the number of pairs; npos if a name
/// occurs twice.
std::size_t add_pairs(Table& table, std::string_view line, std::string_view last_name) {
    std::size_t pairs = 0;
    for (line = trimmed(line); !line.empty(); line = trimmed(line)) {
        std::string_view name = line.substr(0, name_size(line));
        std::string_view rest = line.substr(name.size());
        // The examples of Kafka's Java client print "offset = 0, ".
        bool const is_spaced = rest.starts_with(" = ") || rest == " =";
        rest.remove_prefix(is_spaced ? 1 : 0);
        // Do not mistake Base64 padding for the = of a pair.
        bool const is_pair = !name.empty() && rest.starts_with('=') &&
                             ((rest.size() > 1 && !is_one_of(rest[1], " =")) || role_of_name(name));
        name = is_pair ? name : "";
        rest = !is_pair ? line : is_spaced ? trimmed(rest.substr(1)) : rest.substr(1);
        pairs += is_pair ? 1U : 0U;
        if (is_pair && name == last_name) {
            return table.set(name, rest) ? pairs : npos;
        }
        std::size_t const end = find_outside(rest, ' ');
        std::string_view word = rest.substr(0, end == npos ? rest.find(' ') : end);
        line = rest.substr(word.size());
        word.remove_suffix(!line.empty() && (word.ends_with(',') || word.ends_with(';')) ? 1 : 0);
        if (!table.set(name,
                       is_string(word, Dialect::python) ? decode_string(table, word) : word)) {
            return npos;
        }
    }
    return pairs;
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
    if (rest.find('\\') == npos || !is_string(literal, Dialect::python)) {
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
            append_utf8(text, code);
        } else {
            text += is_one_of(kind, letters) ? "\b\f\n\r\t"[letters.find(kind)] : kind;
        }
    }
    return table.keep(text.append(rest));
}

bool add_json_row(Table& table, std::string_view object, std::uint32_t line) {
    return object.starts_with('{') && add_record(table, trimmed(object), line, Dialect::json);
}

OrMisfit<Table> read_json(std::string_view text, const Layout& /*layout*/) {
    return read_records(text, Dialect::json);
}

OrMisfit<Table> read_python(std::string_view text, const Layout& /*layout*/) {
    return read_records(text, Dialect::python);
}

OrMisfit<Table> read_pairs(std::string_view text, const Layout& layout) {
    constexpr std::size_t banner_lines = 20;
    Table table;
    std::vector<bool> is_remark;  // by row: a line of the log without a pair
    std::size_t records = 0;
    for (Lines lines{text}; lines.next() && table.lines.size() < 2 * records + banner_lines;) {
        table.add_row(lines.number());
        std::size_t const pairs = add_pairs(table, lines.text(), layout.argument);
        if (pairs == npos) {
            return misfit(lines.number(), "a name stands twice, or the line has too many words");
        }
        is_remark.push_back(pairs == 0);
        records += pairs > 0 ? 1U : 0U;
    }
    if (2 * records <= table.lines.size()) {
        return misfit(1, "most lines have no NAME=VALUE pair");
    }
    table.erase_rows([&](std::size_t row) { return is_remark[row]; });
    std::ranges::stable_partition(table.columns, &std::string::empty, &Column::name);
    return table;
}

}  // namespace brokersim::reports::lists
