// Tests of a log whose disk is full: what still fits, what waits, and how it continues once there
// is space.
#include "tests/broker_core/wal/log_bench.h"

namespace broker::wal {
namespace {

using test::LogBench;
using test::ScriptedDisk;
using Kind = ScriptedDisk::Kind;
using Numbers = std::vector<std::int64_t>;

/// A log on a disk without space, in whose only segment half of the room is left.
struct FullDisk : LogBench {
    FullDisk() : LogBench{test::manual_groups()} {
        disk.full = true;
        append_group(1, 2000);
        settle();
    }
    /// Long enough for the log to try again.
    void later() {
        now = now + 100_ms;
        log().finish_step(now);
        settle();
    }
};

}  // namespace

TEST_CASE("wal space: the next segment is allocated while half of this one is free", "[wal]") {
    LogBench bench;

    bench.append_group(1, 1000);
    bench.settle();
    CHECK(bench.probes.count(Probe::segment_reserved) == 0);
    bench.append_group(1, 1000);
    bench.settle();

    CHECK(bench.probes.count(Probe::segment_reserved) == 1);
    CHECK(bench.disk.content("p0-0000000000000002.log.tmp") == Bytes(4096));
}

TEST_CASE("wal space: without a next segment the rest is reserved for necessary entries", "[wal]") {
    FullDisk bench;

    CHECK(bench.log().is_short_of_space());
    CHECK_FALSE(bench.log().failed());
    CHECK(bench.log().has_room_for(1, 100));
    CHECK_FALSE(bench.log().has_room_for(1, 1000));
    bench.promise(bench.append_group(), 1);
    std::uint64_t const number = bench.log().store(HardState{Term{7}, BrokerId{2}});
    bench.promise(Requirement{.hard_state_number = number}, 2);
    bench.settle();

    CHECK(bench.opened() == Numbers{2, 1});
}

TEST_CASE("wal space: entries that do not fit wait until there is space", "[wal]") {
    FullDisk bench;
    bench.promise(bench.append_group(1, 3000), 1);
    bench.settle();

    bench.later();
    CHECK(bench.opened().empty());
    CHECK(bench.log().is_short_of_space());
    bench.disk.full = false;
    bench.later();

    CHECK(bench.opened() == Numbers{1});
    CHECK_FALSE(bench.log().is_short_of_space());
    CHECK(bench.probes.count(Probe::space_short) == 1);
    CHECK(bench.probes.count(Probe::space_back) == 1);
    CHECK(bench.restart().entries.size() == 2);
}

TEST_CASE("wal space: a failure to create a segment for lack of space does not end the log",
          "[wal]") {
    Kind const refused =
        GENERATE(Kind::create, Kind::allocate, Kind::write, Kind::sync, Kind::rename);
    LogBench bench;
    bench.append_group(1, 1000);
    bench.settle();

    // Too large for the segment, so that nothing else happens until the next one is there.
    bench.promise(bench.append_group(1, 3000), 1);
    while (bench.disk.count(refused) == 0) {
        bench.log().on_disk_done(bench.now, bench.disk.complete_at(0));
    }
    bench.complete(refused, DiskOutcome::no_space);
    bench.settle();
    CHECK(bench.log().is_short_of_space());
    CHECK(bench.opened().empty());
    bench.now = bench.now + 100_ms;
    bench.log().finish_step(bench.now);
    bench.settle();

    CHECK_FALSE(bench.log().is_short_of_space());
    CHECK(bench.opened() == Numbers{1});
    CHECK(bench.restart().entries.size() == 2);
}

TEST_CASE("wal space: a write into allocated space may lack space, too, and is repeated", "[wal]") {
    LogBench bench;
    bench.promise(bench.append_group(), 1);
    bench.complete(Kind::write, DiskOutcome::no_space);
    bench.promise(bench.append_group(), 2);
    bench.settle();
    CHECK(bench.log().is_short_of_space());
    CHECK_FALSE(bench.log().has_room_for(1, 1));
    CHECK(bench.opened().empty());

    bench.now = bench.now + 100_ms;
    bench.log().finish_step(bench.now);
    bench.settle();

    CHECK_FALSE(bench.log().is_short_of_space());
    CHECK(bench.log().has_room_for(1, 1));
    CHECK(bench.opened() == Numbers{1, 2});
    CHECK(bench.restart().entries.size() == 2);
}

TEST_CASE("wal space: after a sync without space the log writes everything again", "[wal]") {
    LogBench bench;
    bench.promise(bench.append_group(), 1);
    bench.complete(Kind::write);
    bench.promise(bench.append_group(), 2);  // its write is in flight during the sync
    bench.complete(Kind::sync, DiskOutcome::no_space);
    bench.settle();
    CHECK_FALSE(bench.log().failed());
    CHECK(bench.log().is_short_of_space());
    CHECK(bench.opened().empty());

    for (DiskOutcome const outcome : {DiskOutcome::no_space, DiskOutcome::ok}) {
        bench.now = bench.now + 100_ms;
        bench.log().finish_step(bench.now);
        bench.complete(Kind::sync_dir);
        REQUIRE(bench.disk.count(Kind::write) == 2);
        bench.complete(Kind::write);
        bench.complete(Kind::write);
        CHECK(bench.log().is_short_of_space());  // only a sync shows that there is space
        CHECK(bench.opened().empty());
        bench.complete(Kind::sync, outcome);
    }
    bench.settle();

    CHECK_FALSE(bench.log().is_short_of_space());
    CHECK(bench.opened() == Numbers{1, 2});
    CHECK(bench.restart().entries.size() == 2);
}

TEST_CASE("wal space: a sync that overlaps one without space proves nothing", "[wal]") {
    WalTuning tuning = test::manual_groups();
    tuning.max_inflight_syncs = 2;
    LogBench bench{tuning};
    for (std::int64_t const number : {1, 2}) {
        bench.promise(bench.append_group(), number);
        bench.complete(Kind::write);
    }

    bench.complete(Kind::sync, DiskOutcome::no_space);
    bench.complete(Kind::sync);

    CHECK(bench.opened().empty());
    CHECK(bench.log().progress().flushed() == LogIndex{});
}

TEST_CASE("wal space: a sync without space fails a log whose entries count as stored", "[wal]") {
    WalTuning tuning = test::manual_groups();
    tuning.durability = Durability::write_cache;
    LogBench bench{tuning};
    bench.append_group();
    bench.complete(Kind::write);

    bench.complete(Kind::sync, DiskOutcome::no_space);

    CHECK(bench.log().failed());
}

TEST_CASE("wal space: term and vote wait for space in their slot", "[wal]") {
    Kind const rejected = GENERATE(Kind::write, Kind::sync);
    LogBench bench{test::manual_groups()};
    std::uint64_t const first = bench.log().store(HardState{Term{7}, BrokerId{2}});
    bench.promise(Requirement{.hard_state_number = first}, 1);
    if (rejected == Kind::sync) {
        bench.complete(Kind::write);
    }
    bench.complete(rejected, DiskOutcome::no_space);
    bench.log().store(HardState{Term{8}, BrokerId{3}});
    bench.promise(Requirement{.hard_state_number = first + 1}, 2);
    CHECK(bench.disk.pending().empty());
    CHECK(bench.log().is_short_of_space());
    CHECK_FALSE(bench.log().idle());
    CHECK(bench.opened().empty());

    bench.now = bench.now + 100_ms;
    bench.log().finish_step(bench.now);
    bench.settle();

    CHECK_FALSE(bench.log().is_short_of_space());
    CHECK(bench.opened() == Numbers{1, 2});
    CHECK(bench.restart().hard_state == HardState{Term{8}, BrokerId{3}});
}

TEST_CASE("wal space: other errors still disable the log", "[wal]") {
    LogBench bench;
    bench.append_group(1, 2000);
    while (bench.disk.count(Kind::allocate) == 0) {
        bench.log().on_disk_done(bench.now, bench.disk.complete_at(0));
    }

    bench.complete(Kind::allocate, DiskOutcome::io_error);

    CHECK(bench.log().failed());
}

TEST_CASE("wal space: compaction waits for space too", "[wal]") {
    LogBench bench;
    bench.append_group();
    bench.append_group();
    bench.settle();
    bench.disk.full = true;

    bench.log().compact(Base{LogIndex{1}, Term{1}, false, Bytes(10)});
    bench.settle();
    CHECK(bench.log().compacting());
    CHECK(bench.log().is_short_of_space());
    bench.disk.full = false;
    bench.now = bench.now + 100_ms;
    bench.log().finish_step(bench.now);
    bench.settle();

    CHECK_FALSE(bench.log().compacting());
    CHECK(bench.restart().base.index == LogIndex{1});
}

TEST_CASE("wal space: a log that starts on a full disk drops unfinished files, and waits",
          "[wal]") {
    LogBench bench;
    bench.append_group(1, 2000);  // the next segment has its space
    bench.settle();
    bench.die();
    bench.disk.full = true;
    Wal log{test::manual_groups(), LogBench::identity, PartitionId{}, bench.disk, bench.ops,
            bench.probes};
    REQUIRE(log.boot().has_value());
    auto const settle = [&](Time now) {
        log.finish_step(now);
        while (!bench.disk.pending().empty()) {
            log.on_disk_done(now, bench.disk.complete_at(0));
        }
    };

    settle(Time{});
    settle(Time{} + 100_ms);
    std::vector<std::string> const names = bench.disk.list();
    CHECK(std::find(names.begin(), names.end(), "p0-0000000000000002.log.tmp") == names.end());
    CHECK_FALSE(log.open());
    CHECK_FALSE(log.failed());
    bench.disk.full = false;
    settle(Time{} + 200_ms);

    CHECK(log.open());
    CHECK(log.progress().last_index() == LogIndex{1});
    // It requested less each time, so it could have started in a gap.
    CHECK(bench.disk.content("p0-0000000000000003.log").size() < 4096);
}

TEST_CASE("wal space: a start on a full disk removes superseded segments, after a sync", "[wal]") {
    LogBench bench;
    auto const has_segment = [&](std::uint64_t id) {
        return bench.disk.read_all(segment_name(PartitionId{}, SegmentId{id})).has_value();
    };
    std::optional<Wal> log;
    auto const start = [&] {
        log.emplace(test::manual_groups(), LogBench::identity, PartitionId{}, bench.disk, bench.ops,
                    bench.probes);
        REQUIRE(log->boot().has_value());
    };
    auto const complete_all = [&] {
        while (!bench.disk.pending().empty()) {
            log->on_disk_done(Time{}, bench.disk.complete_at(0));
        }
    };
    start();  // crashes once its segment has replaced the first one
    for (DiskDone done = bench.disk.complete_at(0); !has_segment(2);
         done = bench.disk.complete_at(0)) {
        log->on_disk_done(Time{}, done);
    }
    bench.disk.full = true;
    start();
    complete_all();

    log->finish_step(Time{} + 100_ms);
    REQUIRE(bench.disk.pending().size() == 1);  // the sync of the directory
    CHECK(has_segment(1));
    complete_all();

    CHECK_FALSE(log->open());
    CHECK_FALSE(has_segment(1));
    CHECK(has_segment(2));
}

TEST_CASE("wal boot: a copied frame that ends in zeros stays whole in its old segment", "[wal]") {
    // A power loss may take the name of the segment with the copy, and keep the truncation.
    LogBench bench;
    bench.append_group();
    bench.settle();
    bench.log().append(bench.now, LogIndex{2}, Term{1}, false, Bytes(2000));
    bench.log().flush();
    bench.complete(Kind::write);

    REQUIRE(bench.restart().report.frames_copied == 1);
    bench.restart();

    FileImage old;
    old.name = segment_name(PartitionId{}, SegmentId{1});
    old.bytes = bench.disk.content(old.name);
    CHECK(scan_segment(old).frames.size() == 2);
}

TEST_CASE("wal space: waiting entries borrow from the reserve, all of them or none", "[wal]") {
    FullDisk bench;
    bench.promise(bench.append_group(1, 3000), 1);
    bench.promise(bench.append_group(1, 3000), 2);
    bench.settle();
    bench.disk.reserve = 6000;
    bench.later();
    CHECK(bench.opened().empty());

    bench.disk.reserve = 8000;
    bench.later();
    bench.later();

    CHECK(bench.opened() == Numbers{1, 2});
    CHECK(bench.disk.content("p0-0000000000000002.log").size() == 3584);
    CHECK(bench.probes.count(Probe::space_back) == 0);  // so the broker accepts no further record
    bench.disk.full = false;
    bench.later();
    CHECK_FALSE(bench.log().is_short_of_space());
    CHECK(bench.restart().entries.size() == 3);
}

TEST_CASE("wal space: a small segment replaces the last one once a base covers it", "[wal]") {
    FullDisk bench;
    bench.disk.reserve = 8000;
    bench.log().compact(Base{LogIndex{1}, Term{1}, false, Bytes(10)});
    bench.settle();

    for (int attempt = 0; attempt < 3; ++attempt) {
        bench.later();
    }

    CHECK_FALSE(bench.disk.read_all("p0-0000000000000001.log"));
    CHECK_FALSE(bench.log().is_short_of_space());
    bench.append_group();
    bench.settle();
    bench.disk.full = false;
    CHECK(bench.restart().entries.size() == 1);
}

TEST_CASE("wal space: a log under repair keeps its damaged segment, and no copies of the rest",
          "[wal]") {
    LogBench bench;
    bench.log().store(HardState{Term{1}, BrokerId{2}});
    for (int entry = 0; entry < 3; ++entry) {
        bench.append_group(1, 300);
        bench.settle();
    }
    bench.disk.content("p0-0000000000000001.log")[1200] ^= std::byte{1};  // of the second entry
    for (int start = 0; start < 5; ++start) {
        Wal log{test::manual_groups(), LogBench::identity, PartitionId{}, bench.disk, bench.ops,
                bench.probes};
        REQUIRE(log.boot().has_value());
        while (!log.open()) {
            log.on_disk_done(Time{}, bench.disk.complete_at(0));
        }
        bench.disk.abandon();  // before it has removed any file
    }

    Booted const booted = bench.restart();

    CHECK(booted.entries.size() == 1);
    CHECK(booted.hard_state.floor != Term{});
    CHECK(bench.disk.list_with_prefix("p0-") ==
          std::vector<std::string>{"p0-0000000000000001.log", "p0-0000000000000002.log",
                                   "p0-0000000000000007.log"});
}

}  // namespace broker::wal
