// Asks for the ends of each partition, then reads at least up to them.
#include "sim/live/final_read.h"

#include "sim/live/live_clients.h"
#include "sim/live/proxies.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace brokersim {

FinalRead::FinalRead(const Setting& setting, const std::string& brokers, std::uint32_t client,
                     const EarlierRounds& earlier)
    : setting_{setting},
      earlier_{earlier},
      client_{connect_kafka(RD_KAFKA_CONSUMER, brokers, name_of_client(client),
                            {{"check.crcs", "true"},
                             {"auto.offset.reset", "error"},  // else deleted records look lost
                             {"enable.partition.eof", "true"},
                             {"fetch.wait.max.ms", "20"},
                             {"fetch.error.backoff.ms", "20"}})},
      topics_{topics_of(client_.get(), setting.topics)},
      queue_{rd_kafka_queue_new(client_.get())},
      partitions_(setting.topics.partitions().size()) {
    for (std::uint32_t i = 0; i < partitions_.size(); ++i) {
        ask(i);
    }
}

FinalRead::~FinalRead() {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        Partition& partition = partitions_[info.id.value()];
        if (partition.ends.valid()) {
            partition.ends.wait();  // at most its time-out
        } else {
            rd_kafka_consume_stop(topics_[info.topic].get(), info.index);
        }
    }
}

void FinalRead::ask(std::uint32_t partition) {
    const broker::PartitionInfo& info = setting_.topics.partition(broker::PartitionId{partition});
    const std::string& topic = setting_.topics.topics()[info.topic].name;
    // librdkafka offers it only as a call that waits, and the answer passes the proxies of this
    // thread.
    partitions_[partition].ends =
        std::async(std::launch::async, [client = client_.get(), topic, index = info.index,
                                        patience_ms = partitions_[partition].patience_ms] {
            std::int64_t start = -1;
            std::int64_t end = -1;
            bool const known =
                rd_kafka_query_watermark_offsets(client, topic.c_str(), index, &start, &end,
                                                 patience_ms) == RD_KAFKA_RESP_ERR_NO_ERROR;
            return known ? std::pair{start, end} : std::pair{std::int64_t{-1}, std::int64_t{-1}};
        });
}

bool FinalRead::work() {
    for (std::uint32_t i = 0; i < partitions_.size(); ++i) {
        Partition& partition = partitions_[i];
        if (!partition.ends.valid() ||
            partition.ends.wait_for(std::chrono::seconds{0}) != std::future_status::ready) {
            continue;
        }
        std::tie(partition.start, partition.end) = partition.ends.get();
        if (partition.end < 0) {
            constexpr int patience_max_ms = 16'000;
            partition.patience_ms = std::min(2 * partition.patience_ms, patience_max_ms);
            ask(i);
            continue;
        }
        const broker::PartitionInfo& info = setting_.topics.partition(broker::PartitionId{i});
        rd_kafka_consume_start_queue(topics_[info.topic].get(), info.index, partition.start,
                                     queue_.get());
    }
    while (KafkaMessage const message{rd_kafka_consume_queue(queue_.get(), 0)}) {
        if (message->rkt != nullptr) {
            take(*message);
        }
    }
    return std::all_of(partitions_.begin(), partitions_.end(),
                       [](const Partition& partition) { return partition.complete; });
}

void FinalRead::take(const rd_kafka_message_t& message) {
    auto const id = setting_.topics.find(rd_kafka_topic_name(message.rkt), message.partition);
    if (!id) {
        return;
    }
    Partition& partition = partitions_[id->value()];
    if (message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
        // The last offsets may belong to control records, which no client receives.
        // A stale broker may have named too low an end, which must not make records look lost.
        if (!partition.complete && message.offset >= partition.end) {
            partition.complete = true;
            partition.end = message.offset;
        }
    } else if (message.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && !partition.complete) {
        // Retention has overtaken the read, which begins again at the new log start.
        rd_kafka_consume_stop(message.rkt, message.partition);
        partition = {};
        ask(id->value());
    } else if (message.err == RD_KAFKA_RESP_ERR__BAD_MSG) {
        partition.corrupt.push_back(message.offset);
    } else if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR && !partition.complete) {
        const auto* const bytes = static_cast<const std::byte*>(message.payload);
        if (std::optional<MessageIdentity> const identity = read_payload({bytes, message.len})) {
            partition.messages.push_back({message.offset, *identity});
        }
        if (!earlier_.wrote({bytes, message.len})) {
            partition.records.emplace_back(message.offset,
                                           broker::Bytes(bytes, bytes + message.len));
        }
    }
}

void FinalRead::record(Recorder& recorder) const {
    for (std::uint32_t i = 0; i < partitions_.size(); ++i) {
        const Partition& partition = partitions_[i];
        if (!partition.complete) {
            continue;
        }
        std::vector<reports::Record> records;
        for (const auto& [offset, value] : partition.records) {
            records.push_back({offset, recorder.value_read(value)});
        }
        reports::Drain drain{recorder.key(i), partition.start, partition.end, records};
        drain.corrupt = partition.corrupt;
        recorder.history().drain(setting_.now_ns(), drain);
    }
}

FinalLogs FinalRead::logs() const {
    FinalLogs logs;
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (const Partition& partition = partitions_[info.id.value()]; partition.complete) {
            logs[setting_.topics.label(info.id)] = {partition.start, partition.messages};
        }
    }
    return logs;
}

}  // namespace brokersim
