// The file has a hexadecimal token on each line, in the order of the brokers.
#include "broker_core/posix/directory_tokens.h"

#include <fmt/format.h>

namespace broker::posix {

Result<DirectoryTokens> DirectoryTokens::read(PosixDisk& disk, BrokerId self, std::uint32_t brokers,
                                              std::uint64_t random) {
    DirectoryTokens found;
    found.tokens_.resize(brokers);
    auto const parse = [&](std::istream& lines) {
        for (std::uint64_t& token : found.tokens_) {
            lines >> std::hex >> token;
        }
    };
    if (Result<void> const read = found.file_.read(disk, parse, [&] { return found.text(); });
        !read) {
        return tl::unexpected{read.error()};
    }
    std::uint64_t& own = found.tokens_[self.value() - 1];
    if (own == 0 && brokers > 1) {
        own = random | 1U;
        found.file_.mark_stale();
    }
    found.own_ = own;
    return found;
}

TokenPair DirectoryTokens::for_peer(BrokerId peer) const {
    return {own_, tokens_[peer.value() - 1]};
}

PeerDirectory DirectoryTokens::hear(BrokerId peer, TokenPair heard) {
    std::uint64_t& known = tokens_[peer.value() - 1];
    bool const has_changed = known != 0 && known != heard.sender;
    if (has_changed && heard.receiver != 0 && heard.receiver != own_) {
        return PeerDirectory::foreign;
    }
    if (known != heard.sender) {
        known = heard.sender;
        file_.mark_stale();
    }
    return has_changed ? PeerDirectory::replaced : PeerDirectory::expected;
}

Result<void> DirectoryTokens::store(PosixDisk& disk) {
    return file_.store(disk, [this] { return text(); });
}

std::string DirectoryTokens::text() const {
    return fmt::format("{:016x}\n", fmt::join(tokens_, "\n"));
}

}  // namespace broker::posix
