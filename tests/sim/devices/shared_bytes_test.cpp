// SharedBytes: copies share memory, and still behave like values.
#include "sim/devices/shared_bytes.h"

#include "broker_core/base/random.h"
#include "tests/support/memory_spill_file.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

using broker::as_bytes;
using broker::Bytes;

TEST_CASE("shared bytes: a copy stays shared while its original only grows", "[sim]") {
    SharedBytes log;
    log.reserve(100);
    log.write(0, as_bytes("abcd"));
    SharedBytes const image = log;

    log.write(2, as_bytes("cdef"));
    log.write(10, as_bytes("g"));
    CHECK(log.span().data() == image.span().data());

    log.write(0, as_bytes("x"));
    CHECK(log.span().data() != image.span().data());
    CHECK(is_equal(image.span(), as_bytes("abcd")));
    CHECK(is_equal(log.span(), as_bytes({"xbcdef\0\0\0\0g", 11})));
}

TEST_CASE("shared bytes: no change of one copy changes or moves another", "[sim]") {
    struct Copy {
        SharedBytes shared;
        Bytes model;
        broker::ByteSpan taken;  // after its last change
    };
    std::vector<Copy> copies(4);
    broker::Random random{1, "changes"};
    for (int step = 0; step < 20'000; ++step) {
        Copy& copy = copies[random.below(copies.size())];
        std::uint64_t const choice = random.below(10);
        std::size_t const place = random.below(copy.model.size() + 4);
        if (choice < 3) {
            copy = Copy{copies[random.below(copies.size())]};
        } else if (choice == 3) {
            copy.shared.truncate(place);
            copy.model.resize(std::min(place, copy.model.size()));
        } else if (choice == 4) {
            copy.shared.reserve(3 * place);
        } else {
            std::size_t const offset = choice < 8 ? copy.model.size() : place;
            std::size_t const length = 1 + random.below(4);
            Bytes const data(length, static_cast<std::byte>(random.below(2)));
            copy.shared.write(offset, data);
            copy.model.resize(std::max(copy.model.size(), offset + length));
            std::ranges::copy(data, copy.model.begin() + static_cast<std::ptrdiff_t>(offset));
        }
        copy.taken = copy.shared.span();
        for (const Copy& each : copies) {
            REQUIRE(each.taken.data() == each.shared.span().data());
            REQUIRE(std::ranges::equal(each.shared.span(), each.model));
        }
    }
}

TEST_CASE("shared bytes: spilling changes no copy, whatever follows", "[sim]") {
    std::vector<SharedBytes> copies(4);
    std::vector<Bytes> models(copies.size());
    broker::Random random{1, "spilling"};
    auto const file = std::make_shared<test::MemorySpillFile>();
    std::uint64_t spilled_writes = 0;
    for (int step = 0; step < 20'000; ++step) {
        std::size_t const one = random.below(copies.size());
        std::size_t const other = random.below(copies.size());
        std::size_t const place = random.below(models[one].size() + 4);
        std::uint64_t const choice = random.below(10);
        if (choice < 2) {
            copies[one] = copies[other];
            models[one] = models[other];
        } else if (choice == 2) {
            copies[one].truncate(place);
            models[one].resize(std::min(place, models[one].size()));
        } else if (choice == 3) {
            bool const is_prefix =
                std::ranges::mismatch(models[one], models[other]).in2 == models[other].end();
            REQUIRE(copies[one].starts_with(copies[other]) == is_prefix);
            REQUIRE(is_equal(copies[one].span(), models[one]));
        } else if (choice < 6) {
            copies[one].spill(*file);
        } else {
            std::size_t const offset = choice < 8 ? models[one].size() : place;
            std::size_t const length = 1 + random.below(60);
            Bytes const data(length, static_cast<std::byte>(random.below(2)));
            spilled_writes += copies[one].is_spilled() ? 1U : 0U;
            copies[one].write(offset, data);
            models[one].resize(std::max(models[one].size(), offset + length));
            std::ranges::copy(data, models[one].begin() + static_cast<std::ptrdiff_t>(offset));
        }
        for (std::size_t each = 0; each < copies.size(); ++each) {
            Bytes read;
            copies[each].copy(0, copies[each].size(), read);
            REQUIRE(read == models[each]);
        }
    }
    CHECK(spilled_writes > 1000);
}

TEST_CASE("shared bytes: they stay spilled until they are needed in one piece", "[sim]") {
    SharedBytes log;
    log.write(0, as_bytes("abcd"));
    auto const file = std::make_shared<test::MemorySpillFile>();
    log.spill(*file);
    Bytes part;
    log.copy(1, 2, part);
    CHECK(is_equal(part, as_bytes("bc")));
    SharedBytes shorter = log;
    shorter.truncate(3);
    CHECK(log.starts_with(shorter));
    CHECK_FALSE(shorter.starts_with(log));
    CHECK(log.is_spilled());

    CHECK(is_equal(log.span(), as_bytes("abcd")));
    CHECK_FALSE(log.is_spilled());
}

}  // namespace
}  // namespace brokersim
