// Tests of the names of a simulated disk.
#include "sim/devices/directory.h"

#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

using brokersim::Directory;
using brokersim::NamesFate;
using Names = Directory::Names;
using Files = std::vector<std::uint32_t>;

namespace {

struct Bench {
    brokersim::NullDiskWatcher watcher;
    Directory directory{1, watcher};
    broker::Random random{1, "test.directory", 1};
};

}  // namespace

TEST_CASE("directory: a file is deleted with the last name that refers to it, durably", "[disk]") {
    Bench bench;
    Directory& directory = bench.directory;
    directory.create(1, "a.tmp", 0);
    directory.rename(2, "a.tmp", "a");
    CHECK(directory.sync(1).empty());
    CHECK(directory.durable() == Names{{"a.tmp", 0}});
    CHECK(directory.seen() == Names{{"a", 0}});
    CHECK(directory.sync(2).empty());

    directory.create(3, "b.tmp", 1);
    directory.rename(4, "b.tmp", "a");  // in place of the first
    CHECK(directory.find("a") == 1);
    CHECK(directory.sync(3).empty());
    CHECK(directory.sync(4) == Files{0});

    directory.remove(5, "a");
    CHECK(directory.find("a") == std::nullopt);
    CHECK(directory.durable() == Names{{"a", 1}});
    CHECK(directory.sync(5) == Files{1});
}

TEST_CASE("directory: one journal also syncs earlier operations", "[disk]") {
    Bench bench;
    Directory& directory = bench.directory;
    directory.create(1, "a", 0);
    directory.create(2, "b", 1);
    directory.create(3, "c", 2);

    CHECK(directory.sync_names_of(1, 1).empty());
    CHECK(directory.durable().empty());
    directory.sync_names_of(1, 3);
    CHECK(directory.durable() == Names{{"a", 0}, {"b", 1}});
}

TEST_CASE("directory: a power loss drops unsynced names and restores removed ones", "[disk]") {
    for (NamesFate const fate : {NamesFate::lost, NamesFate::kept}) {
        Bench bench;
        Directory& directory = bench.directory;
        directory.create(1, "a", 0);
        directory.sync(1);
        directory.remove(2, "a");
        directory.create(3, "b", 1);

        std::uint64_t const lost = directory.lose_power(fate, false, bench.random);

        bool const kept = fate == NamesFate::kept;
        CHECK(lost == (kept ? 0 : 2));
        CHECK(directory.seen() == (kept ? Names{{"b", 1}} : Names{{"a", 0}}));
        CHECK(directory.seen() == directory.durable());
    }
}
