// Asks for the start and end offsets of each partition, then reads at least up to the end.
#include "sim/live/final_read.h"

#include "sim/live/background.h"
#include "sim/live/live_clients.h"
#include "sim/live/proxies.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

namespace brokersim {
namespace {

constexpr std::chrono::milliseconds retry_after{100};

}  // namespace

FinalRead::FinalRead(const Setting& setting, const KafkaAccess& access, std::uint32_t client,
                     const EarlierRounds& earlier)
    : setting_{setting},
      earlier_{earlier},
      // The end for a reader of committed records is the last stable offset, and committed records
      // may lie beyond it.
      asker_{connect_kafka(RD_KAFKA_CONSUMER, access, name_of_client(client),
                           {{"isolation.level", "read_uncommitted"}})},
      client_{connect_kafka(RD_KAFKA_CONSUMER, access, name_of_client(client),
                            {{"check.crcs", "true"},
                             // A silent reset of the offset would make records that retention
                             // deleted look lost.
                             {"auto.offset.reset", "error"},
                             {"enable.partition.eof", "true"},
                             {"fetch.wait.max.ms", "20"},
                             {"fetch.error.backoff.ms", "20"}})},
      topics_{topics_of(client_.get(), setting.topics)},
      queue_{rd_kafka_queue_new(client_.get())},
      partitions_(setting.topics.partitions().size()) {}

FinalRead::~FinalRead() {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        Partition& partition = partitions_[info.id.value()];
        if (partition.ends.valid()) {
            partition.ends.wait();  // this wait ends with the request's timeout at the latest
        } else if (partition.is_consumed) {
            rd_kafka_consume_stop(topics_[info.topic].get(), info.index);
        }
    }
}

void FinalRead::leave_out(std::uint32_t partition, std::string why) {
    partitions_[partition].progress = Progress::left_out;
    partitions_[partition].error = std::move(why);
}

void FinalRead::on_vanished(std::uint32_t partition) {
    partitions_[partition].progress = Progress::vanished;
}

void FinalRead::ask(std::uint32_t partition) {
    const broker::PartitionInfo& info = setting_.topics.partition(broker::PartitionId{partition});
    const std::string& topic = setting_.topics.topics()[info.topic].name;
    // librdkafka offers only a blocking call for this. It needs its own thread, because the
    // response passes through the proxies, which this thread serves.
    partitions_[partition].ends =
        std::async(std::launch::async, [client = asker_.get(), topic, index = info.index,
                                        timeout_ms = partitions_[partition].timeout_ms] {
            LogEnds const ends = ask_ends(client, topic, index, timeout_ms);
            if (ends.error != RD_KAFKA_RESP_ERR_NO_ERROR) {
                (void)ask_metadata(client, topic, timeout_ms);  // the leader may have changed
                std::this_thread::sleep_for(retry_after);
            }
            return ends;
        });
}

void FinalRead::start(std::uint32_t partition, const LogEnds& ends) {
    Partition& read = partitions_[partition];
    if (ends.error != RD_KAFKA_RESP_ERR_NO_ERROR) {
        constexpr int timeout_max_ms = 16'000;
        read.timeout_ms = std::min(2 * read.timeout_ms, timeout_max_ms);
        read.error = fmt::format("no broker names its offsets ({})", rd_kafka_err2name(ends.error));
        return;
    }
    read.start = ends.start;
    read.end = ends.end;
    read.error = fmt::format("the read did not reach offset {} in time", ends.end);
    read.is_consumed = true;
    const broker::PartitionInfo& info = setting_.topics.partition(broker::PartitionId{partition});
    rd_kafka_consume_start_queue(topics_[info.topic].get(), info.index, read.start, queue_.get());
}

bool FinalRead::work() {
    for (std::uint32_t i = 0; i < partitions_.size(); ++i) {
        Partition& partition = partitions_[i];
        if (partition.progress != Progress::open || partition.is_consumed) {
            continue;
        }
        if (!partition.ends.valid()) {
            ask(i);
        } else if (is_ready(partition.ends)) {
            start(i, partition.ends.get());
        }
    }
    while (KafkaMessage const message{rd_kafka_consume_queue(queue_.get(), 0)}) {
        if (message->rkt != nullptr) {
            take(*message);
        }
    }
    return std::ranges::count(partitions_, Progress::open, &Partition::progress) == 0;
}

bool FinalRead::is_complete() const {
    return std::ranges::count(partitions_, Progress::complete, &Partition::progress) ==
           std::ssize(partitions_);
}

void FinalRead::take(const rd_kafka_message_t& message) {
    fail_if_forbidden(message.err, "read");
    auto const id = setting_.topics.find(rd_kafka_topic_name(message.rkt), message.partition);
    if (!id || partitions_[id->value()].progress != Progress::open) {
        return;
    }
    Partition& partition = partitions_[id->value()];
    if (message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
        // Use the EOF event, since the last offsets may belong to control records, which no client
        // receives. Take the end from it too: a stale broker may have reported too low an end
        // offset, which must not make records look lost.
        if (message.offset >= partition.end) {
            partition.progress = Progress::complete;
            partition.end = message.offset;
        } else if (has_transactions(setting_.config)) {
            partition.error =
                fmt::format("a transaction at offset {} did not end in time", message.offset);
        }
    } else if (message.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && partition.is_consumed) {
        // Retention has overtaken the read, which begins again at the new log start.
        rd_kafka_consume_stop(message.rkt, message.partition);
        partition = {};
    } else if (message.err == RD_KAFKA_RESP_ERR__BAD_MSG) {
        partition.corrupt.push_back(message.offset);
    } else if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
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
        if (partition.progress == Progress::vanished) {
            recorder.history().drain(setting_.now_ns(), {.key = recorder.key(i),
                                                         .start = 0,
                                                         .hw = 0,
                                                         .source = reports::DrainSource::vanished});
            continue;
        }
        if (partition.progress != Progress::complete) {
            recorder.history().failed_drain(setting_.now_ns(), recorder.key(i), partition.error);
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
        if (const Partition& partition = partitions_[info.id.value()];
            partition.progress == Progress::complete) {
            logs[setting_.topics.label(info.id)] = {partition.start, partition.messages};
        }
    }
    return logs;
}

}  // namespace brokersim
