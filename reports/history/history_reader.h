// The reader of brokersim-history/1. history_read.cpp has the lines and the ops of clients,
// history_read_header.cpp the header, history_read_groups.cpp the ops of consumer groups,
// history_read_world.cpp the ops about the cluster, and history_read_jepsen.cpp Jepsen's format.
// Only these include this header, so that LineError and simdjson stay inside them.
#pragma once

#include "files/text_input.h"
#include "reports/history/history_json.h"
#include "reports/history/json_fields.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

class HistoryReader {
    using Json = json_fields::Json;
    using Object = json_fields::Object;

public:
    /// Whether to fill in the missing process or partition of sends (`tied`, see loose_sends.h).
    enum class Sends : std::uint8_t { as_written, tied };

    /// equal: receives the counts of repeated payloads; nullptr: a repeated payload is an error.
    explicit HistoryReader(std::string_view file, Sends sends = Sends::as_written,
                           EqualPayloads* equal = nullptr)
        : file_{file}, sends_{sends}, equal_payloads_{equal} {}

    std::expected<History, ReadError> read(TextInput& in);
    /// A message about the missing end of the file; empty if the file is complete.
    [[nodiscard]] const std::string& cut() const { return cut_; }

private:
    std::unexpected<ReadError> malformed(std::uint32_t line, std::string_view what) const;
    /// The object of a line; nullopt if it is the last line, and cut off.
    std::optional<Object> parse(std::string_view line, TextInput& in);
    std::optional<ReadError> read_lines(TextInput& in);
    std::optional<ReadError> read_line(std::string_view line, TextInput& in);
    /// first: the text that has been taken from `in` already.
    std::optional<ReadError> read_jepsen(TextInput& in, std::string first);
    void read_object(Object json, std::string_view line);
    void read_header(Object json, std::string_view line);
    void read_config(Object json);
    void read_unknown(Object json);
    void read_op(Object json);
    /// Any op of a client but a send, which may name the isolation level of its process.
    void read_reader_op(Object json, std::string_view f);
    ValueId value(Json json);
    KeyId key(Json json) { return history_.names.key(json_fields::text(json, "key")); }

    [[nodiscard]] bool is_drained(KeyId key) const {
        return key < drained_.size() && drained_[key];
    }
    void read_send(Object json);
    static std::uint32_t optional_count(Object json, std::string_view name);
    std::vector<Record> records(Json json);
    static std::vector<std::int64_t> offsets(Object parent, std::string_view name);

    /// The fields of a poll response for one key, collected from `records`, `hw`, `from`, `epoch`
    /// and `corrupt`.
    struct Part {
        std::int64_t hw = absent;
        std::int64_t from = absent;
        std::int64_t epoch = absent;
        std::vector<Record> records;
        std::vector<std::int64_t> corrupt;
        bool has_records = false;
    };
    void read_poll(Object json);
    void read_poll_mop(Object mop, std::uint32_t number);
    void read_group_op(Object json, std::string_view f);
    TextId optional_name(Object json, std::string_view name);
    std::vector<KeyOffset> key_offsets(Object json, OpKind kind);
    void read_drain(Object json, std::string_view f);
    std::uint32_t node(Object json) const;
    KeyId optional_key(Object json);
    void read_sim_op(Object json, std::string_view f);

    /// An `end` op without a string `key` and an integer `end` is stored as an ignored op, not
    /// refused.
    void read_end(Object json);
    static std::vector<std::uint32_t> nodes(Object json);
    void read_replica(Object json);

    std::string file_;
    Sends sends_;
    EqualPayloads* equal_payloads_;
    std::string cut_;
    History history_;
    std::vector<std::uint32_t> lines_of_ops_;
    std::vector<bool> drained_;       // by key
    std::set<ProcessId> committers_;  // processes that have invoked a commit with offsets
    std::uint32_t line_ = 0;
    std::int64_t ops_promised_ = absent;
    bool has_header_ = false;
    Isolation isolation_ = Isolation::read_committed;  // of the header
    std::vector<Isolation> isolations_;                // by process
    // State of the op being read.
    simdjson::dom::parser parser_;
    std::vector<SendMop> mops_;
    OpType type_ = OpType::info;
    ProcessId process_ = 0;
    std::int64_t time_ = absent;
};

}  // namespace brokersim::reports
