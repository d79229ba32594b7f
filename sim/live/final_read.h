// FinalRead: reads every partition from its start to its end after the cluster has settled.
#pragma once

#include "sim/clients/recorder.h"
#include "sim/clients/setting.h"
#include "sim/live/earlier_rounds.h"
#include "sim/live/kafka.h"

#include <cstdint>
#include <future>
#include <string>
#include <vector>

namespace brokersim {

class FinalRead {
public:
    /// client: this reader's number among the clients of the run.
    FinalRead(const Setting& setting, const KafkaAccess& access, std::uint32_t client,
              const EarlierRounds& earlier);
    FinalRead(const FinalRead&) = delete;
    FinalRead& operator=(const FinalRead&) = delete;
    ~FinalRead();

    /// Skips a partition, and records `why` in the history. Call it before the first work().
    void leave_out(std::uint32_t partition, std::string why);
    /// Records the partition as empty, whatever was read from it.
    void on_vanished(std::uint32_t partition);
    /// Continues reading without blocking. Returns whether nothing is left to read.
    bool work();
    /// Whether every partition was read to its end.
    [[nodiscard]] bool is_complete() const;
    /// Records the final read of each partition in the history, or its failure.
    void record(Recorder& recorder) const;
    [[nodiscard]] FinalLogs logs() const;

private:
    enum class Progress : std::uint8_t { open, complete, left_out, vanished };
    struct Partition {
        std::future<LogEnds> ends;  // the pending request for the start and end offsets
        std::int64_t start = -1;    // -1: not known yet
        std::int64_t end = -1;
        int timeout_ms = 1'000;  // timeout of the `ends` request; doubles after each failure
        Progress progress = Progress::open;
        bool is_consumed = false;
        std::string error = "no answer in time";  // why the read is not complete
        /// The offset and value of each record read, except for records of earlier rounds.
        std::vector<std::pair<std::int64_t, broker::Bytes>> records;
        std::vector<FinalLog::Record> messages;  // the messages read, also those of earlier rounds
        std::vector<std::int64_t> corrupt;
    };
    void ask(std::uint32_t partition);
    void start(std::uint32_t partition, const LogEnds& ends);
    void take(const rd_kafka_message_t& message);

    Setting setting_;
    const EarlierRounds& earlier_;
    KafkaClient asker_;  // for the offsets
    KafkaClient client_;
    std::vector<KafkaTopic> topics_;
    KafkaQueue queue_;
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
