// The requests that consumers send to their group, and its answers, apart from their wire format.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"
#include "broker_core/protocol/error_code.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace broker::groups {

using protocol::KafkaError;

/// The request that an answer is for.
struct Caller {
    ConnectionId connection;
    std::uint64_t slot = 0;

    friend auto operator<=>(const Caller&, const Caller&) = default;
};

/// The membership that a request claims.
struct Sender {
    std::string_view member;
    std::int32_t generation = -1;
    std::optional<std::string_view> instance = {};  // group.instance.id
};

/// A way to assign partitions that a member supports, and what it tells the leader for it.
struct Protocol {
    std::string name;
    Bytes metadata;

    friend bool operator==(const Protocol&, const Protocol&) = default;
};

/// The metadata for the protocol `name`; empty without that protocol.
[[nodiscard]] inline ByteSpan metadata_for(const std::vector<Protocol>& protocols,
                                           std::string_view name) {
    auto const at = std::ranges::find(protocols, name, &Protocol::name);
    return at != protocols.end() ? ByteSpan{at->metadata} : ByteSpan{};
}

struct JoinRequest {
    std::string member;  // empty: a new one
    std::string client;
    Duration session_timeout;
    Duration rebalance_timeout;
    std::string protocol_type;
    std::vector<Protocol> protocols;  // the preferred one first
    std::string host = {};
    bool can_learn_id_first = false;           // the client understands MEMBER_ID_REQUIRED
    std::optional<std::string> instance = {};  // of a static member
};

/// The part of the leader's assignment that is for one member.
struct Assignment {
    std::string member;
    Bytes bytes;
};

/// One member, as the leader sees it.
struct ListedMember {
    std::string id;
    Bytes metadata;
    std::optional<std::string> instance;
};

struct JoinAnswer {
    Caller to;
    KafkaError error = KafkaError::none;
    std::string member = {};
    std::int32_t generation = -1;
    std::string protocol = {};
    std::string leader = {};
    std::vector<ListedMember> members = {};  // only for the leader
};

struct SyncAnswer {
    Caller to;
    KafkaError error = KafkaError::none;
    Bytes assignment = {};
};

struct Answers {
    std::vector<JoinAnswer> joins;
    std::vector<SyncAnswer> syncs;
};

/// The surroundings of one call to a group, which knows no clock and no connections.
struct Step {
    Time now;
    Time group_time;  // expiry.h
    const GroupTuning& tuning;
    Answers& answers;
    Probes& probes;
};

}  // namespace broker::groups
