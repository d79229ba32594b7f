// Tests of what a log holds of its disk: open files, and space that nothing uses.
#include "broker_core/base/random.h"
#include "broker_core/wal/wal.h"
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <optional>

namespace broker::wal {
namespace {

using brokersim::test::ManualDisk;

/// A log with small segments on the simulated disk.
struct SmallSegments : ManualDisk {
    explicit SmallSegments(std::uint64_t segment_bytes = 4096, std::uint64_t seed = 1)
        : ManualDisk{seed} {
        tuning.segment_bytes = segment_bytes;
        boot();
        log->store(HardState{Term{1}, BrokerId{1}});
        run();
    }
    Booted boot() {
        log.emplace(tuning, identity, PartitionId{}, disk, ops, probes);
        Result<Booted> booted = log->boot();
        REQUIRE(booted.has_value());
        run();
        REQUIRE(log->open());
        return std::move(*booted);
    }
    void run() {
        while (pending() > 0) {
            log->on_disk_done(Time{}, complete_at(0));
        }
    }
    void append(int entries) {
        for (int i = 0; i < entries; ++i) {
            log->append(Time{}, log->progress().last_index().next(), Term{1}, false,
                        Bytes(1'000, std::byte{0x5a}));
            log->flush();
            run();
        }
    }
    void stop() {
        while (!log->mark_clean()) {
            run();
        }
    }
    [[nodiscard]] std::uint64_t space() const { return disk.files().contents().allocated_bytes(); }
    [[nodiscard]] std::uint32_t open_files() const { return disk.files().contents().open_files(); }

    static constexpr DiskIdentity identity{ClusterId{1}, BrokerId{1}, DiskUuid{1}};
    WalTuning tuning;
    OpIds ops;
    Probes probes;
    std::optional<Wal> log;
};

}  // namespace

TEST_CASE("wal: files that are written to their end do not stay open", "[wal]") {
    SmallSegments at;
    std::uint32_t const at_first = at.open_files();

    at.append(100);
    CHECK(at.probes.count(Probe::segment_rotated) > 20);
    CHECK(at.open_files() <= at_first + 1);  // the reserved segment

    at.log->compact(Base{LogIndex{90}, Term{1}, false, Bytes(10)});
    at.run();
    CHECK(at.probes.count(Probe::segment_removed) > 20);
    for (std::uint64_t index = 200; index < 300; index += 10) {
        at.log->install(Base{LogIndex{index}, Term{2}, true, Bytes(10)});
        at.log->install(Base{LogIndex{index + 5}, Term{2}, true, Bytes(10)});
        at.run();
    }
    CHECK(at.open_files() <= at_first + 1);

    at.log.reset();
    CHECK(at.open_files() == 0);
}

TEST_CASE("wal: of snapshots that outpace the disk, only a few and the last are written", "[wal]") {
    SmallSegments at;

    for (std::uint64_t index = 1; index <= 90; ++index) {
        at.log->install(Base{LogIndex{index}, Term{}, true, Bytes(10)});
        at.log->flush();
    }
    at.run();

    CHECK(at.probes.count(Probe::wal_base_durable) == 5);
    at.crash_process();
    CHECK(at.boot().base.index == LogIndex{90});
}

TEST_CASE("wal: restarts do not accumulate space that was allocated and never written", "[wal]") {
    constexpr std::uint64_t segment = 64 * 1024;
    SmallSegments at{segment};
    bool const cleanly = GENERATE(false, true);

    for (int start = 0; start < 10; ++start) {
        at.append(4);
        if (cleanly) {
            at.stop();
            CHECK(at.space() < segment);
        }
        at.crash_process();
        Booted const booted = at.boot();
        CHECK(booted.entries.size() == 4U * (static_cast<unsigned>(start) + 1));
        CHECK(booted.report.clean_stop == cleanly);
        CHECK(at.space() < 2 * segment);
    }
}

TEST_CASE("wal: a clean stop also gives back the space of the next segment", "[wal]") {
    constexpr std::uint64_t segment = 64 * 1024;
    SmallSegments at{segment};
    at.append(40);
    CHECK(at.probes.count(Probe::segment_reserved) == 1);
    CHECK(at.space() > 2 * segment);

    at.stop();

    CHECK(at.space() < segment);
    at.crash_process();
    CHECK(at.boot().entries.size() == 40);
}

TEST_CASE("wal: no synced entry is lost while unused space is given back", "[wal]") {
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        INFO("seed " << seed);
        SmallSegments at{std::uint64_t{16} * 1024, seed};
        Random random{seed, "test"};
        for (std::size_t round = 1; round <= 4; ++round) {
            at.append(3);
            if (random.below(3) == 0) {
                at.stop();
            }
            if (random.below(2) == 0) {
                at.crash_process();
            } else {
                at.crash_power();
            }
            // The next start does not get far, either.
            at.log.emplace(at.tuning, SmallSegments::identity, PartitionId{}, at.disk, at.ops,
                           at.probes);
            REQUIRE(at.log->boot().has_value());
            for (std::uint64_t left = random.below(12); left > 0 && at.pending() > 0; --left) {
                at.log->on_disk_done(Time{}, at.complete_at(random.below(at.pending())));
            }
            at.crash_power();
            Booted const booted = at.boot();
            CHECK(booted.entries.size() == 3 * round);
            CHECK_FALSE(booted.report.damaged);
        }
    }
}

}  // namespace broker::wal
