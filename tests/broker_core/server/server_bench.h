// ServerBench: whole servers with the default settings on simulated disks, and one partition.
#pragma once

#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"
#include "sim/drills/drill_cluster.h"

#include <catch2/catch.hpp>

namespace broker::test {

class ServerBench {
public:
    explicit ServerBench(std::uint32_t brokers, std::uint64_t seed = 1)
        : topics_{{{.name = "orders", .replication_factor = brokers}}, brokers},
          cluster_{seed, topics_, Instant{}} {}

    [[nodiscard]] brokersim::DrillHost& host(BrokerId id) { return cluster_[id]; }
    [[nodiscard]] brokersim::DrillCluster& cluster() { return cluster_; }

    bool start(BrokerId id, server::NewDisk new_disk = server::NewDisk::refuse) {
        server::ServerConfig config{
            .cluster = ClusterId{1}, .id = id, .topics = &topics_, .new_disk = new_disk};
        config.tuning.wal.segment_bytes = 4096;
        return cluster_.start(id, config);
    }
    /// Starts all brokers on empty disks, and returns the leader.
    BrokerId form() {
        for (BrokerId id{1}; id.value() <= topics_.brokers(); ++id) {
            REQUIRE(start(id, server::NewDisk::forms));
        }
        BrokerId const leader = await_leader(5_s);
        REQUIRE(leader != BrokerId{});
        return leader;
    }
    /// 0: none has committed an entry of its own in time.
    BrokerId await_leader(Duration limit) {
        cluster_.run_until([this] { return leader() != BrokerId{}; }, limit);
        return leader();
    }

    /// Returns as soon as the record is acknowledged.
    void produce(BrokerId leader, const std::string& value) {
        partition::Record const record{.value = as_bytes(value)};
        Bytes batch;
        partition::encode_batch(batch, {}, {&record, 1});
        protocol::ProduceRequest request{.acks = -1, .timeout_ms = 1000};
        request.topics.push_back({"orders", {{0, batch}}});
        auto const response =
            protocol::decode<protocol::ProduceResponse>(ask(leader, request), version);
        REQUIRE(response.value().topics[0].partitions[0].error == protocol::KafkaError::none);
    }
    /// The record batches that a consumer gets before the end or an error.
    Bytes consume(BrokerId leader) {
        Bytes batches;
        for (Offset next; host(leader).is_up();) {
            protocol::FetchRequest request;
            request.topics.push_back({"orders", {{.fetch_offset = next, .max_bytes = 1 << 20}}});
            auto const response =
                protocol::decode<protocol::FetchResponse>(ask(leader, request), version);
            ByteSpan records = response ? response->topics[0].partitions[0].records : ByteSpan{};
            if (records.empty()) {
                break;
            }
            append(batches, records);
            for (; !records.empty(); ++next) {  // a batch has one record
                records = records.subspan(
                    partition::batch_length_overhead_bytes +
                    static_cast<std::size_t>(partition::RecordBatchView{records}.length_bytes()));
            }
        }
        return batches;
    }

private:
    static constexpr std::int16_t version = 7;

    [[nodiscard]] BrokerId leader() {
        for (BrokerId id{1}; id.value() <= topics_.brokers(); ++id) {
            const Replica* const replica = host(id).serving(PartitionId{});
            if (replica != nullptr && replica->raft().leadership().has_own_commit()) {
                return id;
            }
        }
        return BrokerId{};
    }
    /// The body of the response, valid until the next request; empty: none came.
    template <class Request>
    ByteSpan ask(BrokerId id, const Request& request) {
        Bytes frame;
        protocol::append_request(frame, {.api_version = version}, request);
        std::vector<Bytes>& responses = host(id).responses;
        responses.clear();
        cluster_.request(id, ByteSpan{frame}.subspan(protocol::frame_length_size_bytes));
        if (!cluster_.run_until([&] { return !responses.empty(); }, 2_s)) {
            return {};
        }
        ByteSpan const answer = responses.front();
        return protocol::decode_response_frame(answer.subspan(protocol::frame_length_size_bytes))
            .value()
            .body;
    }

    Topics topics_;
    brokersim::DrillCluster cluster_;
};

}  // namespace broker::test
