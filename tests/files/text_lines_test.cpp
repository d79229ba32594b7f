// TextLines against std::getline, with lines and line ends at the borders of blocks.
#include "files/text_lines.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <cerrno>
#include <sstream>

namespace brokersim {
namespace {

struct Line {
    std::string text;
    bool is_last;

    friend bool operator==(const Line&, const Line&) = default;
};

std::vector<Line> lines_by_getline(const std::string& bytes) {
    std::istringstream file{bytes};
    TextInput in{file};
    std::vector<Line> lines;
    for (std::string line; std::getline(in, line);) {
        lines.push_back({line, in.rdbuf()->sgetc() == std::istream::traits_type::eof()});
    }
    return lines;
}

enum class Peek : std::uint8_t { never, after_each_line };

std::vector<Line> lines_as_views(const std::string& bytes, Peek peek) {
    std::istringstream file{bytes};
    TextInput in{file};
    TextLines views{in};
    std::vector<Line> lines;
    while (auto const line = views.next()) {
        bool const is_last = peek == Peek::after_each_line && views.is_last();
        lines.push_back({std::string{*line}, is_last});
        REQUIRE(*(line->data() + line->size()) == '\n');
    }
    if (peek == Peek::never && !lines.empty()) {
        lines.back().is_last = true;
    }
    return lines;
}

}  // namespace

TEST_CASE("text lines: are those of getline, wherever a block ends", "[files]") {
    constexpr std::size_t block = TextBuffer::block_bytes;
    std::vector<std::string> const ends{"\n", "\n", "\r\n", "\r", "\n\n", "\r\r\n", ""};
    broker::Random random{1, "lines", 0};
    for (int round = 0; round < 200; ++round) {
        std::string text = round % 2 == 0 ? "" : "first\n";
        for (std::uint64_t lines = random.below(6); lines > 0; --lines) {
            std::size_t const border = (text.size() / block + 1 + random.below(2)) * block;
            text.resize(std::max(text.size(), border - random.below(4)), 'x');
            text += ends[random.below(ends.size())];
        }
        if (round % 20 == 1) {
            text = encode(text, {.encoding = Encoding::utf16_le, .marked = true});
        }
        INFO(round);
        auto const expected = lines_by_getline(text);
        REQUIRE((lines_as_views(text, Peek::never) == expected));
        REQUIRE((lines_as_views(text, Peek::after_each_line) == expected));
    }
}

TEST_CASE("text lines: a read error behind the first block ends the text", "[files]") {
    int reads = 0;
    TextBuffer buffer{[&](char* to, std::size_t most) -> std::ptrdiff_t {
        std::fill_n(to, most, '\n');
        errno = EIO;
        return ++reads <= 2 ? static_cast<std::ptrdiff_t>(most) : -1;
    }};
    std::vector<char> block(TextBuffer::block_bytes);

    CHECK(buffer.read_some(block.data(), block.size()) == block.size());
    CHECK(buffer.read_some(block.data(), block.size()) == block.size());
    CHECK(buffer.read_some(block.data(), block.size()) == 0);
    CHECK(buffer.read_some(block.data(), block.size()) == 0);
    CHECK(buffer.error() == std::strerror(EIO));
    CHECK(reads == 3);
}

}  // namespace brokersim
