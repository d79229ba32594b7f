// Dense ids for the names in a history: keys, values, processes, runs and free texts.
//
// A value is an integer or a string. A string of the form RUN/CLIENT/SEQUENCE is stored as three
// numbers and found by array index, so that the simulator names a message without hashing or
// formatting; its text is made only for printing.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {

using KeyId = std::uint32_t;
using ValueId = std::uint32_t;
using ProcessId = std::uint32_t;
using RunId = std::uint32_t;
using TextId = std::uint32_t;

inline constexpr KeyId no_key = std::numeric_limits<KeyId>::max();
inline constexpr ValueId no_value = std::numeric_limits<ValueId>::max();

/// Maps strings to dense ids in the order of first appearance. Ids stay valid. Uses open addressing
/// over one array of ids and hashes, with all texts in one arena.
class Texts {
public:
    static constexpr TextId missing = std::numeric_limits<TextId>::max();

    TextId intern(std::string_view text);
    /// `missing` if the text was never interned.
    [[nodiscard]] TextId find(std::string_view text) const;
    /// The view stays valid until the next intern().
    [[nodiscard]] std::string_view text(TextId id) const {
        return {arena_.data() + begins_[id], begins_[id + 1] - begins_[id]};
    }
    [[nodiscard]] std::uint32_t size() const {
        return static_cast<std::uint32_t>(begins_.size() - 1);
    }

private:
    /// Caches the hash, so that probing past a collision and rehashing need not read the texts.
    struct Slot {
        TextId id = missing;
        std::uint32_t hash = 0;
    };

    /// The index of the slot that holds the text, or of the empty slot where it would be inserted.
    [[nodiscard]] std::size_t place_of(std::string_view text, std::uint32_t hash) const;
    TextId add(std::string_view text, std::uint32_t hash, std::size_t place);
    void grow();

    std::vector<char> arena_;
    std::vector<std::uint64_t> begins_{0};
    std::vector<Slot> table_;  // size is 0 or a power of two, at most half full
};

/// The parts of a value RUN/CLIENT/SEQUENCE.
struct MessageName {
    RunId run;
    std::uint32_t client;
    std::int64_t sequence;
};

class Names {
public:
    Names();

    /// Finds or adds a name. The same name gives the same id, whichever overload is used.
    KeyId key(std::string_view text) { return keys_.intern(text); }
    ValueId value(std::string_view text);
    ValueId value(std::int64_t number);
    ValueId value(RunId run, std::uint32_t client, std::int64_t sequence);
    RunId run(std::string_view text) { return runs_.intern(text); }
    ProcessId process(std::int64_t number);
    ProcessId process(std::string_view text);
    TextId text(std::string_view text) { return texts_.intern(text); }

    /// The processes that are not clients.
    static constexpr ProcessId drain = 0;
    static constexpr ProcessId sim = 1;

    [[nodiscard]] std::uint32_t key_count() const { return keys_.size(); }
    [[nodiscard]] std::uint32_t value_count() const {
        return static_cast<std::uint32_t>(values_.size());
    }
    [[nodiscard]] std::uint32_t process_count() const {
        return static_cast<std::uint32_t>(processes_.size());
    }
    [[nodiscard]] std::string_view key_text(KeyId key) const { return keys_.text(key); }
    [[nodiscard]] std::string_view run_text(RunId run) const { return runs_.text(run); }
    [[nodiscard]] std::string_view free_text(TextId id) const { return texts_.text(id); }

    [[nodiscard]] bool is_number(ValueId value) const {
        return values_[value].kind == Kind::number;
    }
    [[nodiscard]] std::int64_t number(ValueId value) const { return values_[value].number; }
    [[nodiscard]] std::string value_text(ValueId value) const;
    /// Returns true and fills `name` if the value has the form RUN/CLIENT/SEQUENCE.
    [[nodiscard]] bool message_name(ValueId value, MessageName& name) const;

    [[nodiscard]] bool process_is_number(ProcessId process) const {
        return processes_[process].is_number;
    }
    [[nodiscard]] std::int64_t process_number(ProcessId process) const {
        return processes_[process].number;
    }
    [[nodiscard]] std::string_view process_text(ProcessId process) const {
        return texts_.text(static_cast<TextId>(processes_[process].number));
    }

private:
    enum class Kind : std::uint8_t { number, text, message };
    struct Value {
        /// Depending on `kind`: the integer, the message's sequence number, or a TextId.
        std::int64_t number;
        std::uint32_t lane;
        Kind kind;
    };
    /// Values that differ only in a number: those of one client in one run, or all plain integers.
    struct Lane {
        RunId run;
        std::uint32_t client;
        std::vector<ValueId> ids;  // by number; no_value if there is none
    };
    struct Process {
        std::int64_t number;  // the process's number, or the TextId of its name
        bool is_number;
    };

    ProcessId find_or_add(ProcessId& id, Process process);
    std::uint32_t lane_of(RunId run, std::uint32_t client);
    /// Adds RUN/CLIENT/ to `prefixes_`; Texts::missing if the text has another form.
    TextId add_prefix(std::string_view prefix);
    ValueId in_lane(std::uint32_t lane, std::int64_t number, Kind kind);
    ValueId add_to_lane(std::uint32_t lane, std::int64_t number, Kind kind);

    Texts keys_;
    Texts runs_;
    Texts texts_;
    Texts value_texts_;
    std::vector<ValueId> value_of_text_;
    std::vector<Value> values_;
    /// Groups of values that differ only in a number; [0] holds the integers.
    std::vector<Lane> lanes_;
    std::map<std::pair<RunId, std::uint32_t>, std::uint32_t> lane_ids_;
    std::uint32_t last_lane_ = 0;
    Texts prefixes_;  // the RUN/CLIENT/ prefixes of message names
    std::vector<std::uint32_t> lane_of_prefix_;
    Texts far_;  // interns (lane, number) as bytes, for numbers too sparse for Lane::ids
    std::vector<ValueId> value_of_far_;
    std::vector<Process> processes_;
    std::vector<ProcessId> process_of_text_;          // by TextId
    std::vector<ProcessId> process_of_small_number_;  // by number
    std::map<std::int64_t, ProcessId> process_of_number_;
};

}  // namespace brokersim::reports
