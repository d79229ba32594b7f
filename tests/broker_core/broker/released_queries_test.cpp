// A program that watches a node keeps the queries of the replica, its log and its Raft node.
#include "tests/broker_core/broker/leading_bench.h"

#include <catch2/catch.hpp>

namespace broker {

// These compile every query.
template class ReleasedReplicaQueries<Replica>;
template class raft::ReleasedRaftQueries<raft::Raft>;
template class wal::ReleasedWalQueries<wal::Wal>;

TEST_CASE("released queries: they answer as the parts do", "[broker]") {
    test::SingleLeader bench;
    bench.produce(test::batch_of(2), -1, 7);
    const Replica& replica = bench.replica();
    CHECK(replica.wal().queued() == 1);
    CHECK(replica.raft().uncommitted_bytes() > 0);

    bench.settle();

    CHECK(replica.wal().stored() == replica.raft().commit());
    CHECK(replica.raft().leads_with_own_commit());
    CHECK(replica.raft().voters_in_sync() == 1);
    CHECK(replica.retained_bytes() == test::batch_of(2).size());
    CHECK_FALSE(replica.rejects_records());
}

}  // namespace broker
