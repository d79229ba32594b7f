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

    /// Reads on; returns whether every partition is complete.
    bool work();
    /// Writes what was read into the history, of the complete partitions.
    void record(Recorder& recorder) const;
    [[nodiscard]] FinalLogs logs() const;

private:
    struct Partition {
        std::future<std::pair<std::int64_t, std::int64_t>> ends;  // being asked for
        std::int64_t start = -1;                                  // unknown
        std::int64_t end = -1;
        int patience_ms = 1'000;  // for the ends
        bool complete = false;
        std::vector<std::pair<std::int64_t, broker::Bytes>> records;  // not of earlier rounds
        std::vector<FinalLog::Record> messages;                       // of all rounds
        std::vector<std::int64_t> corrupt;
    };
    void ask(std::uint32_t partition);
    void take(const rd_kafka_message_t& message);

    Setting setting_;
    const EarlierRounds& earlier_;
    KafkaClient client_;
    std::vector<KafkaTopic> topics_;
    KafkaQueue queue_;
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
