// DirectoryTokens: a random number for the data directory of each broker, as last heard.
//
// Clusters with the same --cluster have equal labels, so a label does not reveal a directory of
// another cluster. Tokens do: such a broker and its peers each remember another token of the other.
// An empty directory, or one that lost this file, remembers none, so it never counts as foreign.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/posix/list_file.h"

#include <cstdint>
#include <string>
#include <vector>

namespace broker::posix {

/// The tokens of two brokers, as the sender of a notice knows them.
struct TokenPair {
    std::uint64_t sender = 0;
    std::uint64_t receiver = 0;  // 0: unknown

    friend bool operator==(const TokenPair&, const TokenPair&) = default;
};

enum class PeerDirectory : std::uint8_t { expected, replaced, foreign };

class DirectoryTokens {
public:
    /// random: gives the token of a directory that has none. Errors: damaged, io_error.
    static Result<DirectoryTokens> read(PosixDisk& disk, BrokerId self, std::uint32_t brokers,
                                        std::uint64_t random);

    [[nodiscard]] TokenPair for_peer(BrokerId peer) const;
    /// Remembers the peer's token, unless its directory is foreign.
    PeerDirectory hear(BrokerId peer, TokenPair heard);
    /// Writes the file if a token has changed and the disk is idle. Errors: no_space, io_error.
    Result<void> store(PosixDisk& disk);

private:
    [[nodiscard]] std::string text() const;

    std::uint64_t own_ = 0;
    std::vector<std::uint64_t> tokens_;  // by broker - 1; 0: unknown
    ListFile file_{"directory-tokens", "disk: its file directory-tokens is unreadable; delete it"};
};

}  // namespace broker::posix
