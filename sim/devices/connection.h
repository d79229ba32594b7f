// Connection: an ordered connection between a client and a broker, and what travels on it.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

using broker::Bytes;
using broker::ByteSpan;
using broker::Duration;
using broker::Time;

enum class RequestKind : std::uint8_t {
    api_versions,
    metadata,
    init_producer_id,
    list_offsets,
    produce,
    fetch,
    admin,  // any request of the administrator's client: see sim/clients/admin_call.h
    group   // any request about consumer groups
};

/// The simulator's record of a request in flight, against which it checks the response. A produce
/// or fetch request may name several partitions: the tag describes the first, and `further` has one
/// tag for each of the others.
struct RequestTag {
    RequestKind kind = RequestKind::metadata;
    std::int32_t correlation_id = 0;
    std::int16_t version = 0;
    std::uint32_t partition = 0;
    std::int16_t acks = 0;           // produce
    std::uint32_t batch_crc = 0;     // produce: CRC of the records; the broker must not change it
    std::uint64_t attempt = 0;       // see broker::attempt_number(); 0 if no response is expected
    std::int64_t fetch_offset = 0;   // fetch
    std::int64_t timestamp_ms = -1;  // list_offsets: as in the request; -1: for the last offset
    // fetch, list_offsets: lower bounds for the response, taken when the request was made, each
    // with its leader epoch. They are the highest high watermark shown to any client, the end of
    // the records acknowledged with acks=all, and the highest log start offset shown to any client.
    std::int64_t watermark_floor = -1;
    std::int64_t floor_epoch = -1;
    std::int64_t acked_floor = -1;
    std::int64_t acked_epoch = -1;
    std::int64_t start_floor = -1;
    std::int64_t start_epoch = -1;
    // The broker's term for the partition when the request arrived; -1 if it has not arrived, or
    // the broker does not hold the partition. The response may be built in any term from this one
    // to the term in which it is sent.
    std::int64_t arrival_epoch = -1;
    broker::LogIndex arrival_end;     // the last index of the broker's log at arrival
    broker::LogIndex arrival_commit;  // the broker's commit index at arrival
    broker::LogIndex arrival_base;    // the index of the broker's snapshot at arrival
    Time arrived_at;
    std::uint64_t batch = 0;          // produce: the cookie of the ProducerBatch
    std::int64_t producer_id = -1;    // produce: -1 if the batch is not idempotent
    std::int16_t producer_epoch = 0;  // produce
    std::int32_t first_sequence = 0;  // produce
    std::uint32_t batch_bytes = 0;    // produce
    std::int64_t answer_epoch = -1;   // the broker's term when it sent the response
    Duration max_wait;                // fetch, produce (acks=all): how long the broker may wait
    std::int32_t fetch_bytes = 0;     // fetch: the byte limit per partition
    std::int32_t min_bytes = 1;       // fetch: the broker waits for this many bytes
    Time wait_ends;                   // arrival + max_wait, on the broker's monotonic clock
    std::int32_t named_epoch = -1;    // fetch: current_leader_epoch of the request; -1: none
    std::uint32_t call = 0;           // admin, group: its index among the calls of the run
    bool may_wait = false;            // admin, group: the broker need not answer at once
    std::vector<RequestTag> further;  // the other partitions, in the order of the request
    /// If set, the request also names a nonexistent partition of its first topic, at this index
    /// among the request's partitions.
    std::optional<std::uint32_t> missing_at;
};

struct Connection {
    std::uint32_t client = 0;
    std::uint32_t broker = 0;       // 0-based
    std::uint32_t incarnation = 0;  // of the broker's process, once connected
    bool connected = false;         // the broker has accepted the connection
    bool dead = false;              // data vanishes, and neither side was notified
    bool answers_lost = false;      // requests still arrive, responses do not
    bool closed_by_client = false;
    bool closed_by_broker = false;
    /// True from the first request until the broker closes the connection or learns that it broke.
    bool known_to_broker = false;
    Time last_to_broker;  // latest scheduled arrival, to keep frames in order
    Time last_to_client;
    broker::Fifo<RequestTag> expected;   // pending responses, in order
    std::size_t arrived = 0;             // how many of their requests reached the broker
    std::uint64_t asked = 0;             // requests sent so far that expect a response
    bool took_silent = false;            // the broker has read a request with acks=0
    bool read = true;                    // false while the broker applies backpressure
    broker::Fifo<std::uint32_t> unread;  // slots of the frames that wait to be read, in order
    bool close_unread = false;           // the client's close waits behind these frames
    struct {
        bool unread = false;  // an event to read the next frame
        bool room = false;    // one that grants the memory which the broker has claimed in vain
    } scheduled;
    /// Set if the connection broke in the middle of a request: how many whole requests still
    /// arrive.
    std::optional<std::uint64_t> arrives;

    /// Whether requests on this connection reach the broker's incarnation `process`, if that is
    /// running.
    [[nodiscard]] bool reaches(std::uint32_t process) const {
        return incarnation == process && !closed_by_broker && !dead;
    }
    /// Whether a request awaits its response, or one without a response (acks=0) is in transit.
    [[nodiscard]] bool is_busy(Time now) const {
        return !expected.empty() || (connected && last_to_broker > now);
    }
    /// Whether responses can still reach the client. Once false, it stays false.
    [[nodiscard]] bool carries_answers() const {
        return !dead && !answers_lost && !closed_by_broker && !closed_by_client;
    }
};

/// The broker's terms for one partition of a response: leader_epoch when the response was sent,
/// arrival_epoch when the request arrived. Only the simulator knows them; fetch responses do not
/// carry them.
struct AnswerTerms {
    std::int64_t leader_epoch = -1;
    std::int64_t arrival_epoch = -1;
    std::uint32_t partition = 0;

    /// The term in which the response was built; -1 if the term changed in between, because the
    /// response may have been built earlier and queued behind others.
    [[nodiscard]] std::int64_t epoch() const {
        return arrival_epoch < 0 || arrival_epoch == leader_epoch ? leader_epoch : -1;
    }
};

/// A frame on a connection.
struct FrameInFlight {
    Bytes bytes;
    AnswerTerms terms;                 // responses: for the first partition of the request
    std::vector<AnswerTerms> further;  // responses: for the other partitions
    bool owed = false;                 // requests: a response is expected
    std::uint32_t successes = 0;       // batches that a response reports to a producer as stored

    /// The term of a response for the partition at index `place` of the request; -1: unknown.
    [[nodiscard]] std::int64_t epoch(std::size_t place) const {
        return place == 0 ? terms.epoch() : further[place - 1].epoch();
    }
};

}  // namespace brokersim
