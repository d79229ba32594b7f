// Manifest: what a data directory records about itself, besides the logs of its partitions.
//
// It is one text file, which is only ever replaced as a whole:
//
//   brokerd-manifest 3
//   cluster 5d1f3a0c9b7e2461      hexadecimal, like disk, token and crc32c
//   broker 1
//   disk 1
//   brokers 3
//   topic orders:3:3              one line for each topic, in the order of the flags
//   held 0                        one line for each partition of Manifest::held
//   sole 1                        or "replicated 1": one line for each of Manifest::moved
//   committed 0 1204 7            a partition of Manifest::committed, with index and term
//   wish 0 1700000 due 1,2 2,3    Manifest::wishes: partition, number, due or over, from, to
//   inherited-topics 0
//   token 1 8c03e1f2a4b69d57      one line for each token, with its broker
//   crc32c 1c2b3a49               of all lines before
//
// Version 2 has no wishes. The file is named `label`, because releases without a manifest read that
// file first and refuse a content that they do not know. So one rename both migrates a directory
// and locks them out of it.
#pragma once

#include "broker_core/base/result.h"
#include "broker_core/broker/recorded.h"
#include "broker_core/broker/topics.h"
#include "broker_core/server/directory_tokens.h"
#include "broker_core/wal/hard_state.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace broker::server {

inline constexpr const char* manifest_name = "label";

enum class Replicas : std::uint8_t { sole, replicated };

struct EntryId {
    LogIndex index;
    Term term;

    friend bool operator==(const EntryId&, const EntryId&) = default;
};

struct Manifest : Recorded {
    wal::DiskIdentity identity;
    /// The size of the cluster, which decides the founding replicas of each partition.
    std::uint32_t brokers = 0;
    /// topic_labels() of the flags. Their order decides the partition ids, and so the file names:
    /// topics may be appended, but never removed.
    std::vector<std::string> topics;
    /// The partitions that have gained their first other replica, or lost their last one. A damaged
    /// log cannot tell: it may have lost the entries that changed the members.
    std::map<PartitionId, Replicas> moved;
    /// An entry that was committed some time ago; see lost_records.h.
    std::map<PartitionId, EntryId> committed;
    std::uint32_t inherited_topics = 0;  // see inherited_topics.h; 0: not known
    DirectoryTokens tokens;

    /// Whether this directory has the only replica of the partition.
    [[nodiscard]] bool is_sole(const PartitionInfo& info) const;

    friend bool operator==(const Manifest&, const Manifest&) = default;
};

/// "orders:3:2" for each topic: its name, partitions and replicas, and their lists if it has some.
std::vector<std::string> topic_labels(const Topics& topics);

/// Whether the text is a manifest of the version that this broker writes.
bool is_current_manifest(std::string_view text);
std::string encode_manifest(const Manifest& manifest);

/// Errors: damaged; unsupported, if a later release wrote it.
Result<Manifest> decode_manifest(std::string_view text);

}  // namespace broker::server
