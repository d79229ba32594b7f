// Tests of the list of files to remove: each waits for its kind, and a failed removal is kept.
#include "broker_core/wal/garbage.h"

#include "tests/support/scripted_disk.h"

#include <catch2/catch.hpp>

namespace broker::wal {
namespace {

struct GarbageBench {
    test::ScriptedDisk disk;
    OpIds ops;
    Probes probes;
    LogEnv env{WalTuning{}, DiskIdentity{}, PartitionId{}, disk, ops, probes};
    Garbage garbage{env};

    [[nodiscard]] std::vector<std::string> being_removed() const {
        std::vector<std::string> names;
        for (const test::ScriptedDisk::Op& op : disk.pending()) {
            names.push_back(op.name);
        }
        return names;
    }
    Garbage::Done fail_removal() {
        return garbage.on_disk_done(disk.complete_at(0, DiskOutcome::io_error));
    }
};

}  // namespace

TEST_CASE("garbage: a file waits until its kind is collected, and is removed once", "[wal]") {
    GarbageBench bench;
    bench.garbage.add(Garbage::Kind::outside_chain, "a");
    bench.garbage.add(Garbage::Kind::set_aside, "b");
    bench.garbage.add(Garbage::Kind::stale, "c");
    CHECK_FALSE(bench.garbage.is_removing());

    bench.garbage.collect({Garbage::Kind::outside_chain});
    bench.garbage.collect({Garbage::Kind::stale, Garbage::Kind::outside_chain});
    CHECK(bench.being_removed() == std::vector<std::string>{"a", "c"});
    CHECK(bench.garbage.keeps(Garbage::Kind::set_aside));
}

TEST_CASE("garbage: a failed removal is repeated, unless the name is temporary", "[wal]") {
    GarbageBench bench;
    bench.garbage.remove("a.log");
    bench.garbage.remove("b.log.tmp");
    CHECK(bench.fail_removal() == Garbage::Done::removal);
    CHECK(bench.fail_removal() == Garbage::Done::removal);
    CHECK_FALSE(bench.garbage.is_removing());
    CHECK_FALSE(bench.garbage.failed());

    bench.garbage.collect({Garbage::Kind::unremoved});
    CHECK(bench.being_removed() == std::vector<std::string>{"a.log"});
}

TEST_CASE("garbage: a misleading file that cannot be removed fails the log", "[wal]") {
    GarbageBench bench;
    bench.garbage.add(Garbage::Kind::misleading, "p0.clean");
    bench.garbage.collect({Garbage::Kind::misleading});
    CHECK(bench.fail_removal() == Garbage::Done::misleading_removal);
    CHECK(bench.garbage.failed());
}

}  // namespace broker::wal
