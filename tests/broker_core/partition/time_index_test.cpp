// The time index never skips an entry that a look-up needs, and skips most others.
#include "broker_core/partition/time_index.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <map>

namespace broker::partition {
namespace {

TEST_CASE("time index: a look-up in ascending times reads at most one span", "[partition]") {
    TimeIndex times;
    for (std::uint64_t index = 1; index <= 100'000; ++index) {
        times.add(LogIndex{index}, static_cast<std::int64_t>(index));
    }

    CHECK(times.first_candidate(LogIndex{1}, 0) == LogIndex{1});
    CHECK(times.first_candidate(LogIndex{1}, 63) == LogIndex{1});
    CHECK(times.first_candidate(LogIndex{1}, 64) == LogIndex{64});
    CHECK(times.first_candidate(LogIndex{1}, 99'999) == LogIndex{99'968});
    CHECK(times.first_candidate(LogIndex{99'970}, 5) == LogIndex{99'970});
    CHECK(times.first_candidate(LogIndex{1}, 100'001) > LogIndex{100'000});
}

TEST_CASE("time index: one record from the future hides no other span", "[partition]") {
    TimeIndex times;
    for (std::uint64_t index = 1; index <= 1000; ++index) {
        times.add(LogIndex{index}, index == 3 ? INT64_MAX : static_cast<std::int64_t>(index));
    }

    CHECK(times.first_candidate(LogIndex{1}, 900) == LogIndex{1});
    CHECK(times.first_candidate(LogIndex{64}, 900) == LogIndex{896});
}

TEST_CASE("time index: no later record is skipped, however the log changes", "[partition]") {
    Random random{1, "time index"};
    TimeIndex times;
    std::map<LogIndex, std::int64_t> batches;
    LogIndex base;
    LogIndex last;
    std::uint64_t skips = 0;
    for (std::int64_t now_ms = 0; now_ms < 20'000; ++now_ms) {
        std::uint64_t const action = random.below(1000);
        LogIndex const drawn = base + random.below(last - base + 1);
        if (action == 0) {  // a snapshot arrives
            base = last + random.below(200);
            last = base;
            batches.clear();
            times.restart(base);
        } else if (action < 3) {
            base = drawn;
            batches.erase(batches.begin(), batches.upper_bound(base));
            times.compact(base);
        } else if (action < 5) {
            last = drawn;
            batches.erase(batches.upper_bound(last), batches.end());
        } else if (action < 10) {  // control entries
            last = last + random.below(150);
        } else {
            ++last;
            batches[last] = now_ms - random.between(0, 100);
            times.add(last, batches[last]);
        }

        std::int64_t const wanted_ms = now_ms - random.between(0, 300);
        LogIndex const from = base.next() + random.below(last - base + 1);
        LogIndex const candidate = times.first_candidate(from, wanted_ms);
        REQUIRE(candidate >= from);
        REQUIRE(std::all_of(batches.lower_bound(from), batches.lower_bound(candidate),
                            [&](const auto& batch) { return batch.second < wanted_ms; }));
        skips += candidate > from ? 1U : 0U;
    }
    CHECK(skips > 1000);
}

}  // namespace
}  // namespace broker::partition
