// Tests of a boot on a disk that returns wrong data: once, or permanently.
#include "broker_core/wal/wal.h"
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <optional>

namespace broker::wal {
namespace {

using brokersim::test::ManualDisk;

constexpr DiskIdentity disk_identity{ClusterId{1}, BrokerId{1}, DiskUuid{1}};

/// A log of three entries, each in a group of its own, and a vote; its process has died.
struct StoredLog : ManualDisk {
    explicit StoredLog(std::uint64_t seed, std::size_t payload = 100,
                       std::byte content = std::byte{0x5a})
        : ManualDisk{seed}, payload_bytes{payload} {
        REQUIRE(boot().has_value());
        run();
        log->store(HardState{Term{3}, BrokerId{2}});
        run();
        for (std::uint64_t index = 1; index <= 3; ++index) {
            log->append(Time{}, LogIndex{index}, Term{3}, false, Bytes(payload, content));
            log->finish_step(Time{});
            log->flush();
            run();
        }
        crash_process();
    }
    Result<Booted> boot() {
        probes.emplace();
        log.emplace(tuning, disk_identity, PartitionId{}, disk, ops, *probes);
        return log->boot();
    }
    void run() {
        while (pending() > 0) {
            log->on_disk_done(Time{}, complete_at(0));
        }
    }
    std::uint32_t segment() { return *disk.files().inode_named("p0-0000000000000001.log"); }
    std::uint32_t state() { return *disk.files().inode_named("p0.state"); }
    /// Where frame `number` (from 1) of the segment begins.
    std::uint64_t frame(std::uint64_t number) {
        std::uint64_t at = frame_start(segment_header_bytes);
        for (std::uint64_t i = 1; i < number; ++i) {
            at = frame_start(at + frame_bytes(payload_bytes));
        }
        return at;
    }

    std::size_t payload_bytes;
    WalTuning tuning;
    OpIds ops;
    std::optional<Probes> probes;
    std::optional<Wal> log;
};

Bytes some(std::size_t size) {
    return Bytes(size, std::byte{0x77});
}

void check_whole(StoredLog& at, std::uint64_t readings) {
    Result<Booted> const booted = at.boot();
    REQUIRE(booted.has_value());
    CHECK(booted->entries.size() == 3);
    CHECK(booted->hard_state == HardState{Term{3}, BrokerId{2}});
    CHECK(at.probes->count(Probe::recovery_read_again) == readings - 1);
}

}  // namespace

TEST_CASE("wal boot: a correct file is read once", "[wal]") {
    StoredLog at{1};
    check_whole(at, 1);
}

TEST_CASE("wal boot: one wrong read truncates nothing and loses no vote", "[wal]") {
    StoredLog at{1};
    SECTION("of a frame that a later one claims") {
        at.disk.faults().damage.mislead(1, at.segment(), at.frame(1) + 60, some(4));
    }
    SECTION("of the last frame, which looks like a torn tail") {
        at.disk.faults().damage.mislead(1, at.segment(), at.frame(3) + 60, some(4));
    }
    SECTION("of the header of the segment") {
        at.disk.faults().damage.mislead(1, at.segment(), 10, some(4));
    }
    SECTION("of one copy of the hard state") {
        at.disk.faults().damage.mislead(1, at.state(), 0, some(8));
    }
    SECTION("of all its copies") {
        at.disk.faults().damage.mislead(1, at.state(), 0, some(2 * hard_state_slot_stride + 8));
    }
    check_whole(at, 2);
}

TEST_CASE("wal boot: several wrong reads in a row are distinguished from the right one", "[wal]") {
    StoredLog at{1};
    // The first reading fails at the header of the segment, so that the second one is wrong there.
    at.disk.faults().errors.add(brokersim::DiskError{2, brokersim::DiskErrorKind::read_error});
    at.disk.faults().damage.mislead(1, at.segment(), 10, some(4));

    check_whole(at, 3);
}

TEST_CASE("wal boot: lasting damage truncates the log, and the broker loses its vote", "[wal]") {
    StoredLog at{1};
    // Of a frame that a later one claims, or of the header of the segment.
    std::size_t const left = GENERATE(1U, 0U);
    at.disk.faults().damage.show(1, at.segment(), left == 1 ? at.frame(2) + 60 : 10, some(4));
    HardState const declared{Term{4}, BrokerId{}, Term{3}};

    auto const booted = at.boot();
    REQUIRE(booted.has_value());
    CHECK(booted->report.damaged);
    CHECK(booted->entries.size() == left);
    CHECK(booted->hard_state == declared);
    CHECK(at.probes->count(Probe::recovery_read_again) == 1);

    // Wherever the boot crashes, the next incarnation finds the damage or the recorded floor.
    SECTION("and crashes before all of that is durable") {
        int const completed = GENERATE(0, 2, 4, 6, 8);
        for (int i = 0; i < completed && at.pending() > 0; ++i) {
            at.log->on_disk_done(Time{}, at.complete_at(0));
        }
        at.crash_process();
        auto const again = at.boot();
        REQUIRE(again.has_value());
        CHECK(again->entries.size() == left);
        CHECK(again->hard_state.floor >= declared.floor);
        CHECK(again->hard_state.term > again->hard_state.floor);
    }
    SECTION("and stays up") {
        at.run();
        REQUIRE(at.log->open());
        // The entries that the log gave up stay on disk until a leader has them.
        CHECK(at.disk.files().inode_named("p0-0000000000000001.log").has_value());
        at.crash_process();
        auto const again = at.boot();
        REQUIRE(again.has_value());
        CHECK_FALSE(again->report.damaged);
        CHECK(again->hard_state == declared);
        at.run();
        at.log->append(Time{}, LogIndex{left + 1}, Term{4}, true, {});
        at.run();
        CHECK_FALSE(at.disk.files().inode_named("p0-0000000000000001.log").has_value());
    }
}

TEST_CASE("wal boot: unreadable sectors are damage, and never the end of the log", "[wal]") {
    struct Row {
        std::uint64_t frame;  // 0: the header of the segment
        std::size_t left;
    };
    auto const row = GENERATE(Row{0, 0}, Row{1, 0}, Row{2, 1}, Row{3, 2});
    StoredLog at{1, 500};
    std::uint64_t const begin = row.frame == 0 ? 0 : (at.frame(row.frame) / 512 + 1) * 512;
    at.disk.faults().damage.hide(1, at.segment(), begin, 512);

    auto const booted = at.boot();

    REQUIRE(booted.has_value());
    CHECK(booted->report.damaged);
    CHECK(booted->entries.size() == row.left);
    CHECK(booted->hard_state == HardState{Term{4}, BrokerId{}, Term{3}});
    CHECK(at.probes->count(Probe::recovery_read_again) == 1);
}

TEST_CASE("wal boot: unreadable data does not count as zeros", "[wal]") {
    StoredLog at{1, 500, std::byte{0}};
    at.disk.faults().damage.hide(1, at.segment(), (at.frame(3) / 512 + 1) * 512, 512);

    auto const booted = at.boot();

    REQUIRE(booted.has_value());
    CHECK(booted->report.damaged);
    CHECK(booted->entries.size() == 2);
}

TEST_CASE("wal boot: the frame that proves a bad frame durable may be unreadable", "[wal]") {
    StoredLog at{1, 500};
    at.disk.faults().damage.show(1, at.segment(), at.frame(2) + 60, some(4));
    at.disk.faults().damage.hide(2, at.segment(), at.frame(3) / 512 * 512, 1024);

    auto const booted = at.boot();

    REQUIRE(booted.has_value());
    CHECK(booted->report.damaged);
    CHECK(booted->entries.size() == 1);
}

TEST_CASE("wal boot: a log with lost votes, or an unreadable log, does not start", "[wal]") {
    StoredLog at{1};
    SECTION("all copies of the hard state damaged") {
        at.disk.faults().damage.show(1, at.state(), 0, some(2 * hard_state_slot_stride + 8));
    }
    SECTION("all copies unreadable") {
        at.disk.faults().damage.hide(1, at.state(), 0, 3 * hard_state_slot_stride);
    }
    SECTION("a file of which nothing can be read") {
        at.disk.faults().damage.hide(1, at.segment(), 0, 1U << 30U);
    }

    CHECK_FALSE(at.boot().has_value());
    CHECK(at.probes->count(Probe::recovery_read_again) == 1);
}

TEST_CASE("wal boot: a slot of another partition is not used", "[wal]") {
    auto const file_of = [](std::uint64_t sequence, std::uint32_t partition) {
        return encode_hard_state(HardStateSlot{sequence, HardState{Term{sequence}, BrokerId{1}}, 1,
                                               disk_identity, PartitionId{partition}});
    };
    Bytes file = file_of(3, 0);
    std::copy_n(file_of(6, 1).begin(), hard_state_slot_bytes, file.begin());

    CHECK(read_hard_state(file, disk_identity, PartitionId{0})->sequence == 3);
}

TEST_CASE("wal: a log with a later term than its hard state does not start", "[wal]") {
    StoredLog at{1};
    at.disk.faults().damage.show(
        1, at.state(), 0,
        encode_hard_state(HardStateSlot{1, HardState{}, 1, disk_identity, PartitionId{}}));

    Result<Booted> const booted = at.boot();

    REQUIRE_FALSE(booted.has_value());
    CHECK(booted.error().code == ErrorCode::damaged);
    CHECK(at.pending() == 0);
}

TEST_CASE("wal: a hard state with a term and without any segment is damage", "[wal]") {
    StoredLog at{1};
    at.disk.remove(OpId{}, "p0-0000000000000001.log");
    at.complete_all();

    Result<Booted> const booted = at.boot();

    REQUIRE(booted.has_value());
    CHECK(booted->report.damaged);
    CHECK(booted->hard_state.floor == Term{3});
}

TEST_CASE("wal boot: the hard state reveals a missing newest segment", "[wal]") {
    StoredLog at{1, 30'000, std::byte{1}};
    at.disk.remove(OpId{}, "p0-0000000000000002.log");
    at.complete_all();

    Result<Booted> const booted = at.boot();
    at.run();

    REQUIRE(booted.has_value());
    CHECK(booted->report.damaged);
    CHECK(booted->entries.size() == 2);
    CHECK_FALSE(at.disk.files().inode_named("p0-0000000000000002.log").has_value());
}

TEST_CASE("wal boot: a cut of the newest segment is damage", "[wal]") {
    StoredLog at{1, 100, std::byte{1}};
    at.disk.faults().damage.cut(1, at.segment(), at.frame(3) + GENERATE(0U, 20U, 60U));
    if (GENERATE(false, true)) {  // the cut has also taken the proof that this frame was durable
        at.disk.faults().damage.show(1, at.segment(), at.frame(2) + 60, some(4));
    }

    Result<Booted> const booted = at.boot();

    REQUIRE(booted.has_value());
    CHECK(booted->report.damaged);
}

TEST_CASE("wal boot: a segment that the log has shortened is not cut", "[wal]") {
    StoredLog at{1, 2'000, std::byte{1}};
    REQUIRE(at.boot().has_value());
    SECTION("by a start") {
        while (at.disk.read_all("p0-0000000000000001.log")->size() == at.tuning.segment_bytes) {
            at.log->on_disk_done(Time{}, at.complete_at(0));
        }
    }
    SECTION("by a clean stop") {
        do {
            at.run();
        } while (!at.log->mark_clean());
        REQUIRE(at.disk.read_all("p0-0000000000000002.log")->size() < at.tuning.segment_bytes);
    }
    at.crash_process();

    check_whole(at, 1);
}

TEST_CASE("wal boot: a vote survives the loss of any one block", "[wal]") {
    StoredLog at{1, 100, std::byte{1}};
    std::uint64_t const block = GENERATE(0U, 1U, 2U) * hard_state_slot_stride;
    SECTION("that is wrong") {
        at.disk.faults().damage.show(1, at.state(), block, some(hard_state_slot_stride));
    }
    SECTION("that is unreadable") {
        at.disk.faults().damage.hide(1, at.state(), block, hard_state_slot_stride);
    }

    Result<Booted> const booted = at.boot();

    REQUIRE(booted.has_value());
    CHECK(booted->hard_state == HardState{Term{3}, BrokerId{2}});
}

TEST_CASE("wal boot: the first copy of the hard state is enough", "[wal]") {
    StoredLog at{1};
    at.disk.faults().damage.cut(1, at.state(), hard_state_slot_bytes);

    check_whole(at, 1);
}

}  // namespace broker::wal
