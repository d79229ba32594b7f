// Checks every sentence of env/disk.h on the simulated disk and on real files.
#include "sim/engine/check_tripped.h"
#include "tests/contract/bench.h"

#include <catch2/catch.hpp>

#include <vector>

using namespace brokersim;
using namespace brokersim::test;
using namespace std::string_view_literals;

namespace {

using Names = std::vector<std::string>;

}  // namespace

TEMPLATE_TEST_CASE("contract: a new disk is empty", "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;

    CHECK(bench.list().empty());
    CHECK(bench.rig.pending() == 0);
}

TEMPLATE_TEST_CASE("contract: a created file is empty, and exists after its create completed",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;

    bench.rig.disk().create(bench.ops.draw(), "b.log");
    CHECK(bench.list().empty());
    bench.settle();
    bench.create("a.log");

    CHECK(bench.list() == Names{"a.log", "b.log"});
    CHECK(bench.read("a.log").empty());
}

TEMPLATE_TEST_CASE("contract: completions carry the id of their operation", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");

    bench.rig.disk().write(broker::OpId{71}, file, 0, broker::as_bytes("one"));
    bench.rig.disk().sync(broker::OpId{72}, file);
    bench.rig.disk().sync_dir(broker::OpId{73});

    CHECK(bench.rig.pending() == 3);
    CHECK(bench.rig.complete(2).op == broker::OpId{73});
    CHECK(bench.rig.complete(0).op == broker::OpId{71});
    CHECK(bench.rig.complete(0).op == broker::OpId{72});
    CHECK(bench.rig.pending() == 0);
}

TEMPLATE_TEST_CASE("contract: a write with its sync is one operation", "[contract]", VirtualRig,
                   PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");

    REQUIRE(
        bench.rig.disk().try_write_and_sync(broker::OpId{71}, file, 0, broker::as_bytes("one")));

    CHECK(bench.rig.pending() == 1);
    DiskDone const done = bench.rig.complete();
    CHECK(done.op == broker::OpId{71});
    CHECK(done.outcome == DiskOutcome::ok);
    CHECK(bench.read("a.log") == "one");
}

TEMPLATE_TEST_CASE("contract: a submitted read returns the content at its completion, or an error",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "0123456789");
    struct Row {
        std::string_view name;
        std::uint64_t offset;
        std::uint64_t length;
        DiskOutcome outcome;
        std::string_view text;
    };
    auto const row = GENERATE(
        Row{"a.log", 0, 10, DiskOutcome::ok, "0123456789"},
        Row{"a.log", 3, 4, DiskOutcome::ok, "3456"}, Row{"a.log", 8, 100, DiskOutcome::ok, "89"},
        Row{"a.log", 10, 1, DiskOutcome::ok, ""}, Row{"a.log", 99, 1, DiskOutcome::ok, ""},
        Row{"b.log", 0, 1, DiskOutcome::not_found, ""});

    bench.rig.disk().read(broker::OpId{71}, row.name, row.offset, row.length);
    CHECK(bench.rig.pending() == 1);
    DiskDone const done = bench.rig.complete();

    CHECK(done.op == broker::OpId{71});
    CHECK(done.outcome == row.outcome);
    ByteSpan const right = broker::as_bytes(row.text);
    CHECK(done.content == broker::Bytes{right.begin(), right.end()});
}

TEMPLATE_TEST_CASE("contract: a write is visible once it completed, and not before", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");

    bench.rig.disk().write(bench.ops.draw(), file, 0, broker::as_bytes("text"));
    CHECK(bench.read("a.log").empty());
    bench.settle();

    CHECK(bench.read("a.log") == "text");
}

TEMPLATE_TEST_CASE("contract: a write at an offset extends the file, and the gap reads as zeros",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");

    bench.write(file, 5, "five");
    CHECK(bench.read("a.log") == "\0\0\0\0\0five"sv);
    bench.write(file, 2, "two");
    CHECK(bench.read("a.log") == "\0\0twofive"sv);
    bench.write(file, 7, "VE, and more");
    CHECK(bench.read("a.log") == "\0\0twofiVE, and more"sv);
}

TEMPLATE_TEST_CASE("contract: a write of nothing changes nothing", "[contract]", VirtualRig,
                   PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "abc");

    bench.write(file, 1, "");
    bench.write(file, 100, "");

    CHECK(bench.read("a.log") == "abc");
}

TEMPLATE_TEST_CASE("contract: writes in flight take effect in the order of their completion",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");

    bench.rig.disk().write(bench.ops.draw(), file, 0, broker::as_bytes("first"));
    bench.rig.disk().write(bench.ops.draw(), file, 2, broker::as_bytes("second"));
    bench.rig.complete(1);
    CHECK(bench.read("a.log") == "\0\0second"sv);
    bench.rig.complete(0);

    CHECK(bench.read("a.log") == "firstond");
}

TEMPLATE_TEST_CASE("contract: truncate shortens and extends, and extends with zeros", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "0123456789");

    bench.truncate(file, 4);
    CHECK(bench.read("a.log") == "0123");
    bench.truncate(file, 8);
    CHECK(bench.read("a.log") == "0123\0\0\0\0"sv);
    bench.write(file, 6, "x");
    CHECK(bench.read("a.log") == "0123\0\0x\0"sv);
    bench.truncate(file, 0);
    CHECK(bench.read("a.log").empty());
}

TEMPLATE_TEST_CASE("contract: allocate makes a file longer, never shorter, and changes no byte",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "0123");
    auto const allocate = [&](std::uint64_t size) {
        bench.rig.disk().allocate(bench.ops.draw(), file, size);
        bench.settle();
    };

    allocate(8);
    CHECK(bench.read("a.log") == "0123\0\0\0\0"sv);
    allocate(2);
    CHECK(bench.read("a.log") == "0123\0\0\0\0"sv);
    bench.write(file, 6, "xyz");
    CHECK(bench.read("a.log") == "0123\0\0xyz"sv);
}

TEMPLATE_TEST_CASE("contract: rename replaces an existing file, and the handle follows the file",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const old = bench.create("a.log");
    bench.write(old, 0, "old");
    FileHandle const fresh = bench.create("a.log.tmp");
    bench.write(fresh, 0, "new");

    bench.rename("a.log.tmp", "a.log");

    CHECK(bench.list() == Names{"a.log"});
    CHECK(bench.read("a.log") == "new");
    bench.write(fresh, 3, "er");
    CHECK(bench.read("a.log") == "newer");
    bench.write(old, 0, "lost");  // a file without a name
    CHECK(bench.read("a.log") == "newer");
    bench.rename("a.log", "a.log");
    CHECK(bench.read("a.log") == "newer");
}

TEMPLATE_TEST_CASE("contract: a rename of a name that is missing is never reported as done",
                   "[contract]", VirtualRig, PosixRig) {
    TripOnCheck const trip;
    Bench<TestType> bench;
    bench.create("b.log");

    bench.rig.disk().rename(bench.ops.draw(), "a.log", "b.log");
    DiskOutcome outcome = DiskOutcome::io_error;
    try {
        outcome = bench.rig.complete().outcome;
    } catch (const CheckTripped&) {
        // The simulated disk treats it as a bug of the broker.
    }

    CHECK(outcome != DiskOutcome::ok);
    CHECK(bench.list() == Names{"b.log"});
}

TEMPLATE_TEST_CASE("contract: a reopened file keeps its bytes, and the handle follows it",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    bench.write(bench.create("a.log"), 0, "old bytes");

    FileHandle const file = bench.rig.disk().reopen("a.log");
    CHECK(bench.rig.pending() == 0);
    bench.rig.disk().rename(bench.ops.draw(), "a.log", "b.log");
    bench.rig.disk().write(bench.ops.draw(), file, 0, broker::as_bytes("new"));
    bench.rig.disk().allocate(bench.ops.draw(), file, 4);
    bench.settle();

    CHECK(bench.list() == Names{"b.log"});
    CHECK(bench.read("b.log") == "new bytes");
}

TEMPLATE_TEST_CASE("contract: create replaces a file of that name by a new one", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const old = bench.create("a.log");
    bench.write(old, 0, "old");

    FileHandle const fresh = bench.create("a.log");
    CHECK(bench.read("a.log").empty());
    bench.write(old, 0, "lost");
    CHECK(bench.read("a.log").empty());
    bench.write(fresh, 0, "new");

    CHECK(bench.read("a.log") == "new");
    CHECK(bench.list() == Names{"a.log"});
}

TEMPLATE_TEST_CASE("contract: a file accepts writes and syncs before its create completed",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;

    FileHandle const file = bench.rig.disk().create(bench.ops.draw(), "a.log");
    bench.rig.disk().write(bench.ops.draw(), file, 0, broker::as_bytes("early"));
    bench.rig.disk().sync(bench.ops.draw(), file);
    CHECK(bench.rig.complete(1).outcome == DiskOutcome::ok);
    CHECK(bench.rig.complete(1).outcome == DiskOutcome::ok);
    CHECK(bench.list().empty());
    bench.settle();

    CHECK(bench.read("a.log") == "early");
}

TEMPLATE_TEST_CASE("contract: remove deletes a name, and a missing one is no error", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.create("b.log");

    bench.remove("a.log");
    bench.remove("a.log");
    bench.remove("never-there.log");
    bench.write(file, 0, "lost");

    CHECK(bench.list() == Names{"b.log"});
    auto const missing = bench.rig.disk().read_all("a.log");
    REQUIRE_FALSE(missing.has_value());
    CHECK(missing.error().code == broker::ErrorCode::not_found);
}

TEMPLATE_TEST_CASE("contract: what was submitted before a close completes", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;

    FileHandle const file = bench.rig.disk().create(bench.ops.draw(), "a.log");
    bench.rig.disk().write(bench.ops.draw(), file, 0, broker::as_bytes("kept"));
    bench.rig.disk().sync(bench.ops.draw(), file);
    bench.rig.disk().close(file);
    FileHandle const other = bench.create("b.log");
    bench.write(other, 0, "other");

    CHECK(bench.read("a.log") == "kept");
    CHECK(bench.read("b.log") == "other");
    FileHandle const again = bench.rig.disk().reopen("a.log");
    bench.write(again, 4, " on");
    bench.rig.disk().close(again);
    CHECK(bench.read("a.log") == "kept on");
}

TEMPLATE_TEST_CASE("contract: dropping what the machine has cached changes no byte", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "never synced");

    bench.rig.disk().drop_cached("a.log");
    bench.rig.disk().drop_cached("missing.log");

    CHECK(bench.read("a.log") == "never synced");
    CHECK(bench.list() == Names{"a.log"});
}

TEMPLATE_TEST_CASE("contract: a read may start anywhere, and is empty only at the end",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "0123456789");

    for (std::uint64_t const offset : {0U, 4U, 9U}) {
        auto const part = bench.rig.disk().read("a.log", offset);
        REQUIRE(part.has_value());
        CHECK_FALSE(part->empty());
        CHECK(part->size() <= 10 - offset);
        CHECK(part->front() == static_cast<std::byte>('0' + offset));
    }
    CHECK(bench.rig.disk().read("a.log", 10)->empty());
    CHECK(bench.rig.disk().read("a.log", 1000)->empty());
    CHECK_FALSE(bench.rig.disk().read("b.log", 4).has_value());
}

TEMPLATE_TEST_CASE("contract: names are listed ascending, up to 64 characters", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    std::string const longest(64, 'z');
    for (const std::string& name : {longest, std::string{"p0-10.log"}, std::string{"p0-2.log"},
                                    std::string{"p0.state"}, std::string{"a-b.c-d.9"}}) {
        bench.create(name);
    }

    CHECK(bench.list() == Names{"a-b.c-d.9", "p0-10.log", "p0-2.log", "p0.state", longest});
}

TEMPLATE_TEST_CASE("contract: a list by prefix follows every change of a name", "[contract]",
                   VirtualRig, PosixRig) {
    using Names = std::vector<std::string>;
    Bench<TestType> bench;
    auto const listed = [&] { return bench.rig.disk().list_with_prefix("b"); };
    CHECK(listed().empty());
    for (const char* const name : {"b2", "a", "c", "b1"}) {
        bench.create(name);
    }
    CHECK(listed() == Names{"b1", "b2"});
    bench.rename("c", "b3");
    CHECK(listed() == Names{"b1", "b2", "b3"});
    bench.remove("b1");
    CHECK(listed() == Names{"b2", "b3"});
}

TEMPLATE_TEST_CASE("contract: syncs of files and names complete, whatever there is to sync",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    bench.rig.disk().sync_dir(bench.ops.draw());
    FileHandle const file = bench.create("a.log");
    bench.rig.disk().sync(bench.ops.draw(), file);
    bench.write(file, 0, "text");
    bench.rig.disk().sync(bench.ops.draw(), file);
    bench.rig.disk().sync(bench.ops.draw(), file);
    bench.rig.disk().sync_dir(bench.ops.draw());
    bench.settle();
    bench.remove("a.log");
    bench.rig.disk().sync(bench.ops.draw(), file);  // a file without a name
    bench.settle();

    CHECK(bench.list().empty());
}

TEMPLATE_TEST_CASE("contract: completed operations survive the process, synced or not",
                   "[contract]", VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log.tmp");
    bench.write(file, 0, "not synced");
    bench.truncate(file, 3);
    bench.rename("a.log.tmp", "a.log");
    bench.create("b.log");
    bench.remove("b.log");

    bench.rig.die();

    CHECK(bench.list() == Names{"a.log"});
    CHECK(bench.read("a.log") == "not");
}

TEMPLATE_TEST_CASE("contract: another incarnation starts with nothing pending", "[contract]",
                   VirtualRig, PosixRig) {
    Bench<TestType> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "old");
    bench.rig.disk().write(bench.ops.draw(), file, 0, broker::as_bytes("new"));
    bench.rig.disk().create(bench.ops.draw(), "b.log");

    bench.rig.die();

    CHECK(bench.rig.pending() == 0);
    std::string const text = bench.read("a.log");
    CHECK((text == "old" || text == "new"));
}
