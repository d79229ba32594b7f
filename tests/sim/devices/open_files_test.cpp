// Tests of open files on the simulated disk: how many there may be, and the space that they keep.
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

namespace brokersim {

using broker::DiskOutcome;
using test::filled;
using test::ManualDisk;

TEST_CASE("disk: too many open files fail the next one, until one is closed", "[sim]") {
    ManualDisk bench{1, DiskSpec{.open_files = 2}};
    FileHandle const first = bench.disk.create(OpId{1}, "a");
    bench.disk.create(OpId{2}, "b");
    bench.complete_all();
    FileHandle const third = bench.disk.create(OpId{3}, "c");
    bench.disk.write(OpId{4}, third, 0, filled(10, 'c'));

    CHECK(bench.complete_at(0).outcome == DiskOutcome::io_error);
    CHECK(bench.complete_at(0).outcome == DiskOutcome::io_error);
    CHECK(bench.disk.list() == std::vector<std::string>{"a", "b"});
    CHECK(bench.disk.faults().errors.reported() == 0);  // the disk is not to blame

    SECTION("one is closed") {
        bench.disk.close(first);
    }
    SECTION("the process dies") {
        bench.crash_process();
    }
    SECTION("the machine loses power") {
        bench.disk.sync_dir(OpId{5});
        bench.complete_all();
        bench.crash_power();
    }
    FileHandle const again = bench.disk.reopen("a");
    bench.disk.write(OpId{6}, again, 0, filled(10, 'a'));
    CHECK(bench.complete_at(0).outcome == DiskOutcome::ok);
}

TEST_CASE("disk: a removed file keeps its space until it is closed", "[sim]") {
    ManualDisk bench{1, DiskSpec{.capacity = 10'000}};
    FileHandle const file = bench.disk.create(OpId{1}, "a");
    bench.disk.allocate(OpId{2}, file, 8'000);
    bench.complete_all();
    bench.disk.remove(OpId{3}, "a");
    bench.complete_all();
    bench.disk.sync_dir(OpId{4});
    bench.complete_all();
    CHECK_FALSE(has_room(bench.disk, 8'000));

    SECTION("by the process") {
        bench.disk.close(file);
    }
    SECTION("by its death") {
        bench.crash_process();
    }
    CHECK(has_room(bench.disk, 8'000));
}

TEST_CASE("disk: a file whose create died with the process keeps no space", "[sim]") {
    int nameless = 0;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        ManualDisk bench{seed, DiskSpec{.capacity = 10'000}};
        bench.disk.allocate(OpId{2}, bench.disk.create(OpId{1}, "a"), 8'000);
        REQUIRE(bench.complete_at(1).outcome == DiskOutcome::ok);

        bench.crash_process();

        CHECK(has_room(bench.disk, 8'000) == bench.disk.list().empty());
        nameless += bench.disk.list().empty() ? 1 : 0;
    }
    CHECK(nameless > 0);
}

TEST_CASE("disk: a file that a create has replaced durably keeps no space", "[sim]") {
    ManualDisk bench{1, DiskSpec{.capacity = 10'000}};
    FileHandle const file = bench.disk.create(OpId{1}, "a");
    bench.disk.allocate(OpId{2}, file, 8'000);
    bench.complete_all();
    bench.disk.close(file);
    bench.disk.create(OpId{3}, "a");
    bench.complete_all();
    CHECK_FALSE(has_room(bench.disk, 8'000));

    bench.disk.sync_dir(OpId{4});
    bench.complete_all();

    CHECK(has_room(bench.disk, 8'000));
}

}  // namespace brokersim
