// Recursive descent over a padded copy of the text. The padding stops every loop.
#include "reports/history/flat_json.h"

#include "files/json_text.h"
#include "reports/history/json_cursor.h"

#include <algorithm>
#include <cmath>
#include <cstring>

namespace brokersim::reports {
namespace {

/// Stops at an unterminated comment, which the caller then reports as a syntax error.
const char* skip_blanks_and_comments(const char* at) {
    for (;;) {
        at += std::strspn(at, " \t\r\n");
        if (at[0] == '/' && at[1] == '/') {
            at += std::strcspn(at, "\r\n");
            continue;
        }
        const char* const end = at[0] == '/' && at[1] == '*' ? std::strstr(at + 2, "*/") : nullptr;
        if (end == nullptr) {
            return at;
        }
        at = end + 2;
    }
}

inline const char* next_token(const char* at) {
    at += *at == ' ' ? 1 : 0;
    return *at > ' ' && *at != '/' ? at : skip_blanks_and_comments(at);
}

/// Whether the next token is `mark`. Moves to that token in any case.
inline bool is_next(const char*& at, char mark) {
    if (*at != mark) {
        at = next_token(at);
    }
    return *at == mark;
}

}  // namespace

inline JsonValue& FlatJson::add() {
    if (values_.data() + used_ == std::to_address(values_.end())) {
        values_.emplace_back();
    }
    JsonValue& value = values_[used_++];
    value.span_ = 1;
    return value;
}

inline const char* FlatJson::parse_string(const char* at, std::string_view& text) {
    const char* const end = skip_plain_characters(at + 1);
    if (*end != '"') {
        return parse_escaped_string(at, text);
    }
    text = std::string_view{at + 1, end};
    return end + 1;
}

const char* FlatJson::parse_escaped_string(const char* at, std::string_view& text) {
    const char* end = at + 1;
    while (*end != '"' && *end != '\0') {
        end += *end == '\\' ? 2 : 1;
    }
    JsonScalar parsed = parse_json_scalar({at, end + 1});
    if (!std::holds_alternative<std::string>(parsed)) {
        return nullptr;
    }
    std::string& kept = unescaped_.emplace_back(std::get<std::string>(std::move(parsed)));
    kept.append(word_bytes, '\0');
    text = std::string_view{kept}.substr(0, kept.size() - word_bytes);
    return end + 1;
}

inline const char* FlatJson::parse_integer(const char* at, JsonValue& value) {
    const char* const first = *at == '-' ? at + 1 : at;
    const char* end = first;
    std::uint64_t number = 0;
    for (; is_digit(*end); ++end) {
        number = number * 10 + static_cast<std::uint64_t>(*end - '0');
    }
    if (end == first || end - first > (*first == '0' ? 1 : digits_max) || number > INT64_MAX ||
        *end == '.' || *end == 'e' || *end == 'E') {
        return parse_other_scalar(at, value);
    }
    value.type_ = JsonValue::Type::integer;
    value.bits_ = first == at ? number : 0 - number;
    return end;
}

const char* FlatJson::parse_other_scalar(const char* at, JsonValue& value) {
    using Type = JsonValue::Type;
    for (std::string_view const word : {"null", "true", "false"}) {
        if (std::string_view{at, word.size()} == word) {
            value.type_ = *at == 'n' ? Type::null : Type::boolean;
            value.bits_ = *at == 't' ? 1 : 0;
            return at + word.size();
        }
    }
    const char* const end = at + std::strspn(at, "+-.0123456789eE");
    JsonScalar const parsed = parse_json_scalar({at, end});
    constexpr double exact = 0x1p53;  // a double holds every integer up to 2^53
    value.type_ = Type::integer;
    if (const auto* const natural = std::get_if<std::uint64_t>(&parsed)) {
        value.bits_ = std::min<std::uint64_t>(*natural, INT64_MAX);
    } else if (const auto* const negative = std::get_if<std::int64_t>(&parsed)) {
        value.bits_ = static_cast<std::uint64_t>(*negative);
    } else if (const auto* const real = std::get_if<double>(&parsed); real == nullptr) {
        return nullptr;
    } else if (std::trunc(*real) == *real && std::abs(*real) <= exact) {
        value.bits_ = static_cast<std::uint64_t>(static_cast<std::int64_t>(*real));
    } else {
        value.type_ = *real >= 0x1p63 ? Type::huge : Type::fraction;
    }
    return end;
}

[[gnu::always_inline]] inline const char* FlatJson::parse_value(const char* at, JsonValue& value,
                                                                unsigned depth) {
    if (is_next(at, '"')) {
        std::string_view text;
        at = parse_string(at, text);
        value.type_ = JsonValue::Type::string;
        value.text_ = text.data();
        value.bits_ = text.size();
        return at;
    }
    if (*at != '[' && *at != '{') {
        return parse_integer(at, value);
    }
    if (depth == json_depth_max) {
        return nullptr;
    }
    value.type_ = *at == '[' ? JsonValue::Type::array : JsonValue::Type::object;
    value.bits_ = 0;
    return *at == '[' ? parse_array(at + 1, depth + 1) : parse_object(at + 1, depth + 1);
}

const char* FlatJson::parse_array(const char* at, unsigned depth) {
    if (is_next(at, ']')) {
        return at + 1;
    }
    std::size_t const self = used_ - 1;
    for (std::uint64_t size = 1;; ++size, ++at) {
        at = parse_value(at, add(), depth);
        if (at == nullptr) {
            return nullptr;
        }
        if (!is_next(at, ',')) {
            values_[self].bits_ = size;
            values_[self].span_ = static_cast<std::uint32_t>(used_ - self);
            return *at == ']' ? at + 1 : nullptr;
        }
    }
}

const char* FlatJson::parse_object(const char* at, unsigned depth) {
    if (is_next(at, '}')) {
        return at + 1;
    }
    std::size_t const self = used_ - 1;
    std::uint64_t filter = 0;
    auto const so_far = [&]() -> const JsonValue& {
        values_[self].bits_ = filter;
        values_[self].span_ = static_cast<std::uint32_t>(used_ - self);
        return values_[self];
    };
    for (std::size_t members = 1;; ++members, ++at) {
        std::string_view text;
        at = is_next(at, '"') ? parse_string(at, text) : nullptr;
        if (at == nullptr || !is_next(at, ':') || members > json_members_max) {
            return nullptr;
        }
        std::size_t const bits = 8 * std::min(text.size(), JsonKey::prefix_bytes);
        // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): padded, and masked to its size
        JsonKey const key{text, word_at(text.data()) & ((std::uint64_t{1} << bits) - 1)};
        if ((filter & key.bit()) != 0 && !duplicate_key_ && so_far().find(key) != nullptr) {
            duplicate_key_ = text;
        }
        filter |= key.bit();
        JsonValue& member = add();
        member.key_ = key;
        at = parse_value(at + 1, member, depth);
        if (at == nullptr) {
            return nullptr;
        }
        if (!is_next(at, ',')) {
            so_far();
            return *at == '}' ? at + 1 : nullptr;
        }
    }
}

const JsonValue* FlatJson::parse(std::string_view text) {
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    if (text.starts_with(byte_order_mark)) {
        text.remove_prefix(byte_order_mark.size());
    }
    text_.resize(std::max(text_.size(), text.size() + vector_bytes));
    char* const end = std::copy(text.begin(), text.end(), text_.data());
    std::fill_n(end, vector_bytes, '\0');
    unescaped_.clear();
    duplicate_key_.reset();
    used_ = 0;
    const char* const at = parse_value(text_.data(), add(), 0);
    bool const whole = at == end || (at != nullptr && next_token(at) == end);
    return whole ? values_.data() : nullptr;
}

}  // namespace brokersim::reports
