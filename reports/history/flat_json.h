// A JSON document as one flat array of values, for files with millions of short lines.
//
// The parser reuses its memory from line to line, and strings are views into the line. It accepts
// the same texts as parse_json(), and relies on that parser for escapes, fractions and error
// messages.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// The key of an object's member. Short keys are compared as one integer.
struct JsonKey {
    static constexpr std::size_t prefix_bytes = 7;

    constexpr JsonKey() = default;
    /// prefix: the first prefix_bytes of the text, little-endian.
    constexpr JsonKey(std::string_view key, std::uint64_t prefix)
        : text{key}, tag{(prefix << 8U) | std::min(key.size(), prefix_bytes + 1)} {}
    constexpr explicit JsonKey(std::string_view key) : JsonKey{key, prefix_of(key)} {}
    // NOLINTNEXTLINE(google-explicit-constructor): a string literal is a key
    consteval JsonKey(const char* literal) : JsonKey{std::string_view{literal}} {}

    /// The bit of this key in the Bloom filter of an object.
    [[nodiscard]] constexpr std::uint64_t bit() const {
        return std::uint64_t{1} << ((tag * 0x9e3779b97f4a7c15ULL) >> 58U);
    }
    friend constexpr bool operator==(const JsonKey& a, const JsonKey& b) {
        return a.tag == b.tag && (a.text.size() <= prefix_bytes || a.text == b.text);
    }

    std::string_view text;
    std::uint64_t tag = 0;

private:
    static constexpr std::uint64_t prefix_of(std::string_view key) {
        std::uint64_t prefix = 0;
        for (std::size_t i = 0; i < std::min(key.size(), prefix_bytes); ++i) {
            prefix |= std::uint64_t{static_cast<unsigned char>(key[i])} << (8 * i);
        }
        return prefix;
    }
};

/// One value of a document. Its children follow it in the array, so it is passed by reference.
class JsonValue {
public:
    class Iterator {
    public:
        explicit Iterator(const JsonValue* at) : at_{at} {}
        const JsonValue& operator*() const { return *at_; }
        Iterator& operator++() {
            at_ += at_->span_;
            return *this;
        }
        friend bool operator==(Iterator, Iterator) = default;

    private:
        const JsonValue* at_;
    };

    [[nodiscard]] bool is_null() const { return type_ == Type::null; }
    [[nodiscard]] bool is_boolean() const { return type_ == Type::boolean; }
    /// Also true for 12.0, which is how languages without an integer type print 12.
    [[nodiscard]] bool is_integer() const { return type_ == Type::integer; }
    /// A number of at least 2^63 that is_integer() does not cover, such as 1e19.
    [[nodiscard]] bool is_huge() const { return type_ == Type::huge; }
    [[nodiscard]] bool is_string() const { return type_ == Type::string; }
    [[nodiscard]] bool is_array() const { return type_ == Type::array; }
    [[nodiscard]] bool is_object() const { return type_ == Type::object; }

    // Each accessor below requires that the value has the accessor's type.
    [[nodiscard]] bool boolean() const { return bits_ != 0; }
    /// Unsigned numbers above INT64_MAX are clamped to it.
    [[nodiscard]] std::int64_t integer() const { return static_cast<std::int64_t>(bits_); }
    [[nodiscard]] std::string_view text() const { return {text_, bits_}; }
    /// Requires a member of an object.
    [[nodiscard]] std::string_view key() const { return key_.text; }

    // The children of an array or an object, in the order of the text.
    [[nodiscard]] Iterator begin() const { return Iterator{this + 1}; }
    [[nodiscard]] Iterator end() const { return Iterator{this + span_}; }
    /// Requires an array.
    [[nodiscard]] std::size_t size() const { return bits_; }
    /// Requires index < size(). Takes linear time.
    const JsonValue& operator[](std::size_t index) const {
        Iterator child = begin();
        for (; index > 0; --index) {
            ++child;
        }
        return *child;
    }
    /// nullptr if there is no such member. Requires an object.
    [[nodiscard, gnu::always_inline]] const JsonValue* find(const JsonKey& key) const {
        if ((bits_ & key.bit()) != 0) {
            for (const JsonValue& member : *this) {
                if (key == member.key_) {
                    return &member;
                }
            }
        }
        return nullptr;
    }

private:
    friend class FlatJson;
    enum class Type : std::uint8_t {
        null,
        boolean,
        integer,
        fraction,
        huge,
        string,
        array,
        object
    };

    JsonKey key_;
    const char* text_ = nullptr;
    /// The boolean or integer, the size of a string or array, or the Bloom filter of an object.
    std::uint64_t bits_ = 0;
    std::uint32_t span_ = 1;  // number of array elements that this value and its descendants occupy
    Type type_ = Type::null;
};

class FlatJson {
public:
    /// The root of the document, valid until the next call; nullptr if the text is not JSON or
    /// exceeds the limits of parse_json().
    [[nodiscard]] const JsonValue* parse(std::string_view text);
    /// The first key that occurs twice in one object of that document.
    [[nodiscard]] std::optional<std::string_view> duplicate_key() const { return duplicate_key_; }

private:
    // Each returns the position after the text that it consumed, or nullptr on a syntax error.
    const char* parse_value(const char* at, JsonValue& value, unsigned depth);
    const char* parse_array(const char* at, unsigned depth);
    const char* parse_object(const char* at, unsigned depth);
    const char* parse_string(const char* at, std::string_view& text);
    const char* parse_escaped_string(const char* at, std::string_view& text);
    static const char* parse_integer(const char* at, JsonValue& value);
    static const char* parse_other_scalar(const char* at, JsonValue& value);
    /// Appends a value. Invalidates references to the earlier ones.
    JsonValue& add();

    // text_ and the unescaped strings end with NUL bytes, so the parser may load whole words.
    std::vector<char> text_;
    std::deque<std::string> unescaped_;
    std::vector<JsonValue> values_;
    std::size_t used_ = 0;  // number of elements of values_ in use
    std::optional<std::string_view> duplicate_key_;
};

}  // namespace brokersim::reports
