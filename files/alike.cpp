// Folds characters first, then numbers.
#include "files/alike.h"

#include "files/encoding.h"
#include "files/json_text.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <unordered_map>

namespace brokersim {
namespace {

/// Letters without their accents, from U+00C0 on; a blank for letters that are others.
constexpr std::string_view base_letters =
    "aaaaaa ceeeeiiii nooooo ouuuuy  aaaaaa ceeeeiiii nooooo ouuuuy y"
    "aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiii  jjkkkllllllllll"
    "nnnnnnnnnoooooo  rrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs";
constexpr char32_t first_accented = 0xc0;
constexpr char32_t last_accented = 0x17f;
static_assert(base_letters.size() == last_accented - first_accented + 1);

/// The same from U+1E00 on, where the letters of Vietnamese are.
constexpr std::string_view more_base_letters =
    "aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmm"
    "mmmmnnnnnnnnoooooooopppprrrrrrrrssssssssssttttttttuuuuuuuuuuvvvv"
    "wwwwwwwwwwxxxxyyzzzzzzhtwy      aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeee"
    "eeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuuuuyyyyyyyy      ";
constexpr char32_t first_more = 0x1e00;
constexpr char32_t last_more = 0x1eff;
static_assert(more_base_letters.size() == last_more - first_more + 1);

struct Accented {
    char32_t letter;
    char32_t base;
};
/// Small letters of Greek and Cyrillic that can be written as a letter and its accent.
constexpr std::array accented{
    Accented{0x3ac, 0x3b1}, Accented{0x3ad, 0x3b5}, Accented{0x3ae, 0x3b7}, Accented{0x3af, 0x3b9},
    Accented{0x3ca, 0x3b9}, Accented{0x3cb, 0x3c5}, Accented{0x3cc, 0x3bf}, Accented{0x3cd, 0x3c5},
    Accented{0x3ce, 0x3c9}, Accented{0x439, 0x438}, Accented{0x451, 0x435}, Accented{0x453, 0x433},
    Accented{0x457, 0x456}, Accented{0x45c, 0x43a}, Accented{0x45e, 0x443}};

bool is_between(char32_t code, char32_t first, char32_t last) {
    return code >= first && code <= last;
}

bool is_space(char32_t code) {
    return code == ' ' || is_between(code, '\t', '\r') || code == 0xa0 ||
           is_between(code, 0x2000, 0x200a) || is_between(code, 0x2028, 0x2029) || code == 0x202f ||
           code == 0x3000;
}

/// Characters without a shape of their own, combining accents included.
bool is_mark(char32_t code) {
    return code == 0 || code == 0xad || is_between(code, 0x300, 0x36f) ||
           is_between(code, 0x200b, 0x200f) || code == 0x2060 || code == 0xfeff ||
           is_between(code, 0x3099, 0x309a) || is_between(code, 0xfe00, 0xfe0f);
}

bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

/// Small letters of Greek and Cyrillic, without accents.
char32_t small_base(char32_t code) {
    constexpr char32_t to_small = 0x20;
    constexpr char32_t to_small_beyond = 0x50;  // Cyrillic letters before U+0410
    code += is_between(code, 0x391, 0x3a9) || is_between(code, 0x410, 0x42f) ? to_small
            : is_between(code, 0x400, 0x40f)                                 ? to_small_beyond
                                                                             : 0;
    auto const found = std::find_if(accented.begin(), accented.end(),
                                    [&](const Accented& known) { return known.letter == code; });
    return found == accented.end() ? code : found->base;
}

/// Kana without their marks for other sounds: U+304B of U+304C.
char32_t plain_kana(char32_t code) {
    constexpr char32_t hiragana_to_katakana = 0x60;
    char32_t const shift = is_between(code, 0x30ac, 0x30fd) ? hiragana_to_katakana : 0;
    char32_t const kana = code - shift;
    bool const is_even_marked = is_between(kana, 0x304c, 0x3062) && kana % 2 == 0;
    bool const is_odd_marked = is_between(kana, 0x3065, 0x3069) && kana % 2 == 1;
    if (is_even_marked || is_odd_marked) {
        return code - 1;
    }
    return is_between(kana, 0x306f, 0x307d) ? code - (kana - 0x306f) % 3 : code;
}

/// Writes a Korean syllable as its letters. Returns false if it is none.
bool append_korean(std::string& folded, char32_t code) {
    constexpr char32_t first = 0xac00;
    constexpr char32_t vowels = 21;
    constexpr char32_t ends = 28;
    if (!is_between(code, first, 0xd7a3)) {
        return false;
    }
    char32_t const number = code - first;
    append_utf8(folded, 0x1100 + number / (vowels * ends));
    append_utf8(folded, 0x1161 + number / ends % vowels);
    if (number % ends != 0) {
        append_utf8(folded, 0x11a7 + number % ends);
    }
    return true;
}

void append_folded(std::string& folded, char32_t code) {
    constexpr char32_t wide_to_ascii = 0xff01 - '!';
    code -= is_between(code, 0xff01, 0xff5e) ? wide_to_ascii : 0;
    if (code == 0xdf || code == 0x1e9e) {
        folded += "ss";
    } else if (is_space(code)) {
        folded += folded.empty() || folded.back() == ' ' ? "" : " ";
    } else if (is_between(code, 'A', 'Z')) {
        folded += static_cast<char>(code - 'A' + 'a');
    } else if (is_between(code, first_accented, last_accented) &&
               base_letters[code - first_accented] != ' ') {
        folded += base_letters[code - first_accented];
    } else if (is_between(code, first_more, last_more) &&
               more_base_letters[code - first_more] != ' ') {
        folded += more_base_letters[code - first_more];
    } else if (!is_mark(code) && !append_korean(folded, code)) {
        append_utf8(folded, plain_kana(small_base(code)));
    }
}

/// Writes 007 and 7.0 as 7, also inside a text.
std::string with_plain_numbers(std::string_view text) {
    std::string plain;
    for (std::size_t at = 0; at < text.size();) {
        if (!is_digit(text[at])) {
            plain += text[at++];
            continue;
        }
        auto const end_of_digits = [&](std::size_t from) {
            std::size_t const end = text.find_first_not_of("0123456789", from);
            return end == text.npos ? text.size() : end;
        };
        std::size_t const end = end_of_digits(at);
        std::size_t const begin = std::min(text.find_first_not_of('0', at), end - 1);
        bool const is_fraction = at > 0 && text[at - 1] == '.';
        plain += text.substr(is_fraction ? at : begin, end - (is_fraction ? at : begin));
        at = end;
        if (!is_fraction && text.substr(at, 2) == ".0") {
            std::size_t const zeros = text.find_first_not_of('0', at + 1);
            bool const is_whole =
                zeros == text.npos || (text[zeros] != '.' && !is_digit(text[zeros]));
            at = is_whole ? std::min(zeros, text.size()) : at;
        }
    }
    return plain;
}

/// The value of a text of hexadecimal digits; nothing if it is another text.
std::optional<char32_t> from_hex(std::string_view digits) {
    std::uint32_t value = 0;
    auto const [end, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
    bool const is_whole =
        !digits.empty() && error == std::errc{} && end == digits.data() + digits.size();
    return is_whole ? std::optional<char32_t>{value} : std::nullopt;
}

/// The text with the characters that \\xc3, \\u00fc, %C3 and &amp; stand for.
std::string unescaped(std::string_view text) {
    struct Escape {
        std::string_view begin;
        std::size_t digits;
    };
    constexpr std::array escapes{Escape{"\\x", 2}, Escape{"%", 2}, Escape{"\\u", 4}};
    constexpr std::array<std::pair<std::string_view, char>, 8> names{{{"&amp;", '&'},
                                                                      {"&lt;", '<'},
                                                                      {"&gt;", '>'},
                                                                      {"&quot;", '"'},
                                                                      {"&#39;", '\''},
                                                                      {"\\n", '\n'},
                                                                      {"\\t", '\t'},
                                                                      {"\\r", '\r'}}};
    std::string plain;
    char32_t first_half = 0;  // of a character in two escapes
    while (!text.empty()) {
        auto const escape = std::find_if(escapes.begin(), escapes.end(), [&](const Escape& known) {
            return text.starts_with(known.begin) &&
                   from_hex(text.substr(known.begin.size(), known.digits));
        });
        auto const name = std::find_if(names.begin(), names.end(), [&](const auto& known) {
            return text.starts_with(known.first);
        });
        if (escape != escapes.end()) {
            char32_t const code = *from_hex(text.substr(escape->begin.size(), escape->digits));
            text.remove_prefix(std::min(escape->begin.size() + escape->digits, text.size()));
            if (escape->digits == 2) {
                plain += static_cast<char>(code);
            } else if (is_between(code, 0xd800, 0xdbff)) {
                first_half = code;
            } else if (is_between(code, 0xdc00, 0xdfff)) {
                append_utf8(plain, 0x10000 + ((first_half & 0x3ff) << 10) + (code & 0x3ff));
            } else {
                append_utf8(plain, code);
            }
        } else if (name != names.end()) {
            plain += name->second;
            text.remove_prefix(name->first.size());
        } else {
            plain += text.front();
            text.remove_prefix(1);
        }
    }
    return plain;
}

/// The bytes of a text in Base64 or hexadecimal digits; empty if it is another text.
std::string decoded(std::string_view text, std::string_view alphabet, std::uint32_t bits) {
    constexpr std::uint32_t byte = 8;
    std::string bytes;
    std::uint32_t buffer = 0;
    std::uint32_t filled = 0;
    while (text.ends_with('=')) {
        text.remove_suffix(1);
    }
    for (char const c : text) {
        std::size_t const digit = alphabet.find(c);
        if (digit == alphabet.npos) {
            return "";
        }
        buffer = (buffer << bits | static_cast<std::uint32_t>(digit)) & 0xffff;
        filled += bits;
        if (filled >= byte) {
            filled -= byte;
            bytes += static_cast<char>(buffer >> filled & 0xff);
        }
    }
    // Numbers are texts of hexadecimal digits, too.
    constexpr std::size_t enough = 4;
    return bytes.size() < enough ? "" : bytes;
}

/// UTF-8 that a program took for Latin-1 and encoded again.
std::string decoded_twice(std::string_view text) {
    std::string bytes;
    for (std::size_t at = 0; at < text.size();) {
        Character const one = character_at(text, at);
        if (one.size == 0 || one.code > 0xff) {
            return "";
        }
        bytes += static_cast<char>(one.code);
        at += one.size;
    }
    return bytes;
}

/// Each character beyond ASCII as a question mark, as programs write it that do not know it.
std::string with_question_marks(std::string_view text) {
    std::string shown;
    for (std::size_t at = 0; at < text.size();) {
        Character const one = character_at(text, at);
        shown += one.size == 1 ? text[at] : '?';
        at += std::max<std::size_t>(one.size, 1);
    }
    return shown;
}

/// What a text may have been or become. Two texts are alike if one has what the other seeks.
struct Forms {
    explicit Forms(std::string_view text) {
        constexpr std::string_view base64 =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
        std::string_view const inside = unquoted(text);
        add_text(inside);
        for (const std::string& other :
             {unescaped(inside), decoded_twice(inside), decoded(inside, base64, 6),
              decoded(inside, "0123456789abcdef", 4)}) {
            if (other != inside) {
                add_text(other);
            }
        }
        add_json(inside);
        add_number(inside);
        add_date(inside);
        std::string const marked = with_question_marks(inside);
        if (marked.find('?') != marked.npos) {
            bool const is_lossy = inside.find('?') != inside.npos ||
                                  inside.find("\ufffd") != inside.npos || !is_utf8(inside);
            add_pair(is_lossy, "marked " + marked);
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

    /// Spreadsheets make dates of texts such as 3-1 and MARCH1. The locale decides which date.
    void add_date(std::string_view text) {
        constexpr std::array dates{"9-aaa", "9. aaa", "9-aaa-9", "aaa 9",
                                   "9/9/9", "9.9.9",  "9:9:9"};
        constexpr std::array originals{"9-9",   "9/9",  "9.9",   "9:9",
                                       "9-9-9", "aaa9", "aaaa9", "aaaaa9"};
        constexpr std::size_t bytes_max = 12;
        std::string shape;
        for (char const c : text.substr(0, bytes_max)) {
            char const kind = is_digit(c)                                        ? '9'
                              : std::isalpha(static_cast<unsigned char>(c)) != 0 ? 'a'
                                                                                 : c;
            shape.append(kind == '9' && shape.ends_with('9') ? 0 : 1, kind);
        }
        bool const is_date = std::ranges::count(dates, shape) > 0;
        if (text.size() <= bytes_max && (is_date || std::ranges::count(originals, shape) > 0)) {
            add_pair(is_date, "date");
        }
    }

    void add_text(std::string_view text) {
        std::string const form = is_utf8(text) ? folded(text) : std::string{};
        if (!form.empty()) {
            add("text " + form);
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
        bool const is_number = !text.empty() && is_digit(text.front()) && error == std::errc{} &&
                               end == text.data() + text.size();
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
    std::string letters;
    for (std::size_t at = 0; at < text.size();) {
        Character const one = character_at(text, at);
        if (one.size == 0) {
            letters += text[at++];
            continue;
        }
        append_folded(letters, one.code);
        at += one.size;
    }
    std::size_t const last = letters.find_last_not_of(" .");
    letters.resize(last == letters.npos ? 0 : last + 1);
    return with_plain_numbers(letters);
}

std::string visible(std::string_view text) {
    std::string shown;
    for (std::size_t at = 0; at < text.size();) {
        Character const one = character_at(text, at);
        if (one.size == 0) {
            shown += fmt::format("<{:02X}>", static_cast<unsigned char>(text[at++]));
            continue;
        }
        bool const hidden = (is_space(one.code) && one.code != ' ') || is_mark(one.code) ||
                            one.code < ' ' || one.code == 0x7f;
        shown += hidden ? fmt::format("<U+{:04X}>", static_cast<unsigned>(one.code))
                        : std::string{text.substr(at, one.size)};
        at += one.size;
    }
    return shown;
}

std::string visible_excerpt(std::string_view text) {
    std::size_t size = 200;
    if (text.size() <= size) {
        return visible(text);
    }
    while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xc0U) == 0x80U) {
        --size;  // to the first byte of a character
    }
    return fmt::format("{}... ({} bytes)", visible(text.substr(0, size)), text.size());
}

bool is_utf8(std::string_view text) {
    for (std::size_t at = 0; at < text.size();) {
        Character const one = character_at(text, at);
        if (one.size == 0) {
            return false;
        }
        at += one.size;
    }
    return true;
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
