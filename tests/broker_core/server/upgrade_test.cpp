// What a broker does with the directories and the peers of earlier releases.
#include "sim/drills/directory_edits.h"
#include "tests/broker_core/server/server_bench.h"

namespace broker::test {

TEST_CASE("upgrade: the records survive a power loss at each disk operation", "[server]") {
    int const release = GENERATE(1, 2, 3);
    ServerBench old{1};
    BrokerId const id = old.form();
    for (std::size_t const size : {30U, 3500U, 600U, 30U}) {
        old.produce(id, std::string(size, 'r'));
    }
    Bytes const records = old.consume(id);
    server::Manifest const manifest = old.host(id).server().manifest();
    brokersim::DiskImage files = old.host(id).unload();
    std::erase_if(files, [](const auto& file) { return file.name.starts_with("token-"); });
    brokersim::write_old_hard_states(files, release == 3);
    if (release == 1) {
        brokersim::write_first_release(files, manifest);
    } else if (release == 2) {
        brokersim::write_second_release(files, manifest);
    } else {
        brokersim::write_third_release(files, manifest);
    }

    constexpr std::uint64_t seeds_per_operation = 20;
    std::uint64_t seed = 0;
    for (;; ++seed) {
        ServerBench bench{1, seed};
        bench.host(id).load(files);
        bench.host(id).cut_power_at(seed / seeds_per_operation);
        if (bench.start(id) && bench.await_leader(2_s) == id) {
            break;
        }
        REQUIRE(bench.host(id).has_lost_power());

        REQUIRE(bench.start(id));
        REQUIRE(bench.await_leader(2_s) == id);
        REQUIRE(bench.consume(id) == records);
    }
    CHECK(seed > 20 * seeds_per_operation);
}

TEST_CASE("upgrade: a peer of another release is refused, with the step to take", "[server]") {
    ServerBench bench{3};
    BrokerId const leader = bench.form();
    BrokerId const peer{leader.value() % 3 + 1};
    Term const term = bench.host(leader).serving(PartitionId{})->raft().term();

    // The third release began a link with a notice of this kind.
    Bytes notice = bench.host(peer).server().introduction(leader).front();
    notice.at(datagram_header_bytes) = std::byte{0xfa};
    bench.host(leader).inbox.push_back({peer, notice, ConnectionId{77}});
    bench.cluster().run_for(100_ms);

    CHECK(bench.host(leader).has_logged("stop all brokers, and then start all"));
    CHECK(bench.host(leader).serving(PartitionId{})->raft().term() == term);
}

}  // namespace broker::test
