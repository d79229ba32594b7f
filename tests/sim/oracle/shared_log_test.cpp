// Tests that logs which share blocks still behave as separate vectors.
#include "sim/oracle/shared_log.h"

#include "broker_core/base/random.h"
#include "tests/support/memory_spill_file.h"

#include <catch2/catch.hpp>

#include <array>
#include <cstdint>
#include <vector>

namespace brokersim {
namespace {

using NumberLog = SharedLog<std::uint64_t>;

std::vector<std::uint64_t> entries_of(const NumberLog& log) {
    std::vector<std::uint64_t> entries;
    for (std::size_t position = 0; position < log.size(); ++position) {
        entries.push_back(log[position]);
    }
    return entries;
}

}  // namespace

TEST_CASE("shared log: copies store equal closed blocks once", "[sim]") {
    constexpr std::size_t block = NumberLog::block_entries;
    NumberLog first = NumberLog::original();
    NumberLog second = first;
    for (std::uint64_t i = 0; i < 2 * block + 1; ++i) {
        first.push_back(i);
        second.push_back(i == block ? 0 : i);
    }

    CHECK(&first[0] == &second[0]);
    CHECK(&first[block + 1] != &second[block + 1]);
    CHECK(&first.back() != &second.back());
}

TEST_CASE("shared log: no change of a log shows in another one", "[sim]") {
    broker::Random random{7, "shared log", 0};
    NumberLog const empty = NumberLog::original();
    std::array<NumberLog, 3> logs{empty, empty, empty};
    std::array<std::vector<std::uint64_t>, 3> models;
    auto const file = std::make_shared<test::MemorySpillFile>();
    for (int round = 0; round < 2000; ++round) {
        std::size_t const one = random.below(logs.size());
        std::size_t const other = random.below(logs.size());
        logs.at(random.below(logs.size())).spill(*file);
        std::uint64_t const action = random.below(4);
        if (action == 0) {
            logs.at(one) = logs.at(other);
            models.at(one) = models.at(other);
        } else if (action == 1) {
            std::size_t const size = random.below(models.at(one).size() + 10);
            logs.at(one).truncate(size);
            models.at(one).resize(std::min(size, models.at(one).size()));
        } else {
            std::uint64_t const term = random.below(2);
            for (std::uint64_t left = random.below(100); left > 0; --left) {
                models.at(one).push_back(2 * models.at(one).size() + term);
                logs.at(one).push_back(models.at(one).back());
            }
        }
        for (std::size_t i = 0; i < logs.size(); ++i) {
            std::vector<std::uint64_t> visited;
            logs.at(i).for_each([&](std::uint64_t entry) { visited.push_back(entry); });
            REQUIRE(visited == models.at(i));
            REQUIRE(entries_of(logs.at(i)) == models.at(i));
        }
    }
    CHECK(file->read_bytes() > 100'000);
}

}  // namespace brokersim
