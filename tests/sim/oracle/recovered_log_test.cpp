// Tests of the log that a node recovers from its disk.
#include "sim/oracle/disk/log_places.h"
#include "tests/sim/oracle/watched_cluster.h"

#include <fmt/core.h>

namespace brokersim {

using test::WatchedCluster;

TEST_CASE("B16: a broker recovers less than its disk had; R24 without damage", "[sim]") {
    for (bool const damaged : {false, true}) {
        WatchedCluster cluster{0, 2, 1};
        cluster.elect(1);
        cluster.produce(1, "a");
        cluster.settle();
        if (damaged) {
            cluster.report_damage();
        }

        // An empty replica seems to be what the first host recovered.
        cluster.report_as(2, 1);
        cluster.restart(2);

        CHECK(cluster.fired_all() == (damaged ? "B16" : "R24"));
    }
}

TEST_CASE("R24: a recovery truncates too much, and its disk agrees", "[sim]") {
    for (bool const cut : {false, true}) {
        WatchedCluster cluster{0, 1, 1};
        cluster.elect(1);
        cluster.produce(1, "a");
        cluster.settle();
        DiskImage const older = cluster.disk(1).files().image();
        if (cut) {
            cluster.produce(1, "b");
            cluster.settle();
        }

        cluster.start_with(older);
        cluster.restart(1);

        CHECK(cluster.truth.durable_log(1, PartitionId{0}).last_index() == LogIndex{2});
        CHECK(cluster.fired_all() == (cut ? "R24" : ""));
    }
}

TEST_CASE("R24: a power loss of an honest disk takes a committed entry that was synced", "[sim]") {
    for (bool const takes : {false, true}) {
        WatchedCluster cluster{0, 1, 1};
        cluster.elect(1);
        cluster.settle();
        DiskImage const older = cluster.disk(1).files().image();
        cluster.produce(1, "a");
        cluster.settle();

        cluster.stream.publish(HonestPowerLoss{1, false});
        if (takes) {
            cluster.disk(1).files().replace(older);
        } else {
            cluster.disk(1).crash_power();
        }
        cluster.stream.publish(HonestPowerLoss{1, true});

        CHECK(cluster.fired_all() == (takes ? "R24" : ""));
    }
}

TEST_CASE("R24: only a damaged disk may count as damaged", "[sim]") {
    for (bool const is : {false, true}) {
        WatchedCluster cluster{0, 1, 1};
        cluster.elect(1);
        cluster.produce(1, "a");
        cluster.settle();
        std::uint32_t const segment =
            *cluster.disk(1).files().inode_named("p0-0000000000000001.log");
        cluster.disk(1).faults().damage.show(1, segment, 20, Bytes(4, std::byte{0x77}));

        // The node reads the damage in both cases; the rule is informed of it, or assumes a sound
        // disk.
        if (is) {
            cluster.report_damage();
        }
        cluster.restart(1);

        CHECK(cluster.fired_all() == (is ? "" : "R24"));
        CHECK(cluster.truth.hard_state(1, PartitionId{0}).floor != broker::Term{});
        CHECK(cluster.truth.durable_log(1, PartitionId{0}).last_index() == LogIndex{});
    }
}

TEST_CASE("R24: a start that was interrupted may have left its damage to the next one", "[sim]") {
    for (bool const is_second : {false, true}) {
        WatchedCluster cluster{0, 1, 1};
        cluster.elect(1);
        cluster.produce(1, "a");
        cluster.settle();
        if (is_second) {
            Unreadable const all = [](std::uint32_t, std::uint64_t, std::uint64_t) { return true; };
            cluster.stream.publish(ProcessStarting{1, all, all});
        }
        // As if it had removed what was unreadable: a log without its beginning remains.
        DiskImage image = cluster.disk(1).files().image();
        for (FileImage& file : image) {
            if (file.name.ends_with(".log")) {
                file.written.write(20, Bytes{file.written.span()[20] ^ std::byte{1}});
            }
        }
        cluster.disk(1).files().replace(image);
        cluster.restart(1);

        CHECK(cluster.fired_all() == (is_second ? "" : "R24"));
    }
}

TEST_CASE("B16: an interrupted start does not hide a damaged last group", "[sim]") {
    std::size_t const operations = GENERATE(range<std::size_t>(0, 24));
    WatchedCluster cluster{0, 1, 1};
    cluster.elect(1);
    cluster.produce(1, "a");
    cluster.settle();
    FrameSpan const last = durable_frames(cluster.truth.files(1, PartitionId{0})).back();
    cluster.disk(1).faults().damage.show(1, last.inode, last.offset, Bytes(4, std::byte{0x77}));
    cluster.report_damage();

    cluster.restart(1, operations);
    cluster.restart(1);

    CHECK(cluster.truth.hard_state(1, PartitionId{0}).floor != broker::Term{});
    CHECK_FALSE(cluster.fired("B16"));
}

TEST_CASE("B16: a quarantined segment is readable again, but later ones are not", "[sim]") {
    WatchedCluster cluster{0, 1, 1};
    auto const restart_with_rotten_headers = [&](std::initializer_list<unsigned> segments) {
        constexpr std::uint32_t element = 1;
        DiskDamage& damage = cluster.disk(1).faults().damage;
        damage.lift(element);
        for (unsigned const segment : segments) {
            std::string const name = fmt::format("p0-{:016x}.log", segment);
            damage.show(element, *cluster.disk(1).files().inode_named(name), 20,
                        Bytes(4, std::byte{0x77}));
        }
        cluster.restart(1);
        return cluster.truth.durable_log(1, PartitionId{0}).last_index();
    };
    cluster.elect(1);
    cluster.produce(1, "a");
    cluster.settle();
    cluster.restart(1);
    cluster.elect(1);
    cluster.settle();
    cluster.report_damage();

    CHECK(restart_with_rotten_headers({1, 2}) == LogIndex{});  // the third begins a void log
    CHECK(restart_with_rotten_headers({3}) == LogIndex{3});    // the fourth continues the first
    CHECK(restart_with_rotten_headers({2, 4}) == LogIndex{});  // the third is the newest left
    CHECK(cluster.fired_all().empty());
}

}  // namespace brokersim
