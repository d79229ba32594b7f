// FinalRead: reads every partition from its start to its end once all is quiet.
#pragma once

#include "sim/clients/recorder.h"
#include "sim/live/earlier_rounds.h"
#include "sim/live/kafka.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <future>
#include <string>
#include <vector>

namespace brokersim {

class FinalRead {
public:
    /// client: its number among the clients of the run.
    FinalRead(const Setting& setting, const std::string& brokers, std::uint32_t client,
              const EarlierRounds& earlier);
    FinalRead(const FinalRead&) = delete;
    FinalRead& operator=(const FinalRead&) = delete;
    ~FinalRead();

    /// The history says why the partition was not read. Requires: work() has not been called.
    void leave_out(std::uint32_t partition, std::string why);
    /// The partition counts as empty, whatever was read of it.
    void on_vanished(std::uint32_t partition);
    /// Reads on; returns whether nothing is left to read.
    bool work();
    /// Whether every partition was read to its end.
    [[nodiscard]] bool is_complete() const;
    /// Writes a drain of each partition into the history, or the failure of it.
    void record(Recorder& recorder) const;
    [[nodiscard]] FinalLogs logs() const;

private:
    enum class Progress : std::uint8_t { open, complete, left_out, vanished };
    struct Partition {
        std::future<LogEnds> ends;  // being asked for
        std::int64_t start = -1;    // unknown
        std::int64_t end = -1;
        int patience_ms = 1'000;  // for the ends
        Progress progress = Progress::open;
        bool is_consumed = false;
        std::string error = "no answer in time";                      // why it is not complete
        std::vector<std::pair<std::int64_t, broker::Bytes>> records;  // not of earlier rounds
        std::vector<FinalLog::Record> messages;                       // of all rounds
        std::vector<std::int64_t> corrupt;
    };
    void ask(std::uint32_t partition);
    void start(std::uint32_t partition, const LogEnds& ends);
    void take(const rd_kafka_message_t& message);

    Setting setting_;
    const EarlierRounds& earlier_;
    KafkaClient client_;
    std::vector<KafkaTopic> topics_;
    KafkaQueue queue_;
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
