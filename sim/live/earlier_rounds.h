// EarlierRounds: the rounds of a command that have written to the same topic (`--topic`).
//
// The history of a round omits the records of earlier rounds, as it omits control records; any
// other record is still a PHANTOM. To check those records, each final read is compared with the one
// before it.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/clients/payload.h"
#include "sim/rules/violation.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace brokersim {

/// The messages of all rounds that a final read found in one partition.
struct FinalLog {
    struct Record {
        std::int64_t offset = 0;
        MessageIdentity message;
    };
    std::int64_t start = 0;
    std::vector<Record> records;
};
/// The final reads by partition label, only of partitions that were read to their end.
using FinalLogs = std::map<std::string, FinalLog>;

class EarlierRounds {
public:
    /// Sets the offset at which the empty partition ended before the first round. The default is 0.
    void begin_at(const std::string& partition, std::int64_t offset) {
        logs_[partition].start = offset;
    }
    void add(const RunConfig& round, FinalLogs logs);
    [[nodiscard]] bool wrote(broker::ByteSpan value) const;
    [[nodiscard]] bool wrote(const MessageIdentity& message) const {
        return producers_.contains(message.run);
    }
    /// Reports records of earlier rounds that are no longer at their offsets (B2), unless the log
    /// start has passed them. Also reports new copies (B4), if they are in another partition or
    /// from an idempotent producer.
    void compare(const FinalLogs& logs, Violations& violations) const;
    /// The number of records of earlier rounds that the log start has passed since the last round.
    [[nodiscard]] std::int64_t deleted(const FinalLogs& logs) const;
    /// How far all log starts have advanced since the last round, or since begin_at().
    [[nodiscard]] std::int64_t deleted_offsets(const FinalLogs& logs) const;

private:
    /// Whether the previous final read found the message in any partition.
    [[nodiscard]] bool was_read(const MessageIdentity& message) const;
    /// Whether the message's producer was idempotent. A late retry of any other producer may still
    /// add a copy after its round.
    [[nodiscard]] bool is_idempotent(const MessageIdentity& message) const;

    std::map<std::uint64_t, std::vector<ProducerConfig>> producers_;  // by run id
    FinalLogs logs_;
};

}  // namespace brokersim
