// Tests of the errors that the simulated disk reports, and of what failed operations leave.
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>
#include <string>

namespace brokersim {
namespace {

using broker::DiskOutcome;
using test::ManualDisk;

using test::filled;

/// A disk with one durable file "f" of three pages of 'a'.
struct DiskWithPages : ManualDisk {
    explicit DiskWithPages(std::uint64_t seed) : ManualDisk{seed} {
        file = disk.create(OpId{1}, "f");
        disk.write(OpId{2}, file, 0, filled(3 * 4096, 'a'));
        complete_all();
        disk.sync(OpId{3}, file);
        disk.sync_dir(OpId{4});
        complete_all();
    }
    void add(DiskErrorKind kind, Strikes strikes = Strikes::once, FullAt full_at = FullAt::any) {
        disk.faults().errors.add(DiskError{7, kind, full_at, strikes});
    }
    DiskOutcome write(std::uint64_t offset, char with, std::size_t size = 4096) {
        disk.write(OpId{10}, file, offset, filled(size, with));
        return complete_at(0).outcome;
    }
    DiskOutcome sync() {
        disk.sync(OpId{11}, file);
        return complete_at(0).outcome;
    }
    Bytes content() { return *disk.read_all("f"); }
    /// Pages of the file that consist of `with`.
    std::size_t pages_of(char with) {
        Bytes const bytes = content();
        std::size_t pages = 0;
        for (std::size_t at = 0; at + 4096 <= bytes.size(); at += 4096) {
            auto const begin = bytes.begin() + static_cast<std::ptrdiff_t>(at);
            pages += std::all_of(begin, begin + 4096,
                                 [with](std::byte b) { return b == static_cast<std::byte>(with); })
                         ? 1U
                         : 0U;
        }
        return pages;
    }

    FileHandle file;
};

}  // namespace

TEST_CASE("disk errors: one fails only the next operation of its kind, and is credited", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::sync_error);

    CHECK(bench.write(0, 'b') == DiskOutcome::ok);
    CHECK(bench.disk.faults().errors.take_effective().empty());
    CHECK(bench.sync() == DiskOutcome::io_error);
    CHECK(bench.disk.faults().errors.take_effective() == std::vector<std::uint32_t>{7});
    CHECK(bench.disk.faults().errors.reported() == 1);
    CHECK(bench.sync() == DiskOutcome::ok);
}

TEST_CASE("disk errors: a lasting one fails every operation until it is healed", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::write_error, Strikes::all);

    CHECK(bench.write(0, 'b') == DiskOutcome::io_error);
    CHECK(bench.write(0, 'b') == DiskOutcome::io_error);
    bench.disk.faults().errors.remove(7);
    CHECK(bench.write(0, 'b') == DiskOutcome::ok);
}

TEST_CASE("disk errors: data of a failed sync stays in the cache, and no later sync stores it",
          "[sim]") {
    std::size_t lost_everything = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        DiskWithPages bench{seed};
        bench.write(0, 'b', 3 * 4096);
        bench.add(DiskErrorKind::sync_error);

        REQUIRE(bench.sync() == DiskOutcome::io_error);
        bench.crash_process();
        CHECK(bench.pages_of('b') == 3);
        REQUIRE(bench.sync() == DiskOutcome::ok);
        bench.crash_power(SurvivalShape::keep_all);

        CHECK(bench.pages_of('b') < 3);
        CHECK(bench.pages_of('a') + bench.pages_of('b') == 3);
        lost_everything += bench.pages_of('a') == 3 ? 1U : 0U;
    }
    CHECK(lost_everything > 0);
    CHECK(lost_everything < 40);
}

TEST_CASE("disk errors: data written after a failed sync is stored by the next one", "[sim]") {
    DiskWithPages bench{1};
    bench.write(0, 'b');
    bench.add(DiskErrorKind::sync_error);
    REQUIRE(bench.sync() == DiskOutcome::io_error);

    bench.write(4096, 'c');
    REQUIRE(bench.sync() == DiskOutcome::ok);
    bench.crash_power(SurvivalShape::drop_all);

    CHECK(bench.pages_of('c') == 1);
    CHECK(bench.pages_of('b') == 0);
}

TEST_CASE("disk errors: any part of a failed write may have happened, up to a page border",
          "[sim]") {
    std::vector<bool> seen(4, false);
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        DiskWithPages bench{seed};
        bench.add(DiskErrorKind::write_error);
        REQUIRE(bench.write(0, 'b', 3 * 4096) == DiskOutcome::io_error);
        seen[bench.pages_of('b')] = true;
        CHECK(bench.pages_of('a') + bench.pages_of('b') == 3);
    }
    CHECK(seen == std::vector<bool>{true, true, true, true});
}

TEST_CASE("disk errors: a full disk rejects operations that need space, and no others", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::disk_full, Strikes::all);

    CHECK(bench.write(0, 'b') == DiskOutcome::ok);
    CHECK(bench.sync() == DiskOutcome::ok);
    CHECK(bench.write(3 * 4096, 'b') == DiskOutcome::no_space);
    bench.disk.create(OpId{12}, "g");
    CHECK(bench.complete_at(0).outcome == DiskOutcome::no_space);
    bench.disk.rename(OpId{13}, "f", "h");
    CHECK(bench.complete_at(0).outcome == DiskOutcome::no_space);
    CHECK(bench.disk.list() == std::vector<std::string>{"f"});
    bench.disk.remove(OpId{14}, "f");
    CHECK(bench.complete_at(0).outcome == DiskOutcome::ok);
}

TEST_CASE("disk errors: allocated data needs no more space, other data does", "[sim]") {
    DiskWithPages bench{1};
    auto const allocate = [&](std::uint64_t size) {
        bench.disk.allocate(OpId{12}, bench.file, size);
        return bench.complete_at(0).outcome;
    };
    CHECK(allocate(5 * 4096) == DiskOutcome::ok);
    bench.add(DiskErrorKind::disk_full, Strikes::all, FullAt::sync);
    CHECK(bench.write(4 * 4096, 'b') == DiskOutcome::ok);
    CHECK(bench.sync() == DiskOutcome::ok);
    bench.disk.faults().errors.remove(7);
    bench.add(DiskErrorKind::disk_full, Strikes::all);

    CHECK(bench.write(4 * 4096, 'b') == DiskOutcome::ok);
    CHECK(allocate(5 * 4096) == DiskOutcome::ok);
    CHECK(allocate(6 * 4096) == DiskOutcome::no_space);
    CHECK(bench.write(5 * 4096, 'b') == DiskOutcome::no_space);
    CHECK(bench.disk.faults().errors.refused() == 2);
    CHECK(bench.disk.faults().errors.reported() == 0);
}

TEST_CASE("disk errors: a file whose creation failed for lack of space uses none", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::disk_full, Strikes::once, FullAt::create);

    FileHandle const other = bench.disk.create(OpId{12}, "g");
    bench.disk.write(OpId{13}, other, 0, filled(10, 'b'));
    CHECK(bench.complete_at(0).outcome == DiskOutcome::no_space);
    CHECK(bench.complete_at(0).outcome == DiskOutcome::no_space);

    CHECK(bench.disk.list() == std::vector<std::string>{"f"});
}

TEST_CASE("disk errors: a rename that fails with EIO may have happened", "[sim]") {
    std::set<std::string> names;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        DiskWithPages bench{seed};
        bench.disk.faults().errors.add(
            {.kind = DiskErrorKind::file_error, .error_at = ErrorAt::rename});
        CHECK(bench.write(0, 'b') == DiskOutcome::ok);

        bench.disk.rename(OpId{12}, "f", "g");

        CHECK(bench.complete_at(0).outcome == DiskOutcome::io_error);
        names.insert(bench.disk.list().at(0));
    }
    CHECK(names == std::set<std::string>{"f", "g"});
}

TEST_CASE("disk errors: a full disk can show at one kind of operation only", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::disk_full, Strikes::all, FullAt::sync);

    CHECK(bench.write(3 * 4096, 'b') == DiskOutcome::ok);
    CHECK(bench.sync() == DiskOutcome::no_space);
    CHECK(bench.disk.faults().errors.chances({7, DiskErrorKind::disk_full, FullAt::sync}) == 2);
}

TEST_CASE("disk errors: a read error hides a file, and the next read finds it", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::read_error);

    CHECK(bench.disk.read_all("f").error().code == broker::ErrorCode::io_error);
    CHECK(bench.disk.read_all("f").has_value());
}

TEST_CASE("disk errors: a short write reports what is missing", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::short_write);

    bench.disk.write(OpId{10}, bench.file, 0, filled(4096, 'b'));
    broker::DiskDone const done = bench.complete_at(0);
    CHECK(done.outcome == DiskOutcome::ok);
    CHECK(done.missing > 0);
    CHECK(done.missing < 4096);
    CHECK(bench.disk.faults().errors.take_effective() == std::vector<std::uint32_t>{7});
    CHECK(bench.disk.faults().errors.reported() == 0);
    Bytes const content = bench.content();
    CHECK(std::count(content.begin(), content.end(), std::byte{'b'}) ==
          static_cast<std::ptrdiff_t>(4096 - done.missing));

    bench.disk.write(OpId{11}, bench.file, 4096 - done.missing, filled(done.missing, 'b'));
    CHECK(bench.complete_at(0).missing == 0);
    CHECK(bench.pages_of('b') == 1);
}

TEST_CASE("disk errors: a short read returns a part, and the next one continues", "[sim]") {
    DiskWithPages bench{1};
    bench.add(DiskErrorKind::short_read, Strikes::all);

    auto const part = bench.disk.read("f", 0);
    REQUIRE(part.has_value());
    CHECK_FALSE(part->empty());
    CHECK(part->size() < 3 * 4096);
    CHECK(bench.content() == filled(3 * 4096, 'a'));
    CHECK(bench.disk.read("f", 3 * 4096)->empty());
    CHECK(bench.disk.faults().errors.reported() == 0);
}

TEST_CASE("disk errors: two that fail the same operation are both credited", "[sim]") {
    DiskWithPages bench{1};
    bench.disk.faults().errors.add(
        DiskError{7, DiskErrorKind::disk_full, FullAt::write, Strikes::once});
    bench.disk.faults().errors.add(
        DiskError{8, DiskErrorKind::write_error, FullAt::any, Strikes::once});

    CHECK(bench.write(3 * 4096, 'b') == DiskOutcome::no_space);
    CHECK(bench.disk.faults().errors.take_effective() == std::vector<std::uint32_t>{7, 8});
    CHECK(bench.disk.faults().errors.refused() == 1);
    CHECK(bench.write(3 * 4096, 'b') == DiskOutcome::ok);
}

}  // namespace brokersim
