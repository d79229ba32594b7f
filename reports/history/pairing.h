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
    /// It is part of a transaction, and did not fail by itself.
    bool is_transactional : 1 = false;
    /// Its records are visible exactly if its transaction commits (J20).
    bool shares_fate : 1 = false;

    [[nodiscard]] std::uint32_t first_op() const { return invoked != none ? invoked : completed; }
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

/// The ops of a producer that take effect together (J20). Positions are `none` without such an op.
struct Transaction {
    ProcessId process;
    std::uint32_t began;
    std::uint32_t last_op;                // of the transaction, as far as its outcome depends on it
    std::uint32_t commit_invoked = none;  // the first invocation of a commit
    std::uint32_t commit_answered = none;  // the first completion of one
    /// The init_transactions that had fenced the process before the commit could begin.
    std::uint32_t fenced_by = none;
    /// The outcome as its producer saw it. acked: committed. failed: aborted, or never committed.
    Status status = Status::indeterminate;
    bool is_one_send = false;  // it has no ops of its own
    bool has_writes = false;   // a send shares its fate, or the coordinator took its offsets
};

/// Sends, messages and transactions in the order of their first op.
struct Pairing {
    std::vector<Send> sends;
    std::vector<Message> messages;
    /// For each value, the first message with it (Message::next links the rest), or none.
    std::vector<std::uint32_t> message_of_value;

    std::vector<Transaction> transactions;
    /// By position: the transaction that is open in the op's process, or that the op is. Empty if
    /// the history has no transactions.
    std::vector<std::uint32_t> transaction_at;

    /// The index of the message with that key and value, or none.
    [[nodiscard]] std::uint32_t find(KeyId key, ValueId value) const {
        std::uint32_t const message = message_of_value[value];
        return message == none || messages[message].key == key ? message : find_shared(key, value);
    }
    /// Adds a message that was read but not sent.
    std::uint32_t add_unsent(KeyId key, ValueId value);
    /// Lets find() reach a message whose value others have too. Returns false if it already finds
    /// one with that key and value.
    bool share(std::uint32_t message);

    /// The index of the transaction of an op, or none.
    [[nodiscard]] std::uint32_t transaction_of(std::uint32_t position) const {
        return transaction_at.empty() ? none : transaction_at[position];
    }

private:
    [[nodiscard]] std::uint32_t find_shared(KeyId key, ValueId value) const;

    // Jepsen counts from 1 in each of thousands of keys, so walking Message::next would not do.
    Texts shared_;  // key and value, as bytes
    std::vector<std::uint32_t> message_of_shared_;
};

/// Why a history cannot be judged: two ops send one message, and `op` is the later one; or `op`
/// lacks its transaction.
struct Malformed {
    std::uint32_t op;  // position
    std::string text;
};

/// Fills `pairing`; returns an error if the history is malformed.
[[nodiscard]] std::optional<Malformed> pair_sends(const History& history, Pairing& pairing);

/// Returns the error that pair_sends() would for a message that is sent twice, without returning
/// the pairs. Much faster if each value occurs in only one send.
[[nodiscard]] std::optional<Malformed> find_double_send(const History& history);

}  // namespace brokersim::reports
