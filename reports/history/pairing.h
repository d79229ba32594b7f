// Pairs completions of sends with their invocations and lists the messages that were sent (J2, J3).
//
// A completion closes the open send of its process with an equal (key, value) list. If there is
// none, it closes the latest open send of its process, and its mops replace those of the
// invocation; if no send is open, it has no invocation. Looking up the list by its first message
// keeps this linear, however many sends a process has in flight.
#pragma once

#include "reports/history.h"

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace brokersim::reports {

inline constexpr std::uint32_t none = History::none;

/// copies_max of a send whose number of attempts is unknown.
inline constexpr std::uint32_t unlimited = std::numeric_limits<std::uint32_t>::max();

/// The outcome of a send (J3). With acks=0, an `ok` is INDETERMINATE and sets Send::handed.
enum class Status : std::uint8_t { acked, failed, indeterminate };

/// One send: its invocation and completion, and their merged fields.
struct Send {
    std::uint32_t invoked = none;    // position of the invocation; none counts as before all ops
    std::uint32_t completed = none;  // position of the completion; none while open
    std::uint32_t first_message = 0;
    std::uint32_t message_count = 0;
    std::uint32_t attempts = 1;
    std::uint32_t copies_max = 1;  // copies that the attempts can explain (J4)
    ProcessId process = 0;
    Status status = Status::indeterminate;
    Acks acks = Acks::all;
    bool handed : 1 = false;
    bool idempotent : 1 = false;
    bool batch : 1 = false;
    bool has_sequence : 1 = false;

    /// The op whose mops and fields take precedence: the completion if any, else the invocation.
    [[nodiscard]] std::uint32_t last_op() const { return completed != none ? completed : invoked; }
};

/// A (key, value) that was sent by `send`, or only read (send is none). Messages of one send are
/// adjacent.
struct Message {
    std::int64_t acked = absent;  // the acknowledged offset, if known (J3)
    KeyId key;
    ValueId value;
    std::uint32_t send = none;
    std::uint32_t next = none;  // next message with the same value
    /// Head of the linked list, in Tables::sightings, of the offsets at which the message was seen.
    std::uint32_t sightings = none;
    std::uint16_t flags = 0;  // message_flag bits (judge_tables.h)

    [[nodiscard]] bool has(int any_of_flags) const { return (flags & any_of_flags) != 0; }
};

/// Sends and messages in the order of their first op.
struct Pairing {
    std::vector<Send> sends;
    std::vector<Message> messages;
    /// For each value, the first message with it (Message::next links the rest), or none.
    std::vector<std::uint32_t> message_of_value;

    /// The index of the message with that key and value, or none.
    [[nodiscard]] std::uint32_t find(KeyId key, ValueId value) const {
        std::uint32_t message = message_of_value[value];
        while (message != none && messages[message].key != key) {
            message = messages[message].next;
        }
        return message;
    }
    /// Adds a message that was read but not sent.
    std::uint32_t add_unsent(KeyId key, ValueId value);
};

/// Why a history cannot be judged: two ops send one message. `op` is the later one.
struct Malformed {
    std::uint32_t op;  // position
    std::string text;
};

/// Fills `pairing`; returns an error if the history is malformed.
[[nodiscard]] std::optional<Malformed> pair_sends(const History& history, Pairing& pairing);

/// Returns the error that pair_sends() would, without returning the pairs. Much faster if each
/// value occurs in only one send.
[[nodiscard]] std::optional<Malformed> find_double_send(const History& history);

}  // namespace brokersim::reports
