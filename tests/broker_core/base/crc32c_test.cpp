// CRC-32C against the published check values, and both implementations against each other.
#include "broker_core/base/crc32c.h"

#include <catch2/catch.hpp>
#include <rapidcheck.h>

#include <cstdint>
#include <vector>

using namespace broker;

TEST_CASE("crc32c: the check value and the vectors of RFC 3720 B.4", "[base]") {
    CHECK(crc32c(as_bytes("123456789")) == 0xe3069283U);

    std::vector<std::byte> const zeros(32);
    std::vector<std::byte> const ones(32, std::byte{0xff});
    std::vector<std::byte> ascending;
    for (unsigned i = 0; i < 32; ++i) {
        ascending.push_back(static_cast<std::byte>(i));
    }

    CHECK(crc32c(zeros) == 0x8a9136aaU);
    CHECK(crc32c(ones) == 0x62a8ab43U);
    CHECK(crc32c(ascending) == 0x46dd794eU);
}

TEST_CASE("crc32c: both implementations agree, and a seed continues", "[base][property]") {
    rc::check([](const std::vector<std::uint8_t>& raw, std::uint32_t seed) {
        ByteSpan const data = std::as_bytes(std::span{raw});
        std::size_t const middle = raw.size() / 2;

        RC_ASSERT(crc32c(data, seed) == crc32c_portable(data, seed));
        RC_ASSERT(crc32c(data.subspan(middle), crc32c(data.first(middle))) == crc32c(data));
    });
}

TEST_CASE("crc32c: three parallel lanes give the same result as one", "[base]") {
    std::vector<std::byte> data;
    for (std::uint32_t i = 0; i < 5000; ++i) {
        data.push_back(static_cast<std::byte>(i * i >> 3U));
    }
    for (std::size_t const size : {383U, 384U, 385U, 767U, 768U, 1153U, 5000U}) {
        ByteSpan const some = ByteSpan{data}.first(size);
        CHECK(crc32c(some, 7) == crc32c_portable(some, 7));
    }
}

TEST_CASE("crc32c: an array has the checksum of its bytes", "[base]") {
    auto const check = [](auto& array) {
        for (std::size_t i = 0; i < sizeof array; ++i) {
            array[i] = static_cast<std::byte>(i * 37 + 1);
        }
        CHECK(crc32c_of_array(array) == crc32c_portable(array));
    };
    std::byte half_word[4];
    std::byte words[32];
    std::byte words_and_a_half[60];

    check(half_word);
    check(words);
    check(words_and_a_half);
}
