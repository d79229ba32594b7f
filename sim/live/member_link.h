// The messages between a live run and the processes of its group members and transactional
// producers, and their sockets.
#pragma once

#include "reports/history.h"
#include "scenarios/src/format/scenario.h"
#include "sim/clients/payload.h"
#include "sim/live/kafka_access.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

/// The client of the messages that the first instance writes for its inputs; no producer has it.
inline constexpr std::uint32_t first_output_client = 1'000;

/// The first message to an instance. It has secrets, so it stands on no command line.
struct MemberSettings {
    std::uint32_t instance = 0;  // among all instances of the run
    KafkaAccess access;
    std::string client_id;
    KafkaSettings consumer;  // empty: it is a producer
    KafkaSettings producer;  // empty: it has no transactions
    /// The name and the number of partitions of each topic; partition ids count through them.
    std::vector<std::pair<std::string, std::uint32_t>> topics;
    CommitMode commit = CommitMode::automatic;
    bool commits_while_handling = false;  // else automatic commits wait for the next poll
    std::int64_t commit_every_ns = 0;
    OffsetReset offset_reset = OffsetReset::earliest;
    std::uint32_t poll_records = 1;
    std::vector<std::int64_t> handling_ns;  // used in turn, one for each record
    std::uint64_t run_id = 0;
    PayloadContent payload_content = PayloadContent::random;
    std::vector<std::int64_t> payload_bytes;  // used in turn, one for each message
    std::int64_t transaction_ns = 0;
    std::uint64_t aborts_ppb = 0;
};

/// A record, or a position, in a partition.
struct MemberEntry {
    std::uint32_t partition = 0;
    std::int64_t offset = -1;
    /// For a value that is no message, client is 0, run its hash, and sequence its size.
    MessageIdentity message{};
};

/// The wishes of the run for an instance. Each message replaces the one before it.
struct MemberOrders {
    bool leaves = false;
    bool stalls = false;              // the application stops; librdkafka's threads go on
    bool hurries = false;             // nothing takes time, and no transaction aborts on purpose
    bool delays_end = false;          // one EndTxn is held back until this is false again
    std::int64_t dropped_topic = -1;  // the index of a topic that the subscription lacks; -1: none
    std::uint64_t transactions = 0;   // how many a producer was told to play
    std::vector<MemberEntry> messages{};  // of the last one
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
        called,         // op, type: a call of its producer. commit: it sends offsets
        end_held,       // its EndTxn is held back
        end_delivered,  // and has gone on to the broker
    };
    Kind kind = Kind::troubled;
    std::uint32_t instance = 0;
    std::vector<MemberEntry> entries{};
    std::string text{};
    std::int64_t generation = -1;  // assigned, committed, recommitted, called; -1: unknown
    reports::OpKind op = reports::OpKind::send;
    reports::OpType type = reports::OpType::invoke;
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
