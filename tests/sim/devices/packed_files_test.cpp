// PackedFiles: every part of every file reads as before, and copies take little memory.
#include "sim/devices/packed_files.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

using broker::Bytes;
using broker::ByteSpan;

/// kinds: how many different values the bytes have.
Bytes drawn_bytes(broker::Random& random, std::size_t size, std::uint64_t kinds = 256) {
    Bytes bytes(size);
    std::ranges::generate(bytes, [&] { return static_cast<std::byte>(random.below(kinds)); });
    return bytes;
}

PackedFiles packed_files(const std::vector<Bytes>& files) {
    return PackedFiles{std::vector<ByteSpan>{files.begin(), files.end()}};
}

TEST_CASE("packed files: any part of a file reads as it was", "[sim]") {
    broker::Random random{1, "files"};
    for (int round = 0; round < 300; ++round) {
        Bytes const common = drawn_bytes(random, 800, 1 + random.below(4));
        std::vector<Bytes> files(1 + random.below(4));
        for (Bytes& file : files) {
            for (std::uint64_t parts = random.below(6); parts > 0; --parts) {
                std::size_t const begin = 8 * random.below(50);
                broker::append(file, ByteSpan{common}.subspan(begin, 8 * random.below(50)));
                broker::append(file, drawn_bytes(random, 4 * random.below(7)));
            }
            broker::append(file, drawn_bytes(random, random.below(3)));
        }

        PackedFiles const packed = packed_files(files);

        for (std::size_t number = 0; number < files.size(); ++number) {
            const Bytes& file = files[number];
            Bytes whole;
            packed.copy(number, 0, packed.size_of(number), whole);
            REQUIRE(whole == file);
            std::size_t const offset = random.below(file.size() + 1);
            std::size_t const length = random.below(file.size() - offset + 1);
            Bytes part;
            packed.copy(number, offset, length, part);
            REQUIRE(std::ranges::equal(part, ByteSpan{file}.subspan(offset, length)));
        }
    }
}

TEST_CASE("packed files: three replicas store their payloads once", "[sim]") {
    constexpr std::size_t entries = 1000;
    constexpr std::size_t header_bytes = 48;
    constexpr std::size_t payload_bytes = 400;
    broker::Random random{1, "replicas"};
    std::vector<Bytes> files{Bytes(8), Bytes(512), Bytes(72)};  // each has its own offsets
    for (std::size_t entry = 0; entry < entries; ++entry) {
        Bytes const payload = drawn_bytes(random, payload_bytes);
        for (Bytes& file : files) {
            broker::append(file, drawn_bytes(random, header_bytes));
            broker::append(file, payload);
        }
    }

    constexpr std::size_t runs_bytes = 2 * 16;
    CHECK(packed_files(files).held_bytes() <
          entries * (payload_bytes + 3 * header_bytes + runs_bytes + 1));
}

}  // namespace
}  // namespace brokersim
