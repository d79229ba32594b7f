// Tests of groups: which entries share a write and a sync, and when a group closes.
#include "tests/broker_core/wal/log_bench.h"

namespace broker::wal {
namespace {

using test::LogBench;
using Kind = test::ScriptedDisk::Kind;
using Numbers = std::vector<std::int64_t>;

}  // namespace

TEST_CASE("wal: entries of one group share one write and one sync", "[wal]") {
    LogBench bench;

    for (std::int64_t number = 1; number <= 5; ++number) {
        bench.promise(bench.append(), number);
    }
    CHECK(bench.disk.pending().empty());
    bench.log().flush();
    CHECK(bench.disk.count(Kind::write) == 1);
    bench.complete(Kind::write);
    CHECK(bench.disk.count(Kind::sync) == 1);
    bench.complete_sync();

    CHECK(bench.opened() == Numbers{1, 2, 3, 4, 5});
}

TEST_CASE("wal: flushing twice equals flushing once", "[wal]") {
    LogBench bench;
    bench.append();

    bench.log().flush();
    auto const once = bench.disk.take_story();
    bench.log().flush();

    CHECK(once.size() == 1);
    CHECK(bench.disk.take_story().empty());
    CHECK(bench.log().progress().last_index() == LogIndex{1});
}

TEST_CASE("wal: a group closes by window, by count and by bytes", "[wal]") {
    WalTuning tuning = test::manual_groups();
    tuning.group_window = 2_ms;
    tuning.group_max_batches = 3;
    tuning.group_max_bytes = 1000;
    LogBench bench{tuning};

    bench.append_group();  // keeps the disk busy
    bench.append();
    CHECK(bench.log().next_deadline() == bench.now + 2_ms);
    bench.log().finish_step(bench.now + 1_ms);
    CHECK(bench.log().writer().has_open_group());
    bench.log().finish_step(bench.now + 2_ms);
    CHECK_FALSE(bench.log().writer().has_open_group());

    bench.append();
    bench.append();
    CHECK(bench.log().writer().has_open_group());
    bench.append();
    CHECK_FALSE(bench.log().writer().has_open_group());

    bench.append(1, 952);
    CHECK_FALSE(bench.log().writer().has_open_group());
    CHECK(bench.log().next_deadline() == Time::never());
}

TEST_CASE("wal: with a window of zero a group closes as soon as the disk is idle", "[wal]") {
    WalTuning tuning = test::manual_groups();
    tuning.group_window = Duration{};
    LogBench bench{tuning};

    bench.append();
    bench.log().finish_step(bench.now);
    REQUIRE(bench.disk.count(Kind::write) == 1);
    bench.append();
    bench.log().finish_step(bench.now);
    CHECK(bench.log().writer().has_open_group());
    bench.complete(Kind::write);
    bench.complete_sync();
    bench.log().finish_step(bench.now);

    CHECK_FALSE(bench.log().writer().has_open_group());
    CHECK(bench.disk.count(Kind::write) == 1);
}

TEST_CASE("wal: a group may close early, once it is as large as the one before", "[wal]") {
    WalTuning tuning = test::manual_groups();
    tuning.group_window = 2_ms;
    LogBench bench{tuning};
    auto const append = [&](int batches) {
        for (int i = 0; i < batches; ++i) {
            bench.append();
            bench.log().finish_step(bench.now);
        }
        return !bench.log().writer().has_open_group();
    };
    auto const sync = [&] {
        bench.complete(Kind::write);
        bench.complete_sync();
        bench.log().finish_step(bench.now);
    };

    // One producer with one batch in flight never waits.
    CHECK(append(1));
    sync();
    CHECK(append(1));
    // Three batches arrive while the disk works, and share the next sync.
    CHECK_FALSE(append(3));
    sync();
    CHECK_FALSE(bench.log().writer().has_open_group());
    sync();
    // Their producers send again. Two batches wait for the third.
    CHECK_FALSE(append(2));
    CHECK(append(1));
    sync();
    // One producer stops: its absence costs one window.
    CHECK_FALSE(append(2));
    bench.now = bench.now + 2_ms;
    bench.log().finish_step(bench.now);
    CHECK_FALSE(bench.log().writer().has_open_group());
    sync();
    CHECK(append(2));
}

TEST_CASE("wal: no more writes are in flight than allowed", "[wal]") {
    WalTuning tuning = test::manual_groups();
    tuning.max_inflight_writes = 2;
    LogBench bench{tuning};

    for (int i = 0; i < 4; ++i) {
        bench.append_group();
    }
    CHECK(bench.disk.count(Kind::write) == 2);
    bench.complete(Kind::write);

    CHECK(bench.disk.count(Kind::write) == 2);
}

}  // namespace broker::wal
