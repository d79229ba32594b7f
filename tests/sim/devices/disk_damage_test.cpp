// Tests of damage as overlays, of syncs that lie, and of disks that are replaced.
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <string>

namespace brokersim {
namespace {

using test::ManualDisk;

Bytes bytes_of(const std::string& text) {
    Bytes bytes;
    for (char const c : text) {
        bytes.push_back(static_cast<std::byte>(c));
    }
    return bytes;
}
std::string text_of(ByteSpan bytes) {
    std::string text;
    for (std::byte const b : bytes) {
        text.push_back(static_cast<char>(b));
    }
    return text;
}

const std::string log_name = "p0-0000000000000001.log";
const std::string state_file = "p0.state";

/// A disk with two files, synced under their names.
struct TwoFiles : ManualDisk {
    explicit TwoFiles(std::uint64_t seed) : ManualDisk{seed} {
        log = disk.create(OpId{1}, log_name);
        state = disk.create(OpId{2}, state_file);
        write(log, 0, "aaaa");
        write(state, 0, "ssss");
        sync(log);
        sync(state);
        disk.sync_dir(OpId{9});
        complete_all();
    }
    void write(FileHandle file, std::uint64_t offset, const std::string& text) {
        disk.write(OpId{10}, file, offset, bytes_of(text));
        complete_all();
    }
    void sync(FileHandle file) {
        disk.sync(OpId{11}, file);
        complete_all();
    }
    std::string read(const std::string& name) {
        auto const content = disk.read_all(name);
        return content ? text_of(*content) : "cannot be read";
    }
    std::uint32_t inode(const std::string& name) { return *disk.files().inode_named(name); }

    FileHandle log;
    FileHandle state;
};

}  // namespace

TEST_CASE("damage: a file reads as damaged until the fault is healed", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.show(7, at.inode(log_name), 1, bytes_of("XX"));

    CHECK(at.read(log_name) == "aXXa");
    CHECK(at.read(state_file) == "ssss");
    CHECK(at.disk.files().is_damaged());
    CHECK(at.disk.faults().damage.bad_reads() == 1);
    CHECK(at.disk.faults().damage.chances(7) == 1);
    CHECK(at.disk.faults().damage.take_effective() == std::vector<std::uint32_t>{7});
    CHECK(text_of(at.disk.files().durable_bytes(at.inode(log_name)).span()) == "aaaa");

    at.disk.faults().damage.lift(7);
    CHECK(at.read(log_name) == "aaaa");
    CHECK_FALSE(at.disk.files().is_damaged());
}

TEST_CASE("damage: a read costs no memory for the bytes behind an unreadable one", "[sim]") {
    constexpr std::uint64_t beyond_memory = std::uint64_t{1} << 46U;
    TwoFiles at{1};
    at.disk.truncate(OpId{12}, at.log, beyond_memory);
    at.complete_all();
    at.disk.faults().damage.hide(7, at.inode(log_name), 2, 1);

    CHECK(text_of(at.disk.read(log_name, 0).value()) == "aa");
    CHECK_FALSE(at.disk.read(log_name, 2));
}

TEST_CASE("damage: a correct read counts as a chance, not as an effect", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.show(7, at.inode(log_name), 0, bytes_of("aa"));

    CHECK(at.read(log_name) == "aaaa");
    CHECK(at.disk.faults().damage.chances(7) == 1);
    CHECK(at.disk.faults().damage.take_effective().empty());
}

TEST_CASE("damage: a misdirected read that ends before the damage does not count", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.mislead(8, at.inode(state_file), 0, bytes_of("st"));
    broker::Bytes first = bytes_of("s");

    CHECK(at.disk.faults().damage.read(at.inode(state_file), 0, first));

    CHECK(at.disk.faults().damage.take_effective().empty());
    CHECK(at.read(state_file) == "stss");
    at.disk.drop_cached(state_file);
    CHECK(at.read(state_file) == "ssss");
}

TEST_CASE("damage: the page cache repeats a wrong read until it is dropped or written", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.mislead(8, at.inode(state_file), 1, bytes_of("tt"));
    at.disk.drop_cached(state_file);  // nothing was read yet
    CHECK(at.read(state_file) == "stts");
    CHECK(at.read(state_file) == "stts");
    at.disk.faults().damage.lift(8);
    CHECK(at.read(state_file) == "stts");
    std::string left = "ssss";

    SECTION("by the broker") {
        at.disk.drop_cached(log_name);
        CHECK(at.read(state_file) == "stts");
        at.disk.drop_cached(state_file);
    }
    SECTION("by a power loss") {
        at.crash_power();
    }
    SECTION("by a write") {
        at.write(at.state, 1, "uu");
        left = "suus";
    }
    CHECK(at.read(state_file) == left);
}

TEST_CASE("damage: an unreadable sector fails the read, a misdirected read only misleads",
          "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.hide(7, at.inode(log_name), 2, 1);
    at.disk.faults().damage.mislead(8, at.inode(state_file), 0, bytes_of("tt"));

    CHECK(at.read(log_name) == "cannot be read");
    CHECK(at.read(log_name) == "cannot be read");
    CHECK(at.read(state_file) == "ttss");
    at.disk.drop_cached(state_file);
    CHECK(at.read(state_file) == "ssss");
    CHECK(at.disk.faults().damage.bad_reads() == 3);
    CHECK(at.disk.faults().damage.persistent_bad_reads() == 2);
}

TEST_CASE("damage: a new write or the removal of the file ends it", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.show(7, at.inode(log_name), 0, bytes_of("X"));
    at.write(at.log, 0, "bb");
    at.sync(at.log);
    CHECK(at.read(log_name) == "bbaa");

    at.disk.faults().damage.show(7, at.inode(log_name), 0, bytes_of("X"));
    at.disk.remove(OpId{12}, log_name);
    at.disk.sync_dir(OpId{13});
    at.complete_all();
    at.crash_power();
    CHECK_FALSE(at.disk.faults().damage.any());
}

TEST_CASE("damage: of two that damage the same bytes alike, both took effect", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.show(7, at.inode(log_name), 0, bytes_of("XX"));
    at.disk.faults().damage.show(8, at.inode(log_name), 1, bytes_of("XX"));
    at.disk.faults().damage.show(9, at.inode(log_name), 3, bytes_of("a"));

    CHECK(at.read(log_name) == "XXXa");

    CHECK(at.disk.faults().damage.take_effective() == std::vector<std::uint32_t>{7, 8});
}

TEST_CASE("damage: no read is misdirected where lost syncs reverted the bytes", "[sim]") {
    bool const is_lost = GENERATE(true, false);
    TwoFiles bench{1};
    bench.disk.faults().lies.begin(1);
    bench.write(bench.log, 0, "bbbb");
    bench.sync(bench.log);
    bench.disk.faults().lies.stop(1);
    bench.disk.faults().damage.mislead(2, bench.inode(log_name), 0, bytes_of("aaaa"));

    bench.crash_power(SurvivalShape::keep_all, is_lost ? LieFate::lost : LieFate::come_true);
    CHECK(bench.read(log_name) == "aaaa");

    CHECK(bench.disk.faults().damage.chances(2) == (is_lost ? 0 : 1));
    bench.disk.drop_cached(log_name);
    CHECK(bench.read(log_name) == (is_lost ? "aaaa" : "bbbb"));
}

TEST_CASE("damage: no read is misdirected where the proof of the position is gone", "[sim]") {
    bool const is_lost = GENERATE(true, false);
    TwoFiles bench{1};
    bench.disk.faults().lies.begin(1);
    bench.write(bench.log, 4, "bbbb");
    bench.sync(bench.log);
    bench.disk.faults().damage.mislead(2, bench.inode(log_name), 0, bytes_of("zzzz"));

    bench.crash_power(SurvivalShape::keep_all, is_lost ? LieFate::lost : LieFate::come_true);

    CHECK(bench.read(log_name) == (is_lost ? std::string{"aaaa\0\0\0\0", 8} : "zzzzbbbb"));
    CHECK(bench.disk.faults().damage.chances(2) == (is_lost ? 0 : 1));
}

TEST_CASE("damage: a read stops before an unreadable sector", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().damage.hide(7, at.inode(log_name), 2, 1);
    auto const begin = at.disk.read(log_name, 0);
    REQUIRE(begin.has_value());
    CHECK(begin->size() == 2);
    CHECK(at.disk.faults().damage.bad_reads() == 0);
    CHECK_FALSE(at.disk.read(log_name, 2).has_value());
    CHECK(at.disk.faults().damage.take_effective() == std::vector<std::uint32_t>{7});
    CHECK(at.disk.read(log_name, 3)->size() == 1);
}

TEST_CASE("lies: they are invisible until power fails, and the budget decides what is lost",
          "[sim]") {
    TwoFiles at{1};
    at.disk.faults().lies.begin(7);
    at.write(at.log, 4, "bbbb");
    at.sync(at.log);
    CHECK(at.read(log_name) == "aaaabbbb");
    at.crash_process();
    CHECK(at.read(log_name) == "aaaabbbb");

    SECTION("it may be lost") {
        CrashReport const report = at.disk.crash_power(SurvivalShape::keep_all, LieFate::lost);
        CHECK(report.lies_lost);
        CHECK(at.read(log_name) == std::string{"aaaa\0\0\0\0", 8});
        CHECK(at.disk.faults().lies.take_effective() == std::vector<std::uint32_t>{7});
    }
    SECTION("it may not: all of it becomes durable") {
        CrashReport const report = at.disk.crash_power(SurvivalShape::drop_all);
        CHECK_FALSE(report.lies_lost);
        CHECK(at.read(log_name) == "aaaabbbb");
    }
    SECTION("an honest sync wrote it again") {
        at.disk.faults().lies.stop(7);
        at.write(at.log, 4, "cccc");
        at.sync(at.log);
        (void)at.disk.crash_power(SurvivalShape::keep_all, LieFate::lost);
        CHECK(at.read(log_name) == "aaaacccc");
    }
}

TEST_CASE("lies: no file is spared for its name", "[sim]") {
    TwoFiles at{1};
    at.disk.faults().lies.begin(7);
    at.write(at.state, 0, "tttt");
    at.sync(at.state);

    CHECK(at.disk.faults().lies.any());
    (void)at.disk.crash_power(SurvivalShape::drop_all, LieFate::lost);
    CHECK(at.read(state_file) == "ssss");
}

TEST_CASE("lies: a power loss reports up to where it could have shown one", "[sim]") {
    TwoFiles at{1};
    std::uint64_t const before = at.disk.faults().lies.synced_writes();
    (void)at.disk.crash_power(SurvivalShape::keep_all, LieFate::lost);
    CHECK(at.disk.faults().lies.lossy_up_to() == before);
    at.write(at.log, 4, "bbbb");
    at.sync(at.log);
    CHECK(at.disk.faults().lies.synced_writes() == before + 1);
    (void)at.disk.crash_power(SurvivalShape::keep_all, LieFate::come_true);
    (void)at.disk.crash_power(SurvivalShape::keep_all, LieFate::lost);
    CHECK(at.disk.faults().lies.lossy_up_to() ==
          before);  // data that became durable cannot be lost any more
}

TEST_CASE("disk: a restored image is what reads and power losses find", "[sim]") {
    TwoFiles at{1};
    DiskImage const old = at.disk.files().image();
    at.write(at.log, 4, "bbbb");
    at.sync(at.log);
    at.crash_process();

    at.disk.files().replace(old);
    CHECK(at.read(log_name) == "aaaa");
    at.crash_power(SurvivalShape::drop_all);
    CHECK(at.read(log_name) == "aaaa");
    CHECK(at.disk.files().image() == old);

    at.disk.files().replace({});
    CHECK(at.disk.list().empty());
    CHECK(at.disk.files().image().empty());
}

TEST_CASE("disk: an image has the written data, and counts the zeros after it", "[sim]") {
    TwoFiles at{1};
    std::uint64_t const mebibyte = 1 << 20;
    at.disk.allocate(OpId{20}, at.log, mebibyte);
    at.complete_all();
    at.sync(at.log);

    DiskImage const image = at.disk.files().image();
    REQUIRE(image.front().name == log_name);
    CHECK(image.front().size == mebibyte);
    CHECK(image.front().written.size() < 100);
    CHECK(image.front().content().size() == mebibyte);

    SECTION("it compares as it reads") {
        at.write(at.log, 100, std::string(100, '\0'));
        at.sync(at.log);
        CHECK(at.disk.files().matches_image(image));
        CHECK(at.disk.files().image() == image);
        at.write(at.log, 200, "b");
        at.sync(at.log);
        CHECK_FALSE(at.disk.files().matches_image(image));
        CHECK_FALSE(at.disk.files().image() == image);
    }
    SECTION("a file of another size is another file") {
        at.disk.truncate(OpId{21}, at.log, mebibyte - 1);
        at.complete_all();
        at.sync(at.log);
        CHECK_FALSE(at.disk.files().matches_image(image));
        CHECK_FALSE(at.disk.files().image() == image);
    }
    SECTION("put back, the file is as long as it was") {
        at.disk.files().replace(image);
        CHECK(at.read(log_name) == "aaaa" + std::string(mebibyte - 4, '\0'));
    }
}

TEST_CASE("damage: a dirty page covers it until a power loss, and a sync heals it", "[sim]") {
    TwoFiles at{1};
    if (GENERATE(false, true)) {
        at.disk.faults().damage.show(7, at.inode(log_name), 1, bytes_of("XX"));
    } else {
        at.disk.faults().damage.hide(7, at.inode(log_name), 0, 4);
    }
    at.write(at.log, 0, "bbbb");
    CHECK(at.read(log_name) == "bbbb");
    CHECK(at.disk.files().is_damaged());

    bool const synced = GENERATE(false, true);
    if (synced) {
        at.sync(at.log);
    }
    at.disk.crash_power(SurvivalShape::drop_all);
    CHECK(at.read(log_name) != "aaaa");
    CHECK(at.disk.faults().damage.is_damaged(at.inode(log_name), 0, 4) == !synced);
}

}  // namespace brokersim
