// The hash tells apart the contents that faults and bugs produce.
#include "sim/engine/content_hash.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <set>

namespace brokersim {

TEST_CASE("content hash: every bit and the length change it", "[sim]") {
    std::set<std::uint64_t> hashes;
    std::size_t payloads = 0;
    for (std::size_t size = 0; size <= 100; ++size) {
        broker::Bytes payload(size);
        hashes.insert(content_hash(payload));
        for (std::size_t bit = 0; bit < size * 8; ++bit) {
            payload[bit / 8] = std::byte{1} << bit % 8;
            hashes.insert(content_hash(payload));
            payload[bit / 8] = std::byte{};
        }
        payloads += 1 + size * 8;
    }
    CHECK(hashes.size() == payloads);
}

TEST_CASE("content hash: the order of blocks changes it, within a lane and across", "[sim]") {
    std::array<std::uint8_t, 8> order{0, 0, 1, 1, 2, 2, 3, 255};
    std::set<std::uint64_t> hashes;
    std::size_t orders = 0;
    do {
        broker::Bytes payload;
        for (std::uint8_t const fill : order) {
            payload.insert(payload.end(), 16, std::byte{fill});
        }
        hashes.insert(content_hash(payload));
        ++orders;
    } while (std::ranges::next_permutation(order).found);
    CHECK(hashes.size() == orders);
}

}  // namespace brokersim
