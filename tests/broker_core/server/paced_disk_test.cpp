// How many removals a broker lets its disk perform in a row.
#include "broker_core/server/paced_disk.h"

#include "tests/support/scripted_disk.h"

#include <catch2/catch.hpp>

namespace broker::server {
namespace {

class PacedBench {
public:
    explicit PacedBench(std::uint64_t removals) {
        for (std::uint64_t number = 1; number <= removals; ++number) {
            paced.remove(OpId{number}, "f" + std::to_string(number));
        }
    }

    /// One turn of brokerd's event loop. Returns how many removals it has performed.
    std::size_t turn(Duration other_work, Duration each_removal) {
        now_ = now_ + other_work;
        paced.on_event(now_, nullptr);
        std::size_t const due = disk.pending().size();
        for (std::size_t i = 0; i < due; ++i) {
            DiskDone const done = disk.complete_at(0);
            now_ = now_ + each_removal;
            paced.on_event(now_, &done);
        }
        return due;
    }

    std::vector<std::size_t> turns(Duration other_work, Duration each_removal) {
        std::vector<std::size_t> sizes;
        while (!disk.pending().empty()) {
            sizes.push_back(turn(other_work, each_removal));
        }
        return sizes;
    }

    test::ScriptedDisk disk;
    PacedDisk paced{disk};

private:
    Time now_;
};

using Sizes = std::vector<std::size_t>;

}  // namespace

TEST_CASE("paced disk: removals get as much time as the other work, within bounds", "[server]") {
    CHECK(PacedBench{4}.turns(1_ms, 300_ms) == Sizes{1, 1, 1, 1});
    CHECK(PacedBench{10}.turns(1_ms, 3_ms) == Sizes{1, 3, 3, 3});
    CHECK(PacedBench{53}.turns(50_ms, 3_ms) == Sizes{1, 4, 16, 16, 16});
    CHECK(PacedBench{17}.turns(5_s, 30_ms) == Sizes{1, 4, 6, 6});
}

TEST_CASE("paced disk: an operation overtakes only the removals of other names", "[server]") {
    using Kind = test::ScriptedDisk::Kind;
    PacedBench bench{5};

    bench.paced.create(OpId{6}, "new");
    CHECK(bench.disk.count(Kind::remove) == 1);

    bench.paced.rename(OpId{7}, "new", "f3");
    CHECK(bench.disk.count(Kind::remove) == 3);
    CHECK(bench.disk.pending().back().kind == Kind::rename);

    bench.paced.create(OpId{8}, "f4");
    CHECK(bench.disk.count(Kind::remove) == 4);
    CHECK(bench.disk.pending().back().kind == Kind::create);
}

}  // namespace broker::server
