// DirectoryTokens: a random number for each data directory that this one has met, itself included.
//
// Clusters with the same --cluster have equal labels, so a label does not reveal a directory of
// another cluster. Tokens do: two brokers are foreign to each other if each has met a directory
// with the other's broker id, and they know no token in common. So an empty directory, or one that
// lost this file, never counts as foreign. A new token does not replace the earlier ones of its
// broker: it may be that of a stray process.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/posix/list_file.h"

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace broker::posix {

struct DirectoryToken {
    BrokerId broker;
    std::uint64_t number = 0;

    friend bool operator==(const DirectoryToken&, const DirectoryToken&) = default;
};

enum class PeerDirectory : std::uint8_t { expected, replaced, foreign };

class DirectoryTokens {
public:
    /// random: gives the token of a directory that has none. Errors: damaged, io_error.
    static Result<DirectoryTokens> read(PosixDisk& disk, BrokerId self, std::uint32_t brokers,
                                        std::uint64_t random);

    /// The token of this directory comes first.
    [[nodiscard]] const std::vector<DirectoryToken>& known() const { return tokens_; }
    /// heard: known() of a peer, not empty. Remembers the peer's own token, unless it is foreign.
    PeerDirectory hear(std::span<const DirectoryToken> heard);
    /// Writes the file if a token has changed. Errors: no_space, io_error.
    Result<void> store(PosixDisk& disk);

private:
    [[nodiscard]] std::string text() const;

    std::vector<DirectoryToken> tokens_;
    ListFile file_{"directory-tokens", "disk: its file directory-tokens is unreadable; delete it"};
};

}  // namespace broker::posix
