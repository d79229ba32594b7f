// The fast path of the reader: scans a send, a poll, a drain, or a broker's `hw` or `leo` in one
// pass, without a tree.
//
// Nearly all lines of a long history are such ops in plain JSON (json_cursor.h). The scanner takes
// their members in any order. It declines a line with any other spelling, an unknown member or a
// mistake. The general reader then parses that line; it alone defines the format and the error
// messages.
#pragma once

#include "reports/history/history.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// The upper limit of `attempts` and `max_copies` of a send.
inline constexpr std::int64_t count_max = 1'000'000'000;
/// The largest broker id.
inline constexpr std::int64_t node_max = 1'000'000'000;

/// An op as the fast path scans it. Its names are not interned yet, so that a line left to the
/// general reader leaves no trace in the history. Texts are views into the line.
struct PlainOp {
    /// A process or a value: a string, or an integer.
    class Name {
    public:
        Name() = default;
        explicit Name(std::int64_t number) : number_{number} {}
        explicit Name(std::string_view text)
            : text_{text.data()}, number_{static_cast<std::int64_t>(text.size())} {}

        [[nodiscard]] bool is_text() const { return text_ != nullptr; }
        [[nodiscard]] std::string_view text() const {
            return {text_, static_cast<std::size_t>(number_)};
        }
        [[nodiscard]] std::int64_t number() const { return number_; }

    private:
        const char* text_ = nullptr;
        std::int64_t number_ = 0;  // the integer, or the length of text_ if that is set
    };
    struct Sent {
        std::string_view key;
        Name value;
        std::int64_t offset = absent;
        std::string_view record_key;  // optional: test it with is_given()
    };
    struct Read {
        std::int64_t offset;
        Name value;
    };
    /// The data of one poll response for one key. A response without keys has one part without a
    /// key.
    struct Part {
        std::string_view key;  // optional: test it with is_given()
        std::int64_t hw = absent;
        std::int64_t from = absent;
        std::int64_t epoch = absent;
        History::Range records;  // this part's range in `reads`
        std::uint32_t mop = 0;
        bool has_records = false;
    };

    /// Whether the line had this member, even with an empty string. Used in place of std::optional,
    /// whose copies through the stack are slow.
    static bool is_given(std::string_view text) { return text.data() != nullptr; }

    /// Scans a line of TextLines up to its line feed. Returns false if the line needs the general
    /// reader; the fields are then undefined.
    [[nodiscard]] bool scan(const char* line);

    const char* line_feed = nullptr;
    OpKind kind = OpKind::send;
    OpType type = OpType::info;
    Name process;
    std::int64_t time = absent;
    std::int64_t pos = absent;
    // Fields of a send:
    std::vector<Sent> sends;
    SendFields fields;  // drains and `hw` ops use its `epoch` too
    // Fields of a poll:
    std::vector<Part> parts;
    // Fields of a drain:
    std::string_view key;
    std::int64_t start = 0;
    std::int64_t hw = 0;
    History::Range records;  // the drain's range in `reads`
    std::vector<std::int64_t> control;
    // Fields of `hw` and `leo` ops, which also use `key` and `hw`:
    std::uint32_t node = 0;
    std::int64_t leo = 0;
    std::int64_t flushed = 0;

    std::vector<Read> reads;
};

}  // namespace brokersim::reports
