// The messages between a live run and the processes of its group members, and their sockets.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/clients/payload.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

/// The settings with which one instance of a member starts.
struct MemberSettings {
    std::uint32_t instance = 0;  // among all instances of the run
    std::string brokers;         // HOST:PORT, separated by commas
    std::string client_id;
    std::vector<std::pair<std::string, std::string>> kafka;  // settings of librdkafka
    /// The name and the number of partitions of each topic; partition ids count through them.
    std::vector<std::pair<std::string, std::uint32_t>> topics;
    CommitMode commit = CommitMode::automatic;
    bool commits_while_handling = false;  // else automatic commits wait for the next poll
    std::int64_t commit_every_ns = 0;
    OffsetReset offset_reset = OffsetReset::earliest;
    std::uint32_t poll_records = 1;
    std::vector<std::int64_t> handling_ns;  // used in turn, one for each record
};

/// The wishes of the run for an instance. Each message replaces the one before it.
struct MemberOrders {
    bool leaves = false;
    bool stalls = false;              // the application stops; librdkafka's threads go on
    bool hurries = false;             // handling takes no time
    std::int64_t dropped_topic = -1;  // the index of a topic that the subscription lacks; -1: none
};

/// A record, or a position, in a partition.
struct MemberEntry {
    std::uint32_t partition = 0;
    std::int64_t offset = -1;
    /// For a value that is no message, client is 0, run its hash, and sequence its size.
    MessageIdentity message{};
};

/// One observation of an instance. It reports a request before it sends it, and a revocation before
/// it tells the coordinator, so no kill or stop hides anything that a broker has seen.
struct MemberReport {
    enum class Kind : std::uint8_t {
        subscribed,     // entries: the partitions of its topics
        joining,        //
        join_answered,  // the last one before `assigned` has ended the join
        assigned,       // entries: all that it owns now; text: its member id or instance id
        revoked,        // entries: all that it still owns
        fetching,       // it asks for committed offsets
        fetched,        // entries: those offsets
        reset,          // entries: the new position
        polled,         // entries: one record
        corrupt,        // entries: one record whose checksum is wrong
        handled,        // entries: one record
        committing,     // entries: the offsets, as in the next three
        committed,      //
        recommitted,    // acknowledged, but so late that librdkafka may have sent it twice
        commit_failed,  // text: why; the offsets may be stored all the same
        troubled,       // text: an error that librdkafka passed to the application
        closed,         // it has left gracefully
    };
    Kind kind = Kind::troubled;
    std::uint32_t instance = 0;
    std::vector<MemberEntry> entries{};
    std::string text{};
    std::int64_t generation = -1;  // assigned, committed, recommitted; -1: unknown
};

/// Message: MemberSettings, MemberOrders or MemberReport.
template <class Message>
std::string encode_message(const Message& message);
/// Returns nullopt if `text` is not such a message.
template <class Message>
std::optional<Message> decode_message(std::string_view text);

/// A pair of connected sockets that keep the bounds and the order of messages, also of several
/// senders. Neither is inherited by a child, unless it is passed explicitly.
class SocketPair {
public:
    /// Throws CommandError.
    SocketPair();
    SocketPair(const SocketPair&) = delete;
    SocketPair& operator=(const SocketPair&) = delete;
    ~SocketPair();

    [[nodiscard]] int near() const { return near_; }
    [[nodiscard]] int far() const { return far_; }

private:
    int near_ = -1;
    int far_ = -1;
};

/// Sends one message; blocks while the socket is full. Returns whether it was sent.
bool send_message(int socket, std::string_view text);
/// The next message, if one has arrived. Does not block.
std::optional<std::string> receive_message(int socket);

}  // namespace brokersim
