// Directory tokens: a random number for each data directory that this one has met, itself included.
//
// Clusters with the same --cluster have equal identities, so an identity does not reveal a
// directory of another cluster. Tokens do: two brokers are foreign to each other if each has met a
// directory with the other's broker id, and they know no token in common. So an empty directory
// never counts as foreign. A broker gets a further token only with a replacement disk, which does
// not replace the earlier ones: it may be that of a stray process.
#pragma once

#include "broker_core/base/ids.h"

#include <cstdint>
#include <vector>

namespace broker::server {

struct DirectoryToken {
    BrokerId broker;
    std::uint64_t number = 0;

    friend bool operator==(const DirectoryToken&, const DirectoryToken&) = default;
};

/// The tokens that one directory knows. Not empty: its own comes first.
using DirectoryTokens = std::vector<DirectoryToken>;

enum class PeerDirectory : std::uint8_t {
    known,     // this directory has met it before
    first,     // the first one with that broker id
    replaced,  // another one with that broker id
    foreign,   // it belongs to another cluster
};

[[nodiscard]] PeerDirectory classify(const DirectoryTokens& own, const DirectoryTokens& peer);

/// Adds the token of a peer's directory.
void remember(DirectoryTokens& own, const DirectoryToken& peer);

}  // namespace broker::server
