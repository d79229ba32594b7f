// Ready: everything that a Raft node asks its broker to store, send and apply.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/base/hard_state.h"
#include "broker_core/base/sealed.h"
#include "broker_core/raft/message.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace broker::raft {

/// A message and the last entry that must be durable before it may leave (0: none). In addition,
/// every message waits for the hard state of its step, so that it never names a term that this node
/// may forget.
struct SealedMessage {
    SealedMessage(const Message& content, LogIndex needed)
        : to{content.to}, durable_first{needed}, message{content} {}

    BrokerId to;
    LogIndex durable_first;
    Sealed<Message> message;
    std::vector<Entry> read_back;  // the entries of an append, if the log has only their heads
};

/// Entries that a follower needs but whose payloads are not in memory: the caller reads `first` and
/// as many up to `last` as are stored and fit into one append from the disk, and passes them to
/// Leader::take_read_back().
struct ReadBack {
    std::uint64_t number = 0;
    LogIndex first;
    LogIndex last;
    Term term;  // each leadership numbers its requests anew
};

/// The result of Leader::read_index(): a read may return everything committed up to `index`.
struct ReadReady {
    std::uint64_t id = 0;
    LogIndex index;
    bool lost = false;  // the leadership ended before it was confirmed
};

/// A leader's log contradicts the entries from `first` on (Config::saves_dropped).
struct Conflict {
    LogIndex first;
    bool has_same_term = false;  // as the leader's entry there, so that term has had two leaders
};

/// The effects of a step, to be performed in the order of the fields.
struct Ready {
    std::optional<HardState> hard_state;
    /// The log's snapshot, received from the leader, replaced the whole log: the old entries
    /// contradict it or end before it.
    bool install = false;
    std::optional<LogIndex> truncate_from;
    std::optional<LogIndex> append_from;  // entries from here to the end of the log are new
    Fifo<SealedMessage> messages;
    std::vector<ReadBack> wanted;
    std::optional<LogIndex> commit;  // the new commit index
    bool became_leader = false;
    bool stepped_down = false;
    const char* transfer_failure = nullptr;  // why a leadership transfer ended without success
    std::vector<ReadReady> reads;
    std::optional<Conflict> conflict;

    [[nodiscard]] bool empty() const {
        return messages.empty() && !commit && !append_from && !hard_state && !truncate_from &&
               !install && !became_leader && !stepped_down && wanted.empty() && reads.empty() &&
               transfer_failure == nullptr && !conflict;
    }
    void clear() {
        hard_state.reset();
        install = false;
        truncate_from.reset();
        append_from.reset();
        messages.clear();
        wanted.clear();
        commit.reset();
        became_leader = false;
        stepped_down = false;
        transfer_failure = nullptr;
        reads.clear();
        conflict.reset();
    }
};

}  // namespace broker::raft
