// Packed rows against a plain list of rows.
#include "broker_core/base/packed_rows.h"

#include "broker_core/base/random.h"
#include "sim/devices/memory_pages.h"

#include <catch2/catch.hpp>

#include <deque>

using namespace broker;

namespace {

/// A row like its predecessor, with some bytes changed and sometimes another size.
Bytes successor(Bytes row, Random& random) {
    if (random.below(8) == 0) {
        row.resize(random.below(200));
    }
    for (std::uint64_t changes = random.below(6); changes > 0 && !row.empty(); --changes) {
        row[random.below(row.size())] = static_cast<std::byte>(random.below(256));
    }
    return row;
}

bool same(PackedRows const& packed, std::deque<Bytes> const& rows, std::size_t position) {
    ByteSpan const row = packed.at(position);
    return Bytes{row.begin(), row.end()} == rows[position];
}

}  // namespace

TEST_CASE("packed rows: after any changes they are those of a plain list", "[base]") {
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        Random random{seed, "packed rows"};
        brokersim::MemoryPages pages;
        PackedRows packed{seed % 2 == 0 ? &pages : nullptr};
        std::deque<Bytes> rows;
        for (int step = 0; step < 400; ++step) {
            std::uint64_t const kind = random.below(20);
            if (kind == 0) {
                std::size_t const size = random.below(rows.size() + 1);
                packed.truncate(size);
                rows.resize(size);
            } else if (kind == 1) {
                std::size_t const count = random.below(rows.size() / 2 + 1);
                packed.drop_front(count);
                rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(count));
            } else if (kind < 5 && !rows.empty()) {
                REQUIRE(same(packed, rows, random.below(rows.size())));
            } else {
                for (std::uint64_t count = random.below(10); count > 0; --count) {
                    rows.push_back(successor(rows.empty() ? Bytes(61) : rows.back(), random));
                    packed.push_back(rows.back());
                }
            }
            REQUIRE(packed.size() == rows.size());
        }
        for (std::size_t i = 0; i < rows.size(); ++i) {
            REQUIRE(same(packed, rows, i));
        }
    }
}

TEST_CASE("packed rows: a repeated walk sees rows that were replaced meanwhile", "[base]") {
    Random random{1, "packed rows"};
    PackedRows packed;
    std::deque<Bytes> rows;
    auto const fill = [&] {
        while (rows.size() < 100) {
            rows.push_back(successor(rows.empty() ? Bytes(61) : rows.back(), random));
            packed.push_back(rows.back());
        }
    };
    for (std::size_t kept = 1; kept < 100; ++kept) {
        fill();
        for (int walk = 0; walk < 3; ++walk) {
            for (std::size_t position = 20; position < 24; ++position) {
                REQUIRE(same(packed, rows, position));
            }
        }
        packed.truncate(kept);
        rows.resize(kept);
    }
}
