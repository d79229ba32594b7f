// The reader of brokersim-history/1. history_read.cpp has the lines and the ops of clients,
// history_read_header.cpp the header, history_read_groups.cpp the ops of consumer groups,
// history_read_world.cpp the ops about the cluster, and history_read_plain.cpp the fast path. Only
// these and their test include this header, so that LineError stays inside them.
#pragma once

#include "files/text_input.h"
#include "files/text_lines.h"
#include "reports/history/history_json.h"
#include "reports/history/json_fields.h"
#include "reports/history/plain_op.h"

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

struct KindName {
    std::string_view name;
    OpKind kind;
};
template <std::size_t N>
std::optional<OpKind> find_kind(const std::array<KindName, N>& kinds, std::string_view name) {
    auto const found = std::find_if(kinds.begin(), kinds.end(),
                                    [&](const KindName& kind) { return kind.name == name; });
    return found == kinds.end() ? std::nullopt : std::optional{found->kind};
}

class HistoryReader {
public:
    /// Whether to fill in the missing process or partition of sends (`tied`, see loose_sends.h).
    enum class Sends : std::uint8_t { as_written, tied };

    /// equal: receives the counts of repeated payloads; nullptr: a repeated payload is an error.
    explicit HistoryReader(std::string_view file, Sends sends = Sends::as_written,
                           EqualPayloads* equal = nullptr)
        : file_{file}, sends_{sends}, equal_payloads_{equal} {}

    /// `off` parses every line with the general reader. Tests check that the results are equal.
    enum class FastPath : std::uint8_t { on, off };
    std::expected<History, ReadError> read(TextInput& in, FastPath fast_path = FastPath::on);
    /// A message about the missing end of the file; empty if the file is complete.
    [[nodiscard]] const std::string& cut() const { return cut_; }

private:
    std::unexpected<ReadError> malformed(std::uint32_t line, std::string_view what) const;
    enum class Place : std::uint8_t { inside, last_line };
    std::optional<ReadError> read_line(std::string_view line, Place place);
    /// Refuses the line, unless it is the last one and only cut off.
    void on_syntax_error(std::string_view line, Place place);
    void read_header(const json_fields::Json& json, std::string_view line);
    void read_config(const json_fields::Json& json);
    void read_unknown(const json_fields::Json& json);
    void read_op(const json_fields::Json& json);
    static Acks parse_acks(const json_fields::Json& json);
    static OpType parse_type(const json_fields::Json& json);
    ValueId value(const json_fields::Json& json);
    ValueId value(std::string_view text);
    static std::int64_t value_number(const json_fields::Json& json);
    KeyId key(const json_fields::Json& json) {
        return history_.names.key(json_fields::text(json, "key"));
    }

    /// Reads ops on the fast path (plain_op.h) until the text ends or a line needs the general JSON
    /// reader.
    void read_plain_lines(TextLines& lines);
    struct Scanned {
        std::size_t count;  // number of ops in `scanned_`
        bool declined;      // the next line needs the general reader
    };
    Scanned scan(std::string_view lines);
    void reserve_ahead();
    void prefetch(PlainOp::Name value) const;
    /// Appends the op to the history. Returns false if its line needs the general reader.
    bool read_plain_op(const PlainOp& op);
    bool add_plain_send(const PlainOp& op);
    bool add_plain_poll(const PlainOp& op);
    bool add_plain_drain(const PlainOp& op);
    void add_plain_broker_op(const PlainOp& op);
    KeyId key(std::string_view text);
    ValueId value(PlainOp::Name name);
    /// Interns the values of the records in `range`. The result is valid until the next call.
    std::span<const Record> records(const PlainOp& op, History::Range range);

    [[nodiscard]] bool is_drained(KeyId key) const {
        return key < drained_.size() && drained_[key];
    }
    void mark_drained(KeyId key);
    void read_client_op(const json_fields::Json& json, std::string_view f);
    void read_send(const json_fields::Json& json);
    static std::uint32_t optional_count(const json_fields::Json& json, const JsonKey& name);
    std::vector<Record> records(const json_fields::Json& json);
    static std::vector<std::int64_t> offsets(const json_fields::Json& parent, const JsonKey& name);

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
    void read_poll(const json_fields::Json& json);
    void read_poll_mop(const json_fields::Json& mop, std::uint32_t number);
    void read_group_op(const json_fields::Json& json, std::string_view f);
    TextId optional_name(const json_fields::Json& json, const JsonKey& name);
    std::vector<KeyOffset> key_offsets(const json_fields::Json& json, OpKind kind);
    void read_drain(const json_fields::Json& json, std::string_view f);
    std::uint32_t node(const json_fields::Json& json) const;
    static Disk disk(const json_fields::Json& json);
    KeyId optional_key(const json_fields::Json& json);
    void read_sim_op(const json_fields::Json& json, std::string_view f);

    /// An `end` op without a string `key` and an integer `end` is stored as an ignored op, not
    /// refused.
    void read_end(const json_fields::Json& json);
    static std::vector<std::uint32_t> nodes(const json_fields::Json& json);
    void read_replica(const json_fields::Json& json);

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
    bool transactional_ = false;
    // State of the op being read.
    FlatJson document_;
    // The fast path scans several lines ahead, so that the cache misses of their values overlap.
    std::array<PlainOp, 16> scanned_;
    std::vector<SendMop> mops_;
    std::vector<Record> records_;
    OpType type_ = OpType::info;
    KeyId last_key_ = no_key;
    ProcessId process_ = 0;
    std::int64_t time_ = absent;
};

}  // namespace brokersim::reports
