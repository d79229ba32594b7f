// A thread of its own, because librdkafka offers metadata only through a call that waits.
#include "sim/live/leader_watch.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

namespace brokersim {
namespace {

// A silent broker blinds the watch for so long, so only a slow cluster gets more than the least.
constexpr int patience_min_ms = 500;
constexpr int patience_max_ms = 2000;
constexpr std::chrono::milliseconds look_every{40};

}  // namespace

LeaderWatch::LeaderWatch(const broker::Topics& topics, const std::string& addresses,
                         std::vector<std::int32_t> ids)
    : topics_{topics},
      ids_{std::move(ids)},
      client_{connect_kafka(
          RD_KAFKA_PRODUCER, addresses, "brokersim-watch",
          // Else a broker that stays silent blinds the watch for a minute.
          {{"socket.timeout.ms", "2000"}, {"api.version.request.timeout.ms", "2000"}})},
      holders_(topics.partitions().size()),
      thread_{[this] { watch(); }} {}

LeaderWatch::~LeaderWatch() {
    stops_ = true;
    thread_.join();
}

std::vector<PartitionHolders> LeaderWatch::holders() const {
    std::scoped_lock const lock{mutex_};
    return holders_;
}

std::optional<std::uint32_t> LeaderWatch::place_of(std::int32_t id) const {
    auto const found = std::find(ids_.begin(), ids_.end(), id);
    return found == ids_.end() ? std::nullopt
                               : std::optional{static_cast<std::uint32_t>(found - ids_.begin())};
}

PartitionHolders LeaderWatch::holders_of(const rd_kafka_metadata_partition& partition) const {
    PartitionHolders holders;
    holders.leader = place_of(partition.leader);
    if (!holders.leader && partition.leader >= 0) {
        holders.unknown_leader = partition.leader;
    }
    for (int at = 0; at < partition.replica_cnt; ++at) {
        if (auto const replica = place_of(partition.replicas[at])) {
            holders.replicas.push_back(*replica);
        }
    }
    return holders;
}

void LeaderWatch::watch() {
    int patience_ms = patience_min_ms;
    bool has_answered = false;
    while (!stops_) {
        const struct rd_kafka_metadata* answer = nullptr;
        if (rd_kafka_metadata(client_.get(), 1, nullptr, &answer, patience_ms) ==
            RD_KAFKA_RESP_ERR_NO_ERROR) {
            std::vector<PartitionHolders> found(topics_.partitions().size());
            for (int i = 0; i < answer->topic_cnt; ++i) {
                const rd_kafka_metadata_topic& topic = answer->topics[i];
                for (int k = 0; k < topic.partition_cnt; ++k) {
                    const rd_kafka_metadata_partition& one = topic.partitions[k];
                    auto const id = topics_.find(std::string_view{topic.topic}, one.id);
                    if (!id || (one.err != RD_KAFKA_RESP_ERR_NO_ERROR &&
                                one.err != RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE)) {
                        continue;
                    }
                    found[id->value()] = holders_of(one);
                }
            }
            rd_kafka_metadata_destroy(answer);
            std::scoped_lock const lock{mutex_};
            holders_ = std::move(found);
            has_answered = true;
        } else if (!has_answered) {
            patience_ms = std::min(2 * patience_ms, patience_max_ms);
        }
        std::this_thread::sleep_for(look_every);
    }
}

}  // namespace brokersim
