// Tests of contents between cache and media, and of the changes that survive a power loss.
#include "sim/devices/power_loss.h"

#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

using test::filled;

/// Files "p0-..1.log" and so on without a disk around them, each with a durable sector of 'a'.
struct LooseFiles {
    explicit LooseFiles(std::uint32_t count) {
        for (std::uint32_t inode = 0; inode < count; ++inode) {
            contents.add("f", DiskFile{});
            contents.write(inode, 0, filled(512, 'a'));
            contents.sync(inode, contents.last_sequence());
        }
    }
    CrashReport lose_power(std::uint64_t seed, SurvivalShape shape) {
        broker::Random random{seed, "test"};
        PowerLoss loss{seed, 1, spec, random};
        CrashReport report;
        loss.keep_changes(contents, shape, LieFate::come_true, report);
        return report;
    }
    char first_of(std::uint32_t inode) {
        return static_cast<char>(contents.at(inode).durable.written.span()[0]);
    }

    DiskSpec spec;
    DiskFaults faults;
    NullDiskWatcher watcher;
    FileContents contents{1, watcher, faults};
};

}  // namespace

TEST_CASE("file contents: a sync covers what had completed when it was submitted", "[sim]") {
    LooseFiles files{1};
    files.contents.write(0, 0, filled(4, 'b'));
    std::uint64_t const covered = files.contents.last_sequence();
    files.contents.write(0, 4, filled(4, 'c'));

    files.contents.sync(0, covered);

    const DiskFile& file = files.contents.at(0);
    CHECK(file.durable.part(0, 5) ==
          Bytes{std::byte{'b'}, std::byte{'b'}, std::byte{'b'}, std::byte{'b'}, std::byte{'a'}});
    CHECK(file.read(4, 1)[0] == std::byte{'c'});
    CHECK(file.unsynced.size() == 1);
}

TEST_CASE("file contents: a sync that rolls back undoes only what it covers", "[sim]") {
    LooseFiles files{1};
    files.contents.write(0, 0, filled(4, 'b'));
    std::uint64_t const covered = files.contents.last_sequence();
    files.contents.write(0, 4, filled(4, 'c'));

    files.contents.roll_back(0, covered);

    CHECK(files.contents.at(0).read(0, 1)[0] == std::byte{'a'});
    CHECK(files.contents.at(0).read(4, 1)[0] == std::byte{'c'});
    CHECK(files.faults.errors.take_rolled_back());
    CHECK_FALSE(files.faults.errors.take_rolled_back());
}

TEST_CASE("file contents: the machine reads every change, however the syncs end", "[sim]") {
    LooseFiles files{1};
    FileContents& contents = files.contents;
    FileBytes model = contents.at(0).durable;
    broker::Random random{3, "changes"};
    for (int step = 0; step < 3'000; ++step) {
        std::uint64_t const choice = random.below(20);
        std::uint64_t const offset = random.below(600);
        std::uint64_t const covered = contents.last_sequence() - random.below(2);
        if (choice < 12) {
            Bytes const data = filled(random.below(90), static_cast<char>('a' + step % 26));
            contents.write(0, offset, data);
            model.write(offset, data);
        } else if (choice < 15) {
            contents.resize(0, offset);
            model.resize(offset);
        } else if (choice < 18) {
            contents.sync(0, covered);
        } else if (choice == 18) {
            contents.take_covered(0, covered);  // the media never get them
        } else {
            contents.read_from_media(0);
            model = contents.at(0).durable;
        }
        const DiskFile& file = contents.at(0);
        REQUIRE(file.size == model.size);
        REQUIRE(file.written_end == model.written.size());
        REQUIRE(file.read(offset / 2, 400) == model.part(offset / 2, 400));
    }
}

TEST_CASE("power loss: all changes survive, or none", "[sim]") {
    for (std::uint64_t seed = 0; seed < 20; ++seed) {
        LooseFiles files{2};
        files.contents.write(0, 0, filled(512, 'b'));
        CHECK(files.lose_power(seed, SurvivalShape::drop_all).lost_bytes == 512);
        CHECK(files.first_of(0) == 'a');

        CrashReport const kept = files.lose_power(seed, SurvivalShape::keep_all);

        CHECK(kept.uncovered_bytes == 512);
        CHECK(kept.lost_bytes == 0);
        CHECK(files.first_of(0) == 'b');
    }
}

TEST_CASE("power loss: a prefix is counted in the order of writing, not by file", "[sim]") {
    bool only_first = false;
    for (std::uint64_t seed = 0; seed < 50; ++seed) {
        LooseFiles files{2};
        files.contents.write(1, 0, filled(512, 'b'));
        files.contents.write(0, 0, filled(512, 'c'));

        CrashReport const report = files.lose_power(seed, SurvivalShape::prefix);

        bool const second = files.first_of(0) == 'c';
        bool const first = files.first_of(1) == 'b';
        CHECK((first || !second || report.torn));
        only_first = only_first || (first && !second);
    }
    CHECK(only_first);
}

}  // namespace brokersim
