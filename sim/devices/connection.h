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
    fetch
};

/// What the world remembers of a request on its way, to check the response against. Produce and
/// fetch requests may name several partitions: the tag is about the first one, and has a tag for
/// each of the others.
struct RequestTag {
    RequestKind kind = RequestKind::metadata;
    std::int32_t correlation_id = 0;
    std::int16_t version = 0;
    std::uint32_t partition = 0;
    std::int16_t acks = 0;           // produce
    std::uint32_t batch_crc = 0;     // produce: over the records, which the broker may not change
    std::uint64_t attempt = 0;       // as broker::attempt_number(); of a request with a response
    std::int64_t fetch_offset = 0;   // fetch
    std::int64_t timestamp_ms = -1;  // list_offsets: as in the request; -1: for the last offset
    // fetch, list_offsets: the largest high watermark shown to any client when the request was
    // made, the end of what was acknowledged to any client (acks=all), the largest start of the
    // records shown, and the leader epochs of each. The response may not be below them.
    std::int64_t watermark_floor = -1;
    std::int64_t floor_epoch = -1;
    std::int64_t acked_floor = -1;
    std::int64_t acked_epoch = -1;
    std::int64_t start_floor = -1;
    std::int64_t start_epoch = -1;
    // The broker's term of the partition when the request reached it; -1: it did not, or the broker
    // does not hold the partition. The broker may make the response under any term from there to
    // that of its departure.
    std::int64_t arrival_epoch = -1;
    broker::LogIndex arrival_end;     // the end of the broker's log of the partition at that time
    broker::LogIndex arrival_commit;  // and its commit index
    broker::LogIndex arrival_base;    // and the index of its snapshot
    Time arrived_at;
    std::uint64_t batch = 0;          // produce: what the producer calls the batch
    std::int64_t producer_id = -1;    // produce: of the batch; -1: not idempotent
    std::int16_t producer_epoch = 0;  // produce: of the batch
    std::int32_t first_sequence = 0;  // produce: of the batch
    std::uint32_t batch_bytes = 0;    // produce
    std::int64_t answer_epoch = -1;   // as arrival_epoch, when the answer left
    Duration max_wait;                // fetch, produce (acks=all): the broker may keep it so long
    std::int32_t fetch_bytes = 0;     // fetch: limit of each partition
    std::int32_t min_bytes = 1;       // fetch: for which it waits
    Time wait_ends;                   // by the broker's monotonic clock
    std::int32_t named_epoch = -1;    // fetch: of the leader; -1: none
    std::vector<RequestTag> further;  // in the order of the request
    /// The request also names a partition that its first topic does not have, in this place.
    std::optional<std::uint32_t> missing_at;
};

struct Connection {
    std::uint32_t client = 0;
    std::uint32_t broker = 0;       // 0-based
    std::uint32_t incarnation = 0;  // of the broker, once connected
    bool connected = false;         // at the broker
    bool dead = false;              // data vanishes, and neither side was notified
    bool answers_lost = false;      // requests still arrive, responses do not
    bool closed_by_client = false;
    bool closed_by_broker = false;
    bool known_to_broker = false;  // from a request until the broker closes it, or sees its end
    Time last_to_broker;           // deliveries keep their order
    Time last_to_client;
    broker::Fifo<RequestTag> expected;   // pending responses, in order
    std::size_t arrived = 0;             // how many of their requests reached the broker
    std::uint64_t asked = 0;             // requests so far that have a response
    bool took_silent = false;            // the broker has taken one that has none
    bool read = true;                    // the broker takes requests from it
    broker::Fifo<std::uint32_t> unread;  // slots of frames that arrived meanwhile, in order
    bool unread_scheduled = false;       // one of them is about to be taken
    bool close_unread = false;           // the client's close arrived after them
    /// It broke inside a request: so many more arrive before that one.
    std::optional<std::uint64_t> arrives;

    /// Whether requests on it reach this process of its broker, while that process runs.
    [[nodiscard]] bool reaches(std::uint32_t process) const {
        return incarnation == process && !closed_by_broker && !dead;
    }
    /// Whether a request awaits its response, or one without a response (acks=0) is in transit.
    [[nodiscard]] bool is_busy(Time now) const {
        return !expected.empty() || (connected && last_to_broker > now);
    }
    /// Once false, it stays false.
    [[nodiscard]] bool carries_answers() const {
        return !dead && !answers_lost && !closed_by_broker && !closed_by_client;
    }
};

/// Under which terms a response was made for one of its partitions: leader_epoch is the broker's
/// when the response left, arrival_epoch when the request had arrived. Known to the simulator only,
/// as the protocol's fetch responses do not carry it.
struct AnswerTerms {
    std::int64_t leader_epoch = -1;
    std::int64_t arrival_epoch = -1;
    std::uint32_t partition = 0;

    /// The term of the answer; -1: unknown. It may have been made before the term changed, and have
    /// waited for its turn.
    [[nodiscard]] std::int64_t epoch() const {
        return arrival_epoch < 0 || arrival_epoch == leader_epoch ? leader_epoch : -1;
    }
};

/// A frame on a connection.
struct FrameInFlight {
    Bytes bytes;
    AnswerTerms terms;                 // of a response: for the first partition of the request
    std::vector<AnswerTerms> further;  // likewise, for the others
    bool owed = false;                 // a request that has a response
    std::uint32_t successes = 0;       // batches that a response reports to a producer as stored

    /// The term of a response for the partition in this place of the request; -1: unknown.
    [[nodiscard]] std::int64_t epoch(std::size_t place) const {
        return place == 0 ? terms.epoch() : further[place - 1].epoch();
    }
};

}  // namespace brokersim
