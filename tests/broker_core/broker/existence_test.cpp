// Tests of topics that are created and deleted while brokers run, crashes at every operation
// included.
#include "broker_core/broker/tombstone.h"
#include "tests/broker_core/broker/cluster_bench.h"

#include <algorithm>

namespace broker {
namespace {

using protocol::KafkaError;
using test::audit;
using test::batch_of;
using test::ClusterBench;
using test::orders;

void create(ClusterBench& bench, std::uint32_t number) {
    bench.step(number, AdminRequested{1, audit, CreatePartition{}});
}

void ask_deletion(ClusterBench& bench, std::uint32_t number) {
    bench.step(number, AdminRequested{2, orders, DeletePartition{}});
}

/// The files of a partition but for the mark that it was deleted.
std::vector<std::string> files_of(ClusterBench& bench, std::uint32_t number,
                                  PartitionId partition) {
    std::vector<std::string> files = bench.disk(number).list();
    std::erase_if(files, [partition](const std::string& name) {
        return owner_of(name) != partition || name == deletion_mark_name(partition);
    });
    return files;
}

bool told_of_deletion(const Node& node) {
    return std::any_of(node.facts().begin(), node.facts().end(),
                       [](const Fact& fact) { return fact.kind == FactKind::deleted; });
}

}  // namespace

TEST_CASE("topics: a created partition exists, also after a restart from its files", "[broker]") {
    ClusterBench bench{1};
    REQUIRE(bench.node().replica(audit) == nullptr);

    create(bench, 1);
    bench.complete_disk(1);
    REQUIRE(bench.node().replica(audit) != nullptr);
    CHECK(bench.node().replica(audit)->serving());
    bench.kill(1);
    bench.boot(1);

    CHECK(bench.node().replica(audit) != nullptr);
}

TEST_CASE("topics: a crash during a creation leaves nothing or an empty log", "[broker]") {
    bool over = false;
    for (std::size_t completed = 0; !over; ++completed) {
        INFO(completed << " disk operations completed");
        ClusterBench bench{1};
        create(bench, 1);
        for (std::size_t i = 0; i < completed && !over; ++i) {
            over = bench.disk().pending().empty();
            if (!over) {
                bench.step(1, bench.disk().complete_at(0));
            }
        }

        bench.kill(1);
        bench.boot(1);
        create(bench, 1);
        bench.complete_disk(1);

        REQUIRE(bench.node().replica(audit) != nullptr);
        CHECK(bench.node().replica(audit)->raft().log().last_index() == LogIndex{});
    }
}

TEST_CASE("topics: a broker that missed a creation receives it from a peer", "[broker]") {
    ClusterBench bench{3};
    create(bench, 1);
    bench.settle();
    REQUIRE(bench.node(3).replica(audit) == nullptr);

    bench.advance(2_s);
    bench.settle();

    CHECK(bench.node(2).replica(audit) != nullptr);
    CHECK(bench.node(3).replica(audit) != nullptr);
}

TEST_CASE("topics: a deleted partition is gone on every broker and accepts no records",
          "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.produce(batch_of(1));
    bench.settle();
    REQUIRE(bench.take_produced().error == KafkaError::none);

    ask_deletion(bench, 1);
    bench.fetch(Offset{3}, 10'000);  // waits for more behind the entry that ends the partition
    bench.produce(batch_of(1));
    CHECK(bench.answers() == 0);  // behind the fetch, in the order of the connection
    bench.settle();

    CHECK(bench.take_fetched().error == KafkaError::unknown_topic_or_partition);
    CHECK(bench.take_produced().error == KafkaError::unknown_topic_or_partition);
    for (std::uint32_t number = 1; number <= 3; ++number) {
        INFO("n" << number);
        CHECK(bench.node(number).replica(orders) == nullptr);
        CHECK(files_of(bench, number, orders).empty());
    }
}

TEST_CASE("topics: a crash during a deletion neither brings the partition back nor leaves files",
          "[broker]") {
    bool over = false;
    for (std::size_t completed = 0; !over; ++completed) {
        INFO(completed << " disk operations completed");
        ClusterBench bench{1};
        bench.elect(1);
        ask_deletion(bench, 1);
        bool told = false;
        for (std::size_t i = 0; i < completed && !over; ++i) {
            over = bench.disk().pending().empty();
            if (!over) {
                bench.step(1, bench.disk().complete_at(0));
                told = told || told_of_deletion(bench.node());
            }
        }

        bench.kill(1);
        bench.boot(1);

        bool const back = bench.node().replica(orders) != nullptr;
        CHECK_FALSE((told && back));
        // The entry was not durable, or no broker knows yet that it was committed.
        for (int round = 0; round < 5 && bench.node().replica(orders) != nullptr; ++round) {
            bench.advance(1_s);
            bench.settle();
            ask_deletion(bench, 1);
            bench.settle();
        }
        CHECK(bench.node().replica(orders) == nullptr);
        CHECK(files_of(bench, 1, orders).empty());
    }
}

TEST_CASE("topics: a broker that missed a deletion receives it, and late messages are dropped",
          "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.cut(3);
    ask_deletion(bench, 1);
    bench.settle();
    REQUIRE(bench.node(1).replica(orders) == nullptr);
    REQUIRE(bench.node(3).replica(orders) != nullptr);

    bench.cut(0);
    bench.advance(2_s);
    bench.settle();

    CHECK(bench.node(3).replica(orders) == nullptr);
    CHECK(bench.probe(Probe::topic_deleted_late, 3) == 1);
    Bytes late;
    append_le(late, std::uint64_t{9});
    append_le(late, orders.value());
    append_le(late, std::uint8_t{0});
    bench.step(1, DatagramReceived{BrokerId{3}, late});
    CHECK(bench.node(1).replica(orders) == nullptr);
}

TEST_CASE("existence: a new replica takes its memory from the others", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.shared_memory_bytes = 5000;
    tuning.broker.replica_bytes = 1000;
    tuning.broker.hot_entry_bytes = 0;
    test::ClusterBench bench{1, tuning};
    bench.elect(1);
    auto const kept_after = [&](int batches) {
        for (int i = 0; i < batches; ++i) {
            bench.produce(test::batch_of(1));
            bench.settle();
        }
        return bench.replica().raft().log().whole_bytes();
    };

    CHECK(kept_after(80) == Approx(3950).margin(50));
    bench.step(1, AdminRequested{1, PartitionId{1}, CreatePartition{}});
    CHECK(kept_after(1) == Approx(1450).margin(50));
}

}  // namespace broker
