// Tests of the log: which completion releases which reply, and which operations wait for others.
#include "tests/broker_core/wal/log_bench.h"

namespace broker::wal {
namespace {

using test::LogBench;
using Kind = test::ScriptedDisk::Kind;
using Numbers = std::vector<std::int64_t>;

}  // namespace

TEST_CASE("wal: a reply is released when its sync completed, not when its write did", "[wal]") {
    LogBench bench;

    bench.promise(bench.append_group(), 1);
    CHECK(bench.opened().empty());
    bench.complete(Kind::write);
    CHECK(bench.opened().empty());
    CHECK(bench.log().progress().flushed() == LogIndex{0});
    bench.complete_sync();

    CHECK(bench.opened() == Numbers{1});
    CHECK(bench.log().progress().flushed() == LogIndex{1});
    CHECK(bench.log().idle());
}

TEST_CASE("wal: a reply on the written level is released with the write", "[wal]") {
    LogBench bench;

    bench.promise(bench.append_group(), 1, Level::written);
    CHECK(bench.opened().empty());
    bench.complete(Kind::write);

    CHECK(bench.opened() == Numbers{1});
}

TEST_CASE("wal: a reply whose requirement is met is released at once", "[wal]") {
    LogBench bench;
    LogIndex const index = bench.append_group();
    bench.settle();

    bench.promise(index, 1);
    bench.promise(Requirement{}, 2);

    CHECK(bench.opened() == Numbers{1, 2});
}

TEST_CASE("wal: data written during a sync waits for the next one", "[wal]") {
    LogBench bench;

    bench.promise(bench.append_group(), 1);
    bench.complete(Kind::write);
    REQUIRE(bench.disk.count(Kind::sync) == 1);
    bench.promise(bench.append_group(), 2);
    bench.complete(Kind::write);
    bench.complete_sync();
    CHECK(bench.opened() == Numbers{1});
    CHECK(bench.log().progress().flushed() == LogIndex{1});
    bench.complete_sync();

    CHECK(bench.opened() == Numbers{2});
}

TEST_CASE("wal: a sync covers only whole prefixes of written groups", "[wal]") {
    LogBench bench;

    bench.promise(bench.append_group(), 1);
    bench.promise(bench.append_group(), 2, Level::written);
    REQUIRE(bench.disk.count(Kind::write) == 2);
    bench.log().on_disk_done(bench.now, bench.disk.complete_at(1));
    CHECK(bench.opened().empty());
    CHECK(bench.disk.count(Kind::sync) == 0);
    bench.complete(Kind::write);

    CHECK(bench.opened() == Numbers{2});
    CHECK(bench.disk.count(Kind::sync) == 1);
}

TEST_CASE("wal: two syncs may overlap, and a later one that ends first proves only its own",
          "[wal]") {
    WalTuning tuning = test::manual_groups();
    tuning.max_inflight_syncs = 2;
    LogBench bench{tuning};

    bench.promise(bench.append_group(), 1);
    bench.complete(Kind::write);
    bench.promise(bench.append_group(), 2);
    bench.complete(Kind::write);
    REQUIRE(bench.disk.count(Kind::sync) == 2);
    // The second sync was submitted after both writes completed: it covers both groups.
    bench.log().on_disk_done(bench.now, bench.disk.complete_at(1));
    bench.complete_hard_state();
    CHECK(bench.opened() == Numbers{1, 2});
    bench.complete(Kind::sync);

    CHECK(bench.log().idle());
}

TEST_CASE("wal: a truncation lowers flushed at once and drops later replies", "[wal]") {
    LogBench bench;
    bench.append_group();
    bench.append_group();
    bench.settle();
    bench.promise(bench.append_group(), 3);
    REQUIRE(bench.log().progress().flushed() == LogIndex{2});

    bench.log().truncate(bench.now, LogIndex{2}, Term{1});

    CHECK(bench.log().progress().flushed() == LogIndex{1});
    CHECK(bench.log().progress().last_index() == LogIndex{1});
    bench.log().finish_step(bench.now);
    bench.settle();
    CHECK(bench.opened().empty());
    CHECK(bench.log().progress().flushed() == LogIndex{1});
}

TEST_CASE("wal: the client of a dropped reply is reported, once", "[wal]") {
    LogBench bench;
    LogIndex const index = bench.append_group();
    Reply reply;
    reply.part = ProducePart{ConnectionId{7}, 3, 1};
    bench.log().promise(Requirement{.index = index}, Sealed<Reply>{std::move(reply)});

    bench.log().truncate(bench.now, index, Term{});
    bench.settle();

    CHECK(bench.opened().empty());
    REQUIRE(bench.dropped.size() == 1);
    CHECK(bench.dropped[0].connection == ConnectionId{7});
    CHECK(bench.dropped[0].slot == 3);
}

TEST_CASE("wal: a sync submitted before a truncation cannot raise flushed over it", "[wal]") {
    LogBench bench;
    bench.append_group();
    bench.append_group();
    bench.complete(Kind::write);
    bench.complete(Kind::write);
    REQUIRE(bench.disk.count(Kind::sync) == 1);

    bench.log().truncate(bench.now, LogIndex{2}, Term{1});
    bench.promise(bench.append(2), 2);
    bench.complete_sync();

    CHECK(bench.log().progress().flushed() == LogIndex{1});
    CHECK(bench.opened().empty());
    bench.log().flush();
    bench.settle();
    CHECK(bench.opened() == Numbers{2});
    CHECK(bench.log().progress().flushed() == LogIndex{2});
}

TEST_CASE("wal: a conflicting append is not written before the truncation is synced", "[wal]") {
    LogBench bench;
    bench.append_group();
    bench.append_group();
    bench.settle();

    bench.log().truncate(bench.now, LogIndex{2}, Term{1});
    bench.append_group(2);
    REQUIRE(bench.disk.count(Kind::write) == 1);
    bench.complete(Kind::write);
    CHECK(bench.disk.count(Kind::write) == 0);
    bench.complete(Kind::sync);

    CHECK(bench.disk.count(Kind::write) == 1);
}

TEST_CASE("wal: a group is not written before the term it was composed under is durable", "[wal]") {
    LogBench bench{test::manual_groups()};

    bench.log().store(HardState{Term{2}, BrokerId{1}});
    bench.append_group(2);
    REQUIRE(bench.disk.pending().size() == 1);  // the slot of the hard state
    bench.complete(Kind::write);
    REQUIRE(bench.disk.pending().size() == 1);  // and its sync
    bench.complete(Kind::sync);

    CHECK(bench.disk.count(Kind::write) == 1);
}

TEST_CASE("wal: a reply waits for the entries and for the hard state", "[wal]") {
    LogBench bench;
    LogIndex const index = bench.append_group();
    std::uint64_t const number = bench.log().store(HardState{Term{2}, BrokerId{1}});

    bench.promise(Requirement{.index = index, .hard_state_number = number}, 1);
    bench.promise(Requirement{.hard_state_number = number}, 2);
    bench.promise(index, 3);
    bench.complete_hard_state();
    CHECK(bench.opened() == Numbers{2});
    bench.settle();

    CHECK(bench.opened() == Numbers{1, 3});
}

TEST_CASE("wal: a new term drops the waiting replies to peers, and no others", "[wal]") {
    LogBench bench;
    LogIndex const index = bench.append_group();
    bench.promise(Requirement{.index = index, .ends_with_term = true}, 1);
    bench.promise(index, 2);

    bench.log().store(HardState{Term{5}, BrokerId{}});
    bench.settle();

    CHECK(bench.opened() == Numbers{2});
}

TEST_CASE("wal: a vote within the term drops nothing", "[wal]") {
    LogBench bench;
    bench.log().store(HardState{Term{5}, BrokerId{}});
    bench.promise(Requirement{.index = bench.append_group(5), .ends_with_term = true}, 1);

    bench.log().store(HardState{Term{5}, BrokerId{2}});
    bench.settle();

    CHECK(bench.opened() == Numbers{1});
}

TEST_CASE("wal: a failed write or sync disables the log permanently", "[wal]") {
    for (Kind const kind : {Kind::write, Kind::sync}) {
        LogBench bench;
        bench.promise(bench.append_group(), 1);
        if (kind == Kind::sync) {
            bench.complete(Kind::write);
        }

        bench.complete(kind, DiskOutcome::io_error);

        CHECK(bench.log().failed());
        bench.settle();
        bench.promise(LogIndex{}, 2);
        CHECK(bench.opened().empty());
        CHECK(bench.log().progress().flushed() == LogIndex{0});
        CHECK(bench.log().failed());
    }
}

TEST_CASE("wal: a failed hard-state write disables the log", "[wal]") {
    LogBench bench;
    bench.log().store(HardState{Term{2}, BrokerId{1}});

    bench.complete(Kind::write, DiskOutcome::io_error);

    CHECK(bench.log().failed());
}

TEST_CASE("wal: a restart finds every completed write, and durable terms only grow", "[wal]") {
    LogBench bench;
    bench.log().store(HardState{Term{3}, BrokerId{2}});
    bench.append_group(3);
    bench.append_group(3, 1000);
    bench.settle();
    bench.append_group(3);  // never completes

    Booted const booted = bench.restart();

    CHECK(booted.entries.size() == 2);
    CHECK(booted.entries[1].payload.size() == 1000);
    CHECK(booted.hard_state == HardState{Term{3}, BrokerId{2}});
    CHECK(bench.log().progress().flushed() == LogIndex{2});
    CHECK(bench.log().hard_state().boots() == 2);
}

TEST_CASE("wal: truncations and control entries survive a restart", "[wal]") {
    LogBench bench;
    bench.append_group();
    bench.append_group();
    bench.log().truncate(bench.now, LogIndex{2}, Term{1});
    bench.log().store(HardState{Term{4}, BrokerId{}});
    bench.log().append(bench.now, LogIndex{2}, Term{4}, true, {});
    bench.log().flush();
    bench.settle();

    Booted const booted = bench.restart();

    REQUIRE(booted.entries.size() == 2);
    CHECK_FALSE(booted.entries[0].control);
    CHECK(booted.entries[1].control);
    CHECK(booted.entries[1].term == Term{4});
}

TEST_CASE("wal: a short write is continued, and no sync comes before its end", "[wal]") {
    LogBench bench;
    bench.promise(bench.append_group(1, 1000), 1);

    bench.log().on_disk_done(bench.now, bench.disk.complete_short(0, 700));
    REQUIRE(bench.disk.count(Kind::write) == 1);
    CHECK(bench.disk.pending()[0].data.size() == 700);
    CHECK(bench.disk.count(Kind::sync) == 0);
    bench.log().on_disk_done(bench.now, bench.disk.complete_short(0, 1));
    CHECK(bench.disk.count(Kind::sync) == 0);
    bench.complete(Kind::write);
    CHECK(bench.opened().empty());
    bench.complete_sync();

    CHECK(bench.opened() == Numbers{1});
    CHECK(bench.restart().entries.size() == 1);
}

TEST_CASE("wal: after any short writes and reads, a restart finds everything", "[wal]") {
    LogBench bench;
    auto const settle_short = [&] {
        while (!bench.disk.pending().empty()) {
            const test::ScriptedDisk::Op& op = bench.disk.pending().front();
            bool const cut = op.kind == Kind::write && op.data.size() > 1;
            bench.log().on_disk_done(bench.now,
                                     cut ? bench.disk.complete_short(0, (op.data.size() + 1) / 2)
                                         : bench.disk.complete_at(0));
        }
    };
    bench.disk.longest_read = 100;
    bench.log().store(HardState{Term{3}, BrokerId{2}});
    for (int i = 0; i < 12; ++i) {  // over several segments
        bench.append_group(3, 1000);
        settle_short();
    }
    CHECK(bench.log().progress().flushed() == LogIndex{12});

    Booted const booted = bench.restart();

    CHECK(booted.entries.size() == 12);
    CHECK(booted.hard_state == HardState{Term{3}, BrokerId{2}});
}

TEST_CASE("wal: nothing counts as durable before the hard state has recorded its end", "[wal]") {
    LogBench bench;
    bench.log().store(HardState{Term{1}, BrokerId{1}});
    bench.settle();

    bench.promise(bench.append_group(), 1);
    bench.complete(Kind::write);
    bench.complete(Kind::sync);
    CHECK(bench.opened().empty());
    CHECK(bench.log().progress().flushed() == LogIndex{});
    // The next group is written meanwhile.
    bench.promise(bench.append_group(), 2);
    REQUIRE(bench.disk.count(Kind::write) == 2);
    bench.complete(Kind::write);
    bench.complete(Kind::sync);
    CHECK(bench.opened() == Numbers{1});
    bench.settle();
    CHECK(bench.opened() == Numbers{2});
    CHECK(bench.log().idle());

    // So bit rot in the last group, which no later frame proves durable, is not mistaken for a torn
    // tail.
    Bytes& segment = bench.disk.content("p0-0000000000000001.log");
    auto const last = std::find_if(segment.rbegin(), segment.rend(),
                                   [](std::byte byte) { return byte != std::byte{0}; });
    *last ^= std::byte{1};
    Booted const booted = bench.restart();
    CHECK(booted.report.damaged);
    CHECK(booted.entries.size() == 1);
    CHECK(booted.hard_state.floor != Term{});
}

TEST_CASE("wal: the log ignores operations that are not its own", "[wal]") {
    LogBench bench;

    CHECK_FALSE(bench.log().on_disk_done(bench.now, DiskDone{OpId{999'999}, DiskOutcome::ok}));
}

}  // namespace broker::wal
