// Recognises the usual mistakes of people and programs that write JSON.
#include "files/json_text.h"

#include "files/encoding.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

/// Characters that look like those of JSON. right: what belongs there; empty: nothing.
struct LookAlike {
    char32_t first;
    char32_t last;
    std::string_view name;
    std::string_view right;
};
constexpr std::array look_alikes = {
    LookAlike{0x201c, 0x201f, "a typographic quotation mark", "\""},
    LookAlike{0x2018, 0x201b, "a typographic apostrophe", "\""},
    LookAlike{0x00ab, 0x00ab, "a typographic quotation mark", "\""},
    LookAlike{0x00bb, 0x00bb, "a typographic quotation mark", "\""},
    LookAlike{0x2032, 0x2033, "a prime", "\""},
    LookAlike{0x00a0, 0x00a0, "a no-break space", " "},
    LookAlike{0x2000, 0x200a, "a wide or narrow space", " "},
    LookAlike{0x202f, 0x202f, "a no-break space", " "},
    LookAlike{0x3000, 0x3000, "a full-width space", " "},
    LookAlike{0x200b, 0x200f, "an invisible character", " "},
    LookAlike{0x2028, 0x2029, "a line separator", " "},
    LookAlike{0x2060, 0x2060, "an invisible character", " "},
    LookAlike{0xfeff, 0xfeff, "a byte-order mark inside the text", " "},
    LookAlike{0x2010, 0x2015, "a dash", "-"},
    LookAlike{0x2212, 0x2212, "a typographic minus", "-"},
    LookAlike{0x3001, 0x3001, "an ideographic comma", ","},
    LookAlike{0x2026, 0x2026, "an ellipsis", ""}};

std::string_view as_text(std::string_view text, const JsonMistake& mistake) {
    return text.substr(mistake.at, mistake.size);
}

JsonMistake foreign_at(std::string_view text, std::size_t at, const Character& one) {
    JsonMistake made{.at = at, .size = one.size, .message = {}};
    auto const found = std::find_if(look_alikes.begin(), look_alikes.end(), [&](const auto& row) {
        return one.code >= row.first && one.code <= row.last;
    });
    constexpr char32_t wide_first = 0xff01;  // full-width forms of ASCII, in its order
    constexpr char32_t wide_last = 0xff5e;
    std::string_view name = "a character that JSON has only inside strings";
    if (found != look_alikes.end()) {
        name = found->name;
        made.replacement = found->right;
    } else if (one.code >= wide_first && one.code <= wide_last) {
        name = "a full-width character";
        made.replacement = std::string(1, static_cast<char>(one.code - wide_first + '!'));
    }
    bool const visible = made.replacement != " ";
    made.message = fmt::format("{}{}U+{:04X}{} is {}",
                               visible ? std::string{as_text(text, made)} : "", visible ? " (" : "",
                               static_cast<std::uint32_t>(one.code), visible ? ")" : "", name);
    made.help = made.replacement.empty()  ? "remove it, or put it inside double quotes"
                : made.replacement == " " ? "write a space"
                                          : "write " + made.replacement;
    return made;
}

bool is_word_character(char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           std::string_view{"_$.+-%"}.find(c) != std::string_view::npos;
}

/// Whether this character belongs to a word; a slash does inside one, as in 200/s.
bool is_in_word(std::string_view text, std::size_t at) {
    return is_word_character(text[at]) ||
           (text[at] == '/' && at > 0 && at + 1 < text.size() && is_word_character(text[at - 1]) &&
            is_word_character(text[at + 1]));
}

/// Words of Python, JavaScript and spreadsheets, and what JSON has for them.
struct ForeignWord {
    std::string_view word;
    std::string_view right;
};
constexpr std::array foreign_words = {
    ForeignWord{"True", "true"},      ForeignWord{"False", "false"}, ForeignWord{"None", "null"},
    ForeignWord{"TRUE", "true"},      ForeignWord{"FALSE", "false"}, ForeignWord{"NULL", "null"},
    ForeignWord{"undefined", "null"}, ForeignWord{"nil", "null"}};

bool not_a_number(std::string_view word) {
    word.remove_prefix(word.starts_with('-') || word.starts_with('+') ? 1 : 0);
    return word == "NaN" || word == "nan" || word == "Infinity" || word == "inf" || word == "Inf";
}

/// A word that is not JSON: of Python, JavaScript or YAML, or a text without quotes. size is 0 if
/// there is none.
JsonMistake word_at(std::string_view text, std::size_t at) {
    std::size_t begin = at;
    while (begin > 0 && is_in_word(text, at) && is_in_word(text, begin - 1)) {
        --begin;
    }
    std::size_t end = begin;
    while (end < text.size() && is_in_word(text, at) && is_in_word(text, end)) {
        ++end;
    }
    JsonMistake made{.at = begin, .size = end - begin, .message = {}};
    std::string const word{as_text(text, made)};
    if (word.empty() || word == "true" || word == "false" || word == "null") {
        made.size = 0;
        return made;
    }
    // Only a word that stands alone can be replaced without reading the author's mind.
    bool const alone =
        (begin == 0 || std::string_view{" \t\n:,[{"}.find(text[begin - 1]) != text.npos) &&
        (end == text.size() || std::string_view{" \t\n:,]}"}.find(text[end]) != text.npos);
    auto const known = std::find_if(foreign_words.begin(), foreign_words.end(),
                                    [&](const ForeignWord& row) { return row.word == word; });
    if (known != foreign_words.end()) {
        made.message = fmt::format("{} is no word of JSON", word);
        made.help = fmt::format("write {}", known->right);
        made.replacement = alone ? known->right : "";
    } else if (word.find_first_not_of("0123456789.+-eE_") == word.npos) {
        bool const whole = word.find_first_not_of("0123456789") == word.npos;
        if (whole && (word[0] != '0' || word.size() == 1)) {
            made.size = 0;  // a good number at the wrong place
            return made;
        }
        made.message = fmt::format("{} is no number of JSON", word);
        made.help =
            whole ? fmt::format("write it without zeros in front: {}",
                                word.substr(std::min(word.find_first_not_of('0'), word.size() - 1)))
                  : "write digits, with one before and one behind a decimal point, as in 0.5";
    } else if (not_a_number(word)) {
        made.message = fmt::format("{} is no number of JSON", word);
        made.help = "write a number, or leave the key out";
    } else {
        made.message = fmt::format("{} needs double quotes", word);
        made.help = fmt::format("write \"{}\"", word);
        made.replacement = alone ? fmt::format("\"{}\"", word) : "";
    }
    return made;
}

/// A line break or another control character inside a string.
JsonMistake control_at(std::string_view text, std::size_t at) {
    if (text[at] == '\n') {
        // The opening quote may belong to a typographic one behind it.
        std::size_t const line = at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
        for (std::size_t i = at; i-- > line;) {
            Character const one = character_at(text, i);
            if (one.size > 1 && one.code >= 0x201c && one.code <= 0x201f) {
                return foreign_at(text, i, one);
            }
        }
        return {.at = at,
                .message = "a line ends inside a string",
                .help = R"(close the string with ", or write \n for a line break)"};
    }
    return {.at = at,
            .message = fmt::format("a control character (U+{:04X}) inside a string",
                                   static_cast<unsigned>(static_cast<unsigned char>(text[at]))),
            .help = text[at] == '\t' ? R"(write \t)" : "remove it"};
}

/// Two values without a comma between them. at: the last byte of the second, if it is a string.
JsonMistake comma_missing(std::string_view text, std::size_t at) {
    std::size_t begin = at;
    if (text[at] == '"' && at > 0) {
        do {
            begin = text.rfind('"', begin - 1);
        } while (begin != text.npos && begin > 1 && text[begin - 1] == '\\');
    }
    std::size_t const before =
        begin == text.npos || begin == 0 ? text.npos : text.find_last_not_of(" \t\n", begin - 1);
    if (before == text.npos) {
        return {.at = at, .message = "a comma is missing before this"};
    }
    // "1 500" may be one number.
    bool const is_doubtful =
        begin == before + 2 && is_word_character(text[before]) && is_word_character(text[begin]);
    return {.at = before,
            .message = "a comma is missing behind this",
            .help = "write a comma",
            .replacement = is_doubtful ? "" : std::string{text[before]} + ","};
}

/// A NUL byte, which no text has.
JsonMistake nul_at(std::string_view text, std::size_t at) {
    return {.at = at,
            .message = text.find_first_not_of('\0') == text.npos
                           ? "the file has only NUL bytes"
                           : "the file has NUL bytes from here",
            .help = "it was not written to its end, as when power is lost: take a copy of it"};
}

/// The first character of the number that ends at or right before a place.
std::size_t begin_of_number(std::string_view text, std::size_t at) {
    at -= at > 0 && !is_word_character(text[at]) ? 1U : 0U;
    while (at > 0 && is_word_character(text[at - 1])) {
        --at;
    }
    return at;
}

JsonMistake cut_at(std::size_t at) {
    return {.at = at,
            .message = "the text ends too early: a bracket or quote is not closed",
            .is_cut = true};
}

/// Mistakes that the character itself shows. message is empty if there is none.
JsonMistake character_mistake(std::string_view text, std::size_t at) {
    char const c = text[at];
    std::size_t const before =
        at == 0 ? std::string_view::npos : text.find_last_not_of(" \t\r\n", at - 1);
    if ((c == ']' || c == '}') && before != std::string_view::npos && text[before] == ',') {
        return {.at = before,
                .message = "trailing comma before the closing bracket",
                .help = "remove the comma"};
    }
    if (c == '/') {
        return {.at = at,
                .message = "JSON has no comments",
                .help = R"(write "comment": "..." or name the file .jsonc)"};
    }
    if (c == '#') {
        return {.at = at,
                .message = "JSON has no comments that begin with #",
                .help = "write // for #"};
    }
    if (c == '`') {
        return {.at = at, .message = "` is a code fence of Markdown", .help = "remove its lines"};
    }
    if (c == '\'') {
        return {.at = at, .message = "a string has double quotes", .help = "write \" for '"};
    }
    return {.at = at, .message = {}};
}

/// Counts brackets and colons outside of strings and comments.
std::optional<JsonMistake> exceeded_limit(std::string_view text) {
    std::vector<std::size_t> members;  // of each open array and object
    for (std::size_t at = 0; at < text.size(); ++at) {
        char const c = text[at];
        if (c == '"') {
            for (++at; at < text.size() && text[at] != '"'; ++at) {
                at += text[at] == '\\' ? 1U : 0U;
            }
        } else if (c == '/') {
            at = std::min(text.substr(at, 2) == "/*" ? text.find("*/", at + 2)
                                                     : text.find_first_of("\r\n", at),
                          text.size());
            at += text.substr(at).starts_with('*') ? 1U : 0U;
        } else if (c == '[' || c == '{') {
            members.push_back(0);
        } else if ((c == ']' || c == '}') && !members.empty()) {
            members.pop_back();
        } else if (c == ':' && !members.empty() && ++members.back() > json_members_max) {
            return JsonMistake{
                .at = at,
                .message = fmt::format("an object has more than {} members", json_members_max),
                .is_limit = true};
        }
        if (members.size() > json_depth_max) {
            return JsonMistake{
                .at = at,
                .message = fmt::format("values are nested deeper than {} levels", json_depth_max),
                .is_limit = true};
        }
    }
    return std::nullopt;
}

}  // namespace

std::string blank_comments(std::string_view text) {
    std::string bare{text};
    bool is_in_string = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        std::string_view const two = text.substr(at, 2);
        if (text[at] == '"') {
            is_in_string = !is_in_string;
        } else if (is_in_string) {
            at += text[at] == '\\' ? 1U : 0U;
        } else if (two == "//" || two == "/*") {
            std::string_view const closing = two == "//" ? "\n" : "*/";
            std::size_t const found = text.find(closing, at + 2);
            std::size_t const size =
                (found == text.npos ? text.size() : found + closing.size()) - at;
            bare.replace(at, size, size, ' ');
            at += size - 1;
        }
    }
    return bare;
}

JsonMistake explain_json(std::string_view text, std::size_t at, std::string_view says) {
    auto const said = [&](std::string_view words) { return says.find(words) != says.npos; };
    if (text.find_first_not_of(" \t\r\n") == text.npos) {
        return {.at = 0, .message = "the file is empty", .is_cut = true};
    }
    if (std::size_t const nul = text.find('\0'); nul <= at + 1) {
        return nul_at(text, nul);
    }
    if (at >= text.size() || said("unexpected end of input")) {
        return cut_at(text.size() - 1);
    }
    if (said("missing closing quote")) {
        return cut_at(at);
    }
    Character const one = character_at(text, at);
    if (said("UTF-8") || one.size == 0) {
        return {.at = at,
                .message = "the text is not UTF-8",
                .help =
                    "save the file as UTF-8; if it has a code page of Windows: "
                    "`iconv -f WINDOWS-1252 -t UTF-8`"};
    }
    if (said("control character")) {
        return control_at(text, at);
    }
    if (one.size > 1) {
        return foreign_at(text, at, one);
    }
    if (said("unexpected number literal")) {
        at = begin_of_number(text, at);  // the second of two, as 60 in 060
    }
    if (JsonMistake made = word_at(text, at); made.size > 0) {
        return made;
    }
    if (JsonMistake made = character_mistake(text, at); !made.message.empty()) {
        return made;
    }
    if (said("expected end of input")) {
        return {.at = at, .message = "more text follows the end of the JSON value"};
    }
    bool const in_list = said("; expected '}'") || said("; expected ']'");
    if (in_list && std::string_view{"]}:"}.find(text[at]) == text.npos) {
        return comma_missing(blank_comments(text), at);
    }
    std::size_t const wanted = says.rfind("; expected ");
    return {.at = at,
            .message = wanted == says.npos
                           ? "this is not JSON"
                           : fmt::format("this is not JSON: {}", says.substr(wanted + 2))};
}

std::vector<JsonMistake> foreign_characters(std::string_view text) {
    std::vector<JsonMistake> found;
    std::size_t at = 0;
    auto const skip_to = [&](std::string_view end) {
        std::size_t const next = text.find(end, at);
        at = next == text.npos ? text.size() : next + end.size();
    };
    while (at < text.size()) {
        if (text[at] == '"') {
            for (++at; at < text.size() && text[at] != '"' && text[at] != '\n'; ++at) {
                at += text[at] == '\\' ? 1U : 0U;
            }
            ++at;
        } else if (text.substr(at, 2) == "//") {
            skip_to("\n");
        } else if (text.substr(at, 2) == "/*") {
            skip_to("*/");
        } else {
            Character const one = character_at(text, at);
            if (one.size > 1) {
                found.push_back(foreign_at(text, at, one));
            }
            at += std::max<std::size_t>(one.size, 1);
        }
    }
    return found;
}

std::string in_words(const JsonMistake& mistake, std::string_view text) {
    std::string_view const before = text.substr(0, mistake.at);
    std::size_t const line = before.rfind('\n') == before.npos ? 0 : before.rfind('\n') + 1;
    auto const column =
        std::count_if(before.begin() + static_cast<std::ptrdiff_t>(line), before.end(),
                      [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; });
    return fmt::format("{}:{}: {}{}{}", std::count(before.begin(), before.end(), '\n') + 1,
                       column + 1, mistake.message, mistake.help.empty() ? "" : ": ", mistake.help);
}

std::expected<nlohmann::ordered_json, JsonMistake> parse_json(std::string_view text) {
    if (auto const exceeded = exceeded_limit(text)) {
        return std::unexpected(*exceeded);
    }
    try {
        auto json = nlohmann::ordered_json::parse(text, nullptr, true, true);
        // The library takes a NUL for the end of the text.
        if (std::size_t const nul = text.find('\0'); nul != text.npos) {
            return std::unexpected(nul_at(text, nul));
        }
        return json;
    } catch (const nlohmann::json::parse_error& error) {
        std::size_t const read = std::min<std::size_t>(error.byte, text.size());
        return std::unexpected(explain_json(text, read == 0 ? 0 : read - 1, error.what()));
    } catch (const nlohmann::json::exception& error) {
        return std::unexpected(JsonMistake{.message = error.what()});
    }
}

JsonScalar parse_json_scalar(std::string_view text) {
    nlohmann::ordered_json value = parse_json(text).value_or(nullptr);
    if (value.is_string()) {
        return std::move(value.get_ref<std::string&>());
    }
    if (value.is_number_unsigned()) {
        return value.get<std::uint64_t>();
    }
    if (value.is_number_integer()) {
        return value.get<std::int64_t>();
    }
    return value.is_number() ? JsonScalar{value.get<double>()} : JsonScalar{};
}

std::optional<JsonMistake> json_mistake_in(std::string_view text) {
    auto const read = parse_json(text);
    return read ? std::nullopt : std::optional{read.error()};
}

std::string compact_json(std::string_view text, std::optional<std::string_view> member) {
    nlohmann::ordered_json const value = parse_json(text).value();
    return (member ? value.at(std::string{*member}) : value).dump();
}

}  // namespace brokersim
