// GLib folds the characters. The other forms are those that spreadsheets and scripts make.
#include "files/alike.h"

#include "files/escape.h"
#include "files/glib.h"
#include "files/json_text.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <span>
#include <unordered_map>

namespace brokersim {
namespace {

struct Quotes {
    std::string_view open;
    std::string_view close;
};
constexpr std::array<Quotes, 11> all_quotes{{{"\"", "\""},
                                             {"'", "'"},
                                             {"b'", "'"},
                                             {"b\"", "\""},
                                             {"“", "”"},
                                             {"„", "“"},
                                             {"„", "”"},
                                             {"‘", "’"},
                                             {"«", "»"},
                                             {"`", "`"},
                                             {"bytearray(b'", "')"}}};

/// A regular expression, and the text that replaces each of its matches.
class Replacement {
public:
    Replacement(const char* pattern, const char* with)
        : pattern_{g_regex_new(pattern, G_REGEX_OPTIMIZE, G_REGEX_MATCH_DEFAULT, nullptr)},
          with_{with} {}

    /// Requires valid UTF-8.
    [[nodiscard]] std::string operator()(const std::string& text) const {
        return taken(
            g_regex_replace(pattern_, text.c_str(), -1, 0, with_, G_REGEX_MATCH_DEFAULT, nullptr));
    }

private:
    GRegex* pattern_;  // never freed: all instances are static
    const char* with_;
};

/// The text with the characters that \xc3, %C3, \u00fc and \n stand for.
std::string unescaped(const std::string& text) {
    static const Replacement percent{R"(\\x(?=[[:xdigit:]]{2}))", "%"};
    auto const literal = parse_json('"' + text + '"');
    return literal && text.contains('\\')
               ? literal->get<std::string>()
               : taken(g_uri_unescape_string(percent(text).c_str(), nullptr));
}

/// What a text may have been or become. Two texts are alike if one has what the other seeks.
struct Forms {
    explicit Forms(std::string_view quoted) {
        std::string const text{unquoted(quoted)};
        add_text(text);
        add_json(text);
        add_number(text);
        add_date(text);
        add_encodings(text);
        std::string const valid = clean_utf8(text);
        if (valid.contains('\\') || valid.contains('%')) {
            add_text(unescaped(valid));
        }
        // Programs write a question mark for each character that they do not know.
        if (valid.contains('?') || g_str_is_ascii(valid.c_str()) == 0) {
            static const Replacement marked{R"([^\x00-\x7f])", "?"};
            add_pair(valid.contains('?') || valid.contains("\ufffd"), "marked " + marked(valid));
        }
    }

    std::vector<std::string> has;
    std::vector<std::string> seeks;

private:
    void add(const std::string& form) {
        has.push_back(form);
        seeks.push_back(form);
    }

    /// A form that only a changed text and an unchanged one share.
    void add_pair(bool is_changed, const std::string& form) {
        has.push_back((is_changed ? "changed " : "original ") + form);
        seeks.push_back((is_changed ? "original " : "changed ") + form);
    }

    void add_text(std::string_view text) {
        if (std::string const form = folded(text); !form.empty()) {
            add("text " + form);
        }
    }

    /// Escapes of XML, UTF-8 taken for Latin-1, Base64 and hexadecimal digits.
    void add_encodings(const std::string& text) {
        std::vector encoded{escape_xml(text), converted(text, "ISO-8859-1", "UTF-8")};
        if (constexpr std::size_t enough = 4; text.size() >= enough) {  // numbers have digits too
            std::span const bytes{reinterpret_cast<const guchar*>(text.data()), text.size()};
            encoded.push_back(taken(g_base64_encode(bytes.data(), bytes.size())));
            encoded.push_back(fmt::format("{:02x}", fmt::join(bytes, "")));
        }
        add_pair(true, "encoded " + text);
        for (const std::string& other : encoded) {
            if (other != text) {
                add_pair(false, "encoded " + other);
            }
        }
    }

    /// Spreadsheets make dates of texts such as 3-1 and MARCH1. The locale decides which date.
    void add_date(std::string_view text) {
        constexpr std::array dates{"9-aaa", "9. aaa", "9-aaa-9", "aaa 9",
                                   "9/9/9", "9.9.9",  "9:9:9"};
        constexpr std::array originals{"9-9",   "9/9",  "9.9",   "9:9",
                                       "9-9-9", "aaa9", "aaaa9", "aaaaa9"};
        constexpr std::size_t bytes_max = 12;
        std::string shape;
        for (char const c : text.substr(0, bytes_max)) {
            char const kind = g_ascii_isdigit(c) ? '9' : g_ascii_isalpha(c) ? 'a' : c;
            shape.append(kind == '9' && shape.ends_with('9') ? 0 : 1, kind);
        }
        bool const is_date = std::ranges::count(dates, shape) > 0;
        if (text.size() <= bytes_max && (is_date || std::ranges::count(originals, shape) > 0)) {
            add_pair(is_date, "date");
        }
    }

    /// Programs write the members of an object in any order and with any blanks.
    void add_json(std::string_view text) {
        if (text.starts_with('{') || text.starts_with('[')) {
            if (auto const read = parse_json(text)) {
                nlohmann::json const json = *read;  // sorts the members
                add("json " + json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
            }
        }
    }

    /// Programs that keep numbers as floating-point ones round them, and spreadsheets write zeros
    /// behind the 15th digit.
    void add_number(std::string_view text) {
        constexpr std::size_t exact_digits = 15;
        text.remove_prefix(text.starts_with('+') ? 1 : 0);
        double number = 0;
        auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
        bool const is_number = !text.empty() && g_ascii_isdigit(text.front()) &&
                               error == std::errc{} && end == text.data() + text.size();
        if (!is_number) {
            return;
        }
        add(fmt::format("number {}", number));
        if (constexpr double shown_exactly = 1e11; number >= shown_exactly) {
            add_pair(text.find("E+") != text.npos, fmt::format("{:.5E}", number));
        }
        if (text.size() > exact_digits && text.find_first_not_of("0123456789") == text.npos) {
            std::string const begin =
                fmt::format("{} of {}", text.substr(0, exact_digits), text.size());
            add_pair(text.find_first_not_of('0', exact_digits) == text.npos, begin);
        }
    }
};

}  // namespace

std::string folded(std::string_view text) {
    std::string letters{text};
    std::erase(letters, '\0');
    if (g_utf8_validate(letters.c_str(), -1, nullptr) == 0) {
        return letters;
    }
    std::string const lower = taken(g_utf8_casefold(letters.c_str(), -1));
    letters.clear();
    for (const char* at = lower.c_str(); *at != '\0'; at = g_utf8_next_char(at)) {
        // One by one, because g_utf8_normalize() sorts marks in quadratic time.
        std::array<gunichar, G_UNICHAR_MAX_DECOMPOSITION_LENGTH> parts;
        gsize const count =
            g_unichar_fully_decompose(g_utf8_get_char(at), 1, parts.data(), parts.size());
        for (gunichar const code : std::span{parts}.first(count)) {
            if (g_unichar_isspace(code)) {
                letters += letters.empty() || letters.ends_with(' ') ? "" : " ";
            } else if (!g_unichar_ismark(code) && g_unichar_type(code) != G_UNICODE_FORMAT) {
                std::array<char, 6> bytes;
                letters.append(bytes.data(),
                               static_cast<std::size_t>(g_unichar_to_utf8(code, bytes.data())));
            }
        }
    }
    letters.erase(letters.find_last_not_of(" .") + 1);
    static const Replacement plain_numbers{R"((?<![\d.])0*(\d+)(?:\.0+(?![\d.]))?)", R"(\1)"};
    return letters.contains('0') ? plain_numbers(letters) : letters;
}

std::string_view unquoted(std::string_view text) {
    for (const Quotes& pair : all_quotes) {
        std::size_t const around = pair.open.size() + pair.close.size();
        if (text.size() >= around && text.starts_with(pair.open) && text.ends_with(pair.close)) {
            return text.substr(pair.open.size(), text.size() - around);
        }
    }
    return text;
}

std::optional<std::pair<std::string_view, std::string_view>> find_alike(
    const std::vector<std::string_view>& first, const std::vector<std::string_view>& second) {
    if (first.empty() || second.empty()) {
        return std::nullopt;
    }
    std::unordered_map<std::string, std::string_view> known;
    for (std::string_view const text : first) {
        Forms const forms{text};
        for (const std::string& form : forms.has) {
            known.emplace(form, text);
        }
    }
    for (std::string_view const text : second) {
        Forms const forms{text};
        for (const std::string& form : forms.seeks) {
            if (auto const found = known.find(form); found != known.end()) {
                return std::pair{found->second, text};
            }
        }
    }
    return std::nullopt;
}

}  // namespace brokersim
