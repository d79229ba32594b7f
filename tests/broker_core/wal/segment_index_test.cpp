// Tests of segment indexes: what a start reads with them, and what it finds out afterwards.
#include "broker_core/wal/segment_index.h"

#include "tests/broker_core/wal/log_bench.h"

#include <algorithm>

namespace broker::wal {
namespace {

constexpr PartitionId partition{};

WalTuning indexed_tuning() {
    WalTuning tuning = test::manual_groups();
    tuning.index_bytes = 1;
    return tuning;
}

/// A log with several segments, whose machine knows when it started.
struct IndexedLog : test::LogBench {
    explicit IndexedLog(const WalTuning& tuning = indexed_tuning()) : LogBench{tuning, 7} {
        log().store(HardState{Term{1}, BrokerId{1}});
        for (std::uint64_t i = 0; i < 100; ++i) {
            append_group(1, 300);
            run();
        }
    }
    /// Lets time pass until nothing is left to do.
    void run() {
        for (int rounds = 0; rounds < 1'000; ++rounds) {
            settle();
            now = std::max(now, std::min(log().next_deadline(), now + 1_s));
            log().finish_step(now);
            if (disk.pending().empty() && log().next_deadline() > now + 1_s) {
                return;
            }
        }
    }
    [[nodiscard]] bool has(std::string const& name) {
        std::vector<std::string> const names = disk.list();
        return std::binary_search(names.begin(), names.end(), name);
    }
    void stop_and_reboot() {
        while (!log().mark_clean()) {
            REQUIRE_FALSE(disk.pending().empty());
            settle();
        }
        ++disk.machine;
    }
    std::size_t segments_read() {
        return static_cast<std::size_t>(
            std::count_if(disk.names_read.begin(), disk.names_read.end(),
                          [](std::string const& name) { return name.ends_with(".log"); }));
    }
    Booted start() {
        disk.names_read.clear();
        return restart();
    }
};

TEST_CASE("index: a start after a crash reads the last segment only") {
    IndexedLog at;
    REQUIRE(at.has(index_name(partition, SegmentId{1})));
    REQUIRE(at.has(read_mark_name(partition)));
    Booted const booted = at.start();
    CHECK(at.segments_read() == 1);
    REQUIRE(booted.entries.size() == 100);
    for (std::size_t i = 0; i < booted.entries.size(); ++i) {
        RecoveredEntry const& entry = booted.entries[i];
        CHECK(entry.index == LogIndex{i + 1});
        CHECK(entry.payload.size() + entry.shed_bytes == 300);
    }
    CHECK(booted.entries.front().payload == Bytes(payload_head_bytes, std::byte{0x70}));

    SECTION("then the rest is checked") {
        at.run();
        CHECK(at.probes.count(Probe::log_read_after_start) == 1);
        CHECK(at.segments_read() > 5);
        CHECK_FALSE(at.log().failed());
    }
    SECTION("and entries can be read back") {
        at.log().read(LogIndex{1}, LogIndex{100}, 300);
        at.settle();
        Output output;
        REQUIRE(at.log().outbox().take(output));
        REQUIRE(output.read.size() == 1);
        CHECK(output.read[0].entries.front().payload == Bytes(300, std::byte{0x70}));
    }
}

TEST_CASE("index: after a clean stop a start reads the last frame only") {
    IndexedLog at;
    while (!at.log().mark_clean()) {
        REQUIRE_FALSE(at.disk.pending().empty());
        at.settle();
    }
    Booted const booted = at.start();
    CHECK(booted.entries.size() == 100);
    CHECK(booted.report.clean_stop);
    CHECK(booted.report.frames_copied == 0);
    CHECK(booted.entries.back().shed_bytes > 0);  // its payload was not read
}

TEST_CASE("index: after a clean stop and a reboot, a start reads no old segment") {
    IndexedLog at;
    at.stop_and_reboot();
    CHECK(at.start().entries.size() == 100);
    CHECK(at.segments_read() <= 2);
    at.run();
    CHECK(at.probes.count(Probe::log_read_after_start) == 1);

    ++at.disk.machine;  // no clean stop this time
    CHECK(at.start().entries.size() == 100);
    CHECK(at.segments_read() > 5);
}

TEST_CASE("index: a start gives back the space of a truncation that a power loss undid") {
    IndexedLog at;
    at.start();  // begins a segment, which stays short
    at.append_group(1, 300);
    at.run();
    at.stop_and_reboot();
    std::vector<std::string> names = at.disk.list();
    std::erase_if(names, [](std::string const& name) { return !name.ends_with(".log"); });
    std::size_t const truncated = at.disk.content(names.back()).size();
    REQUIRE(truncated < indexed_tuning().segment_bytes * 3 / 4);
    at.disk.content(names.back()).resize(indexed_tuning().segment_bytes);

    Booted const booted = at.start();
    at.run();

    CHECK(booted.entries.size() == 101);
    CHECK(at.disk.content(names.back()).size() == truncated);
}

TEST_CASE("index: the broker finds what a disk lost in a reboot") {
    WalTuning tuning = indexed_tuning();
    tuning.trust_clean_stop = GENERATE(true, false);
    IndexedLog at{tuning};
    at.stop_and_reboot();
    std::fill_n(at.disk.content(segment_name(partition, SegmentId{2})).begin() + 1024, 512,
                std::byte{});

    if (tuning.trust_clean_stop) {
        CHECK_FALSE(at.start().report.damaged);
        at.run();
        CHECK(at.log().failed());
    }
    CHECK(at.start().report.damaged);
}

TEST_CASE("index: after the machine went down under the broker, every segment is read") {
    IndexedLog at;
    at.disk.machine = 8;
    CHECK(at.start().entries.size() == 100);
    CHECK(at.segments_read() > 5);
    at.run();
    CHECK(at.start().entries.size() == 100);  // the mark is new, the indexes are the old ones
    CHECK(at.segments_read() <= 2);
}

TEST_CASE("index: a log that gives a file its name is not idle") {
    // The deletion of a partition removes files only of an idle log, and a rename needs its file.
    IndexedLog at;
    std::size_t renames = 0;
    for (int i = 0; i < 30; ++i) {
        at.append_group(1, 300);
        while (!at.disk.pending().empty()) {
            auto const& next = at.disk.pending().front();
            if (next.kind == test::ScriptedDisk::Kind::rename && next.to.ends_with(".index")) {
                ++renames;
                CHECK_FALSE(at.log().idle());
            }
            at.log().on_disk_done(at.now, at.disk.complete_at(0));
        }
    }
    CHECK(renames > 0);
    CHECK(at.log().idle());
}

TEST_CASE("index: damage that a start did not read is found afterwards, and then by every start") {
    IndexedLog at;
    at.disk.content(segment_name(partition, SegmentId{2}))[900] ^= std::byte{1};
    CHECK_FALSE(at.start().report.damaged);
    at.run();
    CHECK(at.probes.count(Probe::log_damage_met) == 1);
    CHECK(at.log().failed());
    CHECK_FALSE(at.has(read_mark_name(partition)));
    Booted const booted = at.start();
    CHECK(booted.report.damaged);
    CHECK(booted.entries.size() < 100);
    CHECK(booted.hard_state.floor != Term{});
}

TEST_CASE("index: one that does not fit its segment is not used, and is replaced") {
    IndexedLog at;
    std::string const name = index_name(partition, SegmentId{3});
    SECTION("a damaged one") {
        at.disk.content(name)[700] ^= std::byte{1};
    }
    SECTION("that of another segment") {
        at.disk.content(name) = at.disk.content(index_name(partition, SegmentId{2}));
    }
    SECTION("an empty one") {
        at.disk.content(name).clear();
    }
    CHECK(at.start().entries.size() == 100);
    CHECK(at.segments_read() == 2);
    at.run();
    CHECK(at.start().entries.size() == 100);
    CHECK(at.segments_read() <= 2);
}

TEST_CASE("index: of a log whose older part was cut off") {
    IndexedLog at;
    at.log().compact(Base{LogIndex{20}, Term{1}, false, Bytes(10, std::byte{1})});
    at.run();
    CHECK_FALSE(at.has(index_name(partition, SegmentId{1})));
    CHECK(at.start().entries.size() == 80);
    at.log().truncate(at.now, LogIndex{22}, Term{1});
    at.run();
    CHECK(at.start().entries.size() == 1);
}

TEST_CASE("index: names are told from those of other files and partitions") {
    CHECK(parse_index_name("p0-000000000000002a.index", partition) == SegmentId{42});
    for (char const* const other :
         {"p0-000000000000002a.log", "p1-000000000000002a.index", "p0-2a.index", "p0.read",
          "p0-000000000000002a.index.tmp", "p0-00000000000000zz.index", "p0-"}) {
        CAPTURE(other);
        CHECK_FALSE(parse_index_name(other, partition));
    }
}

}  // namespace
}  // namespace broker::wal
